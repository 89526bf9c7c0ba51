package import Control
import Inventory
import TerminalText

extension ZoneListAnswer: TabularAnswer {
    package static let headings = ["ZONE", "SERIAL", "RECORDS", "KIND", "PROVIDERS"]

    package var text: String {
        var table = TextTable(Self.headings, whole: ["ZONE"])
        for zone in zones {
            let kind =
                (zone.isReverse ? "reverse" : "forward") + (zone.isStatic ? ", static" : "")
                + (zone.until.map { ", until \(Wording.time($0))" } ?? "")
            table.append(
                zone.name, "\(zone.serial)", "\(zone.records)", kind,
                Wording.states(zone.providers))
        }
        return table.text
    }
}

extension ZoneAnswer: TabularAnswer {
    package static var headings: [String] { RecordItem.headings(withZone: false) }

    package var text: String {
        "\(name) serial \(serial), \(Wording.count(records.count, "record"))".printable + "\n\n"
            + RecordItem.table(records, withZone: false)
    }
}

extension RecordListAnswer: TabularAnswer {
    package static var headings: [String] { RecordItem.headings(withZone: true) }

    package var text: String { RecordItem.table(records, withZone: true) }
}

extension RecordItem {
    /// The record's owner for display: a guest's VMID, an update key, or else its origin.
    var owner: String {
        guest.map { "\(VMID($0, key: site))" } ?? key.map { "key \($0)" } ?? origin.rawValue
    }

    /// The COMMENT cell: the operator's comment or else, where known, what overrides the record,
    /// its last write, its requester and its MAC address.
    var remark: String? {
        let parts = [
            coveredBy.map { "covered by \($0)" }, lastWritten.map { "written \(Wording.day($0))" },
            requester.map { "for \($0)" }, mac,
        ].compactMap(\.self)
        return comment ?? (parts.isEmpty ? nil : parts.joined(separator: ", "))
    }

    fileprivate static func headings(withZone: Bool, withComments: Bool = true) -> [String] {
        ["NAME", "TTL", "TYPE", "DATA", "OF", "PROVIDERS"] + (withZone ? ["ZONE"] : [])
            + (withComments ? ["COMMENT"] : [])
    }

    fileprivate static func table(_ records: [RecordItem], withZone: Bool) -> String {
        let isCommentChosen = TableLayout.current.columns?.contains("comment") == true
        let hasComments = isCommentChosen || records.contains { $0.remark != nil }
        var table = TextTable(
            headings(withZone: withZone, withComments: hasComments),
            // Without its comment, a covered record would look published, and a stale one fresh.
            minor: records.contains { $0.key != nil }
                ? ["PROVIDERS", "ZONE", "TTL"] : ["PROVIDERS", "ZONE", "COMMENT", "OF", "TTL"],
            whole: ["NAME", "TYPE", "DATA"])
        for record in records {
            table.append(
                [
                    record.name, "\(record.ttl)", record.type, record.data,
                    record.owner,
                    Wording.states(record.providers),
                ] + (withZone ? [record.zone] : [])
                    + (hasComments ? [record.remark ?? Wording.nothing] : []))
        }
        return table.text
    }
}
