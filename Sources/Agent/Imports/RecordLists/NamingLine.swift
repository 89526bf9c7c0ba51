import Inventory
import Records
import ZoneFiles
import Zones

/// A line that names a host in the settings of Pi-hole, Unbound or dnsmasq.
struct NamingLine {
    /// The records on the line; empty if it names no host.
    private(set) var records: [ListedRecord] = []
    /// The pool of dnsmasq's `dhcp-range`.
    private(set) var pool: DHCPPool?
    /// How many names are left out since other computers cannot use their address: names for the
    /// computer itself, and blocked ones.
    private(set) var localNames = 0
    /// The name of an Unbound `local-zone` of type `redirect`, whose data answer all names below
    /// it.
    private(set) var redirectedZone: DomainName?
    /// Whether the line is a comment or a server option, whose addresses are not hosts to import.
    private(set) var isAboutServer = false
    /// The line's text, if it is of a kind that names a host.
    private var hostText: String?
    /// The line number, counted from 1.
    let number: Int

    private static let serverSettings = [
        "server", "rev-server", "listen-address", "dhcp-range", "dhcp-option", "dhcp-boot",
        "domain", "bogus-nxdomain", "interface", "outgoing-interface", "control-interface",
        "access-control", "private-address", "forward-addr", "stub-addr",
    ]

    init(_ line: String, number: Int) {
        self.number = number
        let line = line.withoutBlanksAround
        if HostsLine.beginsWithAddress(line), let read = HostsLine(line, number: number) {
            for address in AddressCell(read.address).hosts {
                addHost(address, names: read.host.names)
            }
            describeHost(in: line, macs: [read.host.mac], note: read.host.note)
            return
        }
        let setting = Self.withoutComment(line)
        isAboutServer = setting.isEmpty || Self.serverSettings.contains(where: setting.hasPrefix)
        guard let place = setting.firstIndex(where: { $0 == "=" || $0 == ":" }) else { return }
        let key = String(setting[..<place]).withoutBlanksAround
        let value = String(setting[setting.index(after: place)...]).withoutBlanksAround
        switch key {
        case "local-data": addLocalData(value)
        case "local-data-ptr": addLocalPointer(value)
        case "local-zone":
            let words = value.split(whereSeparator: \.isWhitespace).map(String.init)
            if words.last == "redirect" { redirectedZone = DomainName(Self.unquoted(words[0])) }
        default: if setting[place] == "=" { addSetting(key, value) }
        }
        // Without an address, dnsmasq's "address=/ads.example/" blocks a name.
        let words = Self.parts(value).flatMap { $0.split(separator: "/") }.map(String.init)
        guard
            !records.isEmpty || ["dhcp-host", "host-record", "local-data"].contains(key)
                || key == "address" && words.contains(where: AddressCell.looksLikeAddress)
        else { return }
        let comment = line.dropFirst(setting.count).drop { $0 == "#" || $0.isWhitespace }
        let macs = key == "dhcp-host" ? words.filter(Self.isMAC) : []
        let valid = macs.filter { MACAddress($0) != nil }
        describeHost(
            in: line, macs: valid + macs.filter { !valid.contains($0) }, note: String(comment))
    }

    /// The remark on a line that was meant to name a host, and yields no record.
    var omission: ZoneText.Remark? {
        guard let hostText, records.isEmpty else { return nil }
        let reason =
            AddressCell.firstAddress(in: hostText).map {
                "\($0) is left out, since the line names no host that pipam reads"
                    + ListReport.ending(with: [hostText])
            } ?? "\(ListReport.quoted(hostText)) is left out, since it has no usable IP address"
        return ZoneText.Remark(line: number, reason: reason)
    }

    private mutating func describeHost(in line: String, macs: [String], note: String) {
        hostText = line
        let spareNote = CellText.note(of: [note] + macs.dropFirst())
        for index in records.indices {
            records[index].mac = macs.first ?? ""
            records[index].spareNote = spareNote
        }
    }

    /// Whether a word was meant as a MAC address. dnsmasq also accepts dashes in one, but
    /// "ip-10-20-30-40" is a name.
    private static func isMAC(_ word: String) -> Bool {
        let groups = word.split(separator: "-")
        let isDashed =
            word.allSatisfy { $0.isHexDigit || $0 == "-" } && word.first?.isNumber == true
            || groups.count == 6 && groups.allSatisfy { $0.count == 2 }
                && word.count { !$0.isHexDigit && $0 != "-" } < 2
        return CellText.looksLikeMAC(isDashed ? word.replacing("-", with: ":") : word)
    }

