import Control
import ProviderCatalog
import ProviderDescriptors
import TerminalText

/// Tells of the providers whose lists of zones leave out setup's domain, and adds it to the lists
/// that the owner names. A provider may be public, so `--yes` adds it to none.
struct ProviderOffer {
    let domain: String
    /// The providers that do not get the domain.
    let providers: [String]
    /// Those that are to get it.
    private var chosen: [ProviderKind] = []

    /// - Parameter given: the providers that an option names.
    init(domain: String, providers: [String], given: [ProviderKind]) {
        self.domain = domain
        self.providers = providers
        chosen = given.filter { providers.contains($0.name) }
    }

    /// Asks about each provider that no option names.
    mutating func ask(_ questions: SetupQuestions) throws {
        guard questions.isAsked else { return }
        for kind in providers.compactMap(ProviderCatalog.kind(of:))
        where !kind.hasNamedServers && !isChosen(kind.name) {
            let question =
                "The provider \(kind.name) does not write \(domain). Add it to its zones"
            if try questions.ask(question, "no", SetupQuestions.isYes) { chosen.append(kind) }
        }
    }

    private func isChosen(_ name: String) -> Bool { chosen.contains { $0.name == name } }

    /// What happens at these providers, to be shown before anything changes.
    var text: String {
        let lines = providers.map { name in
            guard !isChosen(name) else {
                return "Afterwards, \(domain) is added to the zones of the provider \(name).\n"
            }
            let remedy =
                ProviderCatalog.kind(of: name)?.hasNamedServers != false
                ? "add it to dns.\(name).zones"
                : "pipamctl provider add \(name) --add-zone \(domain)"
            return """
                The provider \(name) does not write \(domain): its list of zones leaves it out.
                If that server may have these names: \(remedy)

                """
        }
        return lines.isEmpty ? "" : ("\n" + lines.joined()).printableLines
    }

    /// Adds the domain as `pipamctl provider add` does, which says what fails. Returns whether all
    /// went well.
    func accept(_ session: SessionOptions) async -> Bool {
        var isDone = true
        for kind in chosen {
            var request = ProviderRequest(kind)
            request.addedZones = [domain]
            do {
                try StandardStreams.emit(prose: "\n")
                try await request.run(session)
            } catch {
                StandardStreams.complain(
                    "pipamctl: then run pipamctl provider add \(kind.name) --add-zone \(domain)"
                )
                isDone = false
            }
        }
        return isDone
    }
}
