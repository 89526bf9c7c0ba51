import Inventory

/// The operations on the operator's entries for addresses.
/// - Group: addresses
package enum EntryAPI {
    /// Add an entry for an address.
    ///
    /// If `address` is a network, and an entry already has the name or the MAC address, that entry
    /// is returned.
    /// - ID: addEntry
    /// - Request: EntryAddRequest
    /// - Example: {address: 10.0.0.30, name: printer}
    package static let add = ControlOperation<EntryRequest, EditAnswer>(
        .post("/v1/addresses/add", remote: .changing), defaults: .init(address: ""),
        fields: subject + properties)

    /// Change an entry.
    /// - ID: setEntry
    /// - Request: EntrySetRequest
    /// - Example: {address: 10.0.0.30, new_address: 10.0.0.44}
    package static let set = ControlOperation<EntryRequest, EditAnswer>(
        .post("/v1/addresses/set", remote: .changing), defaults: .init(address: ""),
        fields: subject + properties + [
            Field("new_address", \.newAddress, .text(FieldRule.maximumNetworkOctets)),
            Field("remove_aliases", \.removedAliases, .names(64, length: 255)),
        ])

    /// Remove an entry with its records.
    /// - ID: removeEntry
    /// - Request: EntryRemoveRequest
    /// - Example: {address: 10.0.0.30}
    package static let remove = ControlOperation<EntryRequest, EditAnswer>(
        .post("/v1/addresses/remove", remote: .changing), defaults: .init(address: ""),
        fields: subject)

    /// Add and update entries from a table.
    ///
    /// Nothing is removed. If a row cannot be read, nothing is changed.
    /// - ID: importEntries
    /// - Body: A hosts file, CSV or Markdown in UTF-8, or an .xlsx workbook.
    package static let importFile = ControlOperation<EntryImportRequest, EditAnswer>(
        .post("/v1/addresses/import", remote: .changing), defaults: .init(text: [], dryRun: false),
        fields: [
            Field("dry_run", \.dryRun, .flag),
            Field("seen", \.seen, .number),
            Field("columns", \.columns, .phrase(ImportedTable.maximumChoiceOctets)),
        ],
        upload: .init(
            content: \.text, maximumOctets: EntryRequest.maximumFileOctets,
            ifEmpty: .invalid(
                "the file is empty", remedy: "give a table with a column of addresses")))

    /// The entries as CSV.
    /// - ID: exportEntries
    /// - Media: text/csv
    package static let export = ControlOperation<Void, String>(
        .get("/v1/addresses/export", reading: .stale, remote: .readOnly))

    private static let subject: [Field<EntryRequest>] = [
        Field("address", \.address, .lookup(FieldRule.maximumNetworkOctets)).required(),
        Field("routing_domain", \.routingDomain, .routingDomain),
        Field("dry_run", \.dryRun, .flag),
        Field("seen", \.seen, .number),
    ]
    private static let properties: [Field<EntryRequest>] = [
        Field("name", \.name, .typedName),
        Field("aliases", \.aliases, .names(64, length: 255)),
        Field("mac", \.mac, .phrase(FieldRule.maximumAddressOctets)),
        Field("note", \.note, .phrase(EntryRequest.maximumNoteOctets)),
        Field("link", \.link, .phrase(WebLink.limitOctets)),
        Field("replace", \.replace, .flag),
    ]
}

/// The body of `POST /v1/addresses/add`, `.../set` and `.../remove`. A field that is missing stays
/// as it is, and an empty one is cleared.
package struct EntryRequest: ConditionalRequest, Hashable {
    /// The entry's address. To add one, a network's name or prefix stands for its next address.
    package var address: String
    /// The routing domain; by default that of the network.
    package var routingDomain: String?
    /// Where the entry is moved to.
    package var newAddress: String?
    /// The entry's DNS name, with or without domain.
    package var name: String?
    /// Aliases to add, with or without domain; each may begin with "*.". An empty list removes all.
    package var aliases: [String]?
    /// Aliases to remove.
    package var removedAliases: [String]?
    /// Its MAC address; empty for none.
    package var mac: String?
    /// A note of at most 1,000 bytes in one line.
    package var note: String?
    /// An http or https URL, or a port, for the page to open; empty for none.
    package var link: String?
    /// Reassign the name even if a guest or another address has it.
    package var replace = false
    package var dryRun = false
    package var seen: Fingerprint?

    /// The beginning of the key of the claim that finds a network's next address for an entry.
    package static let claimKeyPrefix = "new entry "
    /// The longest note, in bytes.
    package static let maximumNoteOctets = 1_000
    /// The largest file to import, in bytes.
    package static let maximumFileOctets = 4 << 20

    package init(address: String) {
        self.address = address
    }
}

/// A table or hosts file from which entries are added and updated.
package struct EntryImportRequest: ConditionalRequest, Hashable {
    /// The content of the file.
    package var text: [UInt8]
    package var dryRun: Bool
    package var seen: Fingerprint?
    /// Roles for the columns of tables, such as "Service=name,3=unused". A column is named by its
    /// title, its number from 1, or its `id` in an earlier answer.
    package var columns: String?

    package init(text: [UInt8], dryRun: Bool, columns: String? = nil) {
        self.text = text
        self.dryRun = dryRun
        self.columns = columns
    }
}
