import ArgumentParser
import Control
import TerminalText

/// `pipamctl web`
struct Web: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Print a link to this host's page that works once, within ten minutes.",
        discussion: """
            Whoever is logged in to Proxmox on this host needs no link. Through ssh -L, put \
            localhost and your port in the place of the link's host.
            """)

    @OptionGroup var common: CommonOptions

    func run() async throws {
        try await common.show(.makeLink, text: \.line)
    }
}

extension LinkAnswer {
    fileprivate var line: String { url.printable + "\n" }
}