    /// Removes a comment. Within a word and between quotes, "#" begins none.
    private static func withoutComment(_ line: String) -> String {
        guard !line.hasPrefix(";") else { return "" }
        var isQuoted = false
        var last: Character = " "
        let end = line.indices.first { index in
            defer { last = line[index] }
            if line[index] == "\"", last != "\\" { isQuoted.toggle() }
            return line[index] == "#" && !isQuoted && " \t\"'".contains(last)
        }
        return String(line[..<(end ?? line.endIndex)]).withoutBlanksAround
    }

    private mutating func add(_ name: String, _ type: String, _ data: String, ttl: String? = nil) {
        records.append(
            ListedRecord(line: number, name: name, type: type, ttl: ttl ?? "", data: data))
    }

    private mutating func addHost(_ address: IPAddress, names: [String]) {
        guard !Self.isLocal(address) else {
            localNames += names.count { !$0.hasPrefix("*") }
            return
        }
        for name in names { add(name, "", "\(address)") }
    }

    /// Whether the address is useless to other computers, like a loopback or link-local one. That
    /// includes those with 64 leading zero bits: ::1, and suffixes like ::20 that dnsmasq
    /// completes.
    static func isLocal(_ address: IPAddress) -> Bool {
        let octets = address.octets
        return address.isLinkLocal || octets.prefix(8).allSatisfy { $0 == 0 }
            || octets.allSatisfy { $0 == 255 }
            || (octets.count == 4
                ? octets[0] == 127 : octets[0] == 0xFF || address == IPAddress("fe00::"))
    }
}

// MARK: - Unbound

extension NamingLine {
    /// Parses `local-data: "nas.home.lan. 300 IN A 192.168.1.10"`. The RDATA is kept as written,
    /// since TXT strings may have several spaces in a row.
    private mutating func addLocalData(_ value: String) {
        let text = Self.unquoted(value)
        let words = text.split(whereSeparator: \.isWhitespace)
        let head = words.dropFirst().prefix { word in
            word.uppercased() == "IN" || WrittenNumber.seconds(word, limit: .max) != nil
        }
        let type = words.dropFirst(1 + head.count).first
        let data = type.map { String(text[$0.endIndex...]).withoutBlanksAround }
        let ttl = head.first { $0.uppercased() != "IN" }
        // OPNsense and pfSense list localhost, and their own link-local addresses.
        guard data.flatMap({ IPAddress($0) }).map(Self.isLocal) != true else {
            localNames += 1
            return
        }
        add(String(words.first ?? ""), String(type ?? ""), data ?? "", ttl: ttl.map(String.init))
    }

    /// Parses `local-data-ptr: "192.168.1.10 300 nas.home.lan"`; the TTL may be missing.
    private mutating func addLocalPointer(_ value: String) {
        let words = Self.unquoted(value).split(whereSeparator: \.isWhitespace).map(String.init)
        let name = words.first.flatMap { IPAddress($0) }.map { "\(DomainName(reverseOf: $0))" }
        add(
            name ?? words.first ?? "", "PTR", words.dropFirst().last ?? "",
            ttl: words.count > 2 ? words[1] : nil)
    }

    private static func unquoted(_ value: String) -> String {
        guard let quote = value.first, "\"'".contains(quote), value.last == quote, value.count > 1
        else { return value }
        return String(value.dropFirst().dropLast())
    }
}

// MARK: - dnsmasq

