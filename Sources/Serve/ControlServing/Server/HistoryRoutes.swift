import Control

extension Route {
    /// The longest subject to search for: a domain name.
    private static let maximumSubjectOctets = RequestFields.maximumNameOctets

    static let historyRoutes = [
        Route(.history) { arguments, service throws(ControlError) in
            var query = HistoryQuery()
            query.about = try arguments.query.text(
                "about", maximumOctets: maximumSubjectOctets)
            query.since = try arguments.query.number("since", in: 0...UInt64(Int64.max))
            query.after = try arguments.query.number("after", in: 0...UInt64(Int64.max))
            let limit = try arguments.query.number(
                "limit", in: 1...UInt64(HistoryQuery.maximumLimit))
            query.limit = limit.map { Int($0) } ?? HistoryQuery.defaultLimit
            query.waits = try arguments.query.flag("wait")
            query.isOwn = try arguments.query.flag("own")
            try arguments.finish()
            return try json(await service.history(query))
        },
        Route(.backup) { arguments, service throws(ControlError) in
            let request = BackupRequest(
                recipient: try arguments.body.text(
                    "recipient", maximumOctets: BackupRequest.maximumKeyOctets))
            try arguments.finish()
            return .text(try await service.backup(request), type: "text/plain")
        },
        Route(.restore) { arguments, service throws(ControlError) in
            let request = RestoreRequest(dryRun: try arguments.query.flag("dry_run"))
            try arguments.finish()
            guard !arguments.text.isEmpty else {
                throw .invalid(
                    "the backup is empty", remedy: "give a file that pipamctl backup wrote")
            }
            return try json(await service.restore(request, text: arguments.text))
        },
        Route(.hideGuest) { arguments, service throws(ControlError) in
            let vmid = try arguments.path.number("vmid", in: 0...UInt64(UInt32.max)) ?? 0
            let request = GuestHideRequest(
                comment: try arguments.body.phrase(
                    "comment", maximumOctets: RecordAddRequest.maximumCommentOctets))
            try arguments.finish()
            return try json(await service.hideGuest(UInt32(vmid), request))
        },
        Route(.unhideGuest) { arguments, service throws(ControlError) in
            let vmid = try arguments.path.number("vmid", in: 0...UInt64(UInt32.max)) ?? 0
            try arguments.finish()
            return try json(await service.unhideGuest(UInt32(vmid)))
        },
    ]
}
