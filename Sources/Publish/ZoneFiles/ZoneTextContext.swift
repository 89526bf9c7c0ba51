import Inventory
import Records

/// The state of the zone file parser: $ORIGIN, the default TTLs and the last owner.
struct ZoneTextContext {
    /// Where names without a dot at their end belong.
    private(set) var origin: DomainName
    private let apex: DomainName
    private var owner: DomainName?
    private var files: ZoneFileNesting
    private var times: TTLs
    private var generatedRecords = 0
    private var reportedNames: Set<String> = []
    /// Whether a whole file is parsed. A provider's proprietary records are then skipped with a
    /// warning; entered singly, they are an error.
    private let isFile: Bool

    /// WALLET, which ldns 1.8.4 takes for TXT.
    private static let wallet = RecordType(rawValue: 262)
    /// Obsolete and Windows-only record types that are skipped, each with the reason to show.
    private static let idleTypes = [
        "WINS": "only Windows knows this type", "WINSR": "only Windows knows this type",
        "WINS-R": "only Windows knows this type", "NXT": "NSEC took its place in 2004",
        "A6": "AAAA took its place in 2012",
    ]
    /// The types with text data: HINFO, TXT, X25, ISDN, GPOS, NINFO, SPF, URI, CAA and RESINFO.
    private static let textTypes: Set<UInt16> = [13, 16, 19, 20, 27, 56, 99, 256, 257, 261]
    /// What `dnscmd /enumrecords` of Windows and `host -a` print around the records.
    /// The last one is the head of a page of Hurricane Electric.
    private static let phrases: Set<String> = [
        "Returned records:", "Command completed successfully.", "Using domain server:", "Aliases:",
        "Raw AXFR output",
    ]
    /// OVH's words for TXT records with a certain use.
    private static let textWords: Set<String> = ["DKIM", "DMARC"]

    init(origin: DomainName, ttlSeconds: UInt32, isFile: Bool = true) {
        self.isFile = isFile
        self.origin = origin
        apex = origin
        files = ZoneFileNesting(origin: origin)
        times = TTLs(usualSeconds: ttlSeconds)
    }

    /// Reads an entry: a directive, or records.
    mutating func read(
        _ line: ZoneLineScanner.Line, into text: inout ZoneText
    ) throws(ZoneTextError) {
        if let failure = line.failure { throw ZoneTextError(failure) }
        guard let first = line.words.first else { return }
        if first.text.first == "$", !first.isQuoted, !line.isIndented {
            try follow(line, into: &text)
        } else {
            do throws(ZoneTextError) {
                try add(line.words, of: line, into: &text)
            } catch {
                guard !Self.isPhrase(line.words.map(\.text)) else { return }
                guard first.text.first == "#", !line.isIndented else { throw error }
                throw ZoneTextError("a comment begins with ; and not with #")
            }
        }
    }

    /// Whether a line is a heading or status line of a DNS tool, and can be skipped. `host` also
    /// prints "Name: 192.0.2.1", "Trying "example.com"" and "Received 120 bytes from".
    private static func isPhrase(_ words: [String]) -> Bool {
        if phrases.contains(words.joined(separator: " ")) { return true }
        guard words.count > 1 else { return false }
        return switch words[0] {
        case "Name:", "Address:", "Trying": words.count == 2
        case "Received": words.count > 2 && words[2] == "bytes"
        default: false
        }
    }

    /// A remark about a line, with its place in the file that the author wrote.
    func remark(_ reason: String, at line: ZoneLineScanner.Line) -> ZoneText.Remark {
        let number = line.number
        return ZoneText.Remark(
            line: files.line(of: number), reason: files.place(of: number) + reason)
    }

    private func warn(
        _ reason: String, at line: ZoneLineScanner.Line, in text: inout ZoneText
    ) {
        guard text.warnings.count < ZoneText.remarkLimit else {
            text.unreportedWarnings += 1
            return
        }
        text.warnings.append(remark(reason, at: line))
    }
}

