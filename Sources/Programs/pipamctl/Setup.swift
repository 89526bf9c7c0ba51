import ArgumentParser
import Control
import Glibc
import GuardedFiles
import Inventory
import TerminalText

/// `pipamctl setup`
struct Setup: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Set pipam up: access to Proxmox, domain and networks.",
        discussion: """
            Run it as root on one host; the agent need not be running. It asks for the domain, the \
            networks, the address for DNS and a few choices, shows all changes, and makes them \
            once you confirm. Then it tests a guest's name, and prints the commands for any port \
            that Proxmox's firewall blocks. If another program has port 53, it proposes \
            another port. Run it again to change something; with an option, it asks only about \
            that. Without a terminal \
            it uses the options and what it finds, and changes nothing without --yes.

            On Proxmox VE it creates the user pipam@pve, the role Pipam and the read-only token \
            pipam@pve!cluster, whose secret goes to /etc/pve/priv/pipam/proxmox-token and is never \
            printed. The domain and networks go to /etc/pve/pipam/cluster.toml, and this host's \
            addresses to /etc/pipam/config.toml. On other hosts it shows the commands that create \
            a token, and writes /etc/pipam/proxmox-token and /etc/pipam/config.toml.

            If its change would remove published names, it lists them and asks. It approves no \
            removal that has another cause, such as an edit by hand. After a change of domain, a \
            DNAME record keeps the old names working for 30 days, unless one domain is under the \
            other, or you have records under the old one.

            Exits with 2 if no guest's name resolves yet, or if settings wait for approval.
            """)

    @Option(help: "The domain of the guests' names.")
    var domain: String?

    @Option(
        name: .customLong("network"), parsing: .singleValue,
        help: ArgumentHelp(
            "A network whose guests get names; can be repeated.",
            valueName: "network"))
    var networks: [String] = []

    @Option(
        parsing: .singleValue,
        help: ArgumentHelp(
            "The address at which this host answers DNS queries; can be repeated.",
            valueName: "address"))
    var listen: [String] = []

    @Option(help: "Print the configuration for this resolver, as pipamctl resolver does.")
    var resolver: String?

    @Flag(
        inversion: .prefixedNo,
        help: """
            On Proxmox VE 8, read VMs' addresses from their guest agents. This needs VM.Monitor, \
            with which the token can also run commands in VMs. A new token gets it by default \
            only if hosts do not listen to guests.
            """)
    var guestAgents: Bool?

    @Flag(
        inversion: .prefixedNo,
        help: """
            Learn the addresses of VMs without a guest agent from their DHCP and ARP traffic, \
            probe them by ARP, and detect other devices on bridges.
            """)
    var listenToGuests: Bool?

    @Flag(inversion: .prefixedNo, help: "Serve the web page at port 8053, on all Proxmox hosts.")
    var web: Bool?

    @Flag(inversion: .prefixedNo, help: "Use Proxmox's TLS certificate for the web page.")
    var proxmoxCertificate: Bool?

    @Flag(
        inversion: .prefixedNo,
        help: "Apply the allow and deny lists of /etc/default/pveproxy to the web page.")
    var proxmoxAccessList: Bool?

    @Flag(
        inversion: .prefixedNo,
        help: "Send problems through Proxmox's notifications, as mail to root.")
    var notify: Bool?

    @Flag(
        inversion: .prefixedNo,
        help: "Show each guest's IPv4 addresses in Proxmox, as tags such as ip-10.0.5.11.")
    var addressTags: Bool?

    @Option(
        help: "On a host without Proxmox VE: the URL of the Proxmox API, such as https://pve1:8006."
    )
    var url: String?

    @Option(
        help: ArgumentHelp(
            """
            On a host without Proxmox VE: the file with the token that pveum printed; - for \
            standard input.
            """,
            valueName: "path"), completion: .file())
    var tokenFile: String?

    @Option(
        help: """
            On a host without Proxmox VE: the SHA-256 fingerprint of the API's certificate, if \
            this host does not trust its CA.
            """)
    var fingerprint: String?

    @Option(
        parsing: .singleValue,
        help: ArgumentHelp(
            "Add the domain to the zones of this provider, powerdns or rfc2136; can be repeated.",
            valueName: "provider"))
    var addToProvider: [String] = []

    @Flag(help: "Replace the existing Proxmox API token.")
    var newToken = false

    @Flag(help: "Do not ask for confirmation, even on a terminal.")
    var yes = false

    @Flag(help: "Only show what would be done.")
    var dryRun = false

    @Option(help: "How long to wait for a guest's name to resolve, such as 90s or 2m.")
    var wait = TimeSpan(seconds: 60)

    @Option(
        help: ArgumentHelp(
            "The agent's socket (default: $PIPAM_SOCKET, else /run/pipam/control.sock).",
            valueName: "path"), completion: .file())
    var socket: String?

    func validate() throws {
        _ = try options()
        _ = try extendedProviders()
    }

    func run() async throws {
        StandardStreams.keepOpen()
        do {
            guard geteuid() == 0 else {
                throw ControlError.notPermitted(
                    "setup changes files that belong to root", remedy: "run it as root")
            }
            let host = try SetupHost(root: "")
            guard !host.isProxmox || (url == nil && tokenFile == nil) else {
                throw ControlError.invalid(
                    "a Proxmox host creates its own token",
                    remedy: "leave --url and --token-file out")
            }
            guard host.isProxmox || proxmoxCertificate != true else {
                throw ControlError.invalid(
                    "this is not a Proxmox VE host", remedy: "leave --proxmox-certificate out")
            }
            try await setUp(host)
        } catch let status as ExitCode {
            throw status
        } catch {
            StandardStreams.complain("pipamctl: \(error)")
            throw ExitCode.failure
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
        let client = ControlClient(socketPath: CommonOptions.socketPath(socket))
        let cluster = try? await client.answer(to: ClusterAPI.status())
        if let cluster { try Self.refuse(duringPauseOf: cluster) }
        let questions = SetupQuestions(
            given: try given(), isAsked: isAsked && !dryRun,
            commonLevel: cluster?.standing == .member ? cluster?.highestLevel : nil,
            isFocused: try (changesNames || hasSwitch) && !SetupSettings(host).domains.isEmpty)
        if addressTags != nil { try AddressTagSetup.check(on: host) }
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
        let tags = addressTags.map { AddressTagSetup(isOn: $0, client: client) }
        plan.tagPreview = await tags?.preview() ?? ""
        let approval = await approval(for: &plan, draft(of: plan, answers, questions), client)
        let offer = try providerOffer(approval, questions, domain: domain, for: &plan)
        guard try isWanted(plan) else { throw ExitCode.failure }
        if dryRun {
            return try StandardStreams.emit(prose: await FirewallAdvice.text(from: client))
        }
        try plan.apply(with: program)
        try applySettings(plan, service)
        if try client.isAgentRunning() {
            let counts = try await approval.run(agrees: isAgreed)
            guard counts else { throw CommonOptions.attention }
        }
        guard await offer.accept(yes: yes, socket: socket) else { throw CommonOptions.attention }
        if addressTags == false { try await tags?.awaitRemoval() }
        let isBrief = isBrief(questions)
        if !isBrief || web == true || plan.settings.isPageChanged {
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

    /// Whether an option decides which names there are, or where they are answered.
    private var changesNames: Bool {
        [domain, resolver, url].contains { $0 != nil } || !(networks + listen).isEmpty || newToken
    }

    /// Whether an interactive rerun only toggles features, so that setup skips the network mapping
    /// and the final name test.
    private func isBrief(_ questions: SetupQuestions) -> Bool {
        questions.isAsked && questions.isFocused && !changesNames
    }

    /// Whether any on/off option, such as `--web` or `--no-notify`, was given.
    private var hasSwitch: Bool {
        [
            guestAgents, listenToGuests, web, proxmoxCertificate, proxmoxAccessList, notify,
            addressTags,
        ].contains { $0 != nil }
    }

    /// Whether setup is interactive: it runs on a terminal, without `--yes`.
    var isAsked: Bool {
        !yes && isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1
    }

    /// The options with the token, which is read from its file here.
    private func given() throws -> SetupQuestions.Given {
        var given = try options()
        given.token = try tokenFile.map { path in
            try RemoteAccess.token(try SecretInput.read(path == "-" ? nil : path))
        }
        return given
    }

    /// Parses and validates the command line's values, except for the token file.
    private func options() throws -> SetupQuestions.Given {
        var given = SetupQuestions.Given()
        do {
            given.domain = try domain.map(SetupQuestions.domain)
            given.url = try url.map(RemoteAccess.url)
            given.fingerprint = try fingerprint.map(RemoteAccess.fingerprint)
        } catch {
            throw ValidationError("\(error)")
        }
        given.networks = try networks.map { text in
            guard let network = CIDR(text) else {
                throw ValidationError("\"\(text)\" is not a network; give one such as 10.0.0.0/24.")
            }
            return network
        }
        given.listen = try listen.map { text in
            guard let place = Endpoint(listen: text) else {
                throw ValidationError("\"\(text)\" is not an address; give one such as 10.0.0.1.")
            }
            return place
        }
        given.readsAgents = guestAgents
        given.listensToGuests = listenToGuests
        given.servesPage = web
        given.showsProxmoxCertificate = proxmoxCertificate
        given.resolver = resolver
        given.sendsMail = notify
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
        let isFirst = host.isProxmox && settings.domains.isEmpty && self.networks.isEmpty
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
        if let proxmoxAccessList { try settings.followAccessList(proxmoxAccessList) }
        if let addressTags { try settings.writeAddressTags(addressTags) }
        if let places = listen.places { try settings.answer(at: places) }
        var commands: [AccountCommand] = []
        var token: String?
        if !settings.hasOwnAccess || url != nil {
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
        requirements.hasSecret = try !newToken && SettingsFile.read(host.tokenFile) != nil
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
        if plan.isEmpty || yes || dryRun { return true }
        guard isAsked else {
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
