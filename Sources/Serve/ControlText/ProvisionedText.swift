package import Control
import TerminalText

extension ProvisionedAnswer: TabularAnswer {
    package static var headings: [String] {
        ["NAME", "TYPE", "DATA", "MAC", "REQUESTER", "AGE"]
    }

    package var text: String {
        guard !entries.isEmpty else { return "Nothing was provisioned.\n" }
        var table = TextTable(
            Self.headings, minor: ["AGE", "REQUESTER"], whole: ["NAME", "TYPE", "DATA", "MAC"])
        for entry in entries {
            table.append(
                entry.name, entry.type, entry.data, entry.mac ?? "-", entry.requester,
                Wording.past(entry.since, now: time))
        }
        return table.text
    }
}
