import ArgumentParser
import Control
import ControlText
import TerminalText

extension Networks {
    /// `pipamctl network scan`
    struct Scan: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "scan",
            abstract: "Scan a network with ARP, and record the devices that answer.",
            discussion: """
                A host that has an address in the network sends about 100 ARP requests a second. \
                The network must be IPv4, and a /22 or smaller. Progress goes to standard error. \
                The host also asks your watched resolvers, or else the gateway, what they call \
                the devices. An address behind a running guest that no longer answers there \
                becomes free; silent devices stay.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var table: TableOptions

        @Argument(
            help: "The network's name, or its prefix such as 10.0.0.0/24.",
            completion: AgentCompletion.networks)
        var network: String

        func validate() throws { try table.check(NetworkScanAnswer.self, common) }

        func run() async throws {
            try await common.withClient { client in
                var request = NetworkScanRequest(network: network)
                var all: NetworkScanAnswer?
                repeat {
                    let step = try await client.answer(to: NetworkAPI.scan(request))
                    let found = step.joined(with: all)
                    if !common.json { StandardStreams.complain(found.progress) }
                    all = found
                    request.from = step.next
                } while request.from != nil
                guard let all else { return }
                try common.print(all, as: try JSONText.encode(all), text: \.text, in: table)
            }
        }
    }
}
