import ArgumentParser
import Control
import ControlText

/// `pipamctl topology`
struct Topology: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "topology",
        abstract: "Show bridges, VLANs and uplinks with the guests on them.",
        discussion: """
            It shows the network as it is running on the hosts. Differences from the configuration \
            are listed below the tree, and so are addresses that several guests have.
            """)

    @OptionGroup var common: CommonOptions
    @OptionGroup var reading: ReadingOptions

    @Argument(help: "Show only this host (default: all).", completion: AgentCompletion.hosts)
    var host: String?

    @Flag(help: "Print a graph for Graphviz, as in: pipamctl topology --dot | dot -Tsvg")
    var dot = false

    func validate() throws {
        guard !dot || !common.json else {
            throw ValidationError("--dot and --json exclude each other.")
        }
    }

    func run() async throws {
        try await common.show(
            reading.of(HostAPI.topology(.init(node: host))), text: dot ? \.graph : \.text)
    }
}
