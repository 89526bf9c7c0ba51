import Control
import InternationalNames

extension Route {
    static let editRoutes = [
        Route(.setGuest) { arguments, service throws(ControlError) in
            let vmid = try arguments.path.number("vmid", in: 0...UInt64(UInt32.max)) ?? 0
            var request = GuestSetRequest()
            request.name = try arguments.body.nameText("name")
            request.aliases = try arguments.body.names("aliases")
            request.addresses = try arguments.body.list("addresses")
            request.interface = try arguments.body.text(
                "interface", maximumOctets: RequestFields.maximumNodeOctets)
            request.replace = try arguments.body.flag("replace")
            request.dryRun = try arguments.body.flag("dry_run")
            try arguments.finish()
            return try json(await service.setGuest(UInt32(vmid), request))
        },
        Route(.unsetGuest) { arguments, service throws(ControlError) in
            let vmid = try arguments.path.number("vmid", in: 0...UInt64(UInt32.max)) ?? 0
            var request = GuestUnsetRequest()
            request.name = try arguments.body.flag("name")
            request.addresses = try arguments.body.flag("addresses")
            request.aliases = try arguments.body.flag("aliases")
            request.onlyAliases = try arguments.body.names("only_aliases")
            request.dryRun = try arguments.body.flag("dry_run")
            try arguments.finish()
            return try json(await service.unsetGuest(UInt32(vmid), request))
        },
        Route(.forgetGuests) { arguments, service throws(ControlError) in
            let request = ForgetRequest(
                vmid: try arguments.body.integer("vmid", in: 0...UInt64(UInt32.max)).map {
                    UInt32($0)
                },
                dryRun: try arguments.body.flag("dry_run"))
            try arguments.finish()
            return try json(await service.forgetGuests(request))
        },
        Route(.addEntry) { arguments, service throws(ControlError) in
            var request = try arguments.body.entry()
            try arguments.body.readFields(into: &request)
            try arguments.finish()
            return try json(await service.addEntry(request))
        },
        Route(.setEntry) { arguments, service throws(ControlError) in
            var request = try arguments.body.entry()
            try arguments.body.readFields(into: &request)
            request.newAddress = try arguments.body.text(
                "new_address", maximumOctets: RequestFields.maximumNetworkOctets)
            try arguments.finish()
            return try json(await service.setEntry(request))
        },
        Route(.removeEntry) { arguments, service throws(ControlError) in
            let request = try arguments.body.entry()
            try arguments.finish()
            return try json(await service.removeEntry(request))
        },
        Route(.importEntries) { arguments, service throws(ControlError) in
            let dryRun = try arguments.query.flag("dry_run")
            try arguments.finish()
            guard !arguments.text.isEmpty else {
                throw .invalid(
                    "the file is empty", remedy: "give a table with a column of addresses")
            }
            return try json(await service.importEntries(text: arguments.text, dryRun: dryRun))
        },
        Route(.exportEntries) { arguments, service throws(ControlError) in
            try arguments.finish()
            return .text(try await service.exportEntries(), type: "text/csv")
        },
        Route(.undo) { arguments, service throws(ControlError) in
            let request = UndoRequest(
                index: try arguments.body.integer("index", in: 0...UInt64(Int64.max)),
                dryRun: try arguments.body.flag("dry_run"))
            try arguments.finish()
            return try json(await service.undo(request))
        },
    ]
}

extension RequestFields {
    fileprivate mutating func list(_ field: String) throws(ControlError) -> [String] {
        try texts(
            field, maximumCount: GuestSetRequest.maximumItems,
            maximumLength: GuestSetRequest.maximumNameLength)
    }

    /// Names with letters outside ASCII are converted to the form that DNS uses.
    fileprivate mutating func names(_ field: String) throws(ControlError) -> [String] {
        try list(field).map { text throws(ControlError) in try Self.ascii(text, field) }
    }

    private static func ascii(_ text: String, _ field: String) throws(ControlError) -> String {
        do throws(InternationalName.Refusal) {
            return try InternationalName.ascii(text)
        } catch {
            throw .invalid(
                "\(field): \(text) is not a domain name: \(error.reason)",
                remedy: "correct that value and try again")
        }
    }

    fileprivate mutating func entry() throws(ControlError) -> EntryRequest {
        var request = EntryRequest(
            address: try requiredText("address", maximumOctets: Self.maximumNetworkOctets))
        request.routingDomain = try text(
            "routing_domain", maximumOctets: Self.maximumRoutingDomainOctets)
        request.dryRun = try flag("dry_run")
        return request
    }

    fileprivate mutating func readFields(into request: inout EntryRequest) throws(ControlError) {
        if let name = try phrase("name", maximumOctets: Self.maximumNameOctets) {
            // The agent suggests a name for words with blanks between them.
            request.name = name.isEmpty || name.contains(" ") ? name : try Self.ascii(name, "name")
        }
        request.mac = try phrase("mac", maximumOctets: Self.maximumAddressOctets)
        request.note = try phrase("note", maximumOctets: EntryRequest.maximumNoteOctets)
        request.replace = try flagIfGiven("replace")
    }
}
