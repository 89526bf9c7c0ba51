import ArgumentParser
import Control
import TerminalText

/// `pipamctl web`
struct Web: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Print a login link to this host's web page, valid once within ten minutes.",
        discussion: """
            If you are logged in to Proxmox on this host, you need no link. Through ssh -L, \
            replace the link's host and port with localhost and your local port.
            """)

    @OptionGroup var common: CommonOptions

    func run() async throws {
        try await common.show(LinkAPI.make(), text: \.line)
    }
}

extension LinkAnswer {
    fileprivate var line: String {
        url.printable + "\n"
            + (TableLayout.current.isTerminal ? "It works once, within ten minutes.\n" : "")
    }
}
