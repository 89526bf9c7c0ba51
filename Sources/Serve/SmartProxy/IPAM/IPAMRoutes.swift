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
        let names = Set(try await call.groupedNetworks().compactMap(\.group)).sorted()
        return .json(.list(names.map(json(ofGroup:))))
    }

    private static let group: Handler = { call throws(ProxyFailure) in
        if await !call.service.networks().contains(where: { $0.group == call["group"] }) {
            _ = try await call.ipamNetworks(in: call["group"])
        }
        return .json(json(ofGroup: call["group"]))
    }

    private static func json(ofGroup name: String) -> ProxyJSON {
        .members(["name": .text(name), "description": .null])
    }

    private static let networksOfGroup: Handler = { call throws(ProxyFailure) in
        .json(.list(try await call.groupedNetworks(in: call["group"]).map(\.ipamJSON)))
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
    /// Whether the network is in this External IPAM group. An empty name matches all networks.
    fileprivate func isIn(_ name: String) -> Bool { name.isEmpty || group == name }

    fileprivate var ipamJSON: ProxyJSON {
        .members([
            "subnet": .text("\(network.network)"), "mask": .text("\(network.prefixLength)"),
            "description": .text(description),
        ])
    }
}

// MARK: - Reading requests

extension ProxyCall {
    /// Converts an error to status 500 with `text`, or with a connection error if it is
    /// `unavailable`.
    fileprivate func failure(_ error: ProvisioningError, _ text: String) -> ProxyFailure {
        if case .unavailable = error {
            return ProxyFailure(500, "Unable to connect to External IPAM server")
        }
        return ProxyFailure(500, text)
    }

    /// The networks for Foreman's group listings. If an IPAM server cannot be reached, falls back
    /// to pipam's own networks that have a group.
    fileprivate func groupedNetworks(
        in group: String = ""
    ) async throws(ProxyFailure) -> [HostNetwork] {
        do {
            return try await ipamNetworks(in: group)
        } catch {
            let own = await service.networks().filter { $0.group != nil && $0.isIn(group) }
            guard !own.isEmpty else { throw error }
            return own
        }
    }

    /// pipam's own networks, and then the subnets at IPAM servers. Throws if the group has none.
    ///
    /// - Parameter group: empty for all.
    fileprivate func ipamNetworks(
        in group: String = ""
    ) async throws(ProxyFailure) -> [HostNetwork] {
        let own = await service.networks()
        let all: [HostNetwork]
        do throws(ProvisioningError) {
            let others = try await service.networksAtServers()
            all =
                own
                + others.filter { other in
                    !own.contains { $0.network == other.network && $0.group == other.group }
                }
        } catch {
            throw failure(error, "Unable to connect to External IPAM server")
        }
        let found = all.filter { $0.isIn(group) }
        guard found.isEmpty, !group.isEmpty else { return found }
        // Foreman shows the text only with the status 200. It reads before it writes.
        throw ProxyFailure(
            method == "GET" ? 200 : 500,
            "Group not found in External IPAM. Name a section of phpIPAM that has a subnet in "
                + "ipam.phpipam.claim_networks, or run: pipamctl network set NETWORK --group GROUP")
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
        // A network of pipam's own needs no request to a server.
        var found = await service.networks().first { $0.network == cidr && $0.isIn(group) }
        if found == nil { found = try await ipamNetworks(in: group).first { $0.network == cidr } }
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
