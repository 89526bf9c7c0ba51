import Testing

/// Applies our rules to this repository.
@Suite struct TidyTests {
    private func expectNone(_ breaches: [String]) {
        #expect(breaches.isEmpty, "\n\(breaches.joined(separator: "\n"))")
    }

    private func expectNone(_ rule: (SourceFile) -> [String]) throws {
        expectNone(try SourceTree.swiftFiles().flatMap(rule))
    }

    @Test func coreIsPure() throws {
        expectNone(ImportRules.impurities(in: try SourceTree.swiftFiles()))
    }

    /// It runs as root.
    @Test func theObserverLinksNoLibrary() throws {
        let libraries = ImportRules.libraries(of: "pipam-observer", in: try SourceTree.swiftFiles())
        #expect(libraries == ["CNetlink", "CSystemCalls", "Glibc", "Synchronization"])
    }

    @Test func noSourceImportsWhatItsLinkRefuses() throws {
        let makefile = try #require(SourceTree.read("Makefile"))
        let line = try #require(makefile.lines.first { $0.hasPrefix("UNLINKED := ") })
        let unlinked = Set(line.split(separator: " ").dropFirst(2).map(String.init))
        try expectNone { ImportRules.refusedImports(in: $0, unlinked: unlinked) }
    }

    @Test func eachSystemModuleHasOneOwner() throws {
        expectNone(ImportRules.sharedSystemModules(in: try SourceTree.files.get()))
    }

    @Test func theArchitectureExplainsEveryTarget() throws {
        let document = try #require(SourceTree.read("docs/development/ARCHITECTURE.md"))
        expectNone(RepositoryRules.unexplainedTargets(try SourceTree.files.get(), in: document))
    }

    @Test func filesAreShort() throws { try expectNone(CodeRules.longFiles) }

    @Test func functionsAreShort() throws { try expectNone(CodeRules.longFunctions) }

    @Test func linesAreShort() throws { try expectNone(CodeRules.longLines) }

    @Test func codeIsFreeOfBannedWords() throws { try expectNone(CodeRules.bannedCode) }

    @Test func onlyTheTableDecidesByUses() throws { try expectNone(CodeRules.decisionsByUse) }

    @Test func tasksForLaterHaveNameAndCondition() throws { try expectNone(CodeRules.looseEnds) }

    @Test func declarationsAreDocumented() throws { try expectNone(CodeRules.undocumented) }

    @Test func concurrencyIsChecked() throws {
        expectNone(CodeRules.uncheckedConcurrency(try SourceTree.swiftFiles()))
    }

    @Test func usersReadTheWordsOfTheField() throws {
        expectNone(try SourceTree.files.get().flatMap(WordRules.privateWords))
    }

    @Test func theRootHoldsWhatBelongsThere() throws {
        expectNone(RepositoryRules.strayEntries(try SourceTree.topLevelEntries()))
    }