// MARK: - Directives

extension ZoneTextContext {
    /// Applies a directive, such as $ORIGIN or $TTL.
    private mutating func follow(
        _ line: ZoneLineScanner.Line, into text: inout ZoneText
    ) throws(ZoneTextError) {
        let words = line.words.dropFirst().map(\.text)
        switch line.words[0].text.uppercased() {
        case "$ORIGIN":
            guard words.count == 1 else { throw ZoneTextError("$ORIGIN needs one name") }
            origin = try newOrigin(line.names[words[0]] ?? words[0], at: line, in: &text)
        case "$TTL":
            guard words.count == 1, times.setDefault(words[0]) else {
                throw ZoneTextError("$TTL needs a time such as 3600 or 1h")
            }
        case "$GENERATE":
            let series = try GeneratedSeries(Array(line.words.dropFirst()))
            generatedRecords += series.count
            guard generatedRecords <= ZoneText.recordLimit else {
                throw ZoneTextError("$GENERATE makes more than \(ZoneText.recordLimit) records")
            }
            // An indented record after the series belongs to the name before it.
            let former = owner
            defer { owner = former }
            for number in series.numbers {
                try add(series.words(for: number), of: line, into: &text)
            }
        case "$FILE":
            guard let name = words.first, words.count <= 2 else {
                throw ZoneTextError("$FILE needs a name")
            }
            let inner = words.count == 2 ? try DomainName(written: words[1], in: origin) : origin
            files.begin(name, at: line.number, origin: origin, owner: owner)
            origin = inner
        case "$ENDFILE":
            guard let outer = files.end(at: line.number) else {
                throw ZoneTextError("$ENDFILE without $FILE")
            }
            (origin, owner) = outer
        case "$INCLUDE":
            throw ZoneTextError(
                "$INCLUDE works only with pipamctl zone import FILE; use that, or put the other "
                    + "file's records here")
        default:
            throw ZoneTextError(
                "\(line.words[0].text) is unknown; use $ORIGIN, $TTL, $INCLUDE or $GENERATE")
        }
    }

    /// Resolves the name of a $ORIGIN directive. One that ends in the zone's name but lacks the
    /// final dot is read as absolute, with a warning, since nobody means the zone's name twice.
    private func newOrigin(
        _ word: String, at line: ZoneLineScanner.Line, in text: inout ZoneText
    ) throws(ZoneTextError) -> DomainName {
        let name = try DomainName(written: word, in: origin)
        guard apex != .root, !DomainName.isAbsolute(word), let whole = DomainName(word),
            whole.isAtOrBelow(apex)
        else { return name }
        warn("$ORIGIN \(word) has no dot at its end; it is read as \(whole)", at: line, in: &text)
        return whole
    }
}

// MARK: - Records

extension ZoneTextContext {
    private static func isTTLOrClass(_ word: RecordWord) -> Bool {
        let text = word.text.uppercased()
        return text == "IN" || TTLs.seconds(text) != nil
    }

