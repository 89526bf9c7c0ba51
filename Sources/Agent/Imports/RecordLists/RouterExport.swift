import Inventory
import ZoneFiles
import Records

/// The static names and leases in an export of RouterOS. They stand below "/ip dns static" and
/// "/ip dhcp-server lease": `add address=192.168.1.10 name=nas.home.lan ttl=1d type=A`.
struct RouterExport {
    private(set) var records: [ListedRecord] = []
    /// Warnings about entries that are not records, and about wildcards added for
    /// `match-subdomain`.
    private(set) var warnings: [ZoneText.Remark] = []
    /// The static leases, which only `address import` reads.
    private(set) var leases: [ListedRecord] = []
    /// Disabled entries, and leases without an address.
    private(set) var omissions: [ZoneText.Remark] = []
    private(set) var pools: [DHCPPool] = []

    /// How much of a file is searched for the titles of a printed table.
    private static let headOctets = 2_048
    private static let leaseMenus = ["/ip dhcp-server lease", "/ip/dhcp-server/lease"]
    private static let poolMenus = ["/ip pool", "/ip/pool"]
    private static let serverMenus = ["/ip dhcp-server", "/ip/dhcp-server"]
    private static let menus = ["/ip dns static", "/ip/dns/static"] + leaseMenus + poolMenus
    /// The settings that hold the data, in the order of a zone file. Old versions write no type.
    private static let forms: [(type: String, numbers: [String], target: String)] = [
        ("", [], "address"), ("A", [], "address"), ("AAAA", [], "address"), ("CNAME", [], "cname"),
        ("NS", [], "ns"), ("TXT", [], "text"), ("MX", ["mx-preference"], "mx-exchange"),
        ("SRV", ["srv-priority", "srv-weight", "srv-port"], "srv-target"),
    ]

    /// Parses a RouterOS export; `nil` for the file of another program.
    init?(_ lines: [String]) {
        let menu = { (text: String) in Self.menus.first { text.hasPrefix($0) } }
        let hasMenu = lines.contains { menu($0) != nil }
        guard hasMenu || lines.contains(where: { $0.hasPrefix("add ") }) else { return nil }
        var present = hasMenu ? nil : Self.menus.first
        let served = Self.servedPools(in: lines)
        for (line, entry) in Self.entries(lines) {
            var text = entry
            if text.hasPrefix("/") {
                present = menu(text)
                text = String(text.dropFirst(present?.count ?? 0)).withoutBlanksAround
            }
            guard let present, text.hasPrefix("add ") else { continue }
            let settings = Self.settings(of: text)
            if Self.poolMenus.contains(present) {
                pools += DHCPPool.all(in: settings["ranges"] ?? "", line: line)
                    .map { $0.served(served?.contains(settings["name"] ?? "") ?? true) }
            } else if settings["disabled"] == "yes" {
                omit(settings, line: line, since: "it is disabled")
            } else if !admitsEscapes(in: text, line: line) {
                continue
            } else if Self.leaseMenus.contains(present) || settings["mac-address"] != nil {
                addLease(settings, line: line)
            } else {
                add(settings, line: line)
            }
        }
        nameLeases()
    }

    /// The names of the pools that enabled DHCP servers use; `nil` if the file has no server.
    private static func servedPools(in lines: [String]) -> Set<String>? {
        // An export leaves out default values, and RouterOS 6 makes a new server disabled.
        let usual = lines.prefix(5).contains { $0.contains("by RouterOS 6.") } ? "yes" : "no"
        var isServers = false
        var servers: [[String: String]] = []
        var next: [String: String] = [:]
        for (_, entry) in entries(lines) {
            if entry.hasPrefix("/") { isServers = serverMenus.contains(where: entry.hasPrefix) }
            if isServers, entry.contains("interface=") || entry.contains("address-pool=") {
                servers.append(settings(of: entry))
            } else if entry.contains("next-pool=") {
                let pool = settings(of: entry)
                next[pool["name"] ?? ""] = pool["next-pool"]
            }
        }
        var served: Set<String> = []
        for server in servers where server["disabled"] ?? usual != "yes" {
            var pool = server["address-pool"]
            while let name = pool, served.insert(name).inserted { pool = next[name] }
        }
        return servers.isEmpty ? nil : served
    }

    /// Whether a file is the usual table of `/ip dhcp-server lease print`. Read as a hosts file, it
    /// would give each device its server and status as names.
    static func isLeaseTable(_ octets: [UInt8]) -> Bool {
        let rows = RecordList.lines(of: Array(octets.prefix(headOctets))).map {
            $0.split(separator: " ")
        }
        let header = rows.firstIndex { titles in
            titles.starts(with: ["#", "ADDRESS", "MAC-ADDRESS"])
                && titles.contains { $0.hasPrefix("SER") || $0.hasPrefix("STA") }
        }
        // RouterOS numbers its rows under "#". In a plain list, that begins a comment.
        return rows[(header ?? rows.endIndex)...].contains { Int($0.first ?? "") != nil }
    }

    private mutating func addLease(_ settings: [String: String], line: Int) {
        guard let address = settings["address"], IPAddress(address) != nil else {
            return omit(settings, line: line, since: "the lease has no valid IP address")
        }
        leases.append(
            ListedRecord(
                line: line, name: "", data: address, mac: settings["mac-address"] ?? "",
                note: CellText.oneLine(settings["comment"] ?? "")))
    }

