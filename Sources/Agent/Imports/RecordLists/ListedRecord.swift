import Control
import Inventory
import InternationalNames
import ZoneFiles
import Records
import Zones

/// An unparsed record from a hosts file, a table, JSON, YAML or another server's configuration.
struct ListedRecord: Equatable {
    /// The line in the file; the first is 1.
    var line: Int
    /// The owner; "@" or an empty text is the zone itself.
    var name: String
    /// Empty if the data decide the type: A or AAAA for an address, otherwise CNAME.
    var type = ""
    /// The TTL as the file has it; ignored if it has no digit, as in "automatic".
    var ttl = ""
    /// Numbers that the file lists apart from the data, such as the priority of an MX record.
    var numbers: [String] = []
    /// The data as in a zone file, but texts may lack quotes, and names the dot at the end.
    var data: String
    /// Why the data cannot be read, as a phrase to follow a colon.
    var problem: String?
    /// The device's MAC address. Like the notes, it is used only by `address import`.
    var mac = ""
    var note = ""
    /// See `ListedHost.spareNote`.
    var spareNote = ""
    /// Whether `name` is made of a comment.
    var isGuessed = false
    /// What the file says about the device beyond these fields, which `address import` lists.
    var unread: [String] = []

    /// Parses the name, type, TTL and data into a record of the zone.
    ///
    /// - Parameter areNamesWhole: a name that has a dot is absolute, even without one at its end.
    func read(
        in apex: DomainName, areNamesWhole: Bool, ttlSeconds usual: UInt32
    ) throws(ControlError) -> ZoneTextRecord {
        let word = type.isEmpty ? Self.type(for: data) : type.uppercased()
        guard let owner = owner(in: apex, areNamesWhole: areNamesWhole) else {
            throw .invalid("\"\(name)\" is not a domain name", remedy: "correct it")
        }
        guard problem == nil, !data.isEmpty else {
            let problem = self.problem ?? "the data are missing"
            throw .invalid("\(owner) \(word): \(problem)", remedy: "correct it")
        }
        guard let type = RecordType(mnemonic: word) else { throw Self.noType(word, of: owner) }
        let key = RecordSetKey(owner: owner, type: type)
        let ttlSeconds = try statedSeconds(of: key) ?? usual
        // A fast path, since most records of a long list are addresses.
        if type == .a || type == .aaaa, let address = IPAddress(data),
            address.isIPv4 == (type == .a)
        {
            return ZoneTextRecord(
                key: key, ttlSeconds: ttlSeconds, data: address.octets, line: line)
        }
        let words = RecordWords([wholeData(of: word)], of: key)
        try words.checkMeaning()
        return ZoneTextRecord(
            key: key, ttlSeconds: ttlSeconds, data: try words.data(in: apex), line: line)
    }

    /// A warning that the record is skipped because its type is specific to a DNS hosting service;
    /// `nil` for other types.
    func hosterRemark(in apex: DomainName, areNamesWhole: Bool) -> ZoneText.Remark? {
        let type = type.uppercased()
        guard HosterRecord.types.contains(type),
            let owner = owner(in: apex, areNamesWhole: areNamesWhole)
        else { return nil }
        return ZoneText.Remark(line: line, reason: HosterRecord.remark(on: type, of: owner))
    }

    /// The error for an unknown type, from the zone file parser, which explains hosters' own types.
    private static func noType(_ word: String, of owner: DomainName) -> ControlError {
        let type = word.prefix { !$0.isWhitespace }
        do throws(ZoneTextError) {
            _ = try ZoneText.record(
                owner, type: String(type), data: "", ttlSeconds: 0, origin: owner)
        } catch {
            return .invalid("\(owner): \(error.reason)", remedy: "")
        }
        return .invalid("\(owner): \(word) is not a record type", remedy: "")
    }

    /// The RDATA as zone file text, with the separately listed `numbers` in front where it lacks
    /// them.
    private func wholeData(of type: String) -> String {
        let words = data.split(separator: " ")
        let missing =
            switch type {
            case "MX": 2 - words.count
            case "SRV": 4 - words.count
            // The value may have blanks: "ca.example; policy=ev".
            case "CAA": words.count > 2 && UInt8(words[0]) != nil ? 0 : 2
            default: 0
            }
        // octoDNS escapes semicolons even in texts without quotes.
        let data = type == "TXT" && !self.data.hasPrefix("\"") ? unescapedData : self.data
        return (numbers.prefix(max(0, missing)) + [data]).joined(separator: " ")
    }

