import ClusterState
import Inventory
import Planning

/// Finds the entries that had a row at an IPAM server, and have none since they moved or came back
/// by `undo`. Pure.
///
/// The revisions say which entry left an address, and an allocation says that the address had a
/// row. So an allocation is kept after its row is removed, while a revision can bring the entry
/// back. Both are replicated, which lets a new leader go on.
struct EntryRows: Sendable {
    /// An entry that has to get a row.
    struct Due: Sendable {
        let entry: ManualEntry
        /// What its new allocation has until the server has a row for it; see `FormerRow`.
        let row: AllocatedAddress
        /// The networks of its former rows.
        fileprivate let formerPools: Set<ClaimPool>
        /// The declared networks around its address.
        fileprivate let pools: [ClaimPool]
    }

    /// The time in which an address has an entry. It outlasts edits in place; `undo` resumes it.
    struct Stay: Hashable {
        /// The entry without what can be edited, which leaves its address and when it got that.
        let bare: ManualEntry

        init(_ entry: ManualEntry) {
            var entry = entry
            entry.name = nil
            entry.aliases = []
            entry.mac = nil
            entry.note = ""
            entry.link = nil
            bare = entry
        }
    }

    /// The entries that lack an allocation, sorted by address.
    private(set) var due: [Due] = []
    /// The numbers of the allocations that must not be forgotten yet.
    private(set) var remembered: Set<UInt64> = []

    init(in state: ReplicatedState) {
        let allocations = state.allocations
        guard !allocations.isEmpty else { return }
        let departures = state.revisions.map(EntryDeparture.all)
        let byAddress = Dictionary(grouping: departures.joined(), by: \.entry.address)
        var owned: [UInt64: [(owner: Stay, allocation: Allocation)]] = [:]
        for allocation in allocations {
            guard let left = allocation.scopedAddress.flatMap({ byAddress[$0] }),
                let first = Self.departure(ofOwnerOf: allocation, among: left, in: state)
            else { continue }
            owned[first.order, default: []].append((Stay(first.entry), allocation))
        }
        var rows: [Stay: Set<Allocation>] = [:]
        for (revision, departures) in zip(state.revisions, departures) {
            for (owner, allocation) in owned[revision.order] ?? [] {
                rows[owner, default: []].insert(allocation)
            }
            guard !revision.isUndone else { continue }
            // The entries of one edit move at once, and may take each other's addresses.
            for (moved, own) in departures.map({ ($0.moved, rows[Stay($0.entry)] ?? []) }) {
                remembered.formUnion(own.map(\.number))
                if let moved, !own.isEmpty { rows[Stay(moved), default: []].formUnion(own) }
            }
        }
        for (stay, former) in rows where !state.isAllocated(stay.bare.address) {
            guard let entry = state.manualEntry(at: stay.bare.address), Stay(entry) == stay else {
                continue
            }
            remembered.formUnion(former.map(\.number))
            let pools = state.networks.configured(around: entry.address).map(\.network.pool)
            let object = FormerRow.object(
                after: former.filter { $0.scopedAddress == entry.address })
            let row = AllocatedAddress(object: object, address: entry.address.address)
            due.append(
                Due(entry: entry, row: row, formerPools: Set(former.map(\.pool)), pools: pools))
        }
        due.sort { $0.entry.address < $1.entry.address }
    }

    /// When the entry that had an allocation's row left: the first departure after it was made.
    private static func departure(
        ofOwnerOf allocation: Allocation, among departures: [EntryDeparture],
        in state: ReplicatedState
    ) -> EntryDeparture? {
        let later = departures.filter { $0.seconds >= allocation.sinceSeconds }
        // Within one second, only the name tells whether the entry left before or after.
        let certain = later.first {
            $0.seconds > allocation.sinceSeconds || allocation.key.mayBe(of: $0.entry)
        }
        let isInUse = allocation.scopedAddress.map {
            !allocation.isBeingRemoved
                && (state.manualEntry(at: $0) != nil || state.claim(on: $0) != nil)
        }
        return certain ?? (isInUse == true ? nil : later.first)
    }
}

extension EntryRows.Due {
    /// A new allocation at the server that gives out the entry's address; `nil` if none does.
    func allocation(
        _ number: UInt64, among servers: [AddressServers.Entry], atSeconds seconds: UInt64
    ) -> Allocation? {
        for server in servers {
            guard let pool = pool(at: server) else { continue }
            return Allocation(
                number: number, server: server.name, pool: pool,
                key: ClaimKey(of: entry, number: UInt32(truncatingIfNeeded: number)),
                sinceSeconds: seconds)
        }
        return nil
    }

    /// The network in which the server has the address. A former one is known to exist there,
    /// unless it has grown since.
    private func pool(at server: AddressServers.Entry) -> ClaimPool? {
        let domain = entry.address.routingDomain
        let listed = server.networks.map { ClaimPool($0, in: domain) }
        for candidates in [pools.filter(formerPools.contains), pools, Array(formerPools), listed] {
            let fitting = candidates.filter {
                $0.subnet.contains(entry.address.address) && server.gives(in: $0)
            }
            if let subnet = fitting.map(\.subnet).max(by: { $0.prefixLength < $1.prefixLength }) {
                return ClaimPool(subnet, in: domain)
            }
        }
        return nil
    }
}

extension ClaimKey {
    /// The key by which the server describes an entry's row, in the form of `address add`.
    fileprivate init(of entry: ManualEntry, number: UInt32) {
        self = .token("new entry \(number)" + (entry.shortName.map { " (\($0))" } ?? ""))
    }

    /// Whether the key has the entry's name, or the entry has none.
    func mayBe(of entry: ManualEntry) -> Bool {
        let named = "\(self)".lowercased().drop { $0 != "(" }.dropFirst()
        return entry.shortName.map { $0 == named.prefix { $0 != "." && $0 != ")" } } ?? true
    }
}

extension ManualEntry {
    /// The first label of its name, as far as a key has room for it.
    fileprivate var shortName: String? {
        name?.labels.first.map { String(decoding: $0.prefix(24), as: UTF8.self).lowercased() }
    }
}
