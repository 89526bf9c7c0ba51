import Inventory
import TerminalText

// Writes DHCP records as Foreman reads them.

extension HostNetwork {
    var json: ProxyJSON {
        let list = { (addresses: [IPAddress]) -> ProxyJSON? in
            addresses.isEmpty ? nil : .list(addresses.map { .text("\($0)") })
        }
        return .members([
            "network": .text("\(network.network)"), "netmask": .text(netmask),
            "options": .members([
                "routers": list(routers), "domain_name_servers": list(nameServers),
                "range": range.flatMap { list([$0.lowerBound, $0.upperBound]) },
                "domain_name": domainName.map { .text($0) },
            ]),
        ])
    }

    /// "255.255.255.0"
    private var netmask: String {
        "\(IPv4Address(bits: UInt32.max << (32 - network.prefixLength)))"
    }

    fileprivate var subnet: ProxyJSON { .text("\(network.network)/\(netmask)") }
}

extension HostReservation {
    /// Encodes the reservation. `isMadeHere`: a Smart Proxy made it, so one can release it.
    func json(in network: HostNetwork, isMadeHere: Bool = true) -> ProxyJSON {
        var members: [(name: String, value: ProxyJSON)] = [
            ("name", .text(options["name"] ?? "")),
            ("ip", .text("\(address)")),
            ("mac", .text("\(mac)")),
            ("subnet", network.subnet),
            ("type", .text("reservation")),
            ("deleteable", .bool(isMadeHere)),
            ("hardware_type", .text("ethernet")),
        ]
        for (name, value) in options.sorted(by: { $0.key < $1.key }) where name != "name" {
            members.append((name, .text(value)))
        }
        if !relatedMACs.isEmpty {
            let macs = relatedMACs.sorted().map { ProxyJSON.text("\($0)") }
            members.append(("related_macs", .list(macs)))
        }
        return .object(members)
    }
}

extension HostLease {
    func json(in network: HostNetwork) -> ProxyJSON {
        .members([
            "name": .text(name ?? "lease-\("\(mac)".filter { $0 != ":" })"),
            "ip": .text("\(address)"), "mac": .text("\(mac)"), "subnet": network.subnet,
            "ends": endsSeconds.map { .text(Self.date($0)) }, "state": .text("active"),
            "type": .text("lease"), "next_state": .text("free"),
            "hardware_type": .text("ethernet"),
        ])
    }

    /// "2026-11-29 00:00:00 UTC"
    private static func date(_ seconds: UInt64) -> String {
        Wording.time(seconds).dropLast().split(separator: "T").joined(separator: " ") + " UTC"
    }
}
