import Inventory
import JSON

/// Objects that guests at NetBox refer to. Only the cluster and two tags are written.
struct NetBoxContext: Sendable {
    /// A virtualization cluster at NetBox.
    struct Cluster: Sendable {
        var row: NetBoxRow
        let name: String
        /// Its cluster group; `nil` if it has none.
        let group: Int?
        /// Its location, site, region or site group; `nil` if it has none.
        let scope: Scope?
        /// Its site, also where its scope is a location in that site; `nil` if none is known.
        var site: Int?
    }

    /// The scope of a cluster or a VLAN group: the place that it is for.
    struct Scope: Hashable, Sendable {
        let kind: Kind
        let id: Int

        /// The types of scope by their NetBox names, narrowest first.
        enum Kind: String, CaseIterable, Sendable {
            case cluster = "virtualization.cluster"
            case clusterGroup = "virtualization.clustergroup"
            case location = "dcim.location"
            case site = "dcim.site"
            case siteGroup = "dcim.sitegroup"
            case region = "dcim.region"

            /// Whether a scope of this type contains sites.
            var isAroundSites: Bool { self == .siteGroup || self == .region }
        }

        /// Parses an object's scope; `nil` for none, or one unrelated to clusters, such as a rack.
        init?(_ value: JSONValue) {
            guard let kind = value["scope_type"]?.text.flatMap(Kind.init),
                let id = value["scope_id"]?.integer
            else { return nil }
            self.kind = kind
            self.id = id
        }

        init(_ kind: Kind, _ id: Int) {
            self.kind = kind
            self.id = id
        }
    }

    /// A VLAN, and the group or site that it is defined for.
    struct VLAN: Sendable {
        let id: Int
        let number: Int
        let group: Int?
        let site: Int?
    }

    /// The slug of the cluster type for Proxmox.
    static let clusterTypeSlug = "proxmox-ve"

    var clusters: [Cluster] = []
    /// The id of the cluster type for Proxmox; `nil` if there is none.
    var clusterType: Int?
    /// The names of VRFs by id. NetBox lets several have one name.
    private(set) var vrfNames: [Int: String] = [:]
    private var vrfsByName: [String: [Int]] = [:]
    /// The ids of VRFs, keyed by their names converted to routing domains, which allow fewer
    /// characters.
    private var vrfsBySpelling: [RoutingDomain: [Int]] = [:]
    /// The devices in our clusters, by id.
    var devices: [Int: (name: String, cluster: Int)] = [:]
    var mayViewDevices = true
    /// Slugs of tags, by their names and slugs in lower case.
    private(set) var tags: [String: String] = [:]
    /// Names and slugs in lower case of tags that NetBox allows only for other kinds of objects.
    private(set) var closedTags: Set<String> = []
    var vlans: [VLAN] = []
    /// The scopes of VLAN groups by id; groups without one are missing.
    var groupScopes: [Int: Scope] = [:]
    /// The VLAN groups that the token may view.
    var groups: Set<Int> = []
    /// Those of `groups` that have no scope at all.
    var globalGroups: Set<Int> = []
    /// For the id of each cluster of ours: the VLANs that NetBox lets its site use, since they are
    /// for its region or site group.
    var vlansAround: [Int: Set<Int>] = [:]
    private var prefixes: [Int: Set<CIDR>] = [:]
    /// The key in `prefixes` for those that are in no VRF.
    private static let globalTable = 0

    mutating func add(vrf value: JSONValue) {
        guard let name = value["name"]?.text, let id = value["id"]?.integer else { return }
        vrfNames[id] = name
        vrfsByName[name, default: []].append(id)
        if let domain = RoutingDomain(spelled: name) {
            vrfsBySpelling[domain, default: []].append(id)
        }
    }

    /// The ids of the VRFs that are named like a routing domain.
    func vrfs(of domain: RoutingDomain) -> [Int] {
        vrfsByName[domain.name] ?? vrfsBySpelling[domain] ?? []
    }

