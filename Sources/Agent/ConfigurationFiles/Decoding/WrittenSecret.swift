import Inventory
import SettingsSchema

/// A secret as people paste it: as a program printed it, with its name, or in quotes.
struct WrittenSecret: Equatable {
    /// The secret alone, if it was found, else the whole text; never quoted in a message.
    package var text: String
    /// The name of the token or key that was written with the secret.
    package var owner: String?
    /// The TSIG algorithm that was written with the secret.
    package var algorithm: String?
    /// A file of `dnssec-keygen` names an algorithm that pipam lacks, such as HMAC-MD5.
    var hasUnknownAlgorithm = false
}

extension WrittenSecret {
    /// The checked secret; `nil` if it is empty or has characters that its form does not allow.
    func secret(of form: SecretKey.Form) -> Secret? {
        Secret(written: text, isPassword: form == .password)
    }

    /// Extracts the secret from pasted text. If that has several TSIG keys, `owner` names the one
    /// to use.
    init(_ written: String, form: SecretKey.Form, of owner: String? = nil) {
        // A file with nothing but comments is read with them.
        let text =
            Self.withoutCommentLines(written) ?? Self.lines(of: written).joined(separator: "\n")
        switch form {
        case .proxmoxToken: self = Self.token(text)
        case .apiKey(let names): self = Self(text: Self.apiKey(text, names))
        case .password: self = Self(text: Self.apiKey(text, []))
        case .signingKey:
            let live = Self.withoutCommentLines(Self.withoutBINDComments(written))
            self = Self.signingKey(live ?? text, of: owner)
            self.text = self.text.paddedBase64
        }
    }

    /// The lines that are not empty, without blanks around them.
    private static func lines(of text: String) -> [String] {
        text.split(whereSeparator: \.isNewline).map { String($0).withoutBlanksAround }
            .filter { !$0.isEmpty }
    }

    /// The lines that are no comments; `nil` if there are none.
    private static func withoutCommentLines(_ text: String) -> String? {
        let kept = lines(of: text).filter { !$0.hasPrefix("#") && !$0.hasPrefix("//") }
        return kept.isEmpty ? nil : kept.joined(separator: "\n")
    }

    // MARK: Tokens

    /// Extracts a Proxmox API token's secret and ID. Secrets are UUIDs, so if the text has exactly
    /// one, that is the secret.
    private static func token(_ text: String) -> WrittenSecret {
        let words = text.split { character in
            character.isWhitespace || !character.isASCII || "\"'=,:;{}[]()|<>".contains(character)
        }.map(String.init)
        let owners = words.filter { $0.contains("@") && $0.contains("!") }
        let owner = owners.count == 1 ? owners.first : nil
        let secrets = words.filter(\.isUUID)
        if secrets.count == 1 { return WrittenSecret(text: secrets[0], owner: owner) }
        let bare = withoutName(text, ["PVEAPIToken"]).unquoted
        guard let owner, bare.hasPrefix("\(owner)=") else { return WrittenSecret(text: bare) }
        return WrittenSecret(text: String(bare.dropFirst(owner.count + 1)).unquoted, owner: owner)
    }

    /// Extracts an API key, removing a leading setting or header name and the HTTP scheme, as in
    /// `Authorization: Bearer key` (RFC 6750 section 2.1). No key has blanks.
    private static func apiKey(_ text: String, _ names: [String]) -> String {
        let key = withoutName(text, names).unquoted
        let words = key.split(whereSeparator: \.isWhitespace)
        guard words.count == 2, ["token", "bearer"].contains(words[0].asciiLowercased) else {
            return key
        }
        return String(words[1])
    }

    /// Removes `name=` or `name:` from the beginning.
    private static func withoutName(_ text: String, _ names: [String]) -> String {
        for name in names where text.asciiLowercased.hasPrefix(name.asciiLowercased) {
            let rest = String(text.dropFirst(name.count)).withoutBlanksAround
            if rest.hasPrefix("=") || rest.hasPrefix(":") {
                return String(rest.dropFirst()).withoutBlanksAround
            }
        }
        return text
    }

    // MARK: Keys

    /// Removes BIND's comments, in which a former key may stand.
    private static func withoutBINDComments(_ text: String) -> String {
        var kept = ""
        var rest = text[...]
        let isOfBIND = text.contains("{")
        while let next = rest.first {
            // Inside a word, these signs belong to base64, or to a path such as "conf.d/*.conf".
            let startsWord = kept.last.map { $0.isWhitespace || ";{}\"".contains($0) } ?? true
            if next == "\"",
                let end = rest.dropFirst().firstIndex(where: { $0 == "\"" || $0.isNewline })
            {
                kept += rest[...end]
                rest = rest[end...].dropFirst()
            } else if startsWord, next == "#" || rest.hasPrefix("//") {
                let line = rest.prefix { !$0.isNewline }
                // Elsewhere than between statements, base64 may begin with two slashes.
                let previous = kept.last { !$0.isWhitespace } ?? " "
                if !isOfBIND || !";{}".contains(previous) { kept += line }
                rest = rest[line.endIndex...]
            } else if startsWord, rest.hasPrefix("/*"),
                let end = rest.dropFirst(2).firstRange(of: "*/")
            {
                kept += " "
                rest = rest[end.upperBound...]
            } else {
                kept.append(rest.removeFirst())
            }
        }
        return kept
    }

