import Control
import FoundationEssentials

extension Route {
    /// The highest limit that a request for events may set.
    static let maximumEventLimit: UInt64 = 1_000_000

    /// The whole API.
    static let all: [Route] =
        reads + guestRoutes + zoneRoutes + planRoutes + actions + clusterRoutes + configRoutes
        + addressRoutes + staticRoutes + signingRoutes + historyRoutes + editRoutes + keyRoutes

    private static let reads = [
        Route(.status) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.status())
        },
        Route(.health) { arguments, service throws(ControlError) in
            try arguments.finish()
            let health = try await service.health()
            return try json(health, status: health.isHealthy ? 200 : 503)
        },
        Route(.events) { arguments, service throws(ControlError) in
            let first = try arguments.query.flag("new") ? service.events.nextIndex : 0
            let query = EventQuery(
                from: try arguments.query.number("from", in: 0...UInt64(Int64.max)) ?? first,
                follows: try arguments.query.flag("follow"),
                limit: try arguments.query.number("limit", in: 1...maximumEventLimit))
            try arguments.finish()
            return .events(query)
        },
        Route(.document) { arguments, _ throws(ControlError) in
            try arguments.finish()
            return .text(OpenAPIDocument.text, type: "application/yaml")
        },
    ]

    private static let guestRoutes = [
        Route(.guests) { arguments, service throws(ControlError) in
            let name = try arguments.query.text("name", maximumOctets: 255)
            let filter = try arguments.query.listFilter()
            try arguments.finish()
            return try json(await service.guests(named: name, matching: filter))
        },
        Route(.guest) { arguments, service throws(ControlError) in
            let vmid = try arguments.path.number("vmid", in: 0...UInt64(UInt32.max)) ?? 0
            try arguments.finish()
            return try json(await service.guest(UInt32(vmid)))
        },
        Route(.topology) { arguments, service throws(ControlError) in
            let node = try arguments.query.text("node", maximumOctets: 63)
            let limit = try arguments.query.number("per_group", in: 1...10_000)
            try arguments.finish()
            let topology = try await service.topology(of: node)
            return try json(limit.map { topology.keeping(perGroup: Int($0)) } ?? topology)
        },
        Route(.hosts) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.hosts())
        },
        Route(.inventory) { arguments, service throws(ControlError) in
            let choice = try arguments.query.guestChoice()
            try arguments.finish()
            return try json(AnsibleInventory(await service.namedGuests(choice)))
        },
        Route(.targets) { arguments, service throws(ControlError) in
            let choice = try arguments.query.guestChoice()
            guard let port = try arguments.query.number("port", in: 1...65_535) else {
                throw .invalid("port is missing", remedy: "give that of the exporter: ?port=9100")
            }
            try arguments.finish()
            let running = try await service.namedGuests(choice).filter { $0.status == "running" }
            return try json(running.map { PrometheusTarget($0, port: UInt16(port)) })
        },
    ]

    private static let zoneRoutes = [
        Route(.zones) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.zones())
        },
        Route(.zone) { arguments, service throws(ControlError) in
            let zone = try arguments.path.domainName("zone") ?? ""
            try arguments.finish()
            return try json(await service.zone(zone))
        },
        Route(.zoneFile) { arguments, service throws(ControlError) in
            let zone = try arguments.path.domainName("zone") ?? ""
            try arguments.finish()
            return .text(try await service.zoneFile(zone), type: "text/dns")
        },
        Route(.records) { arguments, service throws(ControlError) in
            var query = RecordQuery(
                zone: try arguments.query.domainName("zone"),
                name: try arguments.query.domainName("name"),
                type: try arguments.query.recordType("type"))
            query.filter = try arguments.query.listFilter()
            try arguments.finish()
            return try json(await service.records(query))
        },
        Route(.forwarding) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.forwarding())
        },
    ]

    private static let planRoutes = [
        Route(.plan) { arguments, service throws(ControlError) in
            let query = PlanQuery(
                provider: try arguments.query.provider(),
                zone: try arguments.query.domainName("zone"))
            try arguments.finish()
            return try json(await service.plan(query))
        },
        Route(.applyPlan) { arguments, service throws(ControlError) in
            let request = ApplyRequest(
                force: try arguments.body.flag("force"), provider: try arguments.body.provider(),
                zone: try arguments.body.domainName("zone"))
            try arguments.finish()
            return try json(await service.apply(request))
        },
        Route(.adopt) { arguments, service throws(ControlError) in
            guard let zone = try arguments.body.domainName("zone") else {
                throw .invalid("zone is missing", remedy: "name the zone to adopt")
            }
            let request = AdoptRequest(
                zone: zone, dryRun: try arguments.body.flag("dry_run"),
                undo: try arguments.body.flag("undo"))
            try arguments.finish()
            return try json(await service.adopt(request))
        },
        Route(.conflicts) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.conflicts())
        },
    ]

    private static let actions = [
        Route(.makeLink) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.makeLink())
        },
        Route(.redeemLink) { arguments, service throws(ControlError) in
            let code = try arguments.body.requiredText("code", maximumOctets: 128)
            try arguments.finish()
            return try json(await service.redeemLink(code))
        },
        Route(.collect) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.collect())
        },
        Route(.pausePublishing) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.setPublishing(isPaused: true))
        },
        Route(.resumePublishing) { arguments, service throws(ControlError) in
            try arguments.finish()
            return try json(await service.setPublishing(isPaused: false))
        },
        Route(.reconcile) { arguments, service throws(ControlError) in
            let request = ReconcileRequest(
                dryRun: try arguments.body.flag("dry_run"),
                approve: try arguments.body.flag("approve"),
                force: try arguments.body.flag("force"))
            try arguments.finish()
            return try json(await service.reconcile(request))
        },
        Route(.clean) { arguments, service throws(ControlError) in
            let request = CleanRequest(
                collect: try arguments.body.flag("collect"),
                dryRun: try arguments.body.flag("dry_run"),
                provider: try arguments.body.provider(),
                forget: try arguments.body.flag("forget"), purge: try arguments.body.flag("purge"))
            try arguments.finish()
            return try json(await service.clean(request))
        },
    ]

    static func json(
        _ answer: some Encodable, status: Int = 200
    ) throws(ControlError) -> Reply {
        .json(try JSONText.encode(answer), status: status)
    }
}

extension Route.Arguments {
    /// Throws if there are fields that the route did not read.
    func finish() throws(ControlError) {
        try path.finish()
        try query.finish()
        try body.finish()
    }
}

extension RequestFields {
    fileprivate mutating func guestChoice() throws(ControlError) -> GuestChoice {
        GuestChoice(
            tag: try text("tag", maximumOctets: 255), pool: try text("pool", maximumOctets: 255),
            includesUnnamed: try flag("unnamed"))
    }

    fileprivate mutating func provider() throws(ControlError) -> String? {
        try text("provider", maximumOctets: Self.maximumProviderOctets)
    }
}
