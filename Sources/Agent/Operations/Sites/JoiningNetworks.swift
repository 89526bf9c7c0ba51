import ClusterState
import Control
import Inventory

/// Decides what becomes of a joining site's networks. Equal prefixes are one network unless the
/// owner says otherwise, since taking one network for two would give an address twice.
struct JoiningNetworks {
    let placement: SitePlacement
    /// The networks that the site brings, and those that get a domain.
    private(set) var changes: [NetworkChange] = []
    /// The names that its networks had, if they get others.
    private(set) var formerNames: [String: ClaimPool] = [:]
    /// The prefixes that another site has too.
    private(set) var common: [CommonPrefix] = []
    private(set) var collisions: [JoinCollision] = []
    /// What the owner should know, a sentence each.
    private(set) var notes: [String] = []
    private let own: ReplicatedState
    private let state: ReplicatedState
    private let site: SiteID
    private let home: SiteID

    /// - Parameter own: the site's own state.
    /// - Parameter prefixes: those that stand for other networks than at home.
    init(
        of own: ReplicatedState, as site: SiteID, separating prefixes: [String],
        beside home: SiteID,
        in state: ReplicatedState
    ) throws(ControlError) {
        self.own = own
        self.state = state
        self.site = site
        self.home = home
        let networks = own.joiningPools.map {
            ($0, NetworkEvidence(of: $0, at: own.sites.home, in: own))
        }
        placement = SitePlacement(
            of: own, as: site, separating: try Self.ports(of: prefixes, among: networks.map(\.1)))
        let pools = state.sites.all.filter { $0 != site }.map { ($0, Set(state.pools(at: $0))) }
        for (pool, evidence) in networks {
            if let other = pools.first(where: { $0.1.contains(pool) })?.0 {
                let theirs = NetworkEvidence(of: pool, at: other, in: state)
                let doubt = evidence.doubt(
                    at: site, about: theirs, at: other == .lone ? home : other)
                common.append(
                    CommonPrefix(
                        prefix: evidence.prefix, doubt: doubt,
                        isSeparate: placement.placed(pool) != pool))
            }
            bring(own.networks.configured(pool))
        }
        guard !placement.ports.isEmpty else { return }
        notes += state.settings.ipamServers.keys.sorted().map {
            "\($0) needs a VRF called \(site) for the addresses in that routing domain."
        }
    }

    private static func ports(of prefixes: [String], among networks: [NetworkEvidence])
        throws(ControlError) -> [String]
    {
        let known = networks.filter { !$0.ports.isEmpty }
        var ports: [String] = []
        for text in prefixes {
            guard let found = known.first(where: { CIDR(text)?.description == $0.prefix }) else {
                let choice = known.prefix(SiteJoinAnswer.listLimit).map(\.prefix)
                throw .invalid(
                    "no host or guest here is in a network \(text)",
                    remedy: "give --separate one of these: \(choice.joined(separator: " "))")
            }
            ports += found.ports
        }
        return ports
    }

    /// Adds what the site's owner has said of a network to what home's has.
    private mutating func bring(_ ours: KnownNetwork) {
        let pool = placement.placed(ours.network.pool)
        let theirs = state.networks.configured(pool)
        var new = theirs.command ?? AddedNetwork(amending: pool)
        let untouched = new
        new.names = names(of: ours, as: pool, theirs) ?? new.names
        var values = ours.values(from: [.section, .command])
        values.bridges = values.bridges.map { HostID($0, usual: site).name }.map(site.qualifying)
        // A search domain that only repeats the network's would outlast it.
        if values.domain == ours.domain { values.domain = nil }
        let given = theirs.values(from: [.section, .command])
        for field in values.fields where field != .prefix && field != .name {
            if given.text(of: field) == nil {
                new.network.copy(field, from: values)
            } else {
                merge(field, of: values, into: &new.network, theirs)
            }
        }
        if let name = values.name {
            let joint = given.name ?? freeName(like: name)
            if given.name == nil { new.network.name = joint }
            if joint != name { rename(name, to: joint, pool) }
            if ours.isDeclared, !theirs.isDeclared { new.network.isAmendment = false }
        }
        if new != untouched { changes.append(NetworkChange(from: theirs.command, to: new)) }
    }

    /// A network has one domain, so what home has decided for it stays.
    private func names(of ours: KnownNetwork, as pool: ClaimPool, _ theirs: KnownNetwork)
        -> AddedNetwork.Names?
    {
        let isCovered = state.settings.naming.mappings.contains { mapping in
            mapping.routingDomain == pool.routingDomain
                && mapping.networks.contains { $0.contains(pool.subnet) }
        }
        guard !isCovered, theirs.names != .leftOut else { return nil }
        guard case .inDomain(let domain) = ours.names else {
            return ours.names == .leftOut ? .leftOut : nil
        }
        // A mapping around a separate network does not reach into its routing domain.
        guard ours.hasOwnDomain || pool != ours.network.pool else { return nil }
        let isMain =
            domain == own.mainDomain
            && !state.settings.naming.mappings.contains { $0.domain == domain }
        return .inDomain(isMain ? state.mainDomain ?? domain : domain)
    }

    private func freeName(like name: String) -> String {
        let taken = state.networks.names.union(changes.compactMap(\.new?.network.name))
        let choices =
            [name, "\(name)-\(site)"] + (2...taken.count + 2).map { "\(name)-\(site)-\($0)" }
        return choices.first { !taken.contains($0) } ?? name
    }

    private mutating func rename(_ name: String, to joint: String, _ pool: ClaimPool) {
        formerNames[name] = pool
        notes.append(
            "The network \(name) is called \(joint) from now on. "
                + "Claims for \(site) can still use \(name)."
        )
    }

    /// Merges a field that both sides have set. Lists become one. A command can add only bridges to
    /// a section of home's file.
    private mutating func merge(
        _ field: NetworkField, of ours: Network, into new: inout Network, _ theirs: KnownNetwork
    ) {
        var joint = theirs.network
        switch field {
        case .bridge: joint.bridges.add(ours.bridges)
        case .ranges: joint.ranges.add(ours.ranges)
        case .dhcp: joint.dhcpRanges.add(ours.dhcpRanges)
        case .reserved: joint.reservedRanges.add(ours.reservedRanges)
        case .gateway: joint.gateways.add(ours.gateways)
        case .nameServers: joint.nameServers.add(ours.nameServers)
        default: joint.copy(field, from: ours)
        }
        guard let wanted = joint.text(of: field), wanted != theirs.network.text(of: field) else {
            return
        }
        let lists: [NetworkField] = [.bridge, .ranges, .dhcp, .reserved, .gateway, .nameServers]
        if lists.contains(field), theirs.origins[field] != .section {
            return new.copy(field, from: joint)
        }
        guard field != .bridge else { return new.bridges.add(ours.bridges) }
        let key = field.rawValue
        let difference =
            "\(ours.prefix) has \(key) \(ours.text(of: field) ?? "") here, and "
            + "\(theirs.network.text(of: field) ?? "") at \(home)"
        // Claims would get addresses that are in use, or guests would be put in the wrong VLAN.
        guard [.dhcp, .reserved, .gateway, .vlan].contains(field) else {
            return notes.append("\(difference), which counts.")
        }
        let advice =
            field == .vlan
            ? "give both the same vlan" : "set \(key) to \(wanted) in the file of \(home)"
        collisions.append(
            JoinCollision(
                difference,
                remedy: "\(advice), or add --separate \(ours.prefix) if these are two networks"))
    }
}

extension Array where Element: Equatable {
    fileprivate mutating func add(_ others: [Element]) { self += others.filter { !contains($0) } }
}
