package import Inventory
package import Records
import Zones

/// The domains that `pipamctl setup` has replaced and redirected, for one provider.
///
/// Providers get no DNAME records. So one that had such a domain gets every name of the new domain
/// under the former one too, as pipam's own name server answers it.
package struct FormerDomains: Sendable {
    /// How setup's comment on the DNAME record begins.
    private static let commentPrefix = "the former domain"

    /// The domain that each one leads to in the end.
    let targets: [DomainName: DomainName]
    /// Zones of the provider that it goes on getting, though no mapping has them any more.
    package let keptZones: Set<DomainName>
    /// All our zones: one below a former domain keeps its names.
    private let apexes: Set<DomainName>
    /// The domains of all mappings.
    private let mapped: Set<DomainName>
    private let view: ProviderView?

    /// Creates the value for a provider that has no former domains.
    package init() {
        targets = [:]
        keptZones = []
        apexes = []
        mapped = []
        view = nil
    }

    /// Finds them in the state. The cost grows with the number of zones alone.
    package init(at provider: String, in state: borrowing ReplicatedState) {
        let settings = state.settings.providers[provider]
        let view = settings?.view
        let getsAddedZones = settings?.getsAddedZones == true
        let known = state.providers[provider]?.zones ?? [:]
        let zones = state.zones
        let statics = zones.statics.zones.keys.filter(zones.isStaticZone)
        var targets: [DomainName: DomainName] = [:]
        for apex in statics where Self.isRedirectedBySetup(apex, in: state) {
            let isWritten = apex.selfAndAncestors.contains { known["\($0)"] != nil }
            let isListed = view.map { !$0.zones.isEmpty && $0.holds(apex) } ?? false
            guard isListed || isWritten && (getsAddedZones || view?.holds(apex) ?? true) else {
                continue
            }
            targets[apex] = zones.finalTarget(ofRedirectionAt: apex)
        }
        self.targets = targets
        keptZones = Set(
            statics.filter { apex in
                getsAddedZones && known["\(apex)"] != nil
                    && (view?.holds(apex) ?? true || targets[apex] != nil)
            })
        apexes = targets.isEmpty ? [] : Set(zones.zones.keys)
        mapped = Set(state.settings.naming.mappings.map(\.domain))
        self.view = view
    }

    /// Whether setup has made the zone's DNAME record, if it has one.
    package static func isRedirectedBySetup(_ apex: DomainName, in state: borrowing ReplicatedState)
        -> Bool
    {
        let note = state.staticNote(of: StaticKey(RecordSetKey(owner: apex, type: .dname)))
        return state.zones.statics.zones[apex]?.endsAtSeconds != nil
            || note?.comment.hasPrefix(commentPrefix) == true
    }

    /// The domains that are redirected.
    package var domains: Set<DomainName> { Set(targets.keys) }

    /// The name that this one is redirected to; `nil` if it is not redirected.
    package func redirectedName(of name: DomainName) -> DomainName? {
        guard let apex = name.selfAndAncestors.first(where: apexes.contains), apex != name else {
            return nil
        }
        return targets[apex].flatMap { name.moved(from: apex, to: $0) }
    }

    /// The names that this one had in former domains, sorted. One of another mapping below the new
    /// domain had none.
    package func formerNames(of name: DomainName) -> [DomainName] {
        guard !targets.isEmpty, let domain = name.selfAndAncestors.first(where: mapped.contains)
        else {
            return []
        }
        return targets.filter { $0.value == domain }.keys
            .compactMap { name.moved(from: domain, to: $0) }.filter {
                redirectedName(of: $0) == name
            }
            .sorted()
    }

    /// Every record set that the provider should have in former domains.
    package func wantedSets(in state: borrowing ReplicatedState) -> [RecordSet] {
        guard !targets.isEmpty else { return [] }
        var sets: [RecordSet] = []
        for key in state.zones.contents.map(\.key) {
            for owner in formerNames(of: key.owner) {
                let former = RecordSetKey(owner: owner, type: key.type)
                if let set = wantedSet(former, in: state) { sets.append(set) }
            }
        }
        return sets
    }

    /// One of them; `nil` if the provider should not have it, or the name is not redirected.
    package func wantedSet(_ key: RecordSetKey, in state: borrowing ReplicatedState) -> RecordSet? {
        guard let name = redirectedName(of: key.owner), formerNames(of: name).contains(key.owner)
        else {
            return nil
        }
        let currentKey = RecordSetKey(owner: name, type: key.type)
        // The old names are promised even where the new domain is not listed.
        var view = view
        view?.zones = []
        guard state.zones.isForProviders(currentKey), let own = state.zones.set(currentKey),
            let set = state.applyingView(own, in: view)
        else { return nil }
        return withResolvableTargets(
            RecordSet(owner: key.owner, type: key.type, ttlSeconds: set.ttlSeconds, data: set.data))
    }

    /// A CNAME or PTR set with former names in place of those that the provider does not get.
    package func withResolvableTargets(_ set: RecordSet) -> RecordSet {
        guard !targets.isEmpty, [.cname, .ptr].contains(set.key.type), let view else { return set }
        let data = set.data.map { wire in
            guard let name = DomainName(wire: wire), !view.holds(name) else { return wire }
            return formerNames(of: name).first?.wire ?? wire
        }
        return set.replacing(data) ?? set
    }
}

extension ZoneSet {
    /// The domain that the DNAME record at a name leads to, directly or through others; `nil` if it
    /// has none, or they form a loop.
    func finalTarget(ofRedirectionAt apex: DomainName) -> DomainName? {
        var seen: Set<DomainName> = []
        var name = apex
        while let target = statics.sets[RecordSetKey(owner: name, type: .dname)]?.dnameTarget {
            guard seen.insert(name).inserted else { return nil }
            name = target
        }
        return name == apex ? nil : name
    }
}

extension RecordSet {
    /// The target of a DNAME set.
    var dnameTarget: DomainName? { data.first.flatMap { DomainName(wire: $0) } }
}
