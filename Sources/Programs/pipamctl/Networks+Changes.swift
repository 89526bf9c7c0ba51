import ArgumentParser
import Control
import ControlText

extension Networks {
    /// The options with which `network add` and `network set` describe a network.
    struct Properties: ParsableArguments {
        @Option(help: ArgumentHelp("The default gateway for new guests.", valueName: "address"))
        var gateway: [String] = []

        @Option(
            help: ArgumentHelp(
                """
                A range from which pipam assigns addresses, such as 10.0.5.50-10.0.5.99. Can be \
                repeated.
                """,
                valueName: "first-last"))
        var range: [String] = []

        @Option(
            help: ArgumentHelp(
                "A range from which a DHCP server assigns addresses. Can be repeated.",
                valueName: "first-last"))
        var dhcp: [String] = []

        @Option(help: "The bridge or VNet that the network's guests are on. Can be repeated.")
        var bridge: [String] = []

        @Option(
            help: ArgumentHelp("The VLAN tag that guests need on that bridge.", valueName: "tag"))
        var vlan: String?

        @Option(
            help: ArgumentHelp(
                "A DNS resolver for new guests. Can be repeated.", valueName: "address"))
        var nameServer: [String] = []

        @Option(help: "Name the network's guests in this domain.")
        var domain: String?

        @Flag(help: "Leave the network's guests out of DNS on purpose.")
        var noNames = false

        @OptionGroup var scope: ScopeOption

        @OptionGroup var trial: DryRunOption

        /// The value that takes a property away.
        private static let none = "none"

        func validate() throws {
            guard let vlan, vlan != Self.none, !(1...4_094).contains(Int(vlan) ?? 0) else { return }
            throw ValidationError("\"\(vlan)\" is not a VLAN tag; give one from 1 to 4094.")
        }

        func request(for network: String, prefix: String?) -> NetworkRequest {
            var request = NetworkRequest(network: network)
            (request.prefix, request.routingDomain) = (prefix, scope.routingDomain)
            (request.gateways, request.nameServers) = (Self.list(gateway), Self.list(nameServer))
            (request.ranges, request.dhcp) = (Self.list(range), Self.list(dhcp))
            request.bridges = Self.list(bridge)
            request.vlan = vlan.map { Int($0) ?? 0 }
            request.domain = domain == Self.none ? "" : domain
            request.noNames = noNames ? true : domain == Self.none ? false : nil
            request.dryRun = trial.dryRun
            return request
        }

        /// An option may be repeated, or have several values with commas between them.
        private static func list(_ values: [String]) -> [String]? {
            guard !values.isEmpty else { return nil }
            return values.flatMap { $0.split(separator: ",") }
                .map { $0.filter { !$0.isWhitespace } }.filter { $0 != none }
        }
    }

    /// `pipamctl network add`
    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Declare a network, and the domain of its guests' names.",
            discussion: """
                A network that the settings file declares must be changed in that file.

                pipamctl network add lan 10.0.5.0/24 --domain lab.example
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var properties: Properties

        @Argument(help: "A name for the network, such as lan.")
        var name: String

        @Argument(help: "The network's prefix, such as 10.0.5.0/24.")
        var prefix: String

        func run() async throws {
            try await common.show(
                NetworkAPI.add(properties.request(for: name, prefix: prefix)), text: \.text
            ) { $0.isWaiting }
        }
    }

    /// `pipamctl network set`
    struct Change: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set", abstract: "Change a network that was declared with network add.",
            discussion: """
                Properties that you do not give stay as they are. The value none clears a property.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var properties: Properties

        @Argument(help: "The network's name or prefix.")
        var network: String

        @Option(help: "The network's new prefix, such as 10.0.4.0/23.")
        var prefix: String?

        func run() async throws {
            try await common.show(
                NetworkAPI.set(properties.request(for: network, prefix: prefix)), text: \.text
            ) { $0.isWaiting }
        }
    }

    /// `pipamctl network remove`
    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Remove a network that was declared with network add.",
            discussion: """
                If guests would lose names, it lists them and exits with 2, and the change waits \
                for plan apply.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var trial: DryRunOption

        @Argument(help: "The network's name or prefix.")
        var network: String

        @OptionGroup var scope: ScopeOption

        func run() async throws {
            var request = NetworkRequest(network: network)
            (request.routingDomain, request.dryRun) = (scope.routingDomain, trial.dryRun)
            try await common.show(NetworkAPI.remove(request), text: \.text) { $0.isWaiting }
        }
    }
}

extension NetworkChangeAnswer {
    fileprivate var isWaiting: Bool { held != nil && edit?.outcome != .shown }
}
