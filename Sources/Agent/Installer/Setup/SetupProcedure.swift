import ChildProcesses
import Control
import Glibc
import Inventory
import TerminalText

/// `pipamctl setup`: asks its questions, shows all changes, makes them, and tests a guest's name.
package struct SetupProcedure {
    let options: SetupOptions
    let session: SessionOptions

    package init(options: SetupOptions, session: SessionOptions) {
        self.options = options
        self.session = session
    }

    /// Sets this host up. Prints any error, and then throws `EarlyEnd`.
    package func run() async throws(EarlyEnd) {
        StandardStreams.keepOpen()
        do {
            guard geteuid() == 0 else {
                throw ControlError.notPermitted(
                    "setup changes files that belong to root", remedy: "run it as root")
            }
            let host = try SetupHost(root: "")
            guard !host.isProxmox || (options.url == nil && options.tokenFile == nil) else {
                throw ControlError.invalid(
                    "a Proxmox host creates its own token",
                    remedy: "leave --url and --token-file out")
            }
            guard host.isProxmox || options.showsProxmoxCertificate != true else {
                throw ControlError.invalid(
                    "this is not a Proxmox VE host", remedy: "leave --proxmox-certificate out")
            }
            try await setUp(host)
        } catch let end as EarlyEnd {
            throw end
        } catch {
            StandardStreams.complain("pipamctl: \(error)")
            throw EarlyEnd.failed
        }
    }

    /// Settings that are written now could neither be put in force, nor be read by older hosts.
    private static func refuse(duringPauseOf cluster: ClusterStatusAnswer) throws(ControlError) {
        guard let pause = cluster.problems.first(where: { $0.code == "upgrade_unfinished" })
        else { return }
        throw .unavailable(pause.message, remedy: pause.remedy)
    }

    private func setUp(_ host: SetupHost) async throws {
        let service = try AgentService()
        let program = host.isProxmox ? try Self.accountProgram() : nil
        let client = ControlClient(socketPath: session.socket)
        let cluster = try? await client.answer(to: ClusterAPI.status())
        if let cluster { try Self.refuse(duringPauseOf: cluster) }
        let home = await client.otherHome()
        if let home, options.domain != nil || !options.networks.isEmpty {
            throw ControlError.conflict(
                "this site has the domains and networks of \(home)",
                remedy: "run setup there, or give a network a domain with pipamctl network set")
        }
        var questions = SetupQuestions(
            given: try given(), isAsked: session.isAsked && !session.dryRun,
            commonLevel: cluster?.standing == .member ? cluster?.highestLevel : nil,
            isFocused: try (options.changesNames || options.hasSwitch)
                && !SetupSettings(host).domains.isEmpty)
        questions.isAwayFromHome = home != nil
        if options.writesAddressTags != nil { try AddressTagSetup.check(on: host) }
        let seen = await GuestNetwork.seen(by: client)
        let known = (try? await client.answer(to: NetworkAPI.list()).networks) ?? []
        if questions.asksAll {
            try StandardStreams.emit(
                prose: "pipam on \(host.name). Press Enter to accept the value in brackets.\n\n"
                    .printableLines)
        }
        let domain = try await DomainChoice(questions: questions, host: host, client: client)
            .run(try SetupSettings(host))
        var (plan, answers) = try prepare(
            host, program, questions, domain: domain, seen: seen, known: known)
        let tags = options.writesAddressTags.map { AddressTagSetup(isOn: $0, client: client) }
        plan.tagPreview = await tags?.preview() ?? ""
        // Away from home, no file decides the names.
        let approval =
            home == nil
            ? await approval(for: &plan, draft(of: plan, answers, questions), client) : nil
        let offer = try providerOffer(approval, questions, domain: domain, for: &plan)
        guard try isWanted(plan) else { throw EarlyEnd.failed }
        if session.dryRun {
            return try StandardStreams.emit(prose: await FirewallAdvice.text(from: client))
        }
        try plan.apply(with: program)
        try applySettings(plan, service)
        if let approval, try client.isAgentRunning() {
            let counts = try await approval.run(agrees: isAgreed)
            guard counts else { throw EarlyEnd.needsAttention }
        }
        guard await offer.accept(session) else { throw EarlyEnd.needsAttention }
        if options.writesAddressTags == false { try await tags?.awaitRemoval() }
        let isBrief = isBrief(questions)
        if !isBrief || options.servesPage == true || plan.settings.isPageChanged {
            try StandardStreams.emit(prose: plan.pageNote)
        }
        if isBrief {
            return try StandardStreams.emit(
                prose: await FirewallAdvice.text(from: client) + (plan.isEmpty ? "" : "Done.\n"))
        }
        try await conclude(answers, plan.settings.ownDomains, client) {
            try await mapNewNetworks(answers, on: host, client, service)
        }
    }

    /// Whether an interactive rerun only toggles features, or home decides the names, so that setup
    /// skips the network mapping and the final name test.
    private func isBrief(_ questions: SetupQuestions) -> Bool {
        questions.isAwayFromHome
            || questions.isAsked && questions.isFocused && !options.changesNames
    }

    /// The options with the token, which is read from its file here.
    private func given() throws -> SetupOptions {
        var given = options
        given.token = try options.tokenFile.map { path in
            try RemoteAccess.token(try SecretInput.read(path == "-" ? nil : path))
        }
        return given
    }

    // MARK: Before the changes

    private static func accountProgram() throws(ControlError) -> AccountProgram {
        guard let program = ChildProgram(named: "pveum") else {
            throw .unavailable(
                "the program pveum was not found", remedy: "check that Proxmox VE is installed")
        }
        return AccountProgram(program: program)
    }

    /// Asks the remaining questions and builds the plan, without changing anything.
    ///
    /// - Parameter seen: the networks in which the agent sees guests.
    /// - Parameter known: all networks that the agent knows.
    private func prepare(
        _ host: SetupHost, _ program: AccountProgram?, _ questions: SetupQuestions,
        domain: String, seen: [GuestNetwork], known: [NetworkSummary]
    ) throws -> (SetupPlan, SetupQuestions.Answers) {
        var settings = try SetupSettings(host)
        let interfaces = HostInterfaces.current()
        let own =
            settings.inheritsIPv4Names
            ? interfaces.lastingCandidates(fixed: host.staticAddresses, known: known)
            : interfaces.candidates
        let found = own + GuestNetwork.configured(on: host) + seen
        let undecided = GuestNetwork.undecided(found, in: known)
        // The first domain needs a network.
        let offered = undecided.isEmpty && settings.domains.isEmpty ? found : undecided
        let networks = try questions.networks(of: domain, settings, found: offered)
        let isFirst = host.isProxmox && settings.domains.isEmpty && options.networks.isEmpty
        let decided: [CIDR]? = isFirst ? networks + found.map(\.network) : nil
        let listen = try questions.listen(settings, host, interfaces)
        if let warning = SetupWarnings.about(listen: listen.places ?? settings.listen, on: host) {
            SetupWarnings.show(warning)
        }
        let listens = host.isProxmox ? try questions.listensToGuests(settings) : nil
        let more = host.isProxmox ? try questions.extendsListening(settings, listens: listens) : nil
        if let sends = try questions.sendsMail(settings) { try settings.sendMail(sends) }
        try questions.switchPage(in: &settings, on: host)
        if let listens { try settings.listenToGuests(listens) }
        if let more { try settings.extendListening(more) }
        if !isBrief(questions) { try settings.map(networks, to: domain, known: known) }
        if let shows = try questions.showsProxmoxCertificate(settings, host) {
            try settings.showProxmoxCertificate(shows)
        }
        if let follows = options.followsAccessList { try settings.followAccessList(follows) }
        if let writes = options.writesAddressTags { try settings.writeAddressTags(writes) }
        if let places = listen.places { try settings.answer(at: places) }
        var commands: [AccountCommand] = []
        var token: String?
        if !settings.hasOwnAccess || options.url != nil {
            if let program {
                commands = try missing(program, host, questions, settings)
            } else {
                let access = try questions.remoteAccess()
                try settings.read(from: access, tokenFile: host.tokenFile)
                token = access.token
            }
        }
        let resolver = try questions.resolver(found: listen.resolver)
        let answers = SetupQuestions.Answers(
            domain: domain, resolver: resolver,
            guestsOnly: (resolver ?? "none") == "none"
                ? [] : try questions.guestsOnly(among: networks),
            decided: decided)
        var plan = SetupPlan(host: host, accounts: commands, settings: settings, token: token)
        if listen.takesPort { plan.portRecord = settings.portRecord }
        return (plan, answers)
    }

    /// The `pveum` commands that create the missing role, user, token and permissions. Throws if
    /// running them here would remove `VM.Monitor`, which hosts with Proxmox VE 8 need.
    private func missing(
        _ program: AccountProgram, _ host: SetupHost, _ questions: SetupQuestions,
        _ settings: SetupSettings
    ) throws -> [AccountCommand] {
        let accounts = try program.accounts()
        var requirements = ProxmoxAccounts.Requirements()
        requirements.readsAgents = try questions.readsAgents(
            accounts, listens: settings.listensToGuests ?? false)
        requirements.hasSecret =
            try !options.replacesToken && SettingsFile.read(host.tokenFile) != nil
        requirements.nowSeconds = Int64(time(nil))
        let commands = accounts.missing(requirements)
        let older = commands.isEmpty || accounts.needsMonitor ? [] : host.nodesThatNeedMonitor()
        guard !older.isEmpty else { return commands }
        throw ControlError.conflict(
            "\(older.joined(separator: ", ")) may still run Proxmox VE 8, and any change of "
                + "permissions on this host would take the privilege VM.Monitor from pipam there",
            remedy: "run pipamctl setup on a host with Proxmox VE 8, which sets up both versions; "
                + "if none is left, run " + commands.map(\.description).joined(separator: "; "))
    }

    /// Shows the plan, and asks for confirmation if that is possible.
    func isWanted(_ plan: SetupPlan) throws -> Bool {
        try StandardStreams.emit(prose: plan.text)
        if plan.isEmpty || session.yes || session.dryRun { return true }
        guard session.isAsked else {
            throw ControlError.conflict(
                "nothing was changed, since there is no terminal to ask on",
                remedy: "add --yes to make the changes")
        }
        guard try SetupQuestions(given: .init(), isAsked: true).agrees(isSure: plan.isHarmless)
        else {
            try StandardStreams.emit(prose: "nothing was changed\n")
            return false
        }
        return true
    }
}
