import ClusterState
import Inventory
import Records
import Zones

/// The CNAME records of the operator and of Foreman, by the names that they lead to.
struct AliasIndex {
    private var owners: [DomainName: [DomainName]] = [:]
    /// The name that each leads to.
    private(set) var targets: [DomainName: DomainName] = [:]

    init(_ state: ReplicatedState) {
        let own = state.zones.statics.sets.lazy.map { (key: $0.key, value: $0.value.data) }
        let aliases =
            Array(own.filter { $0.key.type == .cname })
            + Array(state.zones.provisioned.data.filter { $0.key.type == .cname })
        for (key, data) in aliases where targets[key.owner] == nil {
            guard let target = data.first.flatMap({ DomainName(wire: $0) }) else { continue }
            targets[key.owner] = target
            owners[target, default: []].append(key.owner)
        }
    }

    /// The names of these records that lead to a guest, also through one another; sorted.
    ///
    /// - `claims`: the guest's claims that hold.
    func records(leadingTo claims: [Publication.Claim]) -> [DomainName] {
        guard !owners.isEmpty else { return [] }
        var open = claims.filter { $0.isHost || $0.target != nil }.map(\.name)
        var found: Set<DomainName> = []
        while let name = open.popLast() {
            open += (owners[name] ?? []).filter { found.insert($0).inserted }
        }
        return found.sorted()
    }

    /// The same, and the aliases that the guest has itself.
    func aliases(of claims: [Publication.Claim]) -> [DomainName] {
        (claims.filter { $0.target != nil }.map(\.name) + records(leadingTo: claims)).sorted()
    }

    /// The name at the end of the records that begin at a name.
    func end(of name: DomainName) -> DomainName {
        var seen: Set = [name]
        var name = name
        while let next = targets[name], seen.insert(next).inserted { name = next }
        return name
    }
}