    /// Extracts a TSIG key from any supported format, preferring the key named `owner`.
    private static func signingKey(_ text: String, of owner: String?) -> WrittenSecret {
        // Base64 has no colons.
        let parts = text.split(separator: ":").map(String.init)
        if (2...3).contains(parts.count), !text.contains(where: \.isWhitespace) {
            return WrittenSecret(
                text: parts[parts.count - 1].unquoted, owner: parts[parts.count - 2],
                algorithm: parts.count == 3 ? parts[0] : nil)
        }
        let words = words(of: text)
        let named = keys(in: words)
        let keys = named.isEmpty ? rows(in: words) : named
        guard let first = keys.first else {
            if let key = keyFile(words) { return key }
            // Base64 may be on several lines.
            let whole = text.split { $0.isNewline || $0 == ";" }.joined()
            return WrittenSecret(text: whole.unquoted)
        }
        guard keys.count > 1, let owner = owner.flatMap({ DomainName($0) }) else { return first }
        return keys.first { $0.owner.flatMap { DomainName($0) } == owner } ?? first
    }

    /// Splits the text into words, and gives the parts of a key BIND's names: certbot puts
    /// "dns_rfc2136_" before them, and PowerDNS's API calls the secret "key".
    private static func words(of text: String) -> [String] {
        let words = text.split { $0.isWhitespace || "{};\"'".contains($0) }
            .map { $0.hasSuffix(":") ? String($0.dropLast()) : String($0) }
            .filter { !["", ",", "="].contains($0) }
        let isPowerDNS = words.contains("TSIGKey")
        return words.map { word in
            if isPowerDNS, word == "key" { return "secret" }
            let prefix = "dns_rfc2136_"
            return word.hasPrefix(prefix) ? String(word.dropFirst(prefix.count)) : word
        }
    }

    /// Parses TSIG keys from rows of `name hmac-sha256 secret`, as `pdnsutil list-tsig-keys`
    /// prints.
    private static func rows(in words: [String]) -> [WrittenSecret] {
        words.indices.dropFirst().dropLast().compactMap { place in
            // nsupdate has "key hmac-sha256:name secret".
            let parts = words[place].split(separator: ":", maxSplits: 1).map(String.init)
            guard let algorithm = parts.first?.asciiLowercased, algorithm.hasPrefix("hmac-") else {
                return nil
            }
            return WrittenSecret(
                text: words[place + 1], owner: parts.count == 2 ? parts[1] : words[place - 1],
                algorithm: algorithm.hasSuffix(".") ? String(algorithm.dropLast()) : algorithm)
        }
    }

    /// Reads one of the two files that `dnssec-keygen` makes for such a key: `Key: secret` in one,
    /// `name IN KEY 512 3 163 secret` in the other.
    private static func keyFile(_ words: [String]) -> WrittenSecret? {
        let algorithms = ["163": "hmac-sha256", "164": "hmac-sha384", "165": "hmac-sha512"]
        let key = { (text: String, owner: String?, number: String) in
            WrittenSecret(
                text: text, owner: owner, algorithm: algorithms[number],
                hasUnknownAlgorithm: algorithms[number] == nil)
        }
        if words.first == "Private-key-format", let place = words.firstIndex(of: "Key"),
            let kind = words.firstIndex(of: "Algorithm"), max(place, kind) + 1 < words.count
        {
            return key(words[place + 1], nil, words[kind + 1])
        }
        guard let place = words.firstIndex(of: "KEY"), place > 0, place + 4 < words.count else {
            return nil
        }
        return key(words[(place + 4)...].joined(), words[0], words[place + 3])
    }

    /// Parses TSIG keys from BIND's `key "name" { algorithm ...; secret "..."; };`, and from Knot's
    /// (`id: name`) and NSD's (`name: name`) equivalents. Skips keys without a secret.
    private static func keys(in words: [String]) -> [WrittenSecret] {
        var keys: [WrittenSecret] = []
        var current = WrittenSecret(text: "")
        for (word, next) in zip(words, words.dropFirst()) {
            switch word {
            // In JSON, members are in alphabetical order.
            case "id" where current.owner == nil && current.text.isEmpty: current.owner = next
            case "key" where !["-", "id", "name"].contains(next), "id", "name":
                current = WrittenSecret(text: "", owner: next)
            case "algorithm":
                current.algorithm = next.asciiLowercased
                // It may come after the secret.
                if !current.text.isEmpty { keys[keys.count - 1].algorithm = current.algorithm }
            case "secret":
                current.text = next
                keys.append(current)
            default: break
            }
        }
        return keys
    }
}

extension String {
    /// Without one pair of quotes around it.
    fileprivate var unquoted: String {
        guard count >= 2, let quote = first, quote == last, "\"'`".contains(quote) else {
            return self
        }
        return String(dropFirst().dropLast()).withoutBlanksAround
    }

    /// Adds the "=" at the end that some programs leave out.
    fileprivate var paddedBase64: String {
        let digits = utf8.prefix { $0 != UInt8(ascii: "=") }.count
        guard digits == utf8.count, digits % 4 > 1 else { return self }
        return self + String(repeating: "=", count: 4 - digits % 4)
    }

    /// 32 hexadecimal digits in groups of 8, 4, 4, 4 and 12 (RFC 9562 section 4).
    fileprivate var isUUID: Bool {
        let groups = split(separator: "-", omittingEmptySubsequences: false)
        return groups.map(\.utf8.count) == [8, 4, 4, 4, 12]
            && groups.allSatisfy { $0.allSatisfy { $0.isASCII && $0.isHexDigit } }
    }
}
