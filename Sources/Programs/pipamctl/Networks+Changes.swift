import ArgumentParser
import Control
import ControlText
import Inventory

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

        @Option(
            help: ArgumentHelp(
                "A range that pipam never assigns, such as a load balancer's. Can be repeated.",
                valueName: "first-last"))
        var reserved: [String] = []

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

        @Option(
            help: ArgumentHelp(
                "The search domain for new guests, if not that of their names.", valueName: "domain"
            ))
        var searchDomain: String?

        @Flag(
            inversion: .prefixedNo,
            help: "Check that an address is unused before assigning it. On by default.")
        var probe: Bool?

        @Option(help: ArgumentHelp("What the network is for.", valueName: "text"))
        var description: String?

        @Option(help: "The network's group in Foreman's External IPAM.")
        var group: String?

        @Option(
            help: ArgumentHelp(
                "The VNet's SDN zone, for agents outside Proxmox.", valueName: "zone"))
        var sdnZone: String?

        @OptionGroup var scope: ScopeOption

        @OptionGroup var trial: DryRunOption

        /// The option value that clears a property.
        private static let none = "none"

        func validate() throws {
            for value in dhcp { try Self.refuseEnds(in: value, of: "--dhcp") }
            for value in range { try Self.refuseEnds(in: value, of: "--range") }
            guard let vlan, vlan != Self.none, !(1...4_094).contains(Int(vlan) ?? 0) else { return }
            throw ValidationError("\"\(vlan)\" is not a VLAN tag; give one from 1 to 4094.")
        }

        /// Throws for "FIRST,LAST", which is a range to DHCP servers, and two addresses to pipam.
        /// For neighbours both mean the same.
        private static func refuseEnds(in value: String, of option: String) throws {
            let items = list([value]) ?? []
            let ends = items.compactMap { IPAddress($0) }.sorted()
            guard items.count == 2, ends.count == 2, ends[0].family == ends[1].family,
                ends[1].number - ends[0].number > 1
            else { return }
            throw ValidationError(
                """
                \(option) \(items.joined(separator: ",")) names only two addresses. For all \
                between them, give \(option) \(ends[0])-\(ends[1]); for just these two, give \
                \(option) \(ends[0]) \(option) \(ends[1]).
                """)
        }

        func request(for network: String, prefix: String?) -> NetworkRequest {
            var request = NetworkRequest(network: network)
            request.prefix = prefix
            request.routingDomain = scope.routingDomain
            request.gateways = Self.list(gateway)
            request.nameServers = Self.list(nameServer)
            request.ranges = Self.list(range)
            request.dhcp = Self.list(dhcp)
            request.bridges = Self.list(bridge)
            request.vlan = vlan.map { Int($0) ?? 0 }
            request.reserved = Self.list(reserved)
            request.probe = probe
            request.description = Self.text(description)
            request.group = Self.text(group)
            request.domain = Self.text(domain)
            request.searchDomain = Self.text(searchDomain)
            request.sdnZone = Self.text(sdnZone)
            request.noNames = noNames ? true : domain == Self.none ? false : nil
            request.dryRun = trial.dryRun
            return request
        }

        /// Converts "none" to the empty string, which clears the property in the API.
        private static func text(_ value: String?) -> String? { value == none ? "" : value }

        /// Flattens a repeated or comma-separated option. Returns `nil` if it was not given, and an
        /// empty list for "none".
        private static func list(_ values: [String]) -> [String]? {
            guard !values.isEmpty else { return nil }
            return values.flatMap { $0.split(separator: ",") }
                .map { $0.filter { !$0.isWhitespace } }.filter { $0 != none }
        }
    }

    /// `pipamctl network add`
    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add",
            abstract: "Declare a network, and the domain of its guests' names.",
            discussion: """
                To change a network that network list shows, use network set.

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
            commandName: "set", abstract: "Change a network that network list shows.",
            discussion: """
                Properties that you do not give stay as they are. The value none clears a property.
                A list, such as --reserved, replaces the former one.

                pipamctl network set 10.0.5.0/24 --dhcp 10.0.5.100-10.0.5.199
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var properties: Properties

        @Argument(help: "The network's name or prefix.", completion: AgentCompletion.networks)
        var network: String

        @Option(help: "The network's new prefix, such as 10.0.4.0/23.")
        var prefix: String?

        @Option(help: "A name for a network that has none, such as lan.")
        var name: String?

        @Flag(help: "Accept a prefix that network list does not show, without declaring it.")
        var allowUnknown = false

        func run() async throws {
            var request = properties.request(for: network, prefix: prefix)
            request.name = name
            request.allowUnknown = allowUnknown ? true : nil
            try await common.show(NetworkAPI.set(request), text: \.text) { $0.isWaiting }
        }
    }

    /// `pipamctl network remove`
    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove",
            abstract: "Remove what network add and network set have said of a network.",
            discussion: """
                If guests would lose names, it lists them and exits with 2, and the change waits \
                for plan apply.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var trial: DryRunOption

        @Argument(help: "The network's name or prefix.", completion: AgentCompletion.networks)
        var network: String

        @OptionGroup var scope: ScopeOption

        func run() async throws {
            var request = NetworkRequest(network: network)
            request.routingDomain = scope.routingDomain
            request.dryRun = trial.dryRun
            try await common.show(NetworkAPI.remove(request), text: \.text) { $0.isWaiting }
        }
    }
}

extension NetworkChangeAnswer {
    /// Whether the change was submitted, not as a dry run, and now waits for approval.
    fileprivate var isWaiting: Bool { held != nil && edit?.outcome != .shown }
}
