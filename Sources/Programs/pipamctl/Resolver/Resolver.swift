import ArgumentParser
import Control
import Installer
import Problems
import ResolverSetup
import TerminalText

/// `pipamctl resolver`
struct Resolver: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resolver",
        abstract: "Print configurations for resolvers, test them and watch them.",
        discussion: """
            Name a resolver to print the configuration with which it forwards pipam's zones to the \
            agents' current addresses. Its comments say where to paste it and how to apply it.
            """,
        subcommands: [List.self, Check.self, Watch.self, Unwatch.self, Dismiss.self] + recipes,
        defaultSubcommand: List.self)

    private static let recipes: [any ParsableCommand.Type] = [
        Recipe<Recipes.AdGuardHome>.self, Recipe<Recipes.BIND>.self, Recipe<Recipes.Dnsmasq>.self,
        Recipe<Recipes.MacOS>.self, Recipe<Recipes.MikroTik>.self, Recipe<Recipes.NoResolver>.self,
        Recipe<Recipes.OpenWrt>.self, Recipe<Recipes.OPNsense>.self,
        Recipe<Recipes.PfSense>.self, Recipe<Recipes.PiHole>.self, Recipe<Recipes.PowerDNS>.self,
        Recipe<Recipes.PowerDNS4>.self, Recipe<Recipes.SystemdResolved>.self,
        Recipe<Recipes.Tailscale>.self, Recipe<Recipes.Technitium>.self,
        Recipe<Recipes.Unbound>.self, Recipe<Recipes.UniFi>.self,
        Recipe<Recipes.Windows>.self, Recipe<Recipes.WireGuard>.self,
    ]

    /// Replaces a spelling that `setup --resolver` takes, such as "pihole", by the command's name.
    static func spellingOutRecipe(in arguments: [String]) -> [String] {
        guard arguments.count > 1, arguments[0] == _commandName, !arguments[1].hasPrefix("-"),
            let name = try? ResolverRecipes().name(arguments[1])
        else { return arguments }
        return [_commandName, name] + arguments.dropFirst(2)
    }

    /// `pipamctl resolver list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the resolvers whose configuration pipamctl can print.")

        @OptionGroup var common: CommonOptions

        func run() async throws {
            let answer = ResolverListAnswer()
            try StandardStreams.emit(
                common.json ? try JSONText.encode(answer) : Array(answer.text.utf8))
        }
    }

    /// `pipamctl resolver check`
    struct Check: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "check",
            abstract: "Test whether this host's resolvers can resolve a guest's name.",
            discussion: """
                It queries the resolvers and every agent for a guest's name and reverse name, and \
                reports what is wrong and what to do. Random names in every forward zone show \
                whether a resolver really asks pipam. It also finds reverse names that the router \
                has and a resolver denies. Exits with 2 if a resolver or an agent fails for the \
                guest; other zones do not count for that.
                """)

        @OptionGroup var common: CommonOptions

        @Option(
            help: ArgumentHelp(
                """
                Query this resolver, such as 10.0.0.1 or 10.0.0.1:5353, instead of those in \
                /etc/resolv.conf.
                """, valueName: "address"))
        var server: NameServerEndpoint?

        @Option(
            help: ArgumentHelp(
                """
                The DNS server that has the reverse names of phones and laptops (default: the \
                default gateway).
                """,
                valueName: "address"))
        var router: NameServerEndpoint?

        @Argument(
            help: "The guest's VMID, name or address (default: the first published guest).",
            completion: AgentCompletion.guests)
        var guest: String?

        func run() async throws {
            defer { if let serverHint, !common.json { StandardStreams.complain(serverHint) } }
            let isAttentionNeeded = try await common.withClient { client in
                let forwarding = try await client.answer(to: ZoneAPI.forwarding())
                let number = try await client.publishedGuest(guest)
                let check = ResolverCheck(forwarding) { resolver in
                    (try? await client.answer(to: ResolverAPI.firewall(resolver.address)))?.commands
                        ?? []
                }
                let resolvers = try server.map { [$0] } ?? ResolverConfiguration.servers()
                let answer = try await check.run(
                    for: try await client.answer(to: GuestAPI.show(.init(number))), at: resolvers,
                    router: router ?? LostReverseNames.router())
                let agents = forwarding.servers.flatMap(\.endpoints)
                let unwatched = resolvers.filter {
                    forwarding.watched?.contains("\($0)") == false && !$0.address.contains("%")
                        && !agents.contains("\($0)")
                }
                try StandardStreams.emit(
                    common.json
                        ? try JSONText.encode(answer)
                        : Array(TableLayout.fitting { answer.text(unwatched: unwatched) }.utf8))
                return answer.needsAttention
            }
            if isAttentionNeeded { throw CommonOptions.attention }
        }

        /// A hint to use `--server`, if the guest argument is an IP address that may be meant as a
        /// resolver; otherwise `nil`.
        private var serverHint: String? {
            guard server == nil, let meant = guest.flatMap({ NameServerEndpoint($0) }),
                let own = try? ResolverConfiguration.servers()
            else { return nil }
            return """

                \(meant.shortText) was taken as the guest to look up at this host's resolver \
                (\(own.map(\.shortText).joined(separator: ", "))).
                To test a resolver at that address, run:
                  pipamctl resolver check --server \(meant.shortText.shellWord)
                """.printableLines
        }
    }
}

extension NameServerEndpoint: ExpressibleByArgument {
    /// "10.0.0.1", "10.0.0.1:53", "[2001:db8::1]:53"
    package init?(argument: String) { self.init(argument) }
}