    private mutating func add(
        _ words: [RecordWord], of line: ZoneLineScanner.Line, into text: inout ZoneText
    ) throws(ZoneTextError) {
        var rest = words[...]
        // "[example.com.] www.example.com. 300 A 192.0.2.1" is how knotc prints a zone.
        if !line.isIndented, words.count > 2, words[0].text.first == "[",
            words[0].text.last == "]"
        {
            rest.removeFirst()
        }
        if !line.isIndented, let word = rest.popFirst() {
            let name = self.name(word, of: line)
            self.owner = try DomainName(written: name.text, in: origin)
            if name != word { warnOnce(name.text, for: word, at: line, in: &text) }
            if line.followsNoBreakSpace, word == line.words.first, Self.isTTLOrClass(word) {
                warn(
                    "\(word.text) is read as a name; if it is not one, indent with plain spaces",
                    at: line, in: &text)
            }
        }
        guard let owner else {
            throw ZoneTextError("the first record has no name; @ is the zone itself")
        }
        let (typeName, ttl) = try head(&rest, of: owner)
        if let reason = Self.idleTypes[typeName] ?? hosterReason(typeName, rest, of: owner) {
            warn("\(owner) \(typeName) is left out: \(reason)", at: line, in: &text)
            return
        }
        let type = try Self.type(typeName)
        if type == .soa { adoptApex(name(line.words[0], of: line).text, at: line, in: &text) }
        let key = RecordSetKey(owner: self.owner ?? owner, type: type)
        let words =
            Self.textTypes.contains(type.rawValue) ? Array(rest) : rest.map { name($0, of: line) }
        guard let data = try data(words, of: key, at: line, in: &text) else { return }
        guard text.records.count < ZoneText.recordLimit else {
            throw ZoneTextError("more than \(ZoneText.recordLimit) records")
        }
        text.records.append(
            ZoneTextRecord(
                key: key, ttlSeconds: times.seconds(stated: ttl, for: type, data: data),
                data: data, line: files.line(of: line.number)))
    }

    /// Why a provider's proprietary record is skipped, with the remedy; `nil` if it is not.
    private func hosterReason(
        _ type: String, _ data: ArraySlice<RecordWord>, of owner: DomainName
    ) -> String? {
        guard isFile, let reason = HosterRecord.reason(type, data) else { return nil }
        return "\(reason); \(HosterRecord.remedy(for: owner))"
    }

    /// Converts a non-ASCII name to its IDNA form. Under an origin such as `_ipp._tcp`, service
    /// instance names stay as they are written (RFC 6763 section 4.1.3).
    private func name(_ word: RecordWord, of line: ZoneLineScanner.Line) -> RecordWord {
        guard !word.isQuoted, let name = line.names[word.text],
            origin.labels.first?.first != UInt8(ascii: "_")
        else { return word }
        return RecordWord(name, isAttached: word.isAttached)
    }

    /// Warns, once for each name, that a word was converted to its IDNA form.
    private mutating func warnOnce(
        _ name: String, for word: RecordWord, at line: ZoneLineScanner.Line, in text: inout ZoneText
    ) {
        guard reportedNames.insert(name).inserted else { return }
        let labels = DomainName(word.text)?.labels.map { String(decoding: $0, as: UTF8.self) } ?? []
        warn("\(labels.joined(separator: ".")) is \(name) in DNS", at: line, in: &text)
    }

    /// Corrects an SOA record's owner to the apex, with a warning, if it is the zone's name without
    /// the final dot: nobody means the zone's name twice.
    private mutating func adoptApex(
        _ word: String, at line: ZoneLineScanner.Line, in text: inout ZoneText
    ) {
        guard owner != apex, DomainName(word) == apex else { return }
        warn("\(word) has no dot at its end; it is read as \(apex)", at: line, in: &text)
        owner = apex
    }

    /// Parses a record's data, and warns of likely mistakes. Returns `nil` for an unreadable record
    /// made by DNSSEC signing, since those are left out anyway.
    private func data(
        _ words: [RecordWord], of key: RecordSetKey, at line: ZoneLineScanner.Line,
        in text: inout ZoneText
    ) throws(ZoneTextError) -> [UInt8]? {
        if isFile, HosterRecord.numbers.contains(key.type.rawValue) {
            warn(
                "\(key): only PowerDNS answers with it; \(HosterRecord.remedy(for: key.owner))",
                at: line, in: &text)
        }
        if line.isCutShort, [.txt, .caa].contains(key.type) {
            warn(
                "\(key): what follows ; is a comment; put the text between quotes", at: line,
                in: &text)
        }
        if key.type == .txt, words.count > 1, words[0].text != "\\#",
            !words.contains(where: \.isQuoted)
        {
            warn(
                "\(key): the words are joined without spaces; put the text between quotes",
                at: line, in: &text)
        }
        let afterText = words.drop { !$0.isQuoted }
        if key.type == .txt,
            let mark = afterText.first(where: {
                !$0.isQuoted && ($0.text.hasPrefix("#") || $0.text.hasPrefix("//"))
            })
        {
            warn(
                "\(key): \(mark.text) and what follows is part of the text; "
                    + "a comment begins with ;",
                at: line, in: &text)
        }
        do throws(ZoneTextError) {
            return try data(words, of: key)
        } catch {
            guard key.type.isForSigning else { throw error }
            warn("\(error.reason); it is left out", at: line, in: &text)
            return nil
        }
    }