    /// Uses a lease's comment as its name if it looks like one, since RouterOS leases have no name.
    private mutating func nameLeases() {
        let named = Set(records.map(\.data))
        for (place, lease) in leases.enumerated()
        where !named.contains(lease.data) && CellText.mayBeName(lease.note, isLikely: false) {
            leases[place].name = lease.note
            leases[place].note = ""
            leases[place].isGuessed = true
        }
    }

    private mutating func omit(_ settings: [String: String], line: Int, since reason: String) {
        let words = ["name", "address", "mac-address"].compactMap { settings[$0] }
        let subject = ListReport.quoted(words.joined(separator: " "))
        let ending = ListReport.ending(with: ["cname", "comment"].compactMap { settings[$0] })
        omissions.append(
            ZoneText.Remark(line: line, reason: "\(subject) is left out, since \(reason)\(ending)"))
    }

    /// Joins the lines that end with a backslash with the next ones, which are indented.
    private static func entries(_ lines: [String]) -> [(line: Int, text: String)] {
        var entries: [(line: Int, text: String)] = []
        var isOpen = false
        for (index, line) in lines.enumerated() {
            let line = line.withoutBlanksAround
            let goesOn = line.hasSuffix("\\")
            let text = goesOn ? String(line.dropLast()) : line
            if isOpen {
                entries[entries.count - 1].text += text
            } else {
                entries.append((index + 1, text))
            }
            isOpen = goesOn
        }
        return entries
    }

    private mutating func add(_ settings: [String: String], line: Int) {
        let type = settings["type"]?.uppercased()
        let form = Self.forms.first { form in
            type.map { $0 == form.type } ?? (settings[form.target] != nil)
        }
        guard let name = settings["name"], let form else {
            let subject = settings["name"] ?? "regexp \(settings["regexp"] ?? "")"
            let words = [subject, type].compactMap(\.self)
            warn(
                "\(words.joined(separator: " ")) is not a record and is left out"
                    + ListReport.ending(with: [settings["comment"] ?? ""]), line: line)
            return
        }
        let target = settings[form.target].map { target in
            form.type == "TXT" ? RecordText.quoted(target.utf8) : target
        }
        let numbers = form.numbers.map { settings[$0] ?? "0" }
        let data = target.map { (numbers + [$0]).joined(separator: " ") } ?? ""
        let hasNamesBelow = settings["match-subdomain"] == "yes"
        if hasNamesBelow { warn("\(name) has match-subdomain: *.\(name) is added", line: line) }
        for name in hasNamesBelow ? [name, "*.\(name)"] : [name] {
            records.append(
                ListedRecord(
                    line: line, name: name, type: form.type, ttl: settings["ttl"] ?? "", data: data,
                    spareNote: CellText.oneLine(settings["comment"] ?? ""))
            )
        }
    }

    private mutating func warn(_ reason: String, line: Int) {
        warnings.append(ZoneText.Remark(line: line, reason: reason))
    }
}

// MARK: - Settings

extension RouterExport {
    private static let blank = UInt8(ascii: " ")
    private static let quote = UInt8(ascii: "\"")

    /// Reports an entry with escapes of a code page, which WinBox writes and the export does not
    /// name. Returns whether it can be used, which it can unless its name or data has them.
    private mutating func admitsEscapes(in entry: String, line: Int) -> Bool {
        let keys = Self.values(of: entry).filter { String(validating: $1, as: UTF8.self) == nil }
            .keys
        if let key = (["name"] + Self.forms.map(\.target)).first(where: keys.contains) {
            warn("the entry is left out, since the escapes in its \(key) are not UTF-8", line: line)
            return false
        }
        guard keys.contains("comment") else { return true }
        let reason = "the escapes in the comment are not UTF-8, and stay as they are written"
        omissions.append(ZoneText.Remark(line: line, reason: reason))
        return true
    }

    /// The settings of an entry as text. A value that is not UTF-8 keeps its escapes.
    private static func settings(of entry: String) -> [String: String] {
        values(of: entry).mapValues { octets in
            String(validating: octets, as: UTF8.self)
                ?? octets.map {
                    $0 < 0x80 ? "\(Unicode.Scalar($0))" : "\\\(String($0, radix: 16).uppercased())"
                }.joined()
        }
    }

    /// The settings of an entry. Values with blanks are quoted.
    private static func values(of entry: String) -> [String: [UInt8]] {
        var settings: [String: [UInt8]] = [:]
        var rest = Array(entry.utf8)[...]
        while let mark = rest.firstIndex(of: UInt8(ascii: "=")) {
            let key = rest[..<mark].split(separator: blank).last ?? []
            rest = rest[(mark + 1)...]
            settings[String(decoding: key, as: UTF8.self)] = value(&rest)
        }
        return settings
    }

    private static func value(_ rest: inout ArraySlice<UInt8>) -> [UInt8] {
        let isQuoted = rest.first == quote
        if isQuoted { rest.removeFirst() }
        var octets: [UInt8] = []
        while let octet = rest.popFirst(), octet != (isQuoted ? quote : blank) {
            octets.append(octet == UInt8(ascii: "\\") ? escaped(&rest) : octet)
        }
        return octets
    }

    /// What follows a backslash: "\C3" is an octet, "\_" a space, "\"" a quote.
    private static func escaped(_ rest: inout ArraySlice<UInt8>) -> UInt8 {
        if let octet = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) {
            rest = rest.dropFirst(2)
            return octet
        }
        let letter = rest.popFirst() ?? blank
        return switch letter {
        case UInt8(ascii: "_"): blank
        case UInt8(ascii: "n"): UInt8(ascii: "\n")
        case UInt8(ascii: "r"): UInt8(ascii: "\r")
        case UInt8(ascii: "t"): UInt8(ascii: "\t")
        default: letter
        }
    }
}
