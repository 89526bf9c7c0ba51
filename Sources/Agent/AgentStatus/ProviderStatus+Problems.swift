import Planning
package import Problems
import Records
import TerminalText

extension ProviderStatus {
    /// The problems of the provider and of its zones.
    package var problems: [Problem] {
        let held = Dictionary(grouping: entries(.held).map(\.open)) { $0.zone ?? "" }
        let ofZones = zones.sorted { $0.key < $1.key }.flatMap { name, zone in
            problems(of: zone, .provider(self.name, zone: name), held: held[name] ?? [])
        }
        let failing = failure.map { Problem(.providerFailing, .provider(name), error: $0) }
        return [failing, conflictProblem, driftProblem, sharedNameProblem, permissionProblem]
            .compactMap(\.self) + ofZones
    }

    private var sharedNameProblem: Problem? {
        guard !besideForeign.isEmpty else { return nil }
        return .providerNameShared(name, entries: besideForeign.keys.sorted().map(\.description))
    }

    private var permissionProblem: Problem? {
        guard !missingPermissions.isEmpty else { return nil }
        return .providerLacksPermission(name, missingPermissions)
    }

    private func problems(of zone: Zone, _ subject: Problem.Subject, held: [OpenEntry]) -> [Problem]
    {
        var problems = zone.warnings.map { warning in
            var problem = Problem(.providerZoneWarning, subject, error: warning.error)
                .listing(["\(subject) \(warning.key)"])
            problem.formerItem = "\(subject) \(warning.formerKey)"
            return problem
        }
        if let obstacle = zone.obstacle {
            problems.append(Problem(.providerZoneBlocked, subject, error: obstacle))
        } else if !zone.isApproved {
            problems.append(.providerZoneUnapproved(subject))
        }
        if let first = held.first {
            let count = Wording.count(held.count, openObjects.isEmpty ? "record set" : "object")
            problems.append(
                .providerBrake(subject, count: count, reason: first.reason, brake: zone.brake))
        }
        return problems
    }

    /// A single problem that covers all conflicts, since a zone made by hand can have hundreds.
    private var conflictProblem: Problem? {
        if let (key, first) = open.firstConflict {
            return .providerConflict(
                name, first: "\(key)", items: open.conflictItems, reason: first.reason,
                adoptableZone: first.isAdoptable ? first.zone : nil)
        }
        let objects = entries(.conflict)
        // At an IPAM server, the reason has the whole command.
        return objects.first.map { first in
            .providerConflict(
                name, first: first.description, items: objects.map { "\(name) \($0.description)" },
                reason: first.open.reason, adoptableZone: nil)
        }
    }

    private var driftProblem: Problem? {
        let drifted = entries(.drifted)
        return drifted.isEmpty ? nil : .providerDrift(name, entries: drifted.map(\.description))
    }
}

extension Problem {
    static func providerLacksPermission(_ name: String, _ permissions: [String]) -> Problem {
        let lack =
            """
            lacks \(permissions.joined(separator: ", ")), so pipam cannot read those objects: it \
            may leave fields empty and skip deletions
            """
        return Problem(
            .providerLacksPermission, .provider(name), "the token for \(name) \(lack)",
            message: "the token \(lack)",
            items: permissions.map { "\(name) \($0)" }, namesAllItems: true)
    }

    static func providerZoneUnapproved(_ zone: Subject) -> Problem {
        Problem(
            .providerZoneUnapproved, zone,
            "\(zone.phrase) waits for its first approval, so nothing was written yet",
            message: "the zone waits for its first approval, nothing was written yet")
    }

    /// The protection against mass changes holds back writes to a provider's zone.
    ///
    /// - Parameter count: what is held back, such as "8 record sets".
    static func providerBrake(_ zone: Subject, count: String, reason: String, brake: Brake.Reason?)
        -> Problem
    {
        let cause = brake?.description ?? reason
        return Problem(
            .providerBrake, zone,
            "pipam holds back changes in \(zone.phrase), as a precaution: \(cause)",
            message: "\(count) \(reason)")
    }

    /// Entries cannot be written, since the provider has conflicting ones or refuses them.
    ///
    /// - Parameter first: the one to name.
    /// - Parameter items: all that cannot be written, each behind the provider's name.
    /// - Parameter reason: that of the first, with its own advice.
    /// - Parameter adoptableZone: the zone of the first, if a person made a record with the same
    ///   data.
    static func providerConflict(
        _ name: String, first: String, items: [String], reason: String, adoptableZone: String?
    ) -> Problem {
        let rest = items.count > 1 ? " (and \(items.count - 1) more)" : ""
        let fault: Phrase = "\(phrase(entry: first))\(rest) cannot be written"
        var details: Phrase = "reason: \(unstructured: reason)"
        var remedies = ProblemCode.providerConflict.remedies
        if let adoptableZone {
            details = "a record made by hand has the same data"
            remedies.insert(
                "take it over with `pipamctl adopt \(adoptableZone)`, or leave it", at: 0)
        }
        return Problem(
            .providerConflict, .provider(name), "\(fault) at provider \(name)", details: details,
            message: "\(fault): \(adoptableZone == nil ? reason : details.description)",
            remedies: remedies, items: items)
    }

    /// Formats an entry's key for a message. Its first word is treated as a domain name, since the
    /// key of a record set begins with one.
    private static func phrase(entry key: String) -> Phrase {
        let owner = key.prefix { $0 != " " }
        return "\(domain: owner)\(key[owner.endIndex...])"
    }

    /// Guests' address records stand beside somebody else's of the other family.
    ///
    /// - Parameter entries: all such record sets of ours; not empty.
    static func providerNameShared(_ name: String, entries: [String]) -> Problem {
        let rest = entries.count > 1 ? " (and \(entries.count - 1) more)" : ""
        let what: Phrase = "\(phrase(entry: entries[0]))\(rest)"
        let fault = "stands beside somebody else's address, so the name may lead to two machines"
        return Problem(
            .providerNameShared, .provider(name), "at provider \(name), pipam's \(what) \(fault)",
            message: "pipam's \(what) \(fault)", items: entries.map { "\(name) \($0)" })
    }

    /// Somebody else changed pipam's entries at a provider.
    ///
    /// - Parameter entries: all that were changed; not empty.
    static func providerDrift(_ name: String, entries: [String]) -> Problem {
        let rest = entries.count > 1 ? " and \(entries.count - 1) more" : ""
        let what: Phrase = "\(phrase(entry: entries[0]))\(rest)"
        return Problem(
            .providerDrift, .provider(name),
            "somebody else changed pipam's entries at provider \(name): \(what)",
            message: "pipam's entries were changed there by somebody else: \(what)",
            items: entries.map { "\(name) \($0)" })
    }
}
