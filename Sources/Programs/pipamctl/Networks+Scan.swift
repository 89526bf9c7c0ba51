import ArgumentParser
import Control
import ControlText
import TerminalText

extension Networks {
    /// `pipamctl network scan`
    struct Scan: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Ask for every address of a network once, and record the devices.",
            discussion: "A host that has an address there sends about 100 ARP requests a second. "
                + "The network may be up to a /22 of IPv4.")

        @OptionGroup var common: CommonOptions

        @Argument(help: "The network's name, or its prefix such as 10.0.0.0/24.")
        var network: String

        func run() async throws {
            try await common.withClient { client in
                var request = NetworkScanRequest(network: network)
                var all: NetworkScanAnswer?
                repeat {
                    let step = try await client.answer(to: try .scanNetwork(request))
                    let found = step.joined(with: all)
                    if !common.json { StandardStreams.complain(found.progress) }
                    (all, request.from) = (found, step.next)
                } while request.from != nil
                guard let all else { return }
                try StandardStreams.emit(
                    common.json ? try JSONText.encode(all) : Array(all.text.utf8))
            }
        }
    }
}
