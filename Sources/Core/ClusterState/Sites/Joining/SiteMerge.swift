package import Inventory
import Problems
import Records
import Zones

/// Puts what a site had as a pipam of its own into the joint state. Equal things become one. What
/// cannot be merged is a collision, and the merge then must not be used.
package struct SiteMerge: Sendable {
    /// The state with the site in it.
    package internal(set) var joint: ReplicatedState
    /// What keeps the site from joining.
    package internal(set) var collisions: [SiteCollision] = []
    /// The names of the site's guests, hosts and entries, each with the one that takes its place.
    package internal(set) var successors: [DomainName: DomainName] = [:]
    /// The site's names that are no longer answered, sorted.
    package internal(set) var lostNames: [DomainName] = []
    /// Its former names that keep their present addresses, and no longer follow their owners.
    package internal(set) var fixedNames: [DomainName] = []
    /// The domains that its guests leave, sorted.
    package private(set) var formerDomains: [DomainName] = []
    /// The guests of any site that had no name, and are hidden so that they get none; sorted.
    package internal(set) var hiddenGuests: [GuestID] = []
    /// The guests and hosts that get another first label, since theirs is taken.
    package internal(set) var renames: [(subject: String, from: DomainName, to: DomainName)] = []
    var changes: [ZoneChange]

    let site: SiteID
    /// The site's own state, in which it has its new name.
    let own: ReplicatedState
    /// The joint state before the site's guests and data came.
    let before: ReplicatedState
    let placement: SitePlacement
    private(set) var moves = DomainMoves()

    /// Finds what an addition would do as the next command.
    package static func trial(
        _ addition: SiteAddition, bringing own: ReplicatedState?, into state: ReplicatedState
    ) throws(Refusal) -> SiteMerge {
        var next = state
        next.index += 1
        return try SiteMerge(addition, bringing: own, into: next)
    }

    /// - Parameter brought: the site's own state; `nil` if it brings none.
    init(_ addition: SiteAddition, bringing brought: ReplicatedState?, into state: ReplicatedState)
        throws(Refusal)
    {
        site = addition.site
        joint = state
        changes = try joint.admit(addition)
        before = joint
        own = brought.map { $0.renamingSite($0.sites.home, to: addition.site) } ?? ReplicatedState()
        placement = SitePlacement(of: own, as: site, separating: addition.separatePorts)
        guard brought != nil || !placement.ports.isEmpty else { return }
        joint.sites[site].separatePorts = placement.ports
        joint.sites[site].routingDomain = placement.ports.isEmpty ? .global : site.routingDomain
        joint.updateHostAddresses()
        guard brought != nil else { return }
        keepDefaultNetworks(beside: state)
        findDomainMoves()
        addHostsAndGuests()
        hideGuestsThatHadNoName(under: state.settings.naming)
        followNames()
        addClaims()
        addKeys()
        addRecords(formerNamesEndSeconds: addition.formerNamesEndSeconds)
        checkGuestNames()
        addLedgers()
        for key in own.mutes.sorted { joint.mutes[key] = true }
        if let refusal = limitRefusal { throw refusal }
    }

    private var limitRefusal: Refusal? {
        let limits: [(Bool, Refusal)] = [
            (joint.mutes.count > Mutes.limit, .tooMany(.mutes)),
            (joint.updateKeys.count > UpdateKey.limit, .tooMany(.keys)),
            (joint.entries.all.count > ManualEntry.limit, .tooMany(.entries)),
            (joint.claims.count > ClaimTable.limit, .claimsFull(limit: ClaimTable.limit)),
            (
                joint.zones.statics.count > StaticIndex.setLimit,
                .recordsFull(limit: StaticIndex.setLimit)
            ),
        ]
        return limits.first(where: \.0)?.1
    }

    mutating func collide(_ thing: SiteCollision.Thing, _ obstacle: String) {
        collisions.append(SiteCollision(own: thing, obstacle: obstacle))
    }

    /// The only declared network is the default for claims. Each side keeps its own.
    private mutating func keepDefaultNetworks(beside state: ReplicatedState) {
        guard joint.onlyDeclaredPool == nil else { return }
        for other in joint.sites.all {
            let pool =
                other == site ? own.onlyDeclaredPool.map(placement.placed) : state.onlyDeclaredPool
            if let pool { joint.sites[other].networkNames[Site.unnamed] = pool }
        }
    }

    /// A domain is given up if no network has it in the joint settings.
    private mutating func findDomainMoves() {
        let naming = joint.settings.naming
        for mapping in own.settings.naming.mappings
        where !naming.mappings.contains(where: { $0.domain == mapping.domain }) {
            let targets = mapping.networks.compactMap { prefix in
                let pool = placement.placed(ClaimPool(prefix, in: mapping.routingDomain))
                return naming.mapping(for: ScopedAddress(prefix.network, in: pool.routingDomain))
            }
            moves.targets[mapping.domain] = moves.targets[mapping.domain] ?? targets.first?.domain
            formerDomains = Set(formerDomains + [mapping.domain]).sorted()
        }
    }
}

