import ArgumentParser
import Control

extension Guest {
    /// `pipamctl guest list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the guests with their published names and addresses.",
            discussion: "If something is not published, the list says why.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions
        @OptionGroup var list: ListOptions

        func validate() throws { try list.check(GuestListAnswer.self, common) }

        func run() async throws {
            var query = GuestQuery()
            query.filter = list.filter
            try await list.show(reading.of(GuestAPI.list(query)), common)
        }
    }
}

extension Address {
    /// `pipamctl address list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List who holds which address.",
            discussion: """
                In a pipe, the column FENCE numbers each claim. A script can give that number to \
                address confirm or address release with --fence, so that it never touches a later \
                claim with the same key.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions
        @OptionGroup var list: ListOptions

        @Argument(
            help: "List only addresses of this network.", completion: AgentCompletion.networks)
        var subnet: String?

        @Option(help: "List only addresses of this routing domain.")
        var routingDomain: String?

        @Option(help: "List only addresses that something of this kind uses.")
        var kind: AddressHolder.Kind?

        func validate() throws { try list.check(AddressListAnswer.self, common) }

        func run() async throws {
            var query = AddressQuery(subnet: subnet, routingDomain: routingDomain)
            query.kind = kind
            query.filter = list.filter
            try await list.show(reading.of(ClaimAPI.list(query)), common, isFiltered: kind != nil)
        }
    }
}

extension AddressHolder.Kind: ExpressibleByArgument {}

extension Record {
    /// `pipamctl record list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List records with their state at the providers.",
            discussion: """
                The owner of a record is a guest's VMID, static for your own records, provisioned \
                for Foreman's, key and its name for dynamic updates, or zone for those of the zone \
                and the hosts. If a key's record is stored but not published, the list says which \
                record overrides it.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions
        @OptionGroup var list: ListOptions

        @Option(help: "Only records of this zone.", completion: AgentCompletion.zones)
        var zone: String?

        @Option(help: "Only records of this name.")
        var name: String?

        @Option(help: "Only records of this type.")
        var type: String?

        func validate() throws { try list.check(RecordListAnswer.self, common) }

        func run() async throws {
            var query = RecordQuery(zone: zone, name: name, type: type)
            query.filter = list.filter
            try await list.show(reading.of(RecordAPI.list(query)), common)
        }
    }
}
