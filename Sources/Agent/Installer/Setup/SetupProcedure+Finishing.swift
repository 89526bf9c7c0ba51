import Control
import Inventory
import ResolverSetup
import TerminalText

/// How setup puts its settings into force, and what it does then.
extension SetupProcedure {
    /// Shows the text, and asks for confirmation. Without a terminal, the answer is that of --yes.
    func isAgreed(_ text: String) throws -> Bool {
        try StandardStreams.emit(prose: text)
        guard session.isAsked else { return session.yes }
        return try SetupQuestions(given: .init(), isAsked: true).agrees(isSure: false)
    }

    /// The file that the plan leaves, with what the user has chosen in it.
    func draft(of plan: SetupPlan, _ answers: SetupQuestions.Answers, _ questions: SetupQuestions)
        -> SetupDraft
    {
        var draft = plan.settings.draft(for: answers.domain)
        draft.choosesDomain = options.domain != nil || questions.asksAll
        draft.choosesNetworks = !options.networks.isEmpty || questions.asksAll
        return draft
    }

    /// Prepares the approval of the plan's settings, and adds to the plan what they do to names.
    func approval(for plan: inout SetupPlan, _ draft: SetupDraft, _ client: ControlClient) async
        -> SettingsApproval
    {
        let approval = await SettingsApproval(of: draft, plan.settings, on: plan.host, client)
        plan.namePreview = approval.text(isDryRun: session.dryRun)
        plan.removesNames = approval.removesNames
        return approval
    }

    /// Asks whether providers are to get the domain, and adds the answers to the plan. A run that
    /// leaves the domain as it is says nothing of them.
    func providerOffer(
        _ approval: SettingsApproval?, _ questions: SetupQuestions, domain: String,
        for plan: inout SetupPlan
    ) throws -> ProviderOffer {
        let isNew = try !SetupSettings(plan.host).domains.contains(domain)
        let isMeant = isNew || options.domain != nil || !options.extendedProviders.isEmpty
        var offer = ProviderOffer(
            domain: domain, providers: isMeant ? approval?.providersWithoutDomain ?? [] : [],
            given: options.extendedProviders)
        try offer.ask(questions)
        plan.namePreview += offer.text
        return offer
    }

    /// Makes the agent use the new settings; if they are wrong, restores the files.
    func applySettings(_ plan: SetupPlan, _ service: AgentService) throws(ControlError) {
        // On other hosts, the agent founds its own cluster or joins one.
        if plan.host.isProxmox { try service.enroll() }
        do {
            try service.checkSettings(plan.settings.path)
        } catch {
            try plan.restoreSettings()
            throw .conflict(
                "\(error)", remedy: "the files were not changed; correct that and run this again")
        }
        // After a restart, the agent is sure to know of the page when setup asks about its port.
        try service.applySettings(
            isOwnFileChanged: plan.settings.own.isChanged, restarts: plan.settings.isPageChanged)
        if plan.settings.isPageChanged { try service.restartPage() }
    }

    /// Offers to add networks to the domain that were discovered only after the new API token
    /// allowed reading QEMU guest agents. Returns whether any were added.
    func mapNewNetworks(
        _ answers: SetupQuestions.Answers, on host: SetupHost, _ client: ControlClient,
        _ service: AgentService
    ) async throws -> Bool {
        guard let decided = answers.decided else { return false }
        let seen = await GuestNetwork.seen(by: client, guesses: false)
        let new = seen.filter { one in !decided.contains { $0.contains(one.network.network) } }
        guard !new.isEmpty else { return false }
        let list = new.map { "  \($0.network)  (\($0.place))\n" }.joined()
        try StandardStreams.emit(
            prose: "\nGuests are in more networks, and can get names there:\n\(list)")
        var settings = try SetupSettings(host)
        let mapped = settings.networks(of: answers.domain) + new.map(\.network)
        try settings.map(mapped, to: answers.domain)
        var plan = SetupPlan(host: host, accounts: [], settings: settings)
        var draft = settings.draft(for: answers.domain)
        draft.choosesNetworks = true
        let approval = await approval(for: &plan, draft, client)
        guard try isWanted(plan) else { return false }
        try plan.apply(with: nil)
        try applySettings(plan, service)
        guard try await approval.run(agrees: isAgreed) else { throw EarlyEnd.needsAttention }
        return true
    }

    /// Tests the first name, and prints how to use the names on other machines.
    ///
    /// - Parameter mapsMore: called once guests have been read; says whether it mapped more
    ///   networks.
    func conclude(
        _ answers: SetupQuestions.Answers, _ own: OwnDomains, _ client: ControlClient,
        mapsMore: () async throws -> Bool
    ) async throws {
        try StandardStreams.emit(prose: "\nTesting the first name ...\n")
        let check = NameCheck(
            client: client, domains: [answers.domain] + own.overriding,
            timeout: options.nameTimeout)
        var outcome = await check.run()
        if try await mapsMore() { outcome = await check.run() }
        let firewall = await FirewallAdvice.text(from: client)
        switch outcome {
        case .resolved(let name, let address, let server):
            let whom = firewall.isEmpty ? "" : " on this host"
            try StandardStreams.emit(
                prose: "The name server at \(server) answers\(whom): \(name) is \(address).\n"
                    .printableLines)
        case .noGuests:
            try StandardStreams.emit(
                prose: "There are no guests yet. New guests get names under \(answers.domain).\n")
        case .obstructed(let lines):
            StandardStreams.complain(
                prose: "pipam is set up, but no name is answered yet:\n"
                    + lines.map { "  \($0)\n" }.joined()
                    + "To change the domain or its networks, run pipamctl setup again.")
        }
        try StandardStreams.emit(prose: firewall)
        if answers.resolver == nil {
            try StandardStreams.emit(
                prose: """
                    To use the names on other computers, configure their resolver: pipamctl resolver
                    If you have none that can forward a domain: pipamctl resolver none
                    To write them to PowerDNS, BIND, NetBox or phpIPAM: \
                    pipamctl provider add --help\n
                    """)
        }
        if let resolver = answers.resolver.flatMap(ResolverKind.init(rawValue:)) {
            try await ResolverRecipes.show(resolver, guestsOnly: answers.guestsOnly, client)
        }
        if case .obstructed = outcome { throw EarlyEnd.needsAttention }
    }

}