    @Test func thePackageHasTheProgramsVersion() throws {
        let source = try #require(SourceTree.read("Sources/Serve/Control/PipamVersion.swift"))
        let changes = try #require(SourceTree.read("packaging/debian/changelog"))
        let version = source.lines.joined().firstMatch(of: #/text = "([^"]+)"/#)
        let package = changes.lines.first?.firstMatch(of: #/^pipam \(([^)]+)\)/#)
        #expect(version != nil && version?.1 == package?.1)
    }

    @Test func linksLeadSomewhere() throws {
        let documents = try SourceTree.files.get().filter { $0.path.hasSuffix(".md") }
        expectNone(
            documents.flatMap {
                RepositoryRules.deadLinks(
                    in: $0, lookUp: SourceTree.read, exists: SourceTree.exists)
            })
    }

    @Test func theIndexListsEveryPageOfTheManual() throws {
        let index = try #require(SourceTree.read("docs/README.md")).lines.joined()
        let pages = try SourceTree.files.get().map(\.path)
            .compactMap { $0.wholeMatch(of: #/docs\/(\w+\/[^\/]+\.md)/#)?.1 }
        #expect(pages.count > 30)
        expectNone(pages.filter { !index.contains("](\($0))") }.map { "the index lacks \($0)" })
    }

    /// Operators have copied the alert rules of earlier releases, with these links.
    @Test func headingsThatReleasedAlertsNameStay() throws {
        let document = try #require(SourceTree.read("docs/operating/troubleshooting.md"))
        let released: Set = [
            "a-member-certificate-ends", "a-provider-refuses", "a-zone-is-withheld", "conflicts",
            "errors", "guests-are-not-read", "no-majority", "signatures-end", "the-agent-is-dead",
            "the-brake-holds", "the-certificate-for-dns-over-tls", "the-clock-is-off",
            "the-disk-is-full", "the-port-is-taken", "the-shared-settings-cannot-be-seen",
            "what-health-names",
        ]
        #expect(released.subtracting(RepositoryRules.headings(document)) == [])
    }

    @Test func whatIsReportedToOperatorsHasAnEntry() throws {
        let document = try #require(SourceTree.read("docs/operating/troubleshooting.md"))
        let lines = TroubleshootingRules.explained(document, below: "## Lines of the log")
        #expect(lines.count > 30)
        expectNone(
            try SourceTree.swiftFiles().flatMap {
                TroubleshootingRules.unexplainedLines($0, lines)
            })
    }

    /// A code that is missing there has no rank, and is in no document.
    @Test func everyProblemCodeIsListed() throws {
        let text = try ["All", "Notices"].flatMap { name in
            try #require(SourceTree.read("Sources/Core/Problems/ProblemCode+\(name).swift")).code
        }
        .joined(separator: " ")
        let declared = text.matches(of: #/static let (\w+) = Self\(/#).map { String($0.1) }
        let list = try #require(text.firstMatch(of: #/all: \[ProblemCode\] = \[([^\]]*)\]/#))
        #expect(list.1.split { !$0.isLetter }.map(String.init) == declared)
    }

    @Test func alertsLeadToEntriesAndAskForMetricsThatThereAre() throws {
        let document = try #require(SourceTree.read("docs/operating/troubleshooting.md"))
        let alerts = try #require(SourceTree.read("packaging/monitoring/pipam-alerts.yaml"))
        let dashboard = try #require(SourceTree.read("packaging/monitoring/pipam-dashboard.json"))
        expectNone(
            TroubleshootingRules.deadRunbooks(
                alerts, headings: RepositoryRules.headings(document)))
        let sources = try SourceTree.swiftFiles().filter { $0.path.hasPrefix("Sources/Agent/") }
        let given = TroubleshootingRules.metrics(in: sources.flatMap(\.lines))
        let wanted = TroubleshootingRules.metrics(in: alerts.lines + dashboard.lines)
        expectNone(wanted.subtracting(given).sorted().map { "there is no metric \($0)" })
        #expect(wanted.count > 15)
    }

    @Test(arguments: ["docs/reference/limits.md", "docs/development/BEHAVIOUR.md"])
    func limitsAreThoseOfTheCode(path: String) throws {
        let document = try #require(SourceTree.read(path))
        #expect(LimitRules.limits(of: document).count > 10)
        expectNone(LimitRules.differences(document, try SourceTree.swiftFiles()))
    }

    @Test func dependenciesAreTheDocumentedOnes() throws {
        let package = try ["Package.swift", "Dependencies/Package.swift"]
            .flatMap { try #require(SourceTree.read($0)).lines }.joined(separator: "\n")
        let resolved = try #require(SourceTree.read("Package.resolved"))
        let document = try #require(SourceTree.read("docs/development/DEPENDENCIES.md"))
        expectNone(
            RepositoryRules.dependencyDifferences(
                resolved: try RepositoryRules.resolvedVersions(
                    resolved.lines.joined(separator: "\n")),
                pinned: RepositoryRules.pinnedVersions(package),
                documented: RepositoryRules.documentedVersions(document)))
        #expect(RepositoryRules.looseRequirements(package) == 0)
    }
}