// MARK: - Keys and providers

extension SiteMerge {
    private mutating func addKeys() {
        for (name, key) in own.updateKeys.sorted(by: { $0.key < $1.key }) {
            guard (joint.updateKeys[name]?.sealedSecret ?? key.sealedSecret) == key.sealedSecret
            else {
                collide(.key(name), "another key is called \(name)")
                continue
            }
            joint.updateKeys[name] = key
            joint.keySuccessSeconds[name] = own.keySuccessSeconds[name]
        }
    }

    /// What the site has written at providers becomes the joint cluster's.
    private mutating func addLedgers() {
        let known = joint.sites[site].formerClusters
        let ids = [own.markingCluster].compactMap(\.self) + own.formerClusters.ids
        joint.sites[site].formerClusters = (known + ids.filter { !known.contains($0) })
            .suffix(SiteTable.limit)
        joint.carryOverLedgers(from: own)
        let keys = own.zones.contents.map(\.key).filter(own.zones.isForProviders)
        for name in joint.providers.keys.sorted() {
            joint.markPending(keys, to: name)
            // The owner has agreed to what changes there, so the brake lets it through.
            for key in keys where joint.providers[name]?.pending[key] != nil {
                joint.providers[name]?.markPending(key, since: joint.index, isSighting: true)
            }
        }
        let serials = own.zones.serials.filter { joint.zones.zones[$0.key] != nil }
        changes += joint.zones.goOn(above: serials, atSeconds: joint.clockSeconds)
    }
}

extension ReplicatedState {
    fileprivate var onlyDeclaredPool: ClaimPool? {
        let declared = networks.configured().filter(\.isDeclared)
        return declared.count == 1 ? declared[0].network.pool : nil
    }

    /// Who has a name, as a clause; `nil` if nobody has but guests of this site.
    func holder(of name: DomainName, besides site: SiteID) -> String? {
        let guests = zones.occupants(of: name)
        if let other = guests.filter({ $0.site != site }).min() {
            return "guest \(other) has the name \(name.undotted)"
        }
        guard guests.isEmpty, zones.hasRecords(at: name) else { return nil }
        let set = zones.staticSets(at: name).first
        return set.map { "\(name.undotted) has a record of type \($0.key.type)" }
            ?? "\(name.undotted) is taken"
    }

    /// Whether a record here gives a name the addresses that another state has for its former one.
    func answers(_ name: DomainName, as other: ReplicatedState, does former: DomainName) -> Bool {
        [RecordType.a, .aaaa].contains { type in
            let data = zones.statics.sets[RecordSetKey(owner: name, type: type)]?.data
            return data != nil
                && data == other.zones.set(RecordSetKey(owner: former, type: type))?.data
        }
    }
}
