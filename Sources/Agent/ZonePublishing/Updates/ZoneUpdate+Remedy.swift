import ClusterState
import Inventory
import Problems
import Records
import Zones

extension ZoneUpdate {
    /// The most names that a suggested command grants one by one; beyond that it grants the whole
    /// zone.
    private static let namedInRemedy = 8

    /// What to do about the update's refusal: a command that adds the missing rights, if the update
    /// would pass with them.
    func remedy(for refusal: Refusal, with key: UpdateKey, in state: ReplicatedState) -> Remedy {
        switch refusal {
        case .noSuchZone, .outsideZone:
            return Remedy(
                "correct the client's zones", "`pipamctl zone list` shows those that exist")
        case .beyondRights(.setQuota), .beyondRights(.dataQuota):
            return Remedy(
                "remove the key's records that are not needed", "`pipamctl record list` shows them")
        default: break
        }
        var renewed = key
        renewed.allowsHashLabels = !key.apexPrefixes.isEmpty
        if renewed != key, objection(with: renewed, in: state) == nil {
            return "allow this with: `pipamctl key set \(key.name) --add --for \(key.client)`"
        }
        let wider = widening(key, in: state)
        guard wider != key, objection(with: wider, in: state) == nil else {
            return Remedy(
                "correct the client", "no further zone, network or type would let this update pass")
        }
        var options = wider.subtrees.dropFirst(key.subtrees.count).flatMap {
            ["--zone", $0.undotted]
        }
        options += wider.networks.dropFirst(key.networks.count).flatMap { ["--network", "\($0)"] }
        options += wider.types.dropFirst(key.types.count).flatMap { ["--type", "\($0)"] }
        return """
            correct the client, or allow this with: `pipamctl key set \(key.name) --add \
            \(words: options)`
            """
    }

    /// A copy of the key with the zones, networks and types appended that the update needs; the key
    /// unchanged if they cannot be granted.
    private func widening(_ key: UpdateKey, in state: ReplicatedState) -> UpdateKey {
        var wider = key
        // A key that is kept to a part of the zone is offered single names.
        let isInZone = key.apexes(in: state.zones).contains(zone)
        for step in steps where step.isChange {
            let name = step.key.owner
            let type = step.kind == .deleteName ? nil : step.key.type
            if let type, !wider.types.contains(type) {
                guard UpdateKey.possibleTypes.contains(type) else { return key }
                wider.types.append(type)
            }
            let isNeeded =
                step.kind != .add || wider.mayAdd(step.key.type, at: name, in: state.zones)
            if isNeeded, wider.mayWrite(type, at: name, in: zone, by: state.zones.rules) {
                continue
            }
            if let network = Self.network(of: name, in: state) {
                wider.networks.append(network)
            } else {
                let place = (isInZone ? name : zone).selfAndAncestors.first(where: \.isShellWord)
                guard let place, place.isAtOrBelow(zone) else { return key }
                wider.subtrees.append(place)
                if wider.subtrees.count > key.subtrees.count + Self.namedInRemedy {
                    wider.subtrees = key.subtrees + [zone]
                }
            }
            guard wider.mayWrite(type, at: name, in: zone, by: state.zones.rules) else {
                return key
            }
        }
        // An update can consist of prerequisites alone.
        if !wider.apexes(in: state.zones).contains(zone) { wider.subtrees.append(zone) }
        return wider
    }

    /// The smallest known network that has the address of a reverse name.
    private static func network(of name: DomainName, in state: ReplicatedState) -> CIDR? {
        let served = state.zones.reverseNetworks.map(\.network)
        guard let address = name.selfAndAncestors.compactMap({ IPAddress(reverseName: $0) }).first,
            served.contains(where: { $0.contains(address) })
        else { return nil }
        let stated = state.networks.configured(around: ScopedAddress(address))
        return (stated.map(\.network.prefix) + served)
            .filter { $0.contains(address) }.max { $0.prefixLength < $1.prefixLength }
    }
}

extension DomainName {
    /// Whether a shell leaves the name as it is, and `pipamctl` does not take it for an option.
    fileprivate var isShellWord: Bool {
        !description.hasPrefix("-")
            && description.allSatisfy { $0.isLetter || $0.isNumber || "-_./".contains($0) }
    }
}
