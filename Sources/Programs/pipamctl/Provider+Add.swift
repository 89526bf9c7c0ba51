import ArgumentParser
import DynamicUpdate
import Installer
import NetBox
import PHPIPAM
import PowerDNS

/// The option that gives a provider's secret.
struct SecretOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Read the secret from this file instead of asking for it; - for standard input.",
            valueName: "path"), completion: .file())
    var secretFile: String?
}

/// The option that extends a DNS provider's list of zones.
struct ZoneOption: ParsableArguments {
    @Option(
        name: .customLong("add-zone"), parsing: .singleValue,
        help: ArgumentHelp(
            "Add this domain to the provider's list of zones, if it has one; can be repeated.",
            valueName: "domain"))
    var added: [String] = []

    mutating func validate() throws {
        do {
            added = try added.map(SetupQuestions.domain)
        } catch {
            throw ValidationError("\(error)")
        }
    }
}

/// The options that say which certificate of a server is trusted.
struct TrustOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Trust the CA in this PEM file, which is copied, instead of the system's CAs.",
            valueName: "path"), completion: .file())
    var caFile: String?

    @Option(
        help: ArgumentHelp("Trust only the certificate with this SHA-256.", valueName: "sha256"))
    var fingerprint: String?

    func validate() throws {
        guard caFile == nil || fingerprint == nil else {
            throw ValidationError("--ca-file and --fingerprint exclude each other.")
        }
    }
}

extension Provider {
    /// `pipamctl provider add`
    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add",
            abstract: "Connect a provider, or change its address or secret.",
            discussion: """
                Run it as root on one host, after pipamctl setup. It asks for the secret, tries \
                the server, and shows what pipam would write there and which files change. Once \
                you confirm, it makes these changes and approves that plan. If the server refuses \
                anything, nothing is changed. Without a terminal it needs --secret-file and --yes.

                Run it again to change something; what you leave out stays. On Proxmox VE the \
                settings and the secret reach all hosts. Elsewhere, run it on each host.

                Exits with 2 if the plan still waits, or if a host cannot use the provider.
                """,
            subcommands: [PowerDNS.self, DynamicUpdate.self, NetBox.self, PHPIPAM.self])
    }
}

extension Provider.Add {
    /// `pipamctl provider add powerdns`
    struct PowerDNS: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: PowerDNSSettings.name,
            abstract: "Write names to a PowerDNS Authoritative Server, through its API.",
            discussion: """
                The secret is the api-key of pdns.conf. That file also needs api=yes, \
                webserver=yes, and the addresses of all Proxmox hosts in webserver-allow-from. The \
                server needs a zone for the guests' domain, or for a domain above it. Records \
                that others made there stay as they are.
                """)

        @Option(help: "The URL of the API, such as \(PowerDNSSettings.exampleAddress).")
        var url: String?

        @OptionGroup var secret: SecretOption
        @OptionGroup var trust: TrustOptions
        @OptionGroup var zones: ZoneOption
        @OptionGroup var options: ProviderOptions

        func run() async throws {
            var request = ProviderRequest(
                PowerDNSSettings.self, at: url, secretFile: secret.secretFile, caFile: trust.caFile,
                fingerprint: trust.fingerprint)
            request.addedZones = zones.added
            try await request.run(options.session)
        }
    }

    /// `pipamctl provider add rfc2136`
    struct DynamicUpdate: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: DynamicUpdateSettings.name,
            abstract: "Write names to BIND, Knot or another name server, by dynamic updates.",
            discussion: """
                The secret is that of a TSIG key, which may update and transfer the zones from all \
                Proxmox hosts. --secret-file also reads the output of tsig-keygen or keymgr, with \
                the key's name and algorithm.
                """)

        @Option(
            help: ArgumentHelp("The primary, such as 10.0.0.53 or ns1:5353.", valueName: "address"))
        var server: String?

        @Option(
            help: ArgumentHelp("The key's name at the server (default: pipam).", valueName: "name"))
        var key: String?

        @Option(help: "The key's algorithm (default: hmac-sha256).")
        var algorithm: String?

        @OptionGroup var secret: SecretOption
        @OptionGroup var zones: ZoneOption
        @OptionGroup var options: ProviderOptions

        func run() async throws {
            var request = ProviderRequest(
                DynamicUpdateSettings.self, at: server, secretFile: secret.secretFile)
            request.addedZones = zones.added
            request.keyName = key
            request.algorithm = algorithm
            try await request.run(options.session)
        }
    }

    /// `pipamctl provider add netbox`
    struct NetBox: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: NetBoxSettings.name,
            abstract: "Write guests, their interfaces and addresses to NetBox.",
            discussion: """
                The secret is a write-enabled token. The command names any permission that its \
                user lacks. It also creates pipam's two custom fields, for which it may ask for an \
                administrator's token; that one is not stored. Guests' notes go to NetBox only if \
                you say yes when it asks, or list comments in ipam.netbox.fields.
                """)

        @Option(help: "NetBox's URL, such as \(NetBoxSettings.exampleAddress).")
        var url: String?

        @Option(
            help: ArgumentHelp(
                "The NetBox cluster of the VMs (default: the name of the Proxmox cluster).",
                valueName: "name"))
        var cluster: String?

        @OptionGroup var secret: SecretOption

        @Option(
            help: ArgumentHelp(
                "A file with a token that may create custom fields.", valueName: "path"),
            completion: .file())
        var adminTokenFile: String?

        @OptionGroup var trust: TrustOptions
        @OptionGroup var options: ProviderOptions

        func run() async throws {
            var request = ProviderRequest(
                NetBoxSettings.self, at: url, secretFile: secret.secretFile, caFile: trust.caFile,
                fingerprint: trust.fingerprint)
            request.values = [("cluster", cluster)]
            request.administratorTokenFile = adminTokenFile
            try await request.run(options.session)
        }
    }

    /// `pipamctl provider add phpipam`
    struct PHPIPAM: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: PHPIPAMSettings.name,
            abstract: "Write guests' addresses to phpIPAM.",
            discussion: """
                The secret is the code of an app with the permission Read / Write and the security \
                "SSL with App code token". With --user it is that user's password. Give addresses \
                a varchar custom field pipam of size 255 first.
                """)

        @Option(help: "phpIPAM's URL, such as \(PHPIPAMSettings.exampleAddress).")
        var url: String?

        @Option(help: ArgumentHelp("The app's id (default: pipam).", valueName: "id"))
        var app: String?

        @Option(
            help: ArgumentHelp(
                "Log in as this user; an empty name goes back to the app's code.", valueName: "name"
            ))
        var user: String?

        @OptionGroup var secret: SecretOption
        @OptionGroup var trust: TrustOptions
        @OptionGroup var options: ProviderOptions

        func run() async throws {
            var request = ProviderRequest(
                PHPIPAMSettings.self, at: url, secretFile: secret.secretFile, caFile: trust.caFile,
                fingerprint: trust.fingerprint)
            request.values = [("app", app), ("user", user)]
            try await request.run(options.session)
        }
    }
}
