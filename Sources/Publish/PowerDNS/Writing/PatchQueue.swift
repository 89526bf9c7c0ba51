import ForeignZones
import Inventory
import Planning
import Records

/// Packs a chunk into PATCH requests, and decides what to send after each answer. Pure.
///
///     groups -> packed -> sent -> accepted: done
///                          |----> refused: the culprit apart, the rest again
///                          |----> failed: both halves, once waiting did not help
///                          '----> too long: both halves
struct PatchQueue {
    /// The groups of one request.
    struct Patch: Hashable {
        /// At least one.
        let groups: [EncodedGroup]
        /// How often it was cut because the server found it too long.
        fileprivate(set) var halvings = 0
        /// What the body has before and after its elements.
        static let frame = (head: Array("{\"rrsets\":[".utf8), tail: Array("]}".utf8))

        /// The document to send. Removals stand first, since PowerDNS goes by the order when one
        /// set makes room for another.
        ///
        /// - Parameter first: elements that stand before all others, each with a comma behind.
        func body(behind first: [UInt8]) -> [UInt8] {
            var body = Self.frame.head
            body.reserveCapacity(groups.reduce(64 + first.count) { $0 + $1.octets })
            body += first
            for group in groups { body += group.removals }
            for group in groups { body += group.replacements }
            // Each element has a comma behind, the last one too.
            if body.last == UInt8(ascii: ",") { body.removeLast() }
            return body + Self.frame.tail
        }
    }

    /// Record sets in one PATCH.
    static let maximumSets = 5_000
    /// Octets of one body; PowerDNS accepts 2 MB by default.
    static let maximumOctets = 1_500_000
    /// After so many refused groups the rest of the chunk is not sent: the cause is more likely one
    /// for all.
    static let maximumRefusals = 32
    /// The most requests for one chunk.
    static let maximumRequests = 256
    /// How often a body that the server finds too long is cut in halves.
    static let maximumHalvings = 2

    /// What happened to the chunk so far.
    private(set) var outcome: ChunkOutcome<RecordSetKey>
    /// Groups of refused requests, to be kept for the next chunk.
    private(set) var suspects: Suspects
    /// Failures of the server, to be kept for the next chunk.
    private(set) var failures: ServerFailures<EncodedGroup>
    private var isAnythingAccepted = false
    private var waiting: [Patch]
    private var refusals = 0
    private var requests = 0

    /// Packs groups into as few PATCHes as the limits allow, in their order; those that were
    /// refused together before come last, in halves. `refused` are sets that could not be encoded,
    /// `done` those that need no request.
    init(
        _ groups: [EncodedGroup], refused: [RecordSetKey: String] = [:], done: [RecordSetKey] = [],
        suspects: Suspects = Suspects(), failures: ServerFailures<EncodedGroup> = ServerFailures()
    ) {
        outcome = ChunkOutcome(done: done, refused: refused)
        self.suspects = suspects
        self.failures = failures
        let bySize = Dictionary(grouping: groups) { suspects.size($0) ?? Int.max }
        waiting = bySize.keys.sorted(by: >).flatMap { size in
            Self.packed(bySize[size] ?? [], limit: size == Int.max ? size : max(1, size / 2))
        }.reversed()
    }

    /// Packs groups, in order, into PATCHes that fit the size limits and have at most `limit`
    /// groups.
    private static func packed(_ groups: [EncodedGroup], limit: Int) -> [Patch] {
        let frame = Patch.frame.head.count + Patch.frame.tail.count
        var patches: [Patch] = []
        var current: [EncodedGroup] = []
        var sets = 0
        var octets = frame
        for group in groups {
            let isFull =
                sets + group.setCount > maximumSets || octets + group.octets > maximumOctets
                || current.count >= limit
            if isFull, !current.isEmpty {
                patches.append(Patch(groups: current))
                current = []
                sets = 0
                octets = frame
            }
            current.append(group)
            sets += group.setCount
            octets += group.octets
        }
        return current.isEmpty ? patches : patches + [Patch(groups: current)]
    }

    /// What to send now; `nil` if no group is left.
    mutating func next() -> Patch? {
        requests += 1
        return waiting.popLast()
    }

    var isEmpty: Bool { waiting.isEmpty }

    /// Called when the server carried out a PATCH.
    mutating func accept(_ patch: Patch) {
        isAnythingAccepted = true
        outcome.done += patch.groups.flatMap(\.keys)
        suspects.clear(patch.groups)
    }

