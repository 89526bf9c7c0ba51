/// A table in an imported file, and what its columns were read as.
package struct ImportedTable: Codable, Hashable, Sendable {
    /// One column of the table.
    /// - Name: ImportedColumn
    package struct Column: Codable, Hashable, Sendable {
        /// The numbers of table and column, from 1: "2.3".
        package let id: String
        /// Empty if the column has none.
        package let title: String
        /// What its cells mean to the import.
        package let role: ColumnRole

        package init(id: String, title: String, role: ColumnRole) {
            self.id = id
            self.title = title
            self.role = role
        }
    }

    /// Where the table begins: "line 3", or "sheet LAN, line 1".
    package let place: String
    /// The columns that have a title or a value.
    package let columns: [Column]

    /// The most tables in an answer.
    package static let listed = 256
    /// The longest text with which a request chooses roles, in bytes.
    package static let maximumChoiceOctets = 2_000

    package init(place: String, columns: [Column]) {
        self.place = place
        self.columns = columns
    }
}

/// What the cells of a column mean to an import.
package enum ColumnRole: String, Codable, Hashable, Sendable, CaseIterable {
    case address, name, alias, mac, note, link, status, domain
    case routingDomain = "routing_domain"
    case type, data, ttl, priority, weight, port, enabled, disabled, unused
}
