package import Inventory
import JSON

/// A subnet of phpIPAM. pipam only reads it.
package struct PHPIPAMSubnet: Hashable, Sendable {
    /// phpIPAM's id of the subnet.
    package let id: Int
    /// The subnet's prefix.
    package let network: CIDR
    /// The id of its section.
    let section: Int
    /// The id of its VRF; 0 without one.
    let vrf: Int
    /// Its first and last address may be used.
    let isPool: Bool
    /// Somebody marked it as full: nobody gets an address in it.
    let isFull: Bool
    /// The id of the subnet that it lies in; 0 for none.
    let parent: Int
    /// phpIPAM writes PTR records for it by itself.
    let writesPTRs: Bool
    /// The subnet's description at phpIPAM.
    let summary: String

    /// Parses a subnet of the API; `nil` if it is a folder or malformed.
    init?(_ value: JSONValue) {
        guard let id = value["id"]?.integer, !(value["isFolder"]?.flag ?? false),
            let address = value["subnet"]?.text.flatMap({ IPAddress($0) }),
            let length = value["mask"]?.integer,
            let network = CIDR(address, prefixLength: length)
        else { return nil }
        self.id = id
        self.network = network
        section = value["sectionId"]?.integer ?? 0
        vrf = value["vrfId"]?.integer ?? 0
        isPool = value["isPool"]?.flag ?? false
        isFull = value["isFull"]?.flag ?? false
        parent = value["masterSubnetId"]?.integer ?? 0
        summary = value["description"]?.text ?? ""
        writesPTRs = value["DNSrecursive"]?.flag ?? false
    }

    /// Whether phpIPAM accepts the address in this subnet. An IPv4 subnet excludes its network and
    /// broadcast addresses unless it is a pool.
    func mayHold(_ address: IPAddress) -> Bool {
        guard network.contains(address) else { return false }
        return address.bitWidth != 32 || isPool || network.hostNumbers.contains(address.number)
    }
}

/// The subnets, sections and VRFs of phpIPAM, and where marks are kept.
package struct PHPIPAMNetworks: Sendable {
    /// Why there is no subnet for an address, with the remedy.
    package struct Obstacle: Error, Hashable, Sendable {
        /// Why no subnet fits and how to fix that, as a message for the operator.
        package let reason: String
    }

    /// The custom field that holds marks; `nil` if they stand in `owner`.
    package var markField: String?
    /// Custom fields that phpIPAM requires of new addresses, without a default.
    var requiredFields: [String] = []
    /// What the database fills into custom fields, by their names.
    var defaults: [String: PHPIPAMDefault] = [:]
    /// The sections of folders, by the folder's id. A folder can hold any address.
    var folders: [Int: Int] = [:]
    /// Names of sections by id.
    var sections: [Int: String] = [:]
    /// Ids of VRFs by name.
    var vrfs: [String: Int] = [:]
    /// All subnets, keyed by phpIPAM's id.
    private(set) var subnets: [Int: PHPIPAMSubnet] = [:]
    private var byNetwork: [Place: [PHPIPAMSubnet]] = [:]

    private struct Place: Hashable {
        let vrf: Int
        let network: CIDR
    }

    mutating func add(_ subnet: PHPIPAMSubnet) {
        subnets[subnet.id] = subnet
        byNetwork[Place(vrf: subnet.vrf, network: subnet.network), default: []].append(subnet)
    }

    /// The VRF of a routing domain: 0 for the global one, `nil` if phpIPAM has none of that name.
    func vrf(of domain: RoutingDomain) -> Int? {
        guard domain != .global else { return 0 }
        if let vrf = vrfs[domain.name] { return vrf }
        let alike = vrfs.filter { RoutingDomain(spelled: $0.key) == domain }
        return alike.count == 1 ? alike.first?.value : nil
    }

    /// Whether a subnet or folder is in one of these sections; `nil` stands for all.
    func isInside(_ id: Int, _ names: Set<String>?) -> Bool {
        let section = (subnets[id]?.section ?? folders[id]).flatMap { sections[$0] }
        return names?.contains(section ?? "") ?? true
    }

    /// The smallest subnet around an address. Throws if there is none, or more than one.
    ///
    /// - Parameter names: the sections that count; `nil` for all.
    /// - Parameter longest: subnets with a longer prefix do not count.
    package func subnet(
        around address: ScopedAddress, in names: Set<String>?, longest: Int? = nil
    ) throws(Obstacle) -> PHPIPAMSubnet {
        let domain = address.routingDomain
        guard let vrf = vrf(of: domain) else {
            throw Obstacle(
                reason: "phpIPAM has no VRF named \(domain); create it, or change "
                    + "proxmox.routing_domains")
        }
        for length in (0...(longest ?? address.address.bitWidth)).reversed() {
            guard let network = CIDR(address.address, prefixLength: length) else { continue }
            let found = (byNetwork[Place(vrf: vrf, network: network)] ?? []).filter { subnet in
                isInside(subnet.id, names)
            }
            guard let first = found.first else { continue }
            guard found.count == 1 else { throw Self.ambiguous(found, sections) }
            return first
        }
        let unknown = (names ?? []).subtracting(sections.values).sorted()
        guard unknown.isEmpty else {
            throw Obstacle(
                reason:
                    "phpIPAM has no section named \(unknown.joined(separator: " or ")); correct "
                    + "ipam.phpipam.sections")
        }
        var place = domain == .global ? "" : " in the VRF \(domain)"
        if let names {
            place += " in the section \(names.sorted().joined(separator: " or "))"
        }
        throw Obstacle(reason: "phpIPAM has no subnet that contains it\(place); create one there")
    }

    /// The subnets that lie inside another one, sorted by prefix.
    func subnets(inside outer: PHPIPAMSubnet) -> [PHPIPAMSubnet] {
        subnets.values.filter { subnet in
            subnet.network != outer.network && outer.network.contains(subnet.network)
                && (subnet.parent == outer.id
                    || subnet.section == outer.section && subnet.vrf == outer.vrf)
        }.sorted { $0.network < $1.network }
    }

    private static func ambiguous(
        _ subnets: [PHPIPAMSubnet], _ sections: [Int: String]
    ) -> Obstacle {
        let names = Set(subnets.map { sections[$0.section] ?? "\($0.section)" }).sorted()
        let network = "\(subnets[0].network)"
        return Obstacle(
            reason: names.count > 1
                ? "the sections \(names.joined(separator: " and ")) of phpIPAM both have "
                    + "\(network); name one as ipam.phpipam.sections"
                : "phpIPAM has \(network) \(subnets.count) times; delete all but one there")
    }
}
