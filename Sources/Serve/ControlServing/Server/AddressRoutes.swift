import Control

extension Route {
    static let addressRoutes = [
        Route(.addresses) { arguments, service throws(ControlError) in
            var query = AddressQuery(
                subnet: try arguments.query.network("subnet")?.text,
                routingDomain: try arguments.query.routingDomain())
            query.filter = try arguments.query.listFilter()
            try arguments.finish()
            return try json(await service.addresses(query))
        },
        Route(.networks) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.networks())
        },
        Route(.network) { arguments, service throws(ControlError) in
            let network = try arguments.query.requiredNetwork("network")
            let query = NetworkQuery(
                network: network.text, routingDomain: try arguments.query.routingDomain(),
                from: try arguments.query.address("from", in: network)?.text,
                limit: try arguments.query.limit(upTo: NetworkQuery.maximumLimit)
                    ?? NetworkQuery.defaultLimit)
            try arguments.finish()
            return try json(await service.network(query))
        },
        Route(.addNetwork) { arguments, service throws(ControlError) in
            let request = try arguments.body.networkRequest()
            guard request.prefix != nil else { throw RequestFields.missing("prefix") }
            try arguments.finish()
            return try json(await service.addNetwork(request))
        },
        Route(.setNetwork) { arguments, service throws(ControlError) in
            let request = try arguments.body.networkRequest()
            try arguments.finish()
            return try json(await service.setNetwork(request))
        },
        Route(.removeNetwork) { arguments, service throws(ControlError) in
            let request = NetworkRemoveRequest(
                network: try arguments.body.requiredNetwork("network").text,
                routingDomain: try arguments.body.routingDomain())
            try arguments.finish()
            return try json(await service.removeNetwork(request))
        },
        Route(.scanNetwork) { arguments, service throws(ControlError) in
            let network = try arguments.body.requiredNetwork("network")
            let request = NetworkScanRequest(
                network: network.text, routingDomain: try arguments.body.routingDomain(),
                from: try arguments.body.address("from", in: network)?.text)
            try arguments.finish()
            return try json(await service.scanNetwork(request))
        },
        Route(.search) { arguments, service throws(ControlError) in
            let query = SearchQuery(
                try arguments.query.phrase("text", maximumOctets: 255) ?? "",
                limit: try arguments.query.limit(upTo: SearchQuery.maximumLimit)
                    ?? SearchQuery.defaultLimit,
                isForRecords: try arguments.query.flag("records"))
            try arguments.finish()
            return try json(await service.search(query))
        },
        Route(.provisioned) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.provisioned())
        },
        Route(.claimAddress) { arguments, service throws(ControlError) in
            let request = try arguments.body.claim()
            try arguments.finish()
            return try json(await service.claimAddress(request))
        },
        Route(.confirmAddress) { arguments, service throws(ControlError) in
            let request = try arguments.body.settlement()
            try arguments.finish()
            return try json(await service.confirmAddress(request))
        },
        Route(.releaseAddress) { arguments, service throws(ControlError) in
            let request = try arguments.body.settlement()
            try arguments.finish()
            return try json(await service.releaseAddress(request))
        },
    ]
}

extension RequestFields {
    fileprivate mutating func routingDomain() throws(ControlError) -> String? {
        try text("routing_domain", maximumOctets: Self.maximumRoutingDomainOctets)
    }

    fileprivate mutating func limit(upTo maximum: Int) throws(ControlError) -> Int? {
        try number("limit", in: 1...UInt64(maximum)).map { Int($0) }
    }

    fileprivate mutating func networkRequest() throws(ControlError) -> NetworkRequest {
        var request = NetworkRequest(network: try requiredNetwork("network").text)
        request.prefix = try text("prefix", maximumOctets: Self.maximumNetworkOctets)
        request.routingDomain = try routingDomain()
        (request.gateways, request.nameServers) = (try items("gateways"), try items("name_servers"))
        (request.ranges, request.dhcp) = (try items("ranges"), try items("dhcp"))
        request.bridges = try items("bridges")
        request.vlan = try integer("vlan", in: 0...4_094).map { Int($0) }
        request.domain = try phrase("domain", maximumOctets: Self.maximumNameOctets)
        request.noNames = try flagIfGiven("no_names")
        return request
    }

    private mutating func items(_ name: String) throws(ControlError) -> [String]? {
        guard has(name) else { return nil }
        return try texts(
            name, maximumCount: NetworkRequest.maximumItems,
            maximumLength: NetworkRequest.maximumItemLength)
    }

    /// The key, or the id in its place.
    private mutating func key() throws(ControlError) -> (text: String, isID: Bool) {
        let (least, most) = (
            AddressClaimRequest.minimumIDOctets, AddressClaimRequest.maximumKeyOctets
        )
        guard let id = try text("id", maximumOctets: most) else {
            return (try requiredText("key", maximumOctets: most), false)
        }
        guard !has("key") else {
            throw .invalid("key and id exclude each other", remedy: "give one")
        }
        guard id.utf8.count >= least else {
            throw .invalid("id is shorter than \(least) characters", remedy: "take a UUID")
        }
        return (id, true)
    }

    fileprivate mutating func claim() throws(ControlError) -> AddressClaimRequest {
        let subnet = try requiredNetwork("subnet")
        let (key, isID) = try key()
        let strategy = try word("strategy", of: AddressStrategy.self) ?? .sequential
        let address = try address("address", in: subnet)
        guard (address != nil) == (strategy == .exact) else {
            throw .invalid(
                "address and strategy do not go together",
                remedy: "give an address with the strategy exact, and with no other")
        }
        if strategy == .eui64, let prefix = subnet.prefix {
            try Self.checkInterfaceIdentifier(key, prefix)
        }
        var request = AddressClaimRequest(
            subnet: subnet.text, key: key, strategy: strategy, address: address?.text,
            range: try range(in: subnet), routingDomain: try routingDomain(),
            ttlSeconds: try integer("ttl_seconds", in: AddressClaimRequest.lifeSecondsBounds)
                ?? AddressClaimRequest.defaultLifeSeconds,
            followGuest: try flagIfGiven("follow_guest"))
        request.isID = isID
        request.name = try text("name", maximumOctets: Self.maximumNodeOctets)
        request.vmid = try integer("vmid", in: 1...UInt64(UInt32.max)).map { UInt32($0) }
        return request
    }

    /// An address by RFC 4291 appendix A needs a prefix of 64 bits and a MAC address.
    private static func checkInterfaceIdentifier(
        _ key: String, _ subnet: SubnetText
    ) throws(ControlError) {
        guard subnet.base.bitWidth == 128, subnet.bits == 64 else {
            throw .invalid(
                "subnet is not an IPv6 /64, as eui64 needs", remedy: "name another strategy")
        }
        guard key.wholeMatch(of: #/[0-9A-Fa-f]{2}([:\-][0-9A-Fa-f]{2}){5}/#) != nil else {
            throw .invalid("key is not a MAC address, as eui64 needs", remedy: "give one")
        }
    }

    fileprivate mutating func settlement() throws(ControlError) -> AddressSettleRequest {
        let subnet = try requiredNetwork("subnet")
        let (key, isID) = try key()
        var request = AddressSettleRequest(
            subnet: subnet.text, key: key, address: try address("address", in: subnet)?.text,
            fence: try integer("fence", in: 0...UInt64(Int64.max)),
            routingDomain: try routingDomain(),
            user: try phrase("user", maximumOctets: AddressClaimRequest.maximumKeyOctets))
        request.isID = isID
        return request
    }
}
