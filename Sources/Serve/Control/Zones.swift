/// The operations on whole zones.
package enum ZoneAPI {
    /// The zones, with their serials.
    package static let list = ControlOperation<Void, ZoneListAnswer>(
        .get("/v1/zones", reading: .stale, remote: .readOnly))

    /// One zone with its records.
    package static let show = ControlOperation<String, ZoneAnswer>(
        .get("/v1/zones/{zone}", reading: .stale), defaults: "",
        fields: [Field("zone", \.self, .domainName).required()])

    /// One zone as a zone file (RFC 1035 section 5).
    package static let file = ControlOperation<String, String>(
        .get("/v1/zones/{zone}/file", reading: .stale), defaults: "",
        fields: [Field("zone", \.self, .domainName).required()])

    /// What resolvers need to forward queries for the zones to the agents.
    package static let forwarding = ControlOperation<Void, ForwardingAnswer>(
        .get("/v1/forwarding", reading: .stale))

    /// Replace a zone's static records by those of a zone file.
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

    /// Make a zone that has static records only.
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

    /// Remove a zone's static records, and the zone if it has no others.
    package static let remove = ControlOperation<ZoneRemoveRequest, RecordChangeAnswer>(
        .post("/v1/static-zones/remove"), defaults: .init(zone: ""),
        fields: [
            Field("zone", \.zone, .domainName).required(),
            Field("with_records", \.withRecords, .flag),
            Field("version", \.version, .number),
            Field("dry_run", \.dryRun, .flag),
        ])

    /// Undo the last import, addition or removal of a zone.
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
    /// Refuse the request if static records changed since this version.
    package var version: UInt64?
    /// Take names from guests that have them.
    package var replace: Bool
    package var dryRun: Bool
    /// Add the file's records to the present ones, and remove none.
    package var merge = false
    /// The key that gets the DHCP leases in the file.
    package var key: String?
    /// Roles for the columns of tables, such as "Service=name,3=unused".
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

/// The body of `POST /v1/static-zones/add`: a zone that has static records only.
package struct ZoneAddRequest: EditRequest, Hashable {
    package var zone: String
    /// The first name server, for the SOA record; missing for the one that all zones have.
    package var primary: String?
    /// The mailbox for the SOA record, as a name; missing for "hostmaster" in the zone.
    package var contact: String?
    /// After this many days the zone is removed with its records; missing to keep it.
    package var days: UInt32?
    /// Take names from guests that have them.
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
    package var zone: String
    /// Remove the records too; otherwise the zone must be empty.
    package var withRecords: Bool
    /// Refuse the request if static records changed since this version.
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

/// The body of `POST /v1/static-zones/undo`: the zone whose last import, addition or removal is to
/// be undone.
package struct ZoneUndoRequest: EditRequest, Hashable {
    package var zone: String
    /// Refuse the request if static records changed since this version.
    package var version: UInt64?
    /// Take names from guests that have got them since.
    package var replace: Bool
    package var dryRun: Bool
    /// Redo the change that was undone.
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
