package import Control
import TerminalText

extension SearchAnswer {
    /// A table for each kind of result, the one with the best match first.
    package var text: String {
        var parts = (order ?? Section.allCases).compactMap(table)
        if isCut { parts.append("There are more; --limit shows them.\n") }
        return parts.isEmpty ? "Nothing matches.\n" : parts.joined(separator: "\n")
    }

    private func table(_ section: Section) -> String? {
        switch section {
        case .guests: guests.isEmpty ? nil : guestTable
        case .addresses: addresses.isEmpty ? nil : AddressRow.table(addresses, now: time)
        case .hosts: hosts?.isEmpty ?? true ? nil : hostTable
        case .records: records.isEmpty ? nil : recordTable
        case .networks: networks.isEmpty ? nil : NetworkSummary.table(networks)
        }
    }

    private var guestTable: String {
        var table = TextTable(
            ["VMID", "NAME", "STATUS", "NODE", "PUBLISHED NAME", "ADDRESSES", "MAC", "TAGS"],
            minor: ["NODE", "TAGS", "STATUS"],
            whole: ["VMID", "NAME", "PUBLISHED NAME", "ADDRESSES", "MAC"])
        for guest in guests {
            table.append(
                "\(guest.id)", guest.name, guest.state, guest.node, Wording.list(guest.allNames),
                Wording.list(guest.addresses + guest.unpublishedAddresses),
                Wording.list(guest.macs), Wording.list(guest.tags))
        }
        return table.text
    }

    private var hostTable: String {
        var table = TextTable("HOST", "ADDRESSES", "GUESTS", whole: ["HOST", "ADDRESSES"])
        for host in hosts ?? [] {
            table.append(host.name, Wording.list(host.addresses), "\(host.guests)")
        }
        return table.text
    }

    private var recordTable: String {
        let head = ["RECORD", "TYPE", "DATA"]
        let hasComments = records.contains { $0.remark != nil }
        var table = TextTable(head + (hasComments ? ["COMMENT"] : []), whole: head)
        for record in records {
            table.append(
                [record.name, record.type, Wording.list(record.data)]
                    + (hasComments ? [record.remark ?? Wording.nothing] : []))
        }
        return table.text
    }
}

extension SearchAnswer.Record {
    /// The COMMENT cell: the operator's comment or, for a dynamic update's record, its TSIG key,
    /// what overrides it and when it was last written.
    fileprivate var remark: String? {
        guard let key else { return comment }
        return "of key \(key)" + (coveredBy.map { ", covered by \($0)" } ?? "")
            + (lastWritten.map { ", written \(Wording.day($0))" } ?? "")
    }
}