    /// The id of the one device that has a host's name, alone or before a domain.
    func device(of node: String, in cluster: Cluster?) -> Int? {
        let named = devices.filter { _, device in
            device.cluster == cluster?.row.id
                && device.name.lowercased().split(separator: ".").first == node.lowercased()[...]
        }
        return named.count == 1 ? named.first?.key : nil
    }

    mutating func add(tag value: JSONValue) {
        guard let slug = value["slug"]?.text else { return }
        let names = [slug, value["name"]?.text ?? slug].map { $0.lowercased() }
        let models = (value["object_types"]?.elements ?? []).compactMap(\.text)
        if models.isEmpty || models.contains(NetBoxModel.machine.rawValue) {
            for name in names { tags[name] = slug }
        } else {
            closedTags.formUnion(names)
        }
    }

    /// A tag of that name exists, for whatever kind of object.
    func hasTag(_ name: String) -> Bool { tags[name] != nil || closedTags.contains(name) }

    mutating func add(prefix value: JSONValue) {
        // A container holds prefixes and no addresses.
        guard value["status"]?["value"]?.text != "container",
            let prefix = value["prefix"]?.text.flatMap({ CIDR($0) })
        else { return }
        prefixes[value["vrf"]?["id"]?.integer ?? Self.globalTable, default: []].insert(prefix)
    }

    /// The length of the longest prefix that NetBox knows around an address; `nil` without one.
    /// Prefixes of which it is the network or broadcast address do not count: NetBox lets no
    /// interface have it.
    func prefixLength(around address: IPAddress, vrf: Int?) -> Int? {
        guard let known = prefixes[vrf ?? Self.globalTable] else { return nil }
        return (0...address.bitWidth).reversed().first { length in
            CIDR(address, prefixLength: length).map { prefix in
                known.contains(prefix) && prefix.hostNumbers.contains(address.number)
            } ?? false
        }
    }

    /// The ids of the VLANs with this number that share the nearest scope with the cluster, by
    /// their group or site; else of those without a scope.
    ///
    /// - Parameter cluster: `nil` if it is yet to be created.
    func nearestVLANs(_ number: VLANID, to cluster: Cluster?) -> [Int] {
        let numbered = vlans.filter { $0.number == Int(number.number) }
        let places = numbered.compactMap { vlan in
            cluster.flatMap { place(of: vlan, around: $0) }.map { (kind: $0, id: vlan.id) }
        }
        for kind in Scope.Kind.allCases {
            let near = places.filter { $0.kind == kind }
            if !near.isEmpty { return near.map(\.id) }
        }
        return numbered.filter { $0.site == nil && $0.group.map(globalGroups.contains) ?? true }
            .map(\.id)
    }

    /// Whether the token may not view what decides if a VLAN is for the cluster: the VLAN, its
    /// group, or the site of the cluster's location.
    func hidesScope(ofVLAN id: Int, from cluster: Cluster?) -> Bool {
        guard let vlan = vlans.first(where: { $0.id == id }),
            vlan.group.map(groups.contains) ?? true
        else { return true }
        return cluster?.scope?.kind == .location && cluster?.site == nil
    }

    /// The scope that a VLAN shares with a cluster; `nil` if they share none.
    private func place(of vlan: VLAN, around cluster: Cluster) -> Scope.Kind? {
        let own = [
            Scope(.cluster, cluster.row.id), cluster.group.map { Scope(.clusterGroup, $0) },
            cluster.scope, cluster.site.map { Scope(.site, $0) },
        ]
        let scopes = [
            vlan.group.flatMap { groupScopes[$0] }, vlan.site.map { Scope(.site, $0) },
        ].compactMap(\.self)
        return scopes.first { scope in
            own.contains(scope)
                || scope.kind.isAroundSites
                    && vlansAround[cluster.row.id]?.contains(vlan.id) == true
        }?.kind
    }
}
