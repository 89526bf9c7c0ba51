/// One label of a host name: 1...63 letters, digits and hyphens, no hyphen at either end
/// (RFC 952, RFC 1123 section 2.1), in lower case.
package struct HostLabel: Hashable, Sendable {
    package let text: String

    /// Validates a label and lowercases A-Z, rewriting nothing else; `nil` if it is not legal.
    package init?(_ text: some StringProtocol) {
        let hyphen = UInt8(ascii: "-")
        let octets = Array(text.utf8)
        guard (1...63).contains(octets.count),
            octets.allSatisfy({ $0.isLetterOrDigit || $0 == hyphen }),
            octets.first != hyphen, octets.last != hyphen
        else { return nil }
        self.text = text.asciiLowercased
    }

    /// "web-lab" for "web" at the site "lab". A long label is cut to make room for the site.
    package func marked(with site: SiteID) -> HostLabel {
        HostLabel("\(text.prefix(62 - site.name.count))-\(site)") ?? self
    }

    /// Whether a text is legal labels between dots, at most 253 octets; a dot may end it.
    package static func isHostName(_ text: some StringProtocol) -> Bool {
        let name = text.hasSuffix(".") ? text.dropLast() : text[...]
        return (1...253).contains(name.utf8.count)
            && name.split(separator: ".", omittingEmptySubsequences: false)
                .allSatisfy { HostLabel($0) != nil }
    }

    /// The nearest legal label to a text, for an operator to consider: every run of other
    /// characters as one hyphen, cut to 63. `nil` if nothing legal is left.
    package static func suggestion(for text: some StringProtocol) -> String? {
        var octets: [UInt8] = []
        for octet in text.utf8.prefix(256) {
            if octet.isLetterOrDigit {
                octets.append(octet.asciiLowercased)
            } else if octets.last != UInt8(ascii: "-"), !octets.isEmpty {
                octets.append(UInt8(ascii: "-"))
            }
        }
        var label = octets.prefix(63)
        while label.last == UInt8(ascii: "-") {
            label.removeLast()
        }
        return label.isEmpty ? nil : String(decoding: label, as: UTF8.self)
    }

    /// The label for a phrase: "kueche-2" for "Küche 2"; `nil` if nothing is left of it.
    package static func label(forPhrase text: some StringProtocol) -> String? {
        suggestion(for: text.lowercased().map(plainLetters).joined())
    }

    /// Transliterates a letter to ASCII: "ü" is "ue", and "é" is "e".
    private static func plainLetters(_ letter: Character) -> String {
        guard !letter.isASCII || letter == "'" else { return String(letter) }
        let spellings = [
            "ae": "äæ", "oe": "öø", "ue": "ü", "ss": "ß", "a": "áàâãå", "c": "çč",
            "e": "éèêë", "i": "íìîï", "n": "ñ", "o": "óòôõ", "s": "š", "u": "úùû",
            "z": "ž", "": "'’",
        ]
        return spellings.first { $0.value.contains(letter) }?.key ?? String(letter)
    }

    /// Makes one label of a dotted name that lies in no zone: drops a final "local", "lan" or
    /// "localdomain", and turns the other dots into hyphens. `nil` if that is no legal label.
    init?(flattening name: String) {
        var labels = name.asciiLowercased.split(separator: ".")
        if let last = labels.last, ["local", "lan", "localdomain"].contains(last) {
            labels.removeLast()
        }
        self.init(labels.joined(separator: "-"))
    }

    /// This label in front of a domain; `nil` if that is longer than a name may be.
    package func name(in domain: DomainName) -> DomainName? {
        DomainName(label: text.utf8, in: domain)
    }
}

/// A name as a person or a guest gives it: one label, or a whole host name with dots.
package enum GivenName: Hashable, Sendable {
    /// A single label, to be completed with the domain of an address.
    case label(HostLabel)
    /// A fully qualified name, used as it is.
    case full(DomainName)

    /// Reads a name; a dot anywhere but at the end makes it a full one, whose labels must all be
    /// legal.
    package static func read(_ text: String) -> Result<GivenName, Withholding> {
        let trimmed = text.hasSuffix(".") ? text.dropLast() : text[...]
        guard trimmed.contains(".") else {
            guard let label = HostLabel(trimmed) else { return .failure(illegal(text)) }
            return .success(.label(label))
        }
        let labels = trimmed.split(separator: ".", omittingEmptySubsequences: false)
        guard labels.allSatisfy({ HostLabel($0) != nil }) else { return .failure(illegal(text)) }
        guard let name = DomainName(trimmed) else {
            return .failure(.tooLong(String(text.prefix(64))))
        }
        return .success(.full(name))
    }

    /// The reason to give for an illegal host name, with a legal suggestion if there is one.
    private static func illegal(_ text: String) -> Withholding {
        let labels = text.split(separator: ".").compactMap(HostLabel.suggestion)
        // The tenant's text is cut to a fixed length, and its control characters are escaped.
        let quoted = text.unicodeScalars.prefix(80).map { $0.escaped(asASCII: false) }.joined()
        return .illegalName(
            quoted, suggestion: labels.isEmpty ? nil : labels.joined(separator: "."))
    }
}

extension Withholding: Error {}
