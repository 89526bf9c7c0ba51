import Inventory

extension ProxyRoute {
    static let dhcp = [
        ProxyRoute("GET", "/dhcp", networks), ProxyRoute("GET", "/dhcp/", networks),
        ProxyRoute("GET", "/dhcp/{network}", hosts),
        ProxyRoute("GET", "/dhcp/{network}/unused_ip", unusedAddress),
        ProxyRoute("GET", "/dhcp/{network}/mac/{mac}", hostByMAC),
        ProxyRoute("GET", "/dhcp/{network}/ip/{ip}", hostsByAddress),
        ProxyRoute("POST", "/dhcp/{network}", reserve),
        ProxyRoute("DELETE", "/dhcp/{network}/mac/{mac}", freeByMAC),
        ProxyRoute("DELETE", "/dhcp/{network}/ip/{ip}", freeByAddress),
    ]

    private static let networks: Handler = { call throws(ProxyFailure) in
        .json(.list(await call.dhcpNetworks().map(\.json)))
    }

    /// Lists a network's reservations and leases.
    private static let hosts: Handler = { call throws(ProxyFailure) in
        let network = try await call.dhcpNetwork()
        var reservations: [ProxyJSON] = []
        var leases: [ProxyJSON] = []
        // If the path has another address of the network than the first, both lists are empty.
        if network.network.network.description == call["network"] {
            reservations = try await call.reservations(in: network).map { $0.json(in: network) }
            leases = try await call.leases(in: network).map { $0.json(in: network) }
        }
        return .json(.members(["reservations": .list(reservations), "leases": .list(leases)]))
    }

    private static let unusedAddress: Handler = { call throws(ProxyFailure) in
        let network = try await call.dhcpNetwork()
        let mac = try call.field("mac").map { text throws(ProxyFailure) in try call.mac(text) }
        let from = try call.field("from").map(call.address)
        let to = try call.field("to").map(call.address)
        if let from, let to {
            guard network.network.contains(from), network.network.contains(to) else {
                throw ProxyFailure(400, "Range does not belong to provided subnet")
            }
            guard from <= to else {
                throw ProxyFailure(
                    400, "\(from) can't be lower IP address than \(to) - change the order?")
            }
        }
        let addressRequest = AddressRequest(network: network, mac: mac ?? nil, from: from, to: to)
        do throws(ProvisioningError) {
            let address = try await call.service.offer(addressRequest)
            return .json(.members(["ip": address.map { .text("\($0)") } ?? .null]))
        } catch {
            throw error.failure
        }
    }

    private static let hostByMAC: Handler = { call throws(ProxyFailure) in
        let network = try await call.dhcpNetwork()
        let mac = try call.mac(call["mac"])
        if let found = try await call.reservations(in: network).first(where: { $0.mac == mac }) {
            return .json(found.json(in: network))
        }
        if let found = try await call.leases(in: network).first(where: { $0.mac == mac }) {
            return .json(found.json(in: network))
        }
        throw ProxyFailure(
            404, "No DHCP record for MAC \(call["network"])/\(call["mac"].asciiLowercased) found")
    }

    private static let hostsByAddress: Handler = { call throws(ProxyFailure) in
        let network = try await call.dhcpNetwork()
        let address = try call.address(call["ip"])
        var found = try await call.reservations(in: network).filter { $0.address == address }
            .map { $0.json(in: network) }
        if found.isEmpty {
            // Foreman looks for conflicts here, and shows who has the address.
            found = await call.service.guests(at: address)
                .map { $0.json(in: network, isMadeHere: false) }
        }
        if found.isEmpty {
            found = try await call.leases(in: network).filter { $0.address == address }
                .map { $0.json(in: network) }
        }
        guard !found.isEmpty else {
            throw ProxyFailure(
                404, "No DHCP records for IP \(call["network"])/\(call["ip"]) found")
        }
        return .json(.list(found))
    }

    private static let reserve: Handler = { call throws(ProxyFailure) in
        let reservation = try call.reservation()
        let networks = await call.dhcpNetworks()
        let address = IPAddress(call["network"])
        guard let network = networks.first(where: { $0.network.network == address }) else {
            throw ProxyFailure(400, "No Subnet detected for: \(call["network"])")
        }
        guard network.network.contains(reservation.address) else {
            throw ProxyFailure(
                400, "IP Address \(reservation.address) does not belong to \(network.network)")
        }
        do throws(ProvisioningError) {
            try await call.service.reserve(reservation, in: network, for: call.requester)
        } catch {
            switch error {
            case .taken:
                throw ProxyFailure(
                    409, "Record \(call["network"])/\(reservation.address) already exists")
            case .interfaceTaken: throw ProxyFailure(409, "Hardware address conflict.")
            default: throw error.failure
            }
        }
        return .done
    }

    private static let freeByMAC: Handler = { call throws(ProxyFailure) in
        guard let mac = try call.mac(call["mac"]) else { return .done }
        return try await free(.mac(mac), call)
    }

    private static let freeByAddress: Handler = { call throws(ProxyFailure) in
        try await free(.address(try call.address(call["ip"])), call)
    }

    /// Ends a reservation. It is no error if there is none.
    private static func free(
        _ subject: HostReservation.Subject, _ call: ProxyCall
    ) async throws(ProxyFailure) -> ProxyReply {
        let address = IPAddress(call["network"])
        let networks = await call.dhcpNetworks()
        guard let network = networks.first(where: { $0.network.network == address }) else {
            return .done
        }
        do throws(ProvisioningError) {
            try await call.service.free(subject, in: network, for: call.requester)
        } catch {
            if case .notFound = error { return .done }
            throw error.failure
        }
        return .done
    }
}
