package import Control
package import Inventory
import ZoneFiles
package import Records

/// A record's RDATA as a user typed it, in words, to be parsed into wire format.
package struct RecordWords {
    private static let stringLimitOctets = 255

    private let words: [String]
    private let key: RecordSetKey

    /// Wraps the RDATA words of a record whose name and type are `key`.
    package init(_ words: [String], of key: RecordSetKey) {
        self.words = words
        self.key = key
    }

    private var isText: Bool { key.type == .txt || key.type.description == "SPF" }

    /// The data in wire format. A name with one label is relative to the zone, and "@" is the zone.
    /// Any other name is absolute, with or without a dot at its end.
    package func data(in apex: DomainName) throws(ControlError) -> [UInt8] {
        guard !isText else { return try read(text(words), in: .root) }
        var parts = words.joined(separator: " ").split(
            separator: " ", omittingEmptySubsequences: false
        ).map(String.init)
        if key.type == .caa { parts = Self.withQuotedValue(parts) }
        let plain = try read(parts.joined(separator: " "), in: .root)
        for index in parts.indices where parts[index].contains(".") && parts[index].last != "." {
            var whole = parts
            whole[index] += "."
            // If the added dot changes nothing, the word is a name and absolute.
            if (try? read(whole.joined(separator: " "), in: .root)) == plain { parts = whole }
        }
        return try read(parts.joined(separator: " "), in: apex)
    }

    /// Quotes the value of `0 issue ca.example; policy=ev`, which would end at the semicolon.
    private static func withQuotedValue(_ parts: [String]) -> [String] {
        let value = parts.dropFirst(2).joined(separator: " ")
        guard value.contains(";"), !value.hasPrefix("\"") else { return parts }
        return parts.prefix(2) + [RecordText.quoted(value.utf8)]
    }

    /// Throws for data that parse but are certainly a mistake, such as a URL as a CNAME's target.
    package func checkMeaning() throws(ControlError) {
        if isText {
            for word in words { try Self.checkQuotes(of: word) }
            return
        }
        let hasTarget: Set<RecordType> = [.cname, .dname, .ns, .ptr, .mx, .srv]
        guard hasTarget.contains(key.type), let target = words.last?.split(separator: " ").last
        else { return }
        if let place = target.firstRange(of: "://") {
            let host = target[place.upperBound...].prefix { !"/:?#".contains($0) }
            throw .invalid(
                "\(target) is a URL, and \(key.type) must point to a name",
                remedy: "give \(host) alone")
        }
        guard IPAddress(target) == nil else {
            throw .invalid(
                "\(target) is an address, and \(key.type) must point to a name",
                remedy: "give addresses with the types A and AAAA")
        }
    }

    private static func checkQuotes(of word: String) throws(ControlError) {
        if let first = word.first, "\u{201C}\u{201D}\u{201E}\u{2018}\u{2019}".contains(first) {
            throw .invalid("the data has a typographic quote", remedy: "retype it as a plain quote")
        }
        guard word.count > 1, word.first == "'", word.last == "'" else { return }
        throw .invalid(
            "the text would begin and end with '",
            remedy: "remove the single quotes, or write \"\(word)\" inside another pair of quotes")
    }

    /// All possible meanings of the words, to find an existing record: its names may have been read
    /// as absolute, and each word of a text as a string of its own.
    package func readings(in apex: DomainName) throws(ControlError) -> [[UInt8]] {
        let first = try data(in: apex)
        let other =
            isText
            ? text(words.flatMap { $0.split(separator: " ").map(String.init) })
            : words.joined(separator: " ")
        return [first] + ((try? read(other, in: .root)).map { [$0] } ?? [])
    }

    private func read(_ text: String, in origin: DomainName) throws(ControlError) -> [UInt8] {
        do throws(ZoneTextError) {
            return try ZoneText.record(
                key.owner, type: key.type.description, data: text, ttlSeconds: 0, origin: origin
            ).data
        } catch {
            throw .invalid(
                error.reason, remedy: "give the data as a zone file has it, quotes and all")
        }
    }

    /// Each word becomes a quoted string, split where it is too long for one. Words that have
    /// quotes stay as they are.
    private func text(_ words: [String]) -> String {
        words.map { $0.hasPrefix("\"") ? $0 : Self.quoted($0) }.joined(separator: " ")
    }

    private static func quoted(_ word: String) -> String {
        let octets = Array(word.utf8)
        let starts = stride(from: 0, to: max(1, octets.count), by: stringLimitOctets)
        return starts.map { start in
            RecordText.quoted(octets[start..<min(start + stringLimitOctets, octets.count)])
        }.joined(separator: " ")
    }
}
