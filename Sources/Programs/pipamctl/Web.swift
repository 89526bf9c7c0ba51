import ArgumentParser
import Control
import FoundationEssentials
import TerminalText

/// `pipamctl web`
struct Web: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "web",
        abstract: "Print a login link to this host's web page, valid once within ten minutes.",
        discussion: """
            If you are logged in to Proxmox on this host, you need no link. Through ssh -L, \
            replace the link's host and port with localhost and your local port.
            """)

    @OptionGroup var common: CommonOptions

    @Option(
        help: "The page's address at your reverse proxy, such as https://pipam.home.example.",
        transform: Self.page)
    var url: String?

    func run() async throws {
        guard let url else { return try await common.show(LinkAPI.make(), text: \.line) }
        try await common.withClient { client in
            let direct = try await client.answer(to: LinkAPI.make())
            let link = LinkAnswer(
                url: url + direct.url.drop { $0 != "#" }, expiresAt: direct.expiresAt)
            try common.print(link, as: try JSONText.encode(link), text: \.line)
        }
    }

    /// Normalises a host name or URL to the web page's HTTPS base URL, with a trailing slash.
    static func page(_ text: String) throws(ValidationError) -> String {
        let whole = (text.contains("://") ? text : "https://\(text)").prefix { $0 != "#" }
        guard let parts = URLComponents(string: String(whole), encodingInvalidCharacters: false),
            parts.scheme?.lowercased() == "https", parts.host?.isEmpty == false, parts.user == nil,
            parts.query == nil, ["", "/"].contains(parts.path)
        else {
            throw ValidationError(
                "the page needs https and no path, as in https://pipam.home.example")
        }
        return whole + (parts.path.isEmpty ? "/" : "")
    }
}

extension LinkAnswer {
    fileprivate var line: String {
        url.printable + "\n"
            + (TableLayout.current.isTerminal ? "It works once, within ten minutes.\n" : "")
    }
}
