package import Inventory
import Records
import Zones

/// What a site takes along when it leaves: its hosts, its guests with their edits, its claims, and
/// a copy of its networks with their entries. Nothing else is copied, so no key and no record of
/// another site can come along by mistake.
package struct SiteDeparture {
    private let joint: ReplicatedState
    private let site: SiteID
    private let file: ClusterSettings
    /// The networks in which the site has hosts, guests or claims, or which its file names.
    package let networks: [AddedNetwork]

    /// - Parameter file: the settings in the site's own file, which count again.
    package init(of site: SiteID, from joint: ReplicatedState, under file: ClusterSettings) {
        self.joint = joint
        self.site = site
        self.file = file
        let own = PrefixIndex(pools: joint.pools(at: site))
        let others = PrefixIndex(pools: joint.sites.all.filter { $0 != site }.flatMap(joint.pools))
        let used = joint.networks.all().filter { !own.overlapping($0.network.pool).isEmpty }
        networks = used.compactMap { known in
            var copy = Self.copy(
                of: known, isShared: !others.overlapping(known.network.pool).isEmpty,
                bridges: joint.networks.declaredBridges(of: known, at: site), under: file)
            // Its scripts may still use the name that the network had there.
            let names = joint.sites[site].networkNames.filter { $0.key != Site.unnamed }
            if let name = names.filter({ $0.value == known.network.pool }).keys.min() {
                copy?.network.name = name
            } else if let name = known.network.name, names[name] != nil {
                copy?.network.name = "\(name)-\(joint.sites.home)"
            }
            return copy
        }
    }

    /// `nil` if there is nothing to say of the network that the file does not.
    private static func copy(
        of known: KnownNetwork, isShared: Bool, bridges: [String], under file: ClusterSettings
    ) -> AddedNetwork? {
        var copy = AddedNetwork(known.values(from: [.section, .command]))
        let pool = copy.network.pool
        copy.network.bridges = known.origins[.bridge] == .sdn ? [] : bridges
        copy.network.isAmendment = !known.isDeclared
        copy.isShared = isShared
        // The ranges are those from which the other sites go on giving out addresses.
        if isShared { copy.network.ranges = [] }
        let first = ScopedAddress(pool.subnet.network, in: pool.routingDomain)
        switch known.names {
        case .leftOut: copy.names = .leftOut
        case .inDomain(let domain):
            // The joint domain would have two owners.
            copy.network.domain = copy.network.domain == domain.undotted ? nil : copy.network.domain
            let own = file.naming.mappings.first?.domain ?? file.naming.zones.first
            if file.naming.mapping(for: first) == nil, let own { copy.names = .inDomain(own) }
        case .unspecified: break
        }
        return copy == AddedNetwork(amending: pool) ? nil : copy
    }

    /// The entries in the site's networks, sorted by address.
    package var entries: [ManualEntry] {
        Set(joint.pools(at: site).flatMap(joint.manualEntries)).union(
            networks.flatMap { joint.manualEntries(in: $0.network.pool) }
        ).sorted { $0.address < $1.address }
    }

    /// The state with which the site goes on as the cluster with this id.
    package func state(as cluster: ClusterID) -> ReplicatedState {
        var own = ReplicatedState(knownLevels: joint.knownLevels)
        own.cluster = cluster
        own.level = joint.level
        own.index = joint.order
        own.clockSeconds = joint.clockSeconds
        own.leaderClockSeconds = joint.leaderClockSeconds
        own.sites.home = site
        own.sites[site].separatePorts = joint.sites[site].separatePorts
        own.sites[site].routingDomain = joint.sites[site].routingDomain
        // The entries are copied under the joint settings, and then follow their networks' domains.
        var settings = joint.configuredSettings
        settings.providers = [:]
        settings.ipamServers = [:]
        _ = own.replaceSettings(by: settings, mayWait: false, as: .approved)
        copyEntries(into: &own)
        settings = networks.reduce(file) { $0.applying(NetworkChange(from: nil, to: $1)) }
        _ = own.replaceSettings(by: settings, mayWait: false, as: .approved)
        copyGuestsAndClaims(into: &own)
        _ = own.setHosts(
            joint.hosts(at: site).map { Host(name: $0.name, addresses: $0.addresses) }, at: site)
        return own.renamingSite(site, to: .lone)
    }

    private func copyEntries(into own: inout ReplicatedState) {
        for entry in entries {
            own.entries.put(entry, at: entry.address)
            for key in entry.recordKeys {
                guard let set = joint.zones.statics.sets[key] else { continue }
                let comment = joint.staticNote(of: StaticKey(key))?.comment ?? ""
                own.setStatic(set, at: StaticKey(key), comment: comment, by: nil)
            }
        }
        _ = own.applySteps([], by: nil)
    }

    private func copyGuestsAndClaims(into own: inout ReplicatedState) {
        var moves = DomainMoves()
        for mapping in own.settings.naming.mappings {
            for network in mapping.networks {
                let first = ScopedAddress(network.network, in: mapping.routingDomain)
                guard let former = joint.settings.naming.mapping(for: first)?.domain else {
                    continue
                }
                moves.targets[former] = moves.targets[former] ?? mapping.domain
            }
        }
        for id in joint.guests(at: site) {
            guard var entry = joint.guests[id] else { continue }
            entry.update(entry.reported, moves.moved(entry.guest.overrides))
            entry.yieldedNames = []
            entry.borrowedNames = []
            entry.arrival = Arrival()
            if entry.movedTo?.site != site { entry.movedTo = nil }
            own.guestIndex.byVMID[id.vmid] = id
            own.deriveClaims(entry, atSeconds: own.clockSeconds)
        }
        for claim in joint.claims(at: site) { own.claimStore.active.put(claim.leaving(site)) }
    }
}

extension Claim {
    /// The claim with its user's name as the site's own Proxmox has it.
    fileprivate func leaving(_ site: SiteID) -> Claim {
        let plain = { (user: String) in String(user.trimmingPrefix(site.qualifying(""))) }
        var claim = self
        if case .owned(let text, let user) = key { claim.key = .owned(text, by: plain(user)) }
        claim.requestingUser = requestingUser.map(plain)
        return claim
    }
}

extension ManualEntry {
    /// The record sets that may be the entry's.
    var recordKeys: [RecordSetKey] {
        let pointer = RecordSetKey(owner: DomainName(reverseOf: address.address), type: .ptr)
        return [recordKey, reverseNameKey, pointer].compactMap(\.self)
            + aliases.map { RecordSetKey(owner: $0, type: .cname) }
    }
}
