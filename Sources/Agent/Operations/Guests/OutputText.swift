import Control
import FoundationEssentials
import TerminalText

extension OutputReport {
    /// The report as one JSON object with sorted keys.
    package func json() throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        encoder.keyEncodingStrategy = .convertToSnakeCase
        return String(decoding: try encoder.encode(self), as: UTF8.self)
    }

    /// The report as text: a table of guests and records, then what is not published.
    package func text() -> String {
        var table = TextTable(
            ["VMID", "TYPE", "NODE", "STATUS", "NAME", "RECORD", "", ""],
            minor: ["TYPE", "NODE", "STATUS"], whole: ["VMID", "NAME", "RECORD", ""])
        for guest in guests {
            let head = [
                "\(guest.vmid)", guest.type, guest.node, guest.status, guest.name ?? "-",
            ]
            let records = guest.records.map { [$0.name, $0.type, $0.data] }
            for (index, record) in (records.isEmpty ? [["-", "", ""]] : records).enumerated() {
                table.append((index == 0 ? head : Array(repeating: "", count: 5)) + record)
            }
        }
        return table.text + section("Not published", findings)
            + section("Could not be read", problems.map(Self.line))
    }

    private var findings: [String] {
        guests.flatMap { guest in
            guest.unpublished.filter(\.isOfInterest).map {
                "\(guest.vmid) \($0.subject): \($0.reason)"
            }
        }
    }

    private static func line(_ problem: ReportedProblem) -> String {
        "\(problem.about): \(problem.message)"
            + (problem.remedy.isEmpty ? "" : " (\(problem.remedy))")
    }
}