    /// Consumes the fields between owner and data: TTL, class and Windows's aging timestamp in any
    /// order, then the type.
    private func head(
        _ rest: inout ArraySlice<RecordWord>, of owner: DomainName
    ) throws(ZoneTextError) -> (type: String, ttlSeconds: UInt32?) {
        var ttl: UInt32?
        while let word = rest.popFirst() {
            let text = word.text.uppercased()
            if text.utf8.first?.isDigit == true {
                guard ttl == nil, let seconds = TTLs.seconds(text) else {
                    throw Self.noTTL(word.text, of: owner)
                }
                ttl = seconds
            } else if Self.isOtherClass(text) {
                throw ZoneTextError("\(owner): \(text) is another class; only IN is supported")
            } else if text != "IN", text != "CLASS1", !isAge(text),
                !HosterRecord.isClass(text, before: rest.first)
            {
                return (text, ttl)
            }
        }
        throw ZoneTextError("\(owner): the record type is missing, such as A")
    }

    /// The error for a word that starts with a digit where no such TTL is valid.
    private static func noTTL(_ word: String, of owner: DomainName) -> ZoneTextError {
        guard let address = IPAddress(word) else {
            return ZoneTextError("\(owner): \(word) is not a TTL such as 3600")
        }
        let type = address.isIPv4 ? "A" : "AAAA"
        return ZoneTextError("\(owner): the record type is missing, \(type) before \(word)")
    }

    /// Whether a word is a Windows aging timestamp: "[AGE:3731010]" in zone files,
    /// "[Aging:3731010]" from `dnscmd`.
    private func isAge(_ word: String) -> Bool {
        word.hasPrefix("[AGE:") || word.hasPrefix("[AGING:")
    }

    private static func isOtherClass(_ word: String) -> Bool {
        ["CH", "CHAOS", "HS", "CS"].contains(word) || word.hasPrefix("CLASS") && word != "CLASS1"
    }

    private static func type(_ word: String) throws(ZoneTextError) -> RecordType {
        guard !HosterRecord.types.contains(word) else {
            throw ZoneTextError(
                "\(word) is not a record type outside your DNS provider; write the A and AAAA "
                    + "records that it stands for, or a CNAME below the zone's own name")
        }
        guard !textWords.contains(word) else { return .txt }
        guard let type = RecordType(mnemonic: word), type != wallet else {
            throw ZoneTextError(
                "\(word) is not a record type such as A or MX, nor one by number such as TYPE65280"
            )
        }
        guard !type.isForMessages else {
            throw ZoneTextError("zones hold no records of type \(type)")
        }
        return type
    }

    /// Converts a record's data to canonical wire form. ldns checks them now, since the zone table
    /// would refuse invalid data later.
    private func data(
        _ words: [RecordWord], of key: RecordSetKey
    ) throws(ZoneTextError) -> [UInt8] {
        do throws(ZoneTextError) {
            if let own = try key.type.data(of: words, in: origin) {
                return try LDNSRecord.canonical(own, type: key.type)
            }
            let data = try LDNSRecord.data(words, type: key.type, origin: origin)
            return try LDNSRecord.canonical(data, type: key.type)
        } catch {
            throw ZoneTextError("\(key): \(error.reason)")
        }
    }
}
