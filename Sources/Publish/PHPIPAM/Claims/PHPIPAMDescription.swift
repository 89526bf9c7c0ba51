import ForeignInventory

/// How phpIPAM shortens and alters the description field of a claimed address, so that the text
/// read back can be compared with the text written.
enum PHPIPAMDescription: ClaimDescription {
    typealias Field = PHPIPAMField

    static let limit = 64

    static func stored(_ text: String) -> String { text.withoutTags }

    /// Puts a "?" for each entity of HTML, and for each character that PHP's `htmlentities` or the
    /// database's character set may replace.
    static func comparable(_ text: String) -> String {
        let scalars = text.replacing(#/&(amp;)*(#?[A-Za-z0-9]+;)?/#, with: "?").unicodeScalars
        return scalars.map { $0.isASCII && !"<>\"'".unicodeScalars.contains($0) ? "\($0)" : "?" }
            .joined()
    }
}
