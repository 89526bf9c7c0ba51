package import Inventory

/// A value that a network may have. The raw value is its key in a `[network]` section.
package enum NetworkField: String, CaseIterable, Sendable {
    case name, prefix, bridge, vlan, gateway, ranges, dhcp, reserved, probe, description, group
    case sdnZone = "sdn_zone"
    case nameServers = "name_servers"
    case searchDomain = "domain"
}

extension Network {
    /// A field as a settings file would have it; `nil` if the network leaves it open.
    package func text(of field: NetworkField) -> String? {
        let text: String? =
            switch field {
            case .name: name
            case .prefix: prefix.description
            case .bridge: Self.list(bridges)
            case .vlan: vlan?.number.description
            case .gateway: Self.list(gateways)
            case .ranges: Self.list(ranges)
            case .dhcp: Self.list(dhcpRanges)
            case .reserved: Self.list(reservedRanges)
            case .probe: probes?.description
            case .description: summary
            case .group: group
            case .sdnZone: zone
            case .nameServers: Self.list(nameServers)
            case .searchDomain: domain
            }
        return text == "" ? nil : text
    }

    /// The fields that have a value.
    package var fields: [NetworkField] { NetworkField.allCases.filter(isSet) }

    private func isSet(_ field: NetworkField) -> Bool {
        let empty = Network(prefix, in: routingDomain)
        var filled = empty
        filled.copy(field, from: self)
        return field == .prefix || filled != empty
    }

    /// Copies one field, also if the other network leaves it open.
    package mutating func copy(_ field: NetworkField, from other: Network) {
        switch field {
        case .name: name = other.name
        case .prefix: prefix = other.prefix
        case .bridge: bridges = other.bridges
        case .vlan: vlan = other.vlan
        case .gateway: gateways = other.gateways
        case .ranges: ranges = other.ranges
        case .dhcp: dhcpRanges = other.dhcpRanges
        case .reserved: reservedRanges = other.reservedRanges
        case .probe: probes = other.probes
        case .description: summary = other.summary
        case .group: group = other.group
        case .sdnZone: zone = other.zone
        case .nameServers: nameServers = other.nameServers
        case .searchDomain: domain = other.domain
        }
    }

    /// Copies the fields that this network leaves open, and returns them.
    @discardableResult
    mutating func fill(from other: Network) -> [NetworkField] {
        let unset = other.fields.filter { !isSet($0) }
        for field in unset { copy(field, from: other) }
        return unset
    }

    private static func list(_ items: [some CustomStringConvertible]) -> String {
        items.map(\.description).joined(separator: ", ")
    }
}