    private var unescapedData: String {
        data.split(separator: "\\;", omittingEmptySubsequences: false).joined(separator: ";")
    }

    /// The name if it is certainly absolute: in the zone, in the one above it, or with a dot at its
    /// end. A list of example.com may be read for lab.example.com.
    func wholeName(in apex: DomainName) -> DomainName? {
        let above = apex.parent.flatMap { $0.labelCount > 1 ? $0 : nil } ?? apex
        guard let name = domainName, name.isAtOrBelow(above) || self.name.hasSuffix(".") else {
            return nil
        }
        return name
    }

    var domainName: DomainName? {
        (try? InternationalName.ascii(name)).flatMap { DomainName($0) }
    }

    private func owner(in apex: DomainName, areNamesWhole: Bool) -> DomainName? {
        guard !["", "@"].contains(name) else { return apex }
        // An address stands for its reverse name, as in a request to add a record.
        if type.uppercased() == "PTR", let address = IPAddress(name) {
            return DomainName(reverseOf: address)
        }
        if let whole = wholeName(in: apex) { return whole }
        guard let name = domainName, !areNamesWhole || name.labelCount == 1 else {
            return domainName
        }
        return DomainName(wire: name.wire.dropLast() + apex.wire)
    }

    private static func type(for data: String) -> String {
        IPAddress(data).map { $0.isIPv4 ? "A" : "AAAA" } ?? "CNAME"
    }
}

// MARK: - TTL

extension ListedRecord {
    /// Each TTL unit of a zone file, with its English and German words. Prefixes like "min" match
    /// too.
    private static let units = [
        ("s", ["seconds", "secs", "sekunden"]), ("m", ["minutes", "mins", "minuten"]),
        ("h", ["hours", "hrs", "stunden"]), ("d", ["days", "tage"]), ("w", ["weeks", "wochen"]),
    ]

    /// The TTL in seconds; `nil` if the file gives none.
    private func statedSeconds(of key: RecordSetKey) throws(ControlError) -> UInt32? {
        guard ttl.contains(where: \.isNumber) else { return nil }
        guard let seconds = Self.seconds(ttl) else {
            throw .invalid(
                "\(key): \"\(ttl)\" is ambiguous as a TTL; write seconds, such as 3600",
                remedy: "")
        }
        // No node can read a command with a longer one: all of them would stop.
        guard seconds <= RecordAddRequest.maximumTTLSeconds else {
            throw .invalid(
                """
                \(key): the TTL of \(seconds) s is more than \(RecordAddRequest.maximumTTLSeconds)
                """, remedy: "give a shorter one")
        }
        return seconds
    }

    /// Parses "3600", "3 600", "1h30m", "30 min" and "01:00:00"; `nil` for what may mean several
    /// times, such as "3,600".
    private static func seconds(_ text: String) -> UInt32? {
        if let plain: UInt32 = WrittenNumber.decimal(text) { return plain }
        let words = text.split(whereSeparator: \.isWhitespace)
        if words.allSatisfy({ $0.allSatisfy(\.isNumber) }) {
            let isGrouped = words[0].count < 4 && words.dropFirst().allSatisfy { $0.count == 3 }
            return isGrouped ? WrittenNumber.decimal(words.joined()) : nil
        }
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        if parts.count == 3 {
            return WrittenNumber.seconds("\(parts[0])h\(parts[1])m\(parts[2])s", limit: .max)
        }
        var time = ""
        var rest = words.joined().lowercased()[...]
        while !rest.isEmpty {
            let digits = rest.prefix(while: \.isNumber)
            let unit = rest[digits.endIndex...].prefix(while: \.isLetter)
            let known = units.first { $0.1.contains { $0.hasPrefix(unit) } }
            guard let known, !unit.isEmpty else { return nil }
            time += "\(digits)\(known.0)"
            rest = rest[unit.endIndex...]
        }
        return WrittenNumber.seconds(time, limit: .max)
    }
}
