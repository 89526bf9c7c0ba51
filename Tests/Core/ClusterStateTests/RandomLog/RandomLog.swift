import Inventory
import Records
import TestSupport
import Testing

@testable import ClusterState

/// A seeded log with every kind of entry. Each is made from the state that the entries before it
/// have led to, so that most take effect.
final class RandomLog {
    /// An entry, and what it did to a node that has applied the whole log.
    struct Step {
        let kind: EntryKind
        let entry: LogEntry
        let effect: LogEntry.Effect
        let state: ReplicatedState
    }

    /// The state of the new cluster, before the first step.
    let start: ReplicatedState
    private(set) var steps: [Step] = []

    /// The highest level that the members know.
    let lastLevel: UInt32
    var random: RandomInventory
    var cluster: ClusterUnderTest
    private var lastNumber = 10

    /// How often a kind is tried again while it was only refused.
    private static let retryLimit = 3

    /// What the other kinds build on.
    private static let opening: [EntryKind] = [
        .settings(.configure), .sightings(.hosts), .sightings(.guests), .sightings(.guests),
        .zones(.sign), .zones(.publish),
    ]

    /// The kinds that come more than once, and how many more times.
    private static let frequent: KeyValuePairs<EntryKind, Int> = [
        .sightings(.guests): 9, .members(.advance): 3, .zones(.publish): 4, .keys(.update): 4,
        .zones(.editRecords): 3, .zones(.importZone): 1, .zones(.restoreState): 1,
        .edits(.entries): 3, .edits(.guest): 1, .edits(.undo): 2, .claims(.claim): 2,
        .settings(.configure): 1, .settings(.changeNetwork): 2, .sightings(.devices): 1,
        .members(.raiseLevel): 2,
    ]

    /// Of four seeds, one stays at the latest level and one at the level before it. Two rise from
    /// there.
    ///
    /// - Parameter levels: the first and the last level, whatever the seed.
    init(seed: UInt64, levels: ClosedRange<UInt32>? = nil) throws {
        let latest = DerivationRules.latest.level
        var order = SeededRandom(seed: seed)
        let level = levels?.lowerBound ?? (seed % 4 == 1 ? latest : latest - 1)
        lastLevel = levels?.upperBound ?? (seed % 4 == 2 ? level : latest)
        random = RandomInventory(seed: seed)
        cluster = try ClusterUnderTest(["pve1", "pve2"], level: level)
        start = cluster.state
        let more = Self.frequent.flatMap { Array(repeating: $0.key, count: $0.value) }
        for kind in Self.opening + (EntryKind.all + more).shuffled(using: &order) {
            cluster.time += UInt64(number(0...40))
            try add(kind)
            for _ in 1...Self.retryLimit where wasOnlyRefused(kind) { try add(kind) }
        }
    }

    var state: ReplicatedState { cluster.state }

    private func wasOnlyRefused(_ kind: EntryKind) -> Bool {
        steps.last?.kind == kind && !steps.contains { $0.kind == kind && $0.effect.isAccepted }
    }

    /// Adds an entry of a kind, after those that it needs. Adds none if none is possible.
    func add(_ kind: EntryKind) throws {
        switch kind {
        case .log(let kind): try add(log: kind)
        case .members(let kind): try submit(command(members: kind))
        case .settings(let kind): try submit(command(settings: kind))
        case .sightings(let kind): try submit(command(sightings: kind))
        case .publishing(let kind): try submit(command(publishing: kind))
        case .claims(let kind): try submit(command(claims: kind))
        case .zones(let kind): try submit(command(zones: kind))
        case .edits(let kind): try submit(command(edits: kind))
        case .keys(let kind): try submit(command(keys: kind))
        }
    }

    /// Proposes a command as the state store would: not below its level.
    func submit(_ body: Command.Body?, by member: Member? = nil) throws {
        guard let body, body.level <= max(state.level, Level.v080),
            let member = member ?? pick(members)
        else { return }
        let next = cluster.propose([], by: Int(member.node.low))
        let user = CommandAuthor.User(number: 0, name: oneIn(4) ? "anna" : "root")
        let command = Command(
            body.placingGuests(at: member.host.site), atSeconds: cluster.time,
            term: state.leaderTerm + (oneIn(20) ? 1 : 0), covering: members.map(\.host.name),
            author: CommandAuthor(user: user, request: "request"))
        // The proposer still waits for the one before, so the state keeps its outcome.
        let proposal = Proposal(
            node: next.node, incarnation: next.incarnation, sequence: next.sequence,
            lowestOpen: max(1, next.sequence - 1), commands: [command])
        try append(.proposal(proposal.encoded()), as: body.kind)
    }

    func append(_ entry: LogEntry, as kind: EntryKind) throws {
        let effect = try entry.apply(to: &cluster.state)
        steps.append(Step(kind: kind, entry: entry, effect: effect, state: state))
    }

    /// The members that may propose.
    var members: [Member] { state.memberList.filter { $0.successor == nil } }
}

// MARK: - Choices

extension RandomLog {
    func oneIn(_ count: Int) -> Bool { random.oneIn(count) }

    func number(_ range: ClosedRange<Int>) -> Int { random.number(in: range) }

    /// A number that no node, key or allocation has had.
    func newNumber() -> Int {
        lastNumber += 1
        return lastNumber
    }

    func pick<Element>(_ elements: [Element]) -> Element? {
        elements.isEmpty ? nil : elements[number(0...elements.count - 1)]
    }

    /// One of the things that the state has. If it has none, an entry of `kind` comes first.
    func pick<Element>(after kind: EntryKind, _ elements: () -> [Element]) throws -> Element? {
        for _ in 1...Self.retryLimit where elements().isEmpty { try add(kind) }
        return pick(elements())
    }

    func any<Element>(_ first: Element, _ others: Element...) -> Element {
        pick([first] + others) ?? first
    }

    /// About half of the elements, in their order.
    func half<Element>(of elements: [Element]) -> [Element] { elements.filter { _ in oneIn(2) } }

    // Guests, entries, claims, records, leases and devices compete for these few.

    func label() -> String { any("web1", "web2", "db", "www", "nas", "tv") }

    func name() throws -> DomainName { try StateUnderTest.name(label() + ".example.com") }

    func address(among hosts: ClosedRange<Int> = 1...20) -> IPAddress {
        .v4(IPv4Address(bits: 0x0A00_0500 | UInt32(number(hosts))))
    }

    func mac() throws -> MACAddress {
        try #require(ClusterUnderTest.mac(UInt32(number(100...115))))
    }

    func pool() throws -> ClaimPool { ClaimPool(try #require(CIDR("10.0.5.0/24"))) }

    func guest() -> GuestEntry? { pick(state.guests.keys.sorted()).flatMap { state.guests[$0] } }
}
