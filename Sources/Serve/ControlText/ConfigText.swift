package import Control
import TerminalText

extension HeldSettings {
    /// The names that would be removed or renamed, and the command that allows it.
    var text: String {
        let origin = proposedBy.map { " from \($0)" } ?? ""
        let moment = since.map { " since \(Wording.time($0))" } ?? ""
        var text =
            "settings: version \(version)\(origin) waits\(moment): it would remove or rename "
            .printable + Wording.count(names, "published name") + "\n"
        if !first.isEmpty {
            var table = TextTable("  NAME", "BECOMES", whole: ["  NAME", "BECOMES"])
            for name in first {
                table.append("  \(name.name)", name.becomes)
            }
            text += table.wholeText
        }
        if names > first.count { text += "  and \(names - first.count) more\n" }
        return text + addressText
            + "  not approved: pipamctl plan apply --provider settings accepts it, pipamctl config "
            + "withdraw drops it\n"
    }

    /// A line for each address that a name would lose.
    package var addressText: String {
        (addresses ?? []).map { "  \($0.name) stays, and loses \($0.address)".printable + "\n" }
            .joined()
    }
}

extension ConfigDifferenceAnswer {
    package var text: String {
        let waiting = held.map { "\n" + $0.text } ?? ""
        let head = "\(file) against version \(version) of the cluster's settings".printable
        guard !differences.isEmpty else { return "\(head): no difference\n" + waiting }
        var table = TextTable("SETTING", "CLUSTER", "FILE", whole: ["SETTING", "CLUSTER", "FILE"])
        for difference in differences {
            table.append(difference.key, difference.cluster, difference.file)
        }
        let count = Wording.count(differences.count, "difference")
        return "\(head): \(count)\n\n" + table.text
            + "\nApply the file with pipamctl config apply.\n" + waiting
    }

    /// Whether file and cluster differ, or settings wait for approval.
    package var needsAttention: Bool { !differences.isEmpty || held != nil }
}

extension ConfigApplyAnswer {
    package var text: String {
        let settings = Wording.count(changed, "setting")
        let rest = reason.map { "\($0)".printable + "\n" } ?? ""
        switch outcome {
        case .applied where TableLayout.current.isTerminal:
            return "\(settings) changed. The cluster uses the new settings now.\n" + rest
        case .unchanged where reason == nil && TableLayout.current.isTerminal:
            return "Nothing to do: the cluster's settings match the file.\n"
        case .applied: return "\(settings) changed, version \(version) is in force.\n" + rest
        case .unchanged where reason != nil: return rest
        case .unchanged: return "Nothing to do: version \(version) matches the file.\n"
        case .held: return "\(settings) would change.\n\n" + (held?.text ?? "") + rest
        case .refused:
            let remedy = remedy.map { "; \($0)" } ?? ""
            return "Refused: \(reason ?? "no reason is known")\(remedy)".printable + "\n"
        }
    }
}

extension ConfigWithdrawAnswer {
    package var text: String {
        "Version \(withdrawn.version) was dropped; the settings in force stay.\n"
    }
}
