package import Control
import TerminalText

extension UpdateKeyListAnswer: TabularAnswer {
    package static let headings = [
        "NAME", "FOR", "ZONES", "NETWORKS", "TYPES", "SETS", "LAST SUCCESS",
    ]

    package var text: String {
        guard !keys.isEmpty else { return "There are no keys; pipamctl key add makes one.\n" }
        var table = TextTable(
            Self.headings, whole: ["NAME", "ZONES", "NETWORKS", "TYPES", "LAST SUCCESS"])
        for key in keys {
            table.append(
                key.name, key.client, Wording.list(key.zones), Wording.list(key.networks),
                Wording.list(key.types), "\(key.sets)", key.lastSuccessAt.map(Wording.time))
        }
        return table.text
    }
}

extension UpdateKeyAnswer {
    /// The client's settings alone, so that they can go into a file.
    package var text: String {
        if settings == nil, let edit, edit.outcome == .unchanged { return edit.text }
        return settings
            ?? text(
                after:
                    "Removed the key \(key.name) with \(Wording.count(key.sets, "record set")).\n")
            + section("Warnings", edit?.warnings ?? [])
    }
}
