package import Control
package import TerminalText

/// An answer that is a list, which can be sorted and printed as CSV.
package protocol ListAnswer: TabularAnswer, Codable, Sendable {
    /// The names of an item's values: those of the table's columns, and more.
    static var fields: [String] { get }
    /// The fields that CSV has unless others are chosen.
    static var usualFields: [String] { get }
    /// The values of each item. Several values of one field have spaces between them.
    var values: [[String]] { get }
    /// The list as a table.
    var text: String { get }
    /// A copy of the list with only the items at these indices, in this order.
    func picking(_ places: [Int]) -> Self
}

extension ListAnswer {
    package static var usualFields: [String] { fields }

    /// The list in the order of these fields, or else in its own. Equal items keep their order.
    package func sorted(by fields: [String], isReversed: Bool) -> Self {
        let columns = fields.compactMap(Self.fields.firstIndex)
        guard !columns.isEmpty else {
            return isReversed ? picking(values.indices.reversed()) : self
        }
        let keys = values.map { row in columns.map { NaturalOrder(row[$0]) } }
        return picking(
            keys.indices.sorted { one, other in
                keys[isReversed ? other : one]
                    .lexicographicallyPrecedes(keys[isReversed ? one : other])
            })
    }

    /// A line with the names of the fields, and one for each item.
    ///
    /// - Parameter chosen: the fields to print; `nil` for the usual ones, and any sites.
    package func csv(_ chosen: [String]?) -> String {
        let values = values
        let hasSites = Self.fields.firstIndex(of: "site").map { column in
            values.contains { !$0[column].isEmpty }
        }
        let usual = Self.usualFields.filter { $0 != "site" || hasSites == true }
        let columns = (chosen ?? usual).compactMap(Self.fields.firstIndex)
        return ([Self.fields] + values).map { row in
            CSVText.line(columns.map { row[$0].printable })
        }.joined()
    }
}

extension GuestListAnswer: ListAnswer {
    package static let fields =
        headings.map(TableLayout.columnName) + [
            "aliases", "unpublished-address", "mac", "vlan", "tags", "pool",
        ]

    package var values: [[String]] {
        guests.map { guest in
            let lists: [[String]?] = [
                guest.site.map { [$0] }, ["\(guest.vmid)"], [guest.type], [guest.node],
                [guest.state], guest.name.map { [$0] },
                guest.ownNames, guest.addresses, guest.reason.map { [$0] }, guest.aliases,
                guest.unpublishedAddresses, guest.macs, guest.vlans.map(\.description), guest.tags,
                guest.pool.map { [$0] },
            ]
            return lists.map { $0?.joined(separator: " ") ?? "" }
        }
    }

    /// The list with only the selected guests.
    package func picking(_ places: [Int]) -> Self {
        Self(index: index, guests: places.map { guests[$0] })
    }
}

extension AddressListAnswer: ListAnswer {
    package static let fields = usualFields + HintColumns.headings.map(TableLayout.columnName)
    package static let usualFields =
        usualHeadings.map(TableLayout.columnName) + [
            "site", "vmid", "status", "mac", "dns-name", "conflict", "note",
        ]

    package var values: [[String]] {
        let claimed = claimsByAddress
        return rows.map { row in
            let claim = claimed[[row.routingDomain, row.address]]
            let use = row.holder ?? row.others.first
            let texts: [String?] = [
                row.address, claim?.subnet, row.routingDomain, claim?.key, claim?.state.rawValue,
                claim?.fence.description, claim?.expiresAt.map(Wording.time),
                use?.kind.rawValue ?? "claim", use?.name, use?.site, use?.vmid?.description,
                use?.status,
                use?.mac, use?.dnsName, Wording.yesOrNo(row.isConflict),
                use?.note ?? row.others.lazy.compactMap(\.note).first,
                row.hintedUse?.vendor, row.hintedUse?.reportedName,
            ]
            return texts.map { $0 ?? "" }
        }
    }

    /// The list with only the selected addresses, and all claims.
    package func picking(_ places: [Int]) -> Self {
        guard let addresses else {
            return Self(index: index, time: time, claims: places.map { claims[$0] })
        }
        var picked = self
        picked.addresses = places.map { addresses[$0] }
        return picked
    }
}

extension RecordListAnswer: ListAnswer {
    package static let fields = headings.map(TableLayout.columnName)

    package var values: [[String]] {
        records.map { record in
            [
                record.name, "\(record.ttl)", record.type, record.data,
                record.owner,
                record.providers.isEmpty ? "" : Wording.states(record.providers), record.zone,
                record.remark ?? "",
            ]
        }
    }

    /// The list with only the selected records.
    package func picking(_ places: [Int]) -> Self {
        Self(index: index, records: places.map { records[$0] })
    }
}
