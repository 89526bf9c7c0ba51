import Inventory

extension ProxyRoute {
    // The first match counts, so `next_ip` has to come before `{ip}`.
    static let ipam = [
        ProxyRoute("GET", "/ipam/groups", groups),
        ProxyRoute("GET", "/ipam/groups/{group}", group),
        ProxyRoute("GET", "/ipam/groups/{group}/subnets", networksOfGroup),
        ProxyRoute("GET", "/ipam/subnet/{address}/{prefix}", network),
        ProxyRoute("GET", "/ipam/subnet/{address}/{prefix}/next_ip", nextAddress),
        ProxyRoute("GET", "/ipam/subnet/{address}/{prefix}/{ip}", isTaken),
        ProxyRoute("POST", "/ipam/subnet/{address}/{prefix}/{ip}", register),
        ProxyRoute("DELETE", "/ipam/subnet/{address}/{prefix}/{ip}", unregister),
    ]

    private static let groups: Handler = { call throws(ProxyFailure) in
        let names = Set(await call.service.networks().compactMap(\.group)).sorted()
        return .json(.list(names.map(json(ofGroup:))))
    }

    private static let group: Handler = { call throws(ProxyFailure) in
        try await call.checkGroup(call["group"])
        return .json(json(ofGroup: call["group"]))
    }

    private static func json(ofGroup name: String) -> ProxyJSON {
        .members(["name": .text(name), "description": .null])
    }

    private static let networksOfGroup: Handler = { call throws(ProxyFailure) in
        try await call.checkGroup(call["group"])
        let found = await call.service.networks().filter { $0.group == call["group"] }
        return .json(.list(found.map(\.ipamJSON)))
    }

    private static let network: Handler = { call throws(ProxyFailure) in
        .json(try await call.ipamNetwork().ipamJSON)
    }

    private static let nextAddress: Handler = { call throws(ProxyFailure) in
        let network: HostNetwork
        do throws(ProxyFailure) {
            network = try await call.ipamNetwork()
        } catch {
            throw error.status == 404 ? ProxyFailure(500, error.text) : error
        }
        let mac = try call.ipamMAC()
        let addressRequest = AddressRequest(network: network, mac: mac, isLowest: true)
        do throws(ProvisioningError) {
            guard let address = try await call.service.offer(addressRequest) else {
                // This is not an error status, so that Foreman shows the text.
                return .json(.members(["error": .text("No free addresses found")]))
            }
            return .json(.members(["data": .text("\(address)")]))
        } catch {
            throw call.failure(error, "Unable to connect to External IPAM server")
        }
    }

    private static let isTaken: Handler = { call throws(ProxyFailure) in
        let network = try await call.ipamNetwork()
        let address = try call.ipamAddress(in: network)
        do throws(ProvisioningError) {
            let isTaken = ProxyJSON.bool(try await call.service.isTaken(address, in: network))
            switch call.settings.dialect {
            case .plugin: return .json(isTaken)
            case .core: return .json(.members(["result": isTaken]))
            }
        } catch {
            throw call.failure(error, "Unable to connect to External IPAM server")
        }
    }

    private static let register: Handler = { call throws(ProxyFailure) in
        let network = try await call.ipamNetwork()
        let address = try call.ipamAddress(in: network)
        do throws(ProvisioningError) {
            try await call.service.register(address, in: network, for: call.requester)
        } catch {
            throw call.failure(error, "Unable to add IP to External IPAM")
        }
        return .status(201)
    }

    private static let unregister: Handler = { call throws(ProxyFailure) in
        let network = try await call.ipamNetwork()
        let address = try call.ipamAddress(in: network)
        do throws(ProvisioningError) {
            try await call.service.unregister(address, in: network, for: call.requester)
        } catch {
            throw call.failure(error, "Unable to delete IP from External IPAM")
        }
        return .status(204)
    }
}

extension HostNetwork {
    fileprivate var ipamJSON: ProxyJSON {
        .members([
            "subnet": .text("\(network.network)"), "mask": .text("\(network.prefixLength)"),
            "description": .text(description),
        ])
    }
}

// MARK: - Reading requests

extension ProxyCall {
    fileprivate func failure(_ error: ProvisioningError, _ text: String) -> ProxyFailure {
        if case .unavailable = error {
            return ProxyFailure(500, "Unable to connect to External IPAM server")
        }
        return ProxyFailure(500, text)
    }

    /// Throws if no network is in the group.
    fileprivate func checkGroup(_ name: String) async throws(ProxyFailure) {
        let groups = await service.networks().compactMap(\.group)
        guard groups.contains(name) else {
            throw ProxyFailure(500, "Group not found in External IPAM")
        }
    }

    /// The network that the path names, in the group that the query names.
    fileprivate func ipamNetwork() async throws(ProxyFailure) -> HostNetwork {
        guard let address = IPAddress(self["address"]) else {
            throw ProxyFailure(400, "invalid address: \(self["address"])")
        }
        guard let length = Int(self["prefix"]), let cidr = CIDR(address, prefixLength: length)
        else {
            throw ProxyFailure(400, "invalid length: \(self["prefix"])")
        }
        guard cidr.network == address else {
            throw ProxyFailure(
                400, "Network address \(address) should be \(cidr.network) with prefix \(length)")
        }
        let group = field("group") ?? ""
        if !group.isEmpty { try await checkGroup(group) }
        let found = await service.networks().first { network in
            network.network == cidr && (group.isEmpty || network.group == group)
        }
        guard let found else { throw ProxyFailure(404, "Subnet not found in External IPAM") }
        return found
    }

    fileprivate func ipamAddress(in network: HostNetwork) throws(ProxyFailure) -> IPAddress {
        guard let address = IPAddress(self["ip"]) else {
            throw ProxyFailure(400, "IP address is invalid")
        }
        guard network.network.contains(address) else {
            throw ProxyFailure(400, "IP \(address) is not in \(network.network)")
        }
        return address
    }

    /// A MAC address as six pairs of digits with colons; `nil` if the field is missing.
    fileprivate func ipamMAC() throws(ProxyFailure) -> MACAddress? {
        guard let text = field("mac"), !text.isEmpty else { return nil }
        guard text.utf8.count == 17, text.contains(":"), let mac = MACAddress(text) else {
            throw ProxyFailure(400, "Mac address is invalid")
        }
        return mac
    }
}
