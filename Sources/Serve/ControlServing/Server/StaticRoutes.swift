import Control

extension Route {
    static let staticRoutes = [
        Route(.addRecord) { arguments, service throws(ControlError) in
            let request = try arguments.body.recordAddition()
            try arguments.finish()
            return try json(await service.addRecord(request))
        },
        Route(.setRecord) { arguments, service throws(ControlError) in
            let request = try arguments.body.recordReplacement()
            try arguments.finish()
            return try json(await service.setRecord(request))
        },
        Route(.removeRecords) { arguments, service throws(ControlError) in
            let request = try arguments.body.recordRemoval()
            try arguments.finish()
            return try json(await service.removeRecords(request))
        },
        Route(.importZone) { arguments, service throws(ControlError) in
            var request = ZoneImportRequest(
                zone: try arguments.query.domainName("zone"),
                version: try arguments.query.number("version", in: 0...UInt64(Int64.max)),
                replace: try arguments.query.flag("replace"),
                dryRun: try arguments.query.flag("dry_run"))
            request.merge = try arguments.query.flag("merge")
            try arguments.finish()
            guard !arguments.text.isEmpty else {
                throw .invalid(
                    "the zone file is empty", remedy: "pipamctl zone remove takes a zone away")
            }
            return try json(await service.importZone(request, text: arguments.text))
        },
        Route(.addZone) { arguments, service throws(ControlError) in
            let request = ZoneAddRequest(
                zone: try arguments.body.requiredDomainName("zone"),
                primary: try arguments.body.domainName("primary"),
                contact: try arguments.body.domainName("contact"),
                days: try arguments.body.integer("days", in: 1...UInt64(ZoneAddRequest.maximumDays))
                    .map { UInt32(clamping: $0) },
                replace: try arguments.body.flag("replace"),
                dryRun: try arguments.body.flag("dry_run"))
            try arguments.finish()
            return try json(await service.addZone(request))
        },
        Route(.removeZone) { arguments, service throws(ControlError) in
            let request = ZoneRemoveRequest(
                zone: try arguments.body.requiredDomainName("zone"),
                withRecords: try arguments.body.flag("with_records"),
                version: try arguments.body.integer("version", in: 0...UInt64(Int64.max)),
                dryRun: try arguments.body.flag("dry_run"))
            try arguments.finish()
            return try json(await service.removeZone(request))
        },
        Route(.undoZone) { arguments, service throws(ControlError) in
            let request = ZoneUndoRequest(
                zone: try arguments.body.requiredDomainName("zone"),
                version: try arguments.body.integer("version", in: 0...UInt64(Int64.max)),
                replace: try arguments.body.flag("replace"),
                dryRun: try arguments.body.flag("dry_run"),
                redo: try arguments.body.flag("redo"))
            try arguments.finish()
            return try json(await service.undoZone(request))
        },
    ]
}

extension RequestFields {
    fileprivate mutating func recordReplacement() throws(ControlError) -> RecordSetRequest {
        guard !has("if_absent") else {
            throw .invalid("if_absent is not a field of this request", remedy: "leave it out")
        }
        let new = try recordAddition()
        var request = RecordSetRequest(name: new.name, type: new.type, data: new.data)
        (request.zone, request.ttl, request.comment) = (new.zone, new.ttl, new.comment)
        (request.version, request.replace, request.dryRun) = (new.version, new.replace, new.dryRun)
        request.old = has("old") ? try words("old") : nil
        guard request.old != [] else { throw .invalid("old is empty", remedy: "leave it out") }
        return request
    }

    fileprivate mutating func recordAddition() throws(ControlError) -> RecordAddRequest {
        guard let name = try nameText("name") else { throw Self.missing("name") }
        guard let type = try recordType("type") else { throw Self.missing("type") }
        let data = try words("data")
        guard !data.isEmpty else { throw Self.missing("data") }
        let ttl = try integer("ttl", in: 0...RecordAddRequest.maximumTTLSeconds)
        return RecordAddRequest(
            name: name, type: type, data: data, zone: try domainName("zone"),
            ttl: ttl.map { UInt32(clamping: $0) },
            comment: try phrase(
                "comment", maximumOctets: RecordAddRequest.maximumCommentOctets),
            ifAbsent: try flag("if_absent"),
            version: try integer("version", in: 0...UInt64(Int64.max)),
            replace: try flag("replace"), dryRun: try flag("dry_run"))
    }

    fileprivate mutating func recordRemoval() throws(ControlError) -> RecordRemoveRequest {
        guard let name = try nameText("name") else { throw Self.missing("name") }
        let type = try recordType("type")
        let data = try words("data")
        return RecordRemoveRequest(
            name: name, type: type, data: data, zone: try domainName("zone"),
            version: try integer("version", in: 0...UInt64(Int64.max)),
            dryRun: try flag("dry_run"))
    }

    private mutating func words(_ name: String) throws(ControlError) -> [String] {
        try texts(
            name, maximumCount: RecordAddRequest.maximumWords,
            maximumLength: RecordAddRequest.maximumWordLength)
    }
}
