import ClusterState
import Inventory
import Records
import Zones

/// An index of the operator's and Foreman's CNAME records, to find the aliases of a guest.
struct AliasIndex {
    /// The owner names of the CNAME records, keyed by target.
    private var owners: [DomainName: [DomainName]] = [:]
    /// The target of each CNAME record, keyed by owner name.
    private(set) var targets: [DomainName: DomainName] = [:]

    init(_ state: ReplicatedState) {
        let own = state.zones.statics.setsBesidesAddresses.filter { $0.key.type == .cname }
        let aliases =
            own.map { (key: $0.key, value: $0.data) }
            + Array(state.zones.provisioned.data.filter { $0.key.type == .cname })
        for (key, data) in aliases where targets[key.owner] == nil {
            guard let target = data.first.flatMap({ DomainName(wire: $0) }) else { continue }
            targets[key.owner] = target
            owners[target, default: []].append(key.owner)
        }
    }

    /// The owner names of the CNAME records that lead to a guest, also through a chain; sorted.
    ///
    /// - Parameter claims: the guest's claims that hold.
    func records(leadingTo claims: [Publication.Claim]) -> [DomainName] {
        guard !owners.isEmpty else { return [] }
        var open = claims.filter { $0.isHost || $0.target != nil }.map(\.name)
        var found: Set<DomainName> = []
        while let name = open.popLast() {
            open += (owners[name] ?? []).filter { found.insert($0).inserted }
        }
        return found.sorted()
    }

    /// All aliases of a guest, sorted: its own, and the CNAME records that lead to it.
    func aliases(of claims: [Publication.Claim]) -> [DomainName] {
        (claims.filter { $0.target != nil }.map(\.name) + records(leadingTo: claims)).sorted()
    }

    /// Follows the CNAME chain from a name, and returns the last target.
    func end(of name: DomainName) -> DomainName {
        var seen: Set = [name]
        var name = name
        while let next = targets[name], seen.insert(next).inserted { name = next }
        return name
    }
}
