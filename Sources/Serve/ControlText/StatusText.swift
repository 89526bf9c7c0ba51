package import Control
import Problems
import TerminalText

extension StatusAnswer {
    /// On a terminal, how many guests have a name and what needs a person; otherwise `wholeText`.
    package var text: String {
        guard TableLayout.current.isTerminal else { return wholeText }
        guard !awaitsSetup else { return setupText }
        let open = problems.filter { $0.isMuted != true } + notices
        let head = guests?.line(in: guests?.domain) ?? "pipam \(version) runs on \(host)."
        let written = providers.map { provider in
            let rest =
                provider.owedEntries > 0
                ? ", \(Wording.count(provider.owedEntries, "change")) to write" : ""
            return Prose.paragraph("Provider \(provider.name): \(state(of: provider))\(rest)")
        }
        let accepted = muted.map { problem in
            (problem.explanations?.first?.summary ?? problem.message)
                + (problem.severity == "error" ? " This still fails pipam health." : "")
        }
        let ends = [
            open.isEmpty && areResolversFine ? "Nothing needs to be done." : nil,
            accepted.isEmpty
                ? nil
                : "Muted: \(accepted[0])"
                    + (accepted.count > 1 ? " (and \(accepted.count - 1) more)" : ""),
        ]
        let hasProblems = !open.isEmpty || !accepted.isEmpty
        return Prose.paragraph(head) + resolverLines + written.joined() + backupLine
            + open.paragraphs()
            + nextStep + "\n"
            + ends.compactMap(\.self).map { Prose.paragraph($0) }.joined()
            + (hasProblems ? "Other remedies, and muting: pipamctl problem list\n" : "")
            + "Details: pipamctl status --all\n"
    }

    private func state(of provider: Provider) -> String {
        provider.state.text(
            hasError: problems.contains {
                $0.isMuted != true && $0.subject?.provider == provider.name
            })
    }

    /// The errors that only say that setup has not run.
    private static let setupCodes = [ProblemCode.noDomain, .apiNotConfigured, .tokenMissing].map(
        \.name)

    /// Whether `pipamctl setup` still has to run: nothing is configured, and the resulting error is
    /// not muted.
    private var awaitsSetup: Bool {
        let codes = problems.filter { $0.isMuted != true }.map(\.code)
        let isEmpty =
            codes.contains(ProblemCode.noDomain.name)
            || codes.contains(ProblemCode.apiNotConfigured.name) && (nameServer?.zones ?? 0) == 0
        return isEmpty && providers.isEmpty
    }

    private var setupText: String {
        let others = problems.count { !Self.setupCodes.contains($0.code ?? "") }
        let rest = "\nTo see \(Wording.count(others, "other error")): pipamctl problem list\n"
        return "pipam is not set up yet. Run pipamctl setup\n" + (others > 0 ? rest : "")
    }

    /// The full status, for `--all` and pipes. It starts with the number of named guests and, in a
    /// pipe, the first error.
    package var wholeText: String {
        let errors = problems.filter { $0.isMuted != true }
        let urgent = TableLayout.current.isTerminal ? nil : errors.first
        let lines = [guests?.line(in: nil), urgent.map { "To do first: \($0.line)".printable }]
        let head = lines.compactMap(\.self).map { $0 + "\n" }.joined()
        let first = head.isEmpty ? "" : head + "\n"
        let cluster = cluster.map { "cluster \($0)" } ?? "no cluster yet"
        let age = Wording.span(seconds: uptimeSeconds)
        let publishing =
            isPublishingPaused
            ? "Publishing is paused; pipamctl publish resume continues it.\n" : ""
        let title = "pipam \(version) on \(host), up \(age), \(cluster), ".printable
        let all = section("To do", errors.map(\.line)) + noticeSection(notices)
        let end = all.isEmpty && areResolversFine ? "\nNothing needs to be done.\n" : all
        return "\(first)\(title)state \(stateIndex)\n\(publishing)\n\(sourceTable)\n"
            + nameServerLine + resolverLines + backupLine + providerTables + end + mutingLines
            + nextStep
    }

    private var backupLine: String { backup?.line(now: time) ?? "" }

    private var areResolversFine: Bool { nextStep.isEmpty && failingResolver == nil }

