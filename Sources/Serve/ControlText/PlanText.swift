package import Control
import TerminalText

extension PlanAnswer {
    package var text: String {
        guard let settings else { return ZonePlan.text(plans) }
        return settings.text + (plans.isEmpty ? "" : "\n" + ZonePlan.text(plans))
    }

    /// Whether a person has to approve something, let it pass the brake, or solve a conflict.
    package var needsAttention: Bool {
        settings != nil || plans.contains(where: \.needsAttention)
    }
}

extension ZonePlan {
    /// Whether there is nothing to do and nothing to report.
    fileprivate var isEmpty: Bool {
        groups.isEmpty && held.isEmpty && conflicts.isEmpty && problem == nil && warnings.isEmpty
            && notes == nil
    }

    fileprivate var needsAttention: Bool {
        !isApproved && !groups.isEmpty || !held.isEmpty || !conflicts.isEmpty || problem != nil
    }

    fileprivate static func text(_ plans: [ZonePlan]) -> String {
        let wanted = plans.filter { !$0.isEmpty }
        return wanted.isEmpty
            ? "Nothing to do.\n" : wanted.map(\.text).joined(separator: "\n")
    }

    /// The place with its counts. A terminal gets only those that are not zero, in plainer words.
    private func heading(steps: Int, held: Int) -> String {
        let conflicts = Wording.count(self.conflicts.count, "conflict")
        guard TableLayout.current.isTerminal else {
            return "\(provider) \(zone): \(Wording.count(steps, "step")), \(held) held back, "
                + "\(conflicts), \(settled) in step"
        }
        let counts = [
            (steps > 0, Wording.count(steps, "change") + " to make"),
            (held > 0, "\(held) held back by the brake"),
            (!self.conflicts.isEmpty, conflicts), (settled > 0, "\(settled) already right"),
        ].filter(\.0).map(\.1)
        let place =
            zone == Wording.nothing
            ? "\(provider), records without a zone there"
            : zone == provider ? provider : "\(provider) \(zone)"
        return "\(place): "
            + (counts.isEmpty ? "nothing to change" : counts.joined(separator: ", "))
    }

    private var text: String {
        let steps = groups.flatMap(\.steps)
        let heldSteps = held.flatMap(\.steps)
        var text = heading(steps: steps.count, held: heldSteps.count).printable + "\n"
        text += labelledLine("problem", problem)
        for warning in warnings { text += labelledLine("warning", warning) }
        for line in notes ?? [] { text += labelledLine("note", line) }
        text += Self.table(steps)
        if let brake {
            text += labelledLine(
                "held back", "\(brake); pipamctl plan apply --force lets it through once")
        }
        text += Self.table(heldSteps)
        for conflict in conflicts {
            text += labelledLine(
                "conflict",
                "\(conflict.name) \(conflict.type): \(conflict.reason)\(conflict.difference)")
        }
        if !isApproved, !steps.isEmpty {
            text += labelledLine("not approved", "nothing is written before pipamctl plan apply")
        }
        return text
    }

    private func labelledLine(_ word: String, _ message: String?) -> String {
        message.map { "  \(word): \($0)".printable + "\n" } ?? ""
    }

    private static func table(_ steps: [Step]) -> String {
        guard !steps.isEmpty else { return "" }
        var table = TextTable(
            "  STEP", "NAME", "TYPE", "FROM", "TO", whole: ["  STEP", "NAME", "TYPE", "FROM", "TO"])
        for step in steps {
            table.append(
                "  \(step.action.rawValue)", step.name, step.type, Wording.list(step.from),
                Wording.list(step.to))
        }
        return table.wholeText
    }
}

extension ConflictListAnswer: TabularAnswer {
    package static var headings: [String] { Conflict.headings }

    /// The table of the providers' conflicts, or else one line.
    package var text: String {
        guard conflicts.isEmpty else { return tableText }
        guard let first = addresses.first else { return "No conflicts.\n" }
        let rest = addresses.count > 1 ? " and others are" : " is"
        return "The address \(first.place)\(rest) in conflict, but nothing at providers.\n"
    }

    /// The conflicts; empty if there are none.
    package var tableText: String { conflicts.isEmpty ? "" : Conflict.table(conflicts) }

    package var needsAttention: Bool { !conflicts.isEmpty }
}

extension Conflict {
    /// The present content and the wanted one, if they are known.
    fileprivate var difference: String {
        guard !standing.isEmpty || !wanted.isEmpty else { return "" }
        let there = "there: \(Wording.list(standing))"
        return wanted.isEmpty ? " (\(there))" : " (\(there), wanted: \(Wording.list(wanted)))"
    }

    fileprivate static let headings = [
        "PROVIDER", "ZONE", "NAME", "TYPE", "THERE", "WANTED", "CONFLICT",
    ]

    static func table(_ conflicts: [Conflict]) -> String {
        var table = TextTable(
            headings, minor: ["ZONE", "PROVIDER"], whole: ["NAME", "THERE", "WANTED"],
            message: (column: "CONFLICT", about: "NAME"))
        for conflict in conflicts {
            table.append(
                conflict.provider, conflict.zone, conflict.name, conflict.type,
                Wording.list(conflict.standing), Wording.list(conflict.wanted), conflict.reason)
        }
        return table.text
    }
}

extension ReconcileAnswer {
    package var text: String {
        (isDryRun
            ? "Nothing was written.\n\n"
            : "\(Wording.count(written, "entry", "entries")) written or removed\n\n")
            + ZonePlan.text(plans)
            + section("To do", problems.map(\.line))
    }

    /// Whether a person has to do something.
    package var needsAttention: Bool {
        !problems.isEmpty || plans.contains(where: \.needsAttention)
    }
}
