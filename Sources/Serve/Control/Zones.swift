/// The operations on whole zones.
/// - Group: zones
package enum ZoneAPI {
    /// List the zones.
    /// - ID: listZones
    package static let list = ControlOperation<Void, ZoneListAnswer>(
        .get("/v1/zones", reading: .stale, remote: .readOnly))

    /// Get one zone with its records.
    /// - ID: getZone
    /// - `zone`: The name of the zone; the dot at the end may be left out.
    /// - Example: {zone: example.com.}
    package static let show = ControlOperation<String, ZoneAnswer>(
        .get("/v1/zones/{zone}", reading: .stale), defaults: "",
        fields: [Field("zone", \.self, .domainName).required()])

    /// Get one zone as a zone file.
    /// - ID: getZoneFile
    /// - Media: text/dns
    /// - Returns: A zone file (RFC 1035 section 5).
    /// - `zone`: The name of the zone; the dot at the end may be left out.
    /// - Example: {zone: example.com.}
    package static let file = ControlOperation<String, String>(
        .get("/v1/zones/{zone}/file", reading: .stale), defaults: "",
        fields: [Field("zone", \.self, .domainName).required()])

    /// Get the zones and name servers that resolvers need to forward queries to the agents.
    /// - ID: showForwarding
    package static let forwarding = ControlOperation<Void, ForwardingAnswer>(
        .get("/v1/forwarding", reading: .stale))

    /// Replace the static records of a zone with those of a zone file.
    /// - ID: importZone
    /// - Body: A zone file (RFC 1035 section 5). In place of a line $INCLUDE NAME, send the
    ///   included file between the lines $FILE NAME and $ENDFILE. `zone` may be left out if the
    ///   file has an SOA record. If `zone` is given, the body can also be a hosts file, a table, or
    ///   a JSON or YAML document that has records, in UTF-8.
    /// - Example: {zone: example.com.}
    package static let importFile = ControlOperation<ZoneImportRequest, RecordChangeAnswer>(
        .post("/v1/static-zones/import"), defaults: .init(),
        fields: [
            Field("zone", \.zone, .domainName),
            Field("version", \.version, .number),
            Field("replace", \.replace, .flag),
            Field("dry_run", \.dryRun, .flag),
            Field("merge", \.merge, .flag),
            Field("key", \.key, .text(63)),
            Field("columns", \.columns, .phrase(ImportedTable.maximumChoiceOctets)),
        ],
        upload: .init(
            content: \.text, maximumOctets: ZoneImportRequest.maximumOctets,
            ifEmpty: .invalid(
                "the zone file is empty", remedy: "pipamctl zone remove takes a zone away")))

    /// Add a zone for static records.
    /// - ID: addZone
    /// - Example: {zone: static.example.}
    package static let add = ControlOperation<ZoneAddRequest, RecordChangeAnswer>(
        .post("/v1/static-zones/add", remote: .changing), defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("primary", \.primary, .domainName),
            Field("contact", \.contact, .domainName),
            Field("days", \.days, .number(1...ZoneAddRequest.maximumDays)),
            Field("replace", \.replace, .flag),
            Field("dry_run", \.dryRun, .flag),
        ])

    /// Remove the static records of a zone, and the zone itself if it is static.
    /// - ID: removeZone
    /// - Example: {zone: static.example., with_records: true}
    package static let remove = ControlOperation<ZoneRemoveRequest, RecordChangeAnswer>(
        .post("/v1/static-zones/remove"), defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("with_records", \.withRecords, .flag),
            Field("version", \.version, .number),
            Field("dry_run", \.dryRun, .flag),
        ])

    /// Undo the last import, addition or removal of a zone.
    /// - ID: undoZone
    /// - Example: {zone: static.example.}
    package static let undo = ControlOperation<ZoneUndoRequest, RecordChangeAnswer>(
        .post("/v1/static-zones/undo"), defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("version", \.version, .number),
            Field("replace", \.replace, .flag),
            Field("dry_run", \.dryRun, .flag),
            Field("redo", \.redo, .flag),
        ])
}

