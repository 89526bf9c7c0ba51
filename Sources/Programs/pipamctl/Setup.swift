import ArgumentParser
import Installer
import Inventory
import ProviderCatalog
import ProviderDescriptors

/// `pipamctl setup`
struct Setup: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "setup",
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

    func validate() throws { _ = try options() }

    func run() async throws {
        let session = SessionOptions(
            yes: yes, dryRun: dryRun, socket: CommonOptions.socketPath(socket))
        try await SetupProcedure(options: try options(), session: session).run()
    }

    /// Parses and validates the command line's values.
    private func options() throws -> SetupOptions {
        var given = SetupOptions()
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
        given.followsAccessList = proxmoxAccessList
        given.writesAddressTags = addressTags
        given.tokenFile = tokenFile
        given.extendedProviders = try extendedProviders()
        given.replacesToken = newToken
        given.nameTimeout = .seconds(wait.seconds)
        return given
    }

    /// The providers that `--add-to-provider` names.
    private func extendedProviders() throws -> [ProviderKind] {
        let kinds = ProviderCatalog.kinds(in: .dns).filter { !$0.hasNamedServers }
        return try addToProvider.map { name in
            guard let kind = kinds.first(where: { $0.name == name.lowercased() }) else {
                let names = kinds.map { $0.name }.joined(separator: " or ")
                throw ValidationError("--add-to-provider takes \(names).")
            }
            return kind
        }
    }
}
