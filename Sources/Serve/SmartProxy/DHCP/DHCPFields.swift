import Inventory

// Reads the fields of DHCP requests, and the agent's data for them.

extension ProxyCall {
    /// The IPv4 networks, the only ones that Foreman's DHCP module supports.
    func dhcpNetworks() async -> [HostNetwork] {
        await service.networks().filter { $0.network.network.isIPv4 }
    }

    /// The network that the path names by its first address or any other one.
    func dhcpNetwork() async throws(ProxyFailure) -> HostNetwork {
        let address = try address(self["network"])
        let networks = await dhcpNetworks()
        let found =
            networks.first { $0.network.network == address }
            ?? networks.filter { $0.network.contains(address) }
            .max { $0.network.prefixLength < $1.network.prefixLength }
        guard let found else {
            throw ProxyFailure(404, "Subnet \(self["network"]) could not found")
        }
        return found
    }

    func address(_ text: String) throws(ProxyFailure) -> IPAddress {
        guard let address = IPv4Address(text) else {
            throw ProxyFailure(400, "Invalid IP Address \(text)")
        }
        return .v4(address)
    }

    /// Parses a colon-separated MAC address with one or two digits per byte; `nil` for the 20 bytes
    /// of InfiniBand, which we do not support.
    func mac(_ text: String) throws(ProxyFailure) -> MACAddress? {
        let octets = text.split(separator: ":", omittingEmptySubsequences: false)
        let numbers = octets.compactMap { octet in
            octet.utf8.count <= 2 && octet.utf8.allSatisfy(\.isLetterOrDigit)
                ? UInt64(octet, radix: 16) : nil
        }
        guard numbers.count == octets.count, octets.count == 6 || octets.count == 20 else {
            throw ProxyFailure(400, "Invalid MAC \(text)")
        }
        return octets.count == 6 ? MACAddress(bits: numbers.reduce(0) { $0 << 8 | $1 }) : nil
    }

    func reservations(in network: HostNetwork) async throws(ProxyFailure) -> [HostReservation] {
        do throws(ProvisioningError) {
            return try await service.reservations(in: network)
        } catch {
            throw error.failure
        }
    }

    func leases(in network: HostNetwork) async throws(ProxyFailure) -> [HostLease] {
        do throws(ProvisioningError) {
            return try await service.leases(in: network)
        } catch {
            throw error.failure
        }
    }

    /// Fields that are evaluated elsewhere, or that are not options for the host.
    private static let knownFields: Set<String> = [
        "mac", "ip", "network", "related_macs", "related_macs[]", "type", "subnet", "deleteable",
        "hardware_type", "_method",
    ]

    /// The reservation that a form describes.
    func reservation() throws(ProxyFailure) -> HostReservation {
        let text = field("mac") ?? ""
        let macs = try mac(text)
        let address = try address(field("ip") ?? "")
        guard let name = field("name") ?? field("hostname"), !name.isEmpty else {
            throw ProxyFailure(400, "Must provide hostname")
        }
        guard let mac = macs else {
            throw ProxyFailure(501, "MAC addresses of 20 bytes are not supported")
        }
        var options = ["name": name, "hostname": field("hostname") ?? name]
        for (name, value) in fields where !Self.knownFields.contains(name) && !value.isEmpty {
            guard !name.contains("<") else {
                throw ProxyFailure(501, "Vendor options are not supported: \(name)")
            }
            // An older name of this option, which scripts still use.
            options[name == "nextserver" ? "nextServer" : name] = value
        }
        var related: [MACAddress] = []
        for (name, value) in fields where name == "related_macs[]" && !value.isEmpty {
            if let mac = try self.mac(value) { related.append(mac) }
        }
        return HostReservation(mac: mac, address: address, options: options, relatedMACs: related)
    }
}