extension NamingLine {
    private mutating func addSetting(_ key: String, _ value: String) {
        let parts = Self.parts(value)
        // host-record has IPv6 addresses in brackets.
        let words = parts.filter { !$0.isEmpty }.map { part in
            part.hasPrefix("[") && part.hasSuffix("]") ? String(part.dropFirst().dropLast()) : part
        }
        let names = words.prefix { IPAddress($0) == nil && UInt32($0) == nil }
        switch key {
        case "address": addDomain(value)
        case "host-record":
            let ttl = words.last.flatMap { UInt32($0) == nil ? nil : $0 }
            for address in words.dropFirst(names.count) where address != ttl {
                for name in names { add(name, "", address, ttl: ttl) }
            }
        case "dhcp-host": addReservation(words)
        case "dhcp-range":
            // A mode such as "static" stands in place of the last address, and makes no pool.
            let ends = Array(words.drop { IPAddress($0) == nil }.prefix(2))
            if ends.count == 2 { pool = DHCPPool(ends: ends, line: number) }
        case "cname" where names.count > 1:
            let ttl = words.count > names.count ? words.last : nil
            for name in names.dropLast() { add(name, "CNAME", names.last ?? "", ttl: ttl) }
        case "ptr-record" where words.count == 2:
            // Names of services may have spaces.
            add(words[0], "PTR", words[1].replacing(" ", with: "\\032"))
        case "txt-record" where parts.count > 1:
            let texts = parts.dropFirst().map { RecordText.quoted($0.utf8) }
            add(parts[0], "TXT", texts.joined(separator: " "))
        case "mx-host" where words.count > 1:
            add(words[0], "MX", "\(words.count > 2 ? words[2] : "1") \(words[1])")
        case "srv-host" where words.count > 2:
            let numbers = words.dropFirst(3) + ["0", "0"].dropFirst(words.count - 3)
            add(words[0], "SRV", "\(numbers.joined(separator: " ")) \(words[2]) \(words[1])")
        case "caa-record" where parts.count == 4:
            add(parts[0], "CAA", "\(parts[1]) \(parts[2]) \(RecordText.quoted(parts[3].utf8))")
        case "naptr-record", "caa-record", "dns-rr", "cname", "ptr-record", "txt-record", "mx-host",
            "srv-host":
            add(words.first ?? "", key, value)
            records[records.count - 1].problem =
                "pipam cannot read this form; write it as in a zone file"
        default: break
        }
    }

    /// Parses `dhcp-host=00:00:5e:00:53:01,set:media,nas,192.168.1.10,24h`, whose name dnsmasq also
    /// serves in DNS. The fields are recognised by their form, as dnsmasq does.
    private mutating func addReservation(_ words: [String]) {
        let rest = words.filter { word in
            let isOption = ["id:", "set:", "tag:", "net:"].contains(where: word.hasPrefix)
            return !isOption && !Self.isMAC(word) && !["*", "infinite"].contains(word)
                && WrittenNumber.seconds(word, limit: .max) == nil
        }
        let name = rest.first { !$0.contains(":") && !AddressCell.looksLikeAddress($0) }
        guard let name, !words.contains("ignore") else { return }
        for address in rest.compactMap({ IPAddress($0) }) { addHost(address, names: [name]) }
        guard !records.isEmpty else { return }
        records[0].unread = rest.filter { $0 != name && IPAddress($0).map(Self.isLocal) != false }
    }

    /// The backslash escapes in quoted text. Any other backslash is literal.
    private static let escapes: [Character: Character] = [
        "\"": "\"", "\\": "\\", "n": "\n", "r": "\r", "t": "\t",
    ]

    /// The parts between commas. Between quotes, a comma is a part of the text.
    private static func parts(_ value: String) -> [String] {
        var parts = [""]
        var blanks = ""
        var isQuoted = false
        var rest = value[...]
        while let character = rest.popFirst() {
            let last = parts.count - 1
            if !isQuoted, character.isWhitespace {
                blanks.append(character)
                continue
            }
            // Blanks around a part do not belong to it.
            if !parts[last].isEmpty, isQuoted || character != "," { parts[last] += blanks }
            blanks = ""
            if isQuoted, character == "\\", let letter = rest.first.flatMap({ escapes[$0] }) {
                parts[last].append(letter)
                rest.removeFirst()
            } else if character == "\"" {
                isQuoted.toggle()
            } else if isQuoted || character != "," {
                parts[last].append(character)
            } else {
                parts.append("")
            }
        }
        return parts
    }

    /// Parses dnsmasq's `address=/home.lan/192.168.1.30` into a record for the name and a wildcard.
    private mutating func addDomain(_ value: String) {
        let words = value.filter { $0 != "\"" }.split(separator: "/").map(String.init)
        guard words.count > 1, let address = words.last.flatMap({ IPAddress($0) }) else { return }
        for name in words.dropLast() where name != "#" {
            let name = name.hasPrefix(".") ? String(name.dropFirst()) : name
            addHost(address, names: [name, "*.\(name)"])
        }
    }
}
