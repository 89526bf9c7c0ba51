import ArgumentParser
import Control
import ControlText

/// `pipamctl network`
struct Networks: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "network",
        abstract: "Declare networks, and show who has which address in them.",
        subcommands: [List.self, Show.self, Scan.self, Add.self, Change.self, Remove.self])

    /// `pipamctl network list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract:
                "List the networks, declared or discovered, with their used and free addresses.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions
        @OptionGroup var table: TableOptions

        func validate() throws { try table.check(NetworkListAnswer.self, common) }

        func run() async throws {
            try await common.show(reading.of(NetworkAPI.list()), text: \.text, in: table)
        }
    }

    /// `pipamctl network show`
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show every address of a network with its holder, and the gaps.",
            discussion: """
                Conflicts come first, and each gap is one row. A gap may hide a silent device; \
                pipamctl network scan finds it.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions
        @OptionGroup var table: TableOptions

        @Argument(
            help: "The network's name, or its prefix such as 10.0.0.0/24.",
            completion: AgentCompletion.networks)
        var network: String

        @OptionGroup var scope: ScopeOption

        @Option(help: ArgumentHelp("Begin at this address.", valueName: "address"))
        var from: String?

        @Option(help: ArgumentHelp("Show this many rows at most.", valueName: "number"))
        var limit = NetworkQuery.maximumLimit

        func validate() throws { try table.check(NetworkAnswer.self, common) }

        func run() async throws {
            let query = NetworkQuery(
                network: network, routingDomain: scope.routingDomain, from: from, limit: limit)
            try await common.show(reading.of(NetworkAPI.show(query)), text: \.text, in: table)
        }
    }
}

/// `pipamctl search`
struct Search: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "search",
        abstract: "Find guests, hosts, addresses, networks and records, published or not.",
        discussion: "Whatever has the exact name or address comes first.")

    @OptionGroup var common: CommonOptions
    @OptionGroup var reading: ReadingOptions

    @Argument(
        help: """
            Part of a name, alias, address or note; or a network, MAC address, VMID, tag or pool.
            """)
    var text: String

    @Option(help: ArgumentHelp("Show this many of each kind at most.", valueName: "number"))
    var limit = SearchQuery.defaultLimit

    func run() async throws {
        try await common.show(
            reading.of(SearchAPI.search(SearchQuery(text, limit: limit))), text: \.text)
    }
}
