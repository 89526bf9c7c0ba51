import ForeignZones
import Inventory
import Planning
import Records

/// Packs a chunk into UPDATE messages, and decides what to send after each answer. Pure.
///
///     groups -> packed -> sent -> done
///                          |----> not as it was: one by one, by halves; that one is left for later
///                          |----> refused: one by one, by halves; that one is refused
///                          '----> failed: the same, once waiting did not help
struct UpdateQueue {
    /// The most octets of records in one message; leaves room for the question and a signature.
    static let maximumOctets = 60_000
    /// After so many refused groups the rest is not sent: they probably share one cause.
    static let maximumRefusals = 8
    /// The most requests for one chunk.
    static let maximumRequests = 256

    /// What happened to the chunk so far.
    private(set) var outcome: ChunkOutcome<RecordSetKey>
    /// Entries that somebody else changed since they were read.
    private(set) var missed: [RecordSetKey] = []
    /// Too many groups were refused.
    private(set) var isGivenUp = false
    /// Groups that were refused even in an UPDATE of their own; carried over to the next chunk.
    private(set) var suspects: Suspects
    /// Failures of the server, to be kept for the next chunk.
    private(set) var failures: ServerFailures<UpdateGroup>
    /// How many updates the server has carried out.
    private(set) var accepted = 0
    private var waiting: [[UpdateGroup]]
    private var refusals = 0
    private var requests = 0

    /// Packs groups into as few messages as the limit allows, in their order; each that was refused
    /// alone before stands alone at the end. `refused` are sets that could not be encoded, `done`
    /// those that need no request.
    init(
        _ groups: [UpdateGroup], refused: [RecordSetKey: String] = [:], done: [RecordSetKey] = [],
        suspects: Suspects = Suspects(), failures: ServerFailures<UpdateGroup> = ServerFailures()
    ) {
        outcome = ChunkOutcome(done: done, refused: refused)
        self.suspects = suspects
        self.failures = failures
        let guilty = groups.filter(suspects.isGuilty)
        let others = guilty.isEmpty ? groups : groups.filter { !suspects.isGuilty($0) }
        waiting = (Self.packed(others) + guilty.map { [$0] }).reversed()
    }

    private static func packed(_ groups: [UpdateGroup]) -> [[UpdateGroup]] {
        var packs: [[UpdateGroup]] = []
        var room = 0
        for group in groups {
            if room < group.octets || packs.isEmpty {
                packs.append([])
                room = maximumOctets
            }
            packs[packs.count - 1].append(group)
            room -= group.octets
        }
        return packs
    }

    var isEmpty: Bool { waiting.isEmpty }

    private var isAnythingAccepted: Bool { accepted > 0 }

    /// What to send now; `nil` if nothing is left, or after too many requests or refusals.
    mutating func next() -> [UpdateGroup]? {
        requests += 1
        guard requests <= Self.maximumRequests, !isGivenUp else { return nil }
        return waiting.popLast()
    }

    /// Called when the server carried out an update.
    mutating func accept(_ groups: [UpdateGroup]) {
        accepted += 1
        suspects.clear(groups)
        outcome.done += groups.flatMap(\.keys)
        waiting += groups.flatMap(\.repairs).map { [$0] }
    }

    /// Handles an UPDATE whose prerequisites failed: splits it, or adds a single group to `missed`.
    mutating func miss(_ groups: [UpdateGroup]) {
        if groups.count == 1 { missed += groups[0].keys } else { halve(groups) }
    }

    /// Called when the server refused an update as a whole, because of one group or several.
    mutating func refuse(_ groups: [UpdateGroup], reason: String) {
        guard groups.count == 1 else { return halve(groups) }
        settle(groups[0], reason: reason)
        isGivenUp = refusals >= Self.maximumRefusals
    }

    /// Handles an UPDATE that failed without a stated cause (such as SERVFAIL). Returns false if
    /// nothing more should be sent for now.
    mutating func fail(_ groups: [UpdateGroup], reason: String) -> Bool {
        if groups.count == 1, suspects.isGuilty(groups[0]) || groups[0].keys.isEmpty {
            settle(groups[0], reason: reason)
            return true
        }
        guard failures.arePursued, requests < Self.maximumRequests else {
            failures.giveUp()
            return false
        }
        if groups.count > 1 {
            halve(groups)
            return true
        }
        let goesOn = failures.add(groups[0], reason: reason, isAnythingDone: isAnythingAccepted)
        if !goesOn { failures.giveUp() }
        return goesOn
    }

    /// Called when everything was sent: groups at which the server failed alone are refused.
    /// Returns false if the server itself fails.
    mutating func end() -> Bool {
        guard let lone = failures.end(isAnythingDone: isAnythingAccepted) else { return false }
        for (group, reason) in lone { settle(group, reason: reason) }
        return true
    }

    /// Records a group as refused, and remembers to send it alone next time.
    private mutating func settle(_ group: UpdateGroup, reason: String) {
        // A repair has no entries.
        guard !group.keys.isEmpty else { return }
        for key in group.keys { outcome.refused[key] = reason }
        suspects.add([group])
        refusals += 1
    }

    private mutating func halve(_ groups: [UpdateGroup]) {
        let middle = groups.count / 2
        waiting.append(Array(groups[middle...]))
        waiting.append(Array(groups[..<middle]))
    }
}
