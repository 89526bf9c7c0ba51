package import HTTPClient

/// A web page where an answer of an API should be. No provider sends one, so something else
/// answers: a proxy in front of it, or another server.
package struct WebPage {
    /// The page's title, such as "502 Bad Gateway"; empty if it has none.
    package let title: String

    /// How many octets of the page are searched for a title.
    private static let maximumOctets = 4_096

    /// Recognises an HTML page in a response; `nil` for any other content.
    package init?(_ response: HTTPResponse) { self.init(response.body) }

    /// Recognises an HTML page in a response body; `nil` for any other content.
    package init?(_ body: [UInt8]) {
        let text = String(decoding: body.prefix(Self.maximumOctets), as: UTF8.self)
        guard text.first(where: { !$0.isWhitespace }) == "<" else { return nil }
        guard let begin = text.firstRange(of: "<title>") ?? text.firstRange(of: "<TITLE>"),
            let end = text[begin.upperBound...].firstRange(of: "</")
        else {
            title = ""
            return
        }
        title = ServerText.line(String(text[begin.upperBound..<end.lowerBound]))
    }
}

extension WebPage: CustomStringConvertible {
    /// The page as error messages name it: `a web page, "502 Bad Gateway"`.
    package var description: String { title.isEmpty ? "a web page" : "a web page, \"\(title)\"" }
}