    private var failingResolver: ResolverStatus? {
        resolvers?.first { $0.zones.contains { $0.state == .failing } }
    }

    /// The "Next step" hint to connect a resolver, or to check a watched one that fails; empty if
    /// none is needed.
    private var nextStep: String {
        guard needsResolver != true else {
            return """

                Next step: connect your resolver, so that your computers find these names.
                  pipamctl resolver                 shows how, also if you have none
                  pipamctl resolver watch ADDRESS   keeps checking it, once it is connected
                  pipamctl resolver dismiss         hides this step

                """
        }
        if let unconnected = resolvers?.first(where: {
            Set($0.zones.map(\.state)) == [.notForwarded]
        }) {
            return step(checking: unconnected, which: "does not have the names yet")
        }
        // Only repeated failure becomes a notice, which has its own remedy.
        let isReported = (notices + muted).contains { $0.code == "resolver_failing" }
        guard let failingResolver, !isReported else { return "" }
        return step(checking: failingResolver, which: "failed its last check")
    }

    /// The "Next step" hint to run `resolver check`. `fault` says what is wrong with the resolver.
    private func step(checking resolver: ResolverStatus, which fault: String) -> String {
        "\nNext step: find out why a watched resolver \(fault).\n"
            + "  pipamctl resolver check --server \(resolver.address.shellWord)".printable + "\n"
    }

    private var resolverLines: String {
        (resolvers ?? []).map { resolver in
            let parts = ResolverZone.State.allCases.compactMap { state -> String? in
                let names = resolver.zones.filter { $0.state == state }.map { $0.name.dropLast() }
                let label = state == .answers ? "answers for" : "\(Wording.words(state)):"
                return names.isEmpty ? nil : "\(label) \(names.joined(separator: ", "))"
            }
            let lacks =
                TableLayout.current.isTerminal && nextStep.isEmpty
                && resolver.zones.contains { $0.state == .notForwarded }
            let result =
                parts.isEmpty
                ? "not checked yet"
                : parts.joined(separator: "; ")
                    + " (\(Wording.past(resolver.checkedAt, now: time)))"
            return Prose.paragraph("Resolver \(resolver.address): \(result)", hanging: 2)
                + (lacks ? "  To forward the rest, see pipamctl resolver\n" : "")
        }.joined()
    }

    /// Counts what is muted, or else tells how to mute.
    private var mutingLines: String {
        guard mutes > 0 else {
            return (problems + notices).isEmpty
                ? "" : "To mute what you accept, see pipamctl problem list.\n"
        }
        let errors = problems.filter { $0.isMuted == true }.map(\.line)
        return section("Muted errors, which still fail pipam health", errors)
            + "\nMuted: \(Wording.count(mutes, "subject")), with "
            + "\(Wording.count(muted.count, "problem")) now; see pipamctl problem list.\n"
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
            "PROVIDER", "SERVER", "STATE", TableLayout.current.isTerminal ? "TO WRITE" : "OWED",
            "CONFLICTS", "LAST SUCCESS", "NEXT ATTEMPT",
            minor: ["SERVER", "NEXT ATTEMPT", "LAST SUCCESS"])
        var zones = TextTable(
            "PROVIDER", "ZONE", "APPROVED", "ENTRIES", "HELD BACK", "PROBLEM", whole: ["ZONE"],
            message: (column: "PROBLEM", about: "ZONE"))
        for provider in providers {
            table.append(
                provider.name, provider.server.isEmpty ? Wording.nothing : provider.server,
                state(of: provider), "\(provider.owedEntries)", "\(provider.conflicts)",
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
    fileprivate func line(in domain: String?) -> String {
        guard running > 0 else { return "No running guest is known." }
        let rest =
            leftOut > 0 ? "; \(leftOut) \(leftOut == 1 ? "is" : "are") left out on purpose" : ""
        let verb = running == 1 ? "has" : "have"
        return "\(named) of \(Wording.count(running, "running guest")) \(verb) a name"
            + (domain.map { " in \($0)" } ?? "") + "\(rest)."
    }
}

private func noticeSection(_ notices: [ReportedProblem]) -> String {
    section("Notices", notices.map(\.line))
}
