import ClusterState
import Control
import Imports
import Inventory
import StateStorage

extension AddedNetwork {
    /// Applies the fields that a request sets. Throws for invalid or inconsistent values.
    mutating func apply(_ request: NetworkRequest) throws(ControlError) {
        try request.refuseLiteralWords()
        if let text = request.prefix { network.prefix = try Self.prefix(text) }
        if let texts = request.gateways { network.gateways = try Self.addresses(texts, "gateway") }
        if let texts = request.nameServers {
            network.nameServers = try Self.addresses(texts, "name server")
        }
        if let texts = request.ranges { network.ranges = try Self.ranges(texts) }
        if let texts = request.dhcp { network.dhcpRanges = try Self.ranges(texts) }
        if let texts = request.bridges { network.bridges = try Self.bridges(texts) }
        if let number = request.vlan { network.vlan = VLANID(number) }
        if let texts = request.reserved { network.reservedRanges = try Self.ranges(texts) }
        if let probes = request.probe { network.probes = probes ? nil : false }
        try apply(textsOf: request)
        try apply(domain: request.domain, noNames: request.noNames)
        try check()
    }

    private mutating func apply(textsOf request: NetworkRequest) throws(ControlError) {
        if let text = request.description { network.summary = text }
        if let text = request.group { network.group = text.isEmpty ? nil : text }
        if let text = request.sdnZone {
            guard text.isEmpty || RoutingDomain(text) != nil else {
                throw .invalid(
                    "\"\(text)\" is not the name of an SDN zone",
                    remedy: "give it as Proxmox has it")
            }
            network.zone = text.isEmpty ? nil : text
        }
        if let text = request.searchDomain {
            network.domain = text.isEmpty ? nil : try DomainName.checkedGuestDomain(text).undotted
        }
    }

    private mutating func apply(domain: String?, noNames: Bool?) throws(ControlError) {
        if noNames == false, names == .leftOut { names = .unspecified }
        if domain == "", case .inDomain = names { names = .unspecified }
        if noNames == true { names = .leftOut }
        guard let domain, !domain.isEmpty else { return }
        guard noNames != true else {
            throw .invalid(
                "a network cannot have both a domain and no names", remedy: "give one of the two")
        }
        names = .inDomain(try .checkedGuestDomain(domain))
    }

    private func check() throws(ControlError) {
        let prefix = network.prefix
        let outside = (network.ranges + network.dhcpRanges + network.reservedRanges).first {
            !prefix.contains($0.first) || !prefix.contains($0.last)
        }
        if let outside {
            throw .invalid(
                "the range \(outside) is not within \(prefix)",
                remedy: "give a range of that network's addresses")
        }
        // A gateway may be outside: link-local, or as routed hosting has it.
        if let other = network.gateways.first(where: { $0.family != prefix.network.family }) {
            throw .invalid(
                "the gateway \(other) is of another IP version than \(prefix)",
                remedy: "add one network for IPv4 and one for IPv6")
        }
    }

    static func prefix(_ text: String) throws(ControlError) -> CIDR {
        guard let written = InterfaceAddress(text) else {
            throw .invalid("\"\(text)\" is not a network", remedy: "give one such as 10.0.5.0/24")
        }
        // People copy a host's address with its prefix length.
        return written.network
    }

    private static func addresses(_ texts: [String], _ kind: String) throws(ControlError)
        -> [IPAddress]
    {
        try texts.map { text throws(ControlError) in
            guard let address = IPAddress(text) else {
                throw .invalid(
                    "the \(kind) \"\(text)\" is not an IP address",
                    remedy: "give one such as 10.0.5.1, without a prefix length")
            }
            return address
        }
    }

    private static func ranges(_ texts: [String]) throws(ControlError) -> [AddressRange] {
        try texts.map { text throws(ControlError) in
            guard let range = AddressRange(text: text) ?? WrittenRange.whole(text) else {
                throw .invalid(
                    "\"\(text)\" is not a range of addresses",
                    remedy: """
                        give the lowest and then the highest address, such as 10.0.5.50-10.0.5.99
                        """)
            }
            return range
        }
    }

    /// Validates bridge names, since they become parts of Proxmox's ACL paths.
    private static func bridges(_ texts: [String]) throws(ControlError) -> [String] {
        let wrong = texts.first { RoutingDomain(HostID($0, usual: .lone).name) == nil }
        guard let wrong else { return texts }
        throw .invalid(
            "\"\(wrong)\" is not the name of a bridge",
            remedy: "give it as Proxmox has it, such as vmbr0")
    }
}

extension NetworkRequest {
    /// The fields that it sets or clears.
    var fields: [NetworkField] {
        let isGiven: KeyValuePairs<NetworkField, Bool> = [
            .name: name != nil, .prefix: prefix != nil, .bridge: bridges != nil, .vlan: vlan != nil,
            .gateway: gateways != nil, .ranges: ranges != nil, .dhcp: dhcp != nil,
            .reserved: reserved != nil, .probe: probe != nil, .description: description != nil,
            .group: group != nil, .sdnZone: sdnZone != nil, .nameServers: nameServers != nil,
            .searchDomain: searchDomain != nil,
        ]
        return isGiven.filter(\.value).map(\.key)
    }

    /// Whether the request sets the guests' domain, or turns their names on or off.
    var decidesNames: Bool { domain != nil || noNames != nil }
}
