import Planning
package import Problems
import TerminalText

extension ProviderStatus {
    /// The problems of the provider and of its zones.
    package var problems: [Problem] {
        let held = Dictionary(grouping: entries(.held).map(\.open)) { $0.zone ?? "" }
        let ofZones = zones.sorted { $0.key < $1.key }.flatMap { name, zone in
            problems(of: zone, .provider(self.name, zone: name), held: held[name] ?? [])
        }
        let failing = failure.map { Problem(.providerFailing, .provider(name), error: $0) }
        return [failing, conflictProblem, driftProblem, permissionProblem].compactMap(\.self)
            + ofZones
    }

    private var permissionProblem: Problem? {
        guard !missingPermissions.isEmpty else { return nil }
        return Problem(
            .providerLacksPermission, .provider(name),
            "the token lacks \(missingPermissions.joined(separator: ", ")), so pipam cannot read "
                + "those objects: it may leave fields empty and skip deletions",
            items: missingPermissions.map { "\(name) \($0)" })
    }

    private func problems(of zone: Zone, _ subject: Problem.Subject, held: [OpenEntry]) -> [Problem]
    {
        var problems = zone.warnings.map { warning in
            // Only their words tell the warnings of a zone apart.
            let words = warning.reason.split { !$0.isLetter }.joined(separator: "-")
            return Problem(.providerZoneWarning, subject, error: warning)
                .listing(["\(subject) \(words)"])
        }
        if let obstacle = zone.obstacle {
            problems.append(Problem(.providerZoneBlocked, subject, error: obstacle))
        } else if !zone.isApproved {
            problems.append(
                Problem(
                    .providerZoneUnapproved, subject,
                    "the zone waits for its first approval, nothing was written yet"))
        }
        if let first = held.first {
            let count = Wording.count(held.count, openObjects.isEmpty ? "record set" : "object")
            problems.append(Problem(.providerBrake, subject, "\(count) \(first.reason)"))
        }
        return problems
    }

    /// One for all conflicts: a zone made by hand has hundreds.
    private var conflictProblem: Problem? {
        let conflicts = entries(.conflict)
        guard let first = conflicts.first else { return nil }
        let others = conflicts.count > 1 ? " (and \(conflicts.count - 1) more)" : ""
        let error = "\(first.description)\(others) cannot be written: \(first.open.reason)"
        return Problem(.providerConflict, .provider(name), relaying: error)
            .listing(conflicts.map { "\(name) \($0.description)" })
    }

    private var driftProblem: Problem? {
        let drifted = entries(.drifted)
        guard let first = drifted.first?.description else { return nil }
        let others = drifted.count > 1 ? " and \(drifted.count - 1) more" : ""
        return Problem(
            .providerDrift, .provider(name),
            "pipam's entries were changed there by somebody else: \(first)\(others)",
            items: drifted.map { "\(name) \($0.description)" })
    }
}