/// The parameters of `POST /v1/static-zones/import`, whose body is a zone file.
package struct ZoneImportRequest: EditRequest, Hashable {
    /// The zone; missing for that of the file's SOA record.
    package var zone: String?
    /// The `version` of an earlier answer, such as that of a dry run. If static records have
    /// changed since then, the request fails with 409.
    package var version: UInt64?
    /// Take names from guests that have them. Without it, the request fails with 409 if a guest
    /// would lose a name.
    package var replace: Bool
    package var dryRun: Bool
    /// Add the file's records to the present ones, and remove none.
    package var merge = false
    /// The key that gets the DHCP leases in the file.
    package var key: String?
    /// Roles for the columns of tables, such as "Service=name,3=unused". A column is named by its
    /// title, its number from 1, or its `id` in an earlier answer.
    package var columns: String?
    /// The content of the file.
    package var text: [UInt8]

    /// The longest zone file, in octets.
    package static let maximumOctets = 32 << 20

    package init(
        text: [UInt8] = [], zone: String? = nil, version: UInt64? = nil, replace: Bool = false,
        dryRun: Bool = false
    ) {
        self.text = text
        self.zone = zone
        self.version = version
        self.replace = replace
        self.dryRun = dryRun
    }
}

/// The request of `POST /v1/static-zones/add`: a zone that holds only static records.
package struct ZoneAddRequest: EditRequest, Hashable {
    /// The name of the zone.
    package var zone: String
    /// The first name server in the zone's SOA record; by default the same as in the zones of the
    /// settings.
    package var primary: String?
    /// The mailbox in the zone's SOA record, written as a name; by default the contact of the
    /// settings, or else hostmaster in the zone.
    package var contact: String?
    /// After this many days the zone is removed with its records; missing to keep it.
    package var days: UInt32?
    /// Take names from guests that have them. Without it, the request fails with 409 if a guest
    /// would lose a name.
    package var replace: Bool
    package var dryRun: Bool

    /// The largest value of `days`: ten years.
    package static let maximumDays: UInt32 = 3_650

    package init(
        zone: String, primary: String? = nil, contact: String? = nil, days: UInt32? = nil,
        replace: Bool = false, dryRun: Bool = false
    ) {
        self.zone = zone
        self.primary = primary
        self.contact = contact
        self.days = days
        self.replace = replace
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/static-zones/remove`: a zone whose static records are removed, and the
/// zone too if it has no others.
package struct ZoneRemoveRequest: EditRequest, Hashable {
    /// The name of the zone.
    package var zone: String
    /// Remove the static records too. Without it, the request fails with 409 if there are any.
    package var withRecords: Bool
    /// The `version` of an earlier answer, such as that of a dry run. If static records have
    /// changed since then, the request fails with 409.
    package var version: UInt64?
    package var dryRun: Bool

    package init(
        zone: String, withRecords: Bool = false, version: UInt64? = nil, dryRun: Bool = false
    ) {
        self.zone = zone
        self.withRecords = withRecords
        self.version = version
        self.dryRun = dryRun
    }
}

/// The request of `POST /v1/static-zones/undo`: the zone whose last import, addition or removal is
/// undone. Records that were changed since then stay, and the answer has a warning for each.
package struct ZoneUndoRequest: EditRequest, Hashable {
    /// The name of the zone.
    package var zone: String
    /// The `version` of an earlier answer, such as that of a dry run. If static records have
    /// changed since then, the request fails with 409.
    package var version: UInt64?
    /// Take names back from guests that use them now. Without it, the request fails with 409 if a
    /// guest would lose a name.
    package var replace: Bool
    package var dryRun: Bool
    /// Bring back what the last undo took back. Without it, a repeated undo changes nothing.
    package var redo: Bool

    package init(
        zone: String, version: UInt64? = nil, replace: Bool = false, dryRun: Bool = false,
        redo: Bool = false
    ) {
        self.zone = zone
        self.version = version
        self.replace = replace
        self.dryRun = dryRun
        self.redo = redo
    }
}
