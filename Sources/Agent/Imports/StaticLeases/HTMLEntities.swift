/// Decodes HTML entities in pfSense's descriptions. pfSense writes them with PHP's `htmlentities`
/// and then as CDATA, so the XML parser leaves the entities in them.
enum HTMLEntities {
    /// The names of U+00C0 to U+00FF.
    private static let latinNames = """
        Agrave Aacute Acirc Atilde Auml Aring AElig Ccedil Egrave Eacute Ecirc Euml Igrave Iacute
        Icirc Iuml ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times Oslash Ugrave Uacute Ucirc Uuml
        Yacute THORN szlig agrave aacute acirc atilde auml aring aelig ccedil egrave eacute ecirc
        euml igrave iacute icirc iuml eth ntilde ograve oacute ocirc otilde ouml divide oslash
        ugrave uacute ucirc uuml yacute thorn yuml
        """.split(whereSeparator: \.isWhitespace)
    private static let signs: [Substring: Unicode.Scalar] = [
        "amp": "&", "lt": "<", "gt": ">", "quot": "\"", "#039": "'", "rsquo": "’",
    ]

    /// Replaces the entities of Latin 1 letters and common punctuation. Rarer ones stay as they
    /// are.
    static func decoded(_ text: String) -> String {
        let parts = text.split(separator: "&", omittingEmptySubsequences: false)
        return parts.dropFirst().reduce(into: String(parts[0])) { whole, part in
            let name = part.prefix { $0 != ";" }
            let letter =
                signs[name] ?? latinNames.firstIndex(of: name).flatMap { Unicode.Scalar(0xC0 + $0) }
            if let letter, name != part {
                whole += String(letter) + part.dropFirst(name.count + 1)
            } else {
                whole += "&" + part
            }
        }
    }
}
