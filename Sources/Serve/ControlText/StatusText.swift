package import Control
import TerminalText

extension StatusAnswer {
    /// The whole state. How many guests have a name and the most urgent problem come first.
    package var text: String {
        let lines = [guests?.line, problems.first.map { "To do first: \($0.line)".printable }]
        let head = lines.compactMap(\.self).map { $0 + "\n" }.joined()
        let first = head.isEmpty ? "" : head + "\n"
        let cluster = cluster.map { "cluster \($0)" } ?? "no cluster yet"
        let age = Wording.span(seconds: uptimeSeconds)
        let publishing =
            isPublishingPaused
            ? "Publishing is paused; pipamctl publish resume continues it.\n" : ""
        let title = "pipam \(version) on \(host), up \(age), \(cluster), ".printable
        let all = section("To do", problems.map(\.line)) + noticeSection(notices)
        let end = all.isEmpty ? "\nNothing needs to be done.\n" : all
        return "\(first)\(title)state \(stateIndex)\n\(publishing)\n\(sourceTable)\n"
            + nameServerLine + providerTables + end
    }

    /// Whether a person has to do something.
    package var needsAttention: Bool { !problems.isEmpty }

    private var sourceTable: String {
        var table = TextTable(
            "SOURCE", "STATE", "LAST SUCCESS", "PROBLEM", minor: ["LAST SUCCESS"],
            message: (column: "PROBLEM", about: "SOURCE"))
        for source in sources {
            table.append(
                source.name, Wording.words(source.state),
                Wording.past(source.lastSuccessAt, now: time), source.problem ?? "")
        }
        return table.text
    }

    private var nameServerLine: String {
        guard let nameServer else { return "The name server is switched off.\n" }
        let endpoints = nameServer.endpoints.joined(separator: ", ")
        let place = endpoints.isEmpty ? ", not answering" : " at \(endpoints)"
        let problem = nameServer.problem.map { ": \($0)" } ?? ""
        return "Name server: \(Wording.count(nameServer.zones, "zone"))\(place)\(problem)"
            .printable + "\n"
    }

    private var providerTables: String {
        guard !providers.isEmpty else { return "" }
        var table = TextTable(
            "PROVIDER", "SERVER", "STATE", "OWED", "CONFLICTS", "LAST SUCCESS", "NEXT ATTEMPT",
            minor: ["SERVER", "NEXT ATTEMPT", "LAST SUCCESS"])
        var zones = TextTable(
            "PROVIDER", "ZONE", "APPROVED", "ENTRIES", "HELD BACK", "PROBLEM", whole: ["ZONE"],
            message: (column: "PROBLEM", about: "ZONE"))
        for provider in providers {
            table.append(
                provider.name, provider.server.isEmpty ? Wording.nothing : provider.server,
                Wording.words(provider.state), "\(provider.owedEntries)", "\(provider.conflicts)",
                Wording.past(provider.lastSuccessAt, now: time),
                Wording.future(provider.nextAttemptAt, now: time))
            for zone in provider.zones {
                zones.append(
                    provider.name, zone.name, Wording.yesOrNo(zone.isApproved),
                    zone.isCounted ?? true ? "\(zone.entries)" : Wording.nothing,
                    "\(zone.heldSteps)", zone.problem ?? "")
            }
        }
        let warnings = providers.flatMap { provider in
            provider.zones.flatMap { zone in
                zone.warnings.map { "\(provider.name) \(zone.name): \($0)" }
            }
        }
        return "\n" + table.text + (zones.isEmpty ? "" : "\n" + zones.text)
            + section("Warnings", warnings)
    }
}

extension HealthAnswer {
    package var text: String {
        var table = TextTable("CHECK", "HEALTHY", "STATE", whole: ["STATE"])
        for check in checks {
            table.append(check.name, Wording.yesOrNo(check.isHealthy), check.message)
        }
        let remedies = checks.compactMap { check in check.remedy.map { "\(check.name): \($0)" } }
        return table.text + section("To do", remedies) + noticeSection(notices)
    }
}

extension StatusAnswer.GuestCount {
    fileprivate var line: String {
        guard running > 0 else { return "No running guest is known." }
        let rest =
            leftOut > 0 ? "; \(leftOut) \(leftOut == 1 ? "is" : "are") left out on purpose" : ""
        let verb = running == 1 ? "has" : "have"
        return "\(named) of \(Wording.count(running, "running guest")) \(verb) a name\(rest)."
    }
}

private func noticeSection(_ notices: [ReportedProblem]?) -> String {
    section("Notices", (notices ?? []).map(\.line))
}
