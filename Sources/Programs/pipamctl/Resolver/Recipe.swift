import ArgumentParser
import Control
import Inventory
import ResolverSetup
import TerminalText

/// Represents a `ResolverKind` as a type. This makes each resolver a subcommand of its own, which
/// appears in help, completion and suggestions.
protocol RecipeKind {
    /// The resolver that this type stands for.
    static var kind: ResolverKind { get }
}

/// `pipamctl resolver KIND`: prints the forwarding configuration for one kind of resolver.
struct Recipe<Kind: RecipeKind>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: Kind.kind.rawValue,
            abstract: Kind.kind == .noResolver
                ? "Show the choices for a network without a resolver that can forward."
                : "Print the configuration for \(Kind.kind.title), ready to paste.",
            discussion: "With --json it prints the zones and the agents' addresses instead.")
    }

    @OptionGroup var common: CommonOptions

    @Option(
        name: [.long, .customLong("reverse")], parsing: .singleValue,
        help: ArgumentHelp(
            """
            Also forward the reverse names of this network. Those that only your router knows \
            then stop resolving. Can be repeated; all means every network.
            """, valueName: "network"))
    var guestsOnly: [GuestsOnly] = []

    @Flag(help: "Print it even if the resolver would lose other people's names at a provider.")
    var hideProviderNames = false

    func run() async throws {
        try await common.withClient { client in
            let call = ZoneAPI.forwarding()
            let octets = try await client.octets(of: call)
            let plan = try ForwardingPlan(
                try call.answer(from: octets),
                guestsOnly: common.json ? CIDR.allAddresses : guestsOnly.flatMap(\.networks))
            if !common.json, !hideProviderNames, let objection = Kind.kind.objection(to: plan) {
                throw objection
            }
            let text = TableLayout.fitting { Kind.kind.recipe(plan) }
            try StandardStreams.emit(common.json ? octets : Array(text.utf8))
        }
    }
}

/// A value of `--guests-only`: the prefix of a network whose reverse zone is to be forwarded to
/// pipam, or "all".
struct GuestsOnly: ExpressibleByArgument {
    let networks: [CIDR]

    init?(argument: String) {
        if let network = CIDR(argument) {
            networks = [network]
        } else if argument == "all" {
            networks = CIDR.allAddresses
        } else {
            return nil
        }
    }
}

/// A type for each resolver that `Recipe` can be used with.
enum Recipes {
    enum AdGuardHome: RecipeKind { static let kind = ResolverKind.adGuardHome }
    enum BIND: RecipeKind { static let kind = ResolverKind.bind }
    enum Dnsmasq: RecipeKind { static let kind = ResolverKind.dnsmasq }
    enum MacOS: RecipeKind { static let kind = ResolverKind.macOS }
    enum MikroTik: RecipeKind { static let kind = ResolverKind.mikroTik }
    enum NoResolver: RecipeKind { static let kind = ResolverKind.noResolver }
    enum OpenWrt: RecipeKind { static let kind = ResolverKind.openWrt }
    enum OPNsense: RecipeKind { static let kind = ResolverKind.opnSense }
    enum PfSense: RecipeKind { static let kind = ResolverKind.pfSense }
    enum PiHole: RecipeKind { static let kind = ResolverKind.piHole }
    enum PowerDNS: RecipeKind { static let kind = ResolverKind.powerDNS }
    enum PowerDNS4: RecipeKind { static let kind = ResolverKind.powerDNS4 }
    enum SystemdResolved: RecipeKind { static let kind = ResolverKind.systemdResolved }
    enum Tailscale: RecipeKind { static let kind = ResolverKind.tailscale }
    enum Technitium: RecipeKind { static let kind = ResolverKind.technitium }
    enum Unbound: RecipeKind { static let kind = ResolverKind.unbound }
    enum UniFi: RecipeKind { static let kind = ResolverKind.uniFi }
    enum Windows: RecipeKind { static let kind = ResolverKind.windows }
    enum WireGuard: RecipeKind { static let kind = ResolverKind.wireGuard }
}