    /// Called when the server refused a PATCH as a whole, because of one group or several. `reason`
    /// is the server's text, which may name one.
    mutating func refuse(_ patch: Patch, reason: String) {
        if patch.groups.count == 1 {
            settle(patch.groups, reason: reason)
        } else {
            let culprits = Self.culprits(in: patch.groups, named: reason)
            if culprits.count == 1 {
                let index = culprits[0]
                settle([patch.groups[index]], reason: reason)
                push(patch.groups.enumerated().filter { $0.offset != index }.map(\.element))
            } else if culprits.isEmpty || culprits.count == patch.groups.count {
                suspects.add(patch.groups)
                halve(patch)
            } else {
                let isCulprit = Set(culprits)
                let parted = patch.groups.enumerated()
                push(parted.filter { isCulprit.contains($0.offset) }.map(\.element))
                push(parted.filter { !isCulprit.contains($0.offset) }.map(\.element))
            }
        }
        if refusals >= Self.maximumRefusals || requests >= Self.maximumRequests { giveUp() }
    }

    /// Handles a PATCH that failed with HTTP 500. Returns false if nothing more should be sent for
    /// now.
    mutating func fail(_ patch: Patch, reason: String) -> Bool {
        if patch.groups.count == 1, suspects.isGuilty(patch.groups[0]) {
            settle(patch.groups, reason: reason)
            return true
        }
        guard failures.arePursued, requests < Self.maximumRequests else {
            failures.giveUp()
            return false
        }
        if patch.groups.count > 1 {
            // If nothing succeeds, the server is at fault, and no group becomes a suspect.
            if isAnythingAccepted { suspects.add(patch.groups) }
            halve(patch)
            return true
        }
        let goesOn = failures.add(
            patch.groups[0], reason: reason, isAnythingDone: isAnythingAccepted)
        if !goesOn { failures.giveUp() }
        return goesOn
    }

    /// Called when everything was sent: groups that failed alone are refused. False if the server
    /// itself fails.
    mutating func end() -> Bool {
        guard let lone = failures.end(isAnythingDone: isAnythingAccepted) else { return false }
        for (group, reason) in lone { settle([group], reason: reason) }
        return true
    }

    /// Splits a PATCH that the server found too large. False if it cannot be divided any more.
    mutating func shorten(_ patch: Patch) -> Bool {
        guard patch.groups.count > 1, patch.halvings < Self.maximumHalvings else { return false }
        halve(patch, halvings: patch.halvings + 1)
        return true
    }

    // MARK: Dividing

    /// Records the groups as refused, and adds them to `suspects`.
    private mutating func settle(_ groups: [EncodedGroup], reason: String) {
        refusals += groups.count
        suspects.add(groups)
        for key in groups.flatMap(\.keys) { outcome.refused[key] = reason }
    }

    private mutating func halve(_ patch: Patch, halvings: Int = 0) {
        let middle = patch.groups.count / 2
        push(Array(patch.groups[middle...]), halvings: halvings)
        push(Array(patch.groups[..<middle]), halvings: halvings)
    }

    /// Makes these groups the next PATCH.
    private mutating func push(_ groups: [EncodedGroup], halvings: Int = 0) {
        waiting.append(Patch(groups: groups, halvings: halvings))
    }

    /// Reports all unsent groups as refused, and empties the queue.
    private mutating func giveUp() {
        let reason =
            "not tried, since \(refusals) other record sets were refused; see their reasons"
        for key in waiting.flatMap(\.groups).flatMap(\.keys) { outcome.refused[key] = reason }
        waiting = []
    }

    /// The indices of the groups at the first owner name in the server's error text. PowerDNS shows
    /// some names with the escapes of presentation form and some without, so backslashes are
    /// ignored.
    private static func culprits(in groups: [EncodedGroup], named text: String) -> [Int] {
        var indices: [String: [Int]] = [:]
        for (index, group) in groups.enumerated() {
            for owner in Set(group.keys.map(\.owner)) {
                indices["\(owner)".filter { $0 != "\\" }, default: []].append(index)
            }
        }
        for word in text.lowercased().split(separator: " ") {
            let word = word.drop { "'\"(".contains($0) }.filter { $0 != "\\" }
            // The text has "web1.example.com./A", and owners of RFC 2317 contain a "/" themselves.
            let name = word.lastIndex(of: "/").map { word[..<$0] } ?? word[...]
            for candidate in [word[...], name] {
                let end = candidate.lastIndex(of: ".").map { candidate[...$0] } ?? candidate
                if let found = indices[String(end)] { return found }
            }
        }
        return []
    }
}
