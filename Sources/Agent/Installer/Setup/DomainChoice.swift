import Control
import ResolverSetup
import TerminalText

/// Gets the guests' domain, and warns if a new one is in use.
struct DomainChoice {
    let questions: SetupQuestions
    let host: SetupHost
    let client: ControlClient

    /// Returns the chosen domain. If it is already in use, an interactive user is asked again, with
    /// a subdomain as the default. Typing the same domain again keeps it.
    func run(_ settings: SetupSettings) async throws -> String {
        var domain = try questions.domain(proposing: settings.domains.first ?? host.proposedDomain)
        var decided = Set(settings.domains)
        while decided.insert(domain).inserted {
            let use = await use(of: domain)
            let guess = SetupWarnings.about(domain: domain, on: host, isUsed: use?.proposal != nil)
            for warning in [use?.text.printableLines, guess].compactMap(\.self) {
                SetupWarnings.show(warning)
            }
            guard let proposal = use?.proposal, questions.isAsked else { break }
            domain = try questions.domain(proposing: proposal)
        }
        return domain
    }

    /// Queries this host's resolvers for signs that the domain is in use; `nil` if there are none.
    private func use(of domain: String) async -> DomainUse? {
        let zones = (try? await client.answer(to: ZoneAPI.forwarding().reading(stale: true)))?.zones
        return await DomainUse.ask(
            (try? ResolverConfiguration.servers()) ?? [], about: domain, guests: await guests(),
            primaries: Set((zones ?? []).compactMap(\.primary) + ["\(host.name).\(domain)"]))
    }

    /// The guests' names with their addresses, from the agent or else from this host's files.
    private func guests() async -> [String: [String]] {
        var guests: [String: [String]] = [:]
        let list = try? await client.answer(to: GuestAPI.list(.init()).reading(stale: true))
        for guest in list?.guests ?? [] {
            guard let name = guest.name else { continue }
            guests[name] = guest.addresses + guest.unpublishedAddresses
        }
        guard guests.isEmpty else { return guests }
        for file in host.guestFiles.prefix(DomainUse.guestLimit) {
            let line = host.words(in: file).first { ["name:", "hostname:"].contains($0[0]) }
            if let name = line?.dropFirst().first { guests[String(name)] = [] }
        }
        return guests
    }
}
