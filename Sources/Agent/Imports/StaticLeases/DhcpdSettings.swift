import Control
import Inventory

/// Reads the `host` blocks and ranges in the settings of ISC's DHCP server, dhcpd.conf(5).
struct DhcpdSettings {
    private var list = LeaseList()
    /// The words read so far of the current statement.
    private var words: [String] = []
    private var firstLine = 0
    private var host: StaticLease?
    /// How many blocks are open within `host`.
    private var depth = 0
    /// The line where the last host block ends.
    private var closingLine = 0
    private var hasDDNSName = false
    private var isRecognised = false

    /// The first words of the statements that have addresses.
    private static let keywords: Set<Substring> = [
        "host", "group", "shared-network", "subnet", "subnet6", "pool", "range", "range6", "option",
        "zone",
    ]

    /// Parses the static leases of a dhcpd.conf; `nil` for the file of another program.
    static func read(_ lines: [String]) throws(ControlError) -> LeaseList? {
        var settings = Self()
        for (number, line) in zip(1..., lines) { settings.read(line, number: number) }
        guard settings.isRecognised, !isList(lines) else { return nil }
        if let open = settings.host {
            throw .invalid(
                "line \(open.line): the host block is not closed",
                remedy: "add its }; nothing was imported")
        }
        return settings.list
    }

    /// Whether at least half of the lines with an address are no statements, as in a list that
    /// only quotes a block.
    private static func isList(_ lines: [String]) -> Bool {
        let texts = lines.map { String($0.prefix { $0 != "#" }).withoutBlanksAround.lowercased() }
            .filter { $0.contains(where: \.isLetter) && AddressCell.firstAddress(in: $0) != nil }
        let rows = texts.count { text in
            let word = text.prefix { !$0.isWhitespace }
            let isStatement = text.hasSuffix(";") && text.count { $0 == ";" } == 1
            guard !isStatement, !keywords.contains(word) else { return false }
            return !text.contains("fixed-address") || AddressCell.firstAddress(in: "\(word)") != nil
        }
        return rows > 0 && 2 * rows >= texts.count
    }

    private mutating func read(_ line: String, number: Int) {
        var rest = Array(line.utf8)[...]
        while !rest.isEmpty {
            if words.isEmpty { firstLine = number }
            let word = rest.prefix { !" \t,;{}#\"".utf8.contains($0) }
            if !word.isEmpty { words.append(String(decoding: word, as: UTF8.self)) }
            rest = rest[word.endIndex...]
            switch rest.popFirst().map({ Unicode.Scalar($0) }) {
            case "#": return add(comment: rest, in: line, number: number)
            case "\"": words.append(String(decoding: rest.removeQuotedText(), as: UTF8.self))
            case ";": endStatement()
            case "{": openBlock()
            case "}": closeBlock(line: number)
            default: break
            }
        }
    }

    /// Makes a note of a comment behind a host's statement, since a block has no other place for
    /// one.
    private mutating func add(comment: ArraySlice<UInt8>, in line: String, number: Int) {
        guard !HostsLine.isComment(line) else { return }
        let text = String(decoding: comment.drop { $0 == UInt8(ascii: "#") }, as: UTF8.self)
        if let note = host?.note {
            host?.note = CellText.note(of: [note, text])
        } else if closingLine == number, let last = list.leases.indices.last {
            list.leases[last].note = CellText.note(of: [list.leases[last].note, text])
        }
    }

    private mutating func openBlock() {
        let keywords = words.suffix(4).map { $0.lowercased() }
        let isHost = keywords.dropLast().last == "host"
        if host != nil {
            // No host lies in another, so the open one stays open, and is reported.
            depth += isHost ? 2 : 1
        } else if isHost {
            host = StaticLease(line: firstLine, names: words.suffix(1), isNamedByLabel: true)
            hasDDNSName = false
        } else if keywords.first == "subnet6"
            || keywords.first == "subnet" && keywords.dropLast().last == "netmask"
        {
            isRecognised = true
        }
        words = []
    }

    private mutating func closeBlock(line: Int) {
        endStatement()
        if depth > 0 {
            depth -= 1
        } else if let lease = host.take() {
            list.leases.append(lease)
            closingLine = line
        }
    }

    private mutating func endStatement() {
        defer { words = [] }
        let keyword = words.first?.lowercased()
        if keyword == "include" { list.inclusions.append(firstLine) }
        if keyword == "range" || keyword == "range6" {
            let ends = words.dropFirst().filter { !["dynamic-bootp", "temporary"].contains($0) }
            if let pool = DHCPPool(ends: ends, line: firstLine) { list.pools.append(pool) }
        }
        guard host != nil, depth == 0 else { return }
        switch keyword {
        case "hardware": host?.macs += words.dropFirst(2)
        case "fixed-address", "fixed-address6": host?.addresses += words.dropFirst()
        case "ddns-hostname" where words.count == 2:
            host?.rename(to: words[1])
            hasDDNSName = true
        case "option" where words.count == 3 && words[1] == "host-name":
            if hasDDNSName { host?.otherNames.append(words[2]) } else { host?.rename(to: words[2]) }
        default: return
        }
        isRecognised = true
    }
}

extension StaticLease {
    fileprivate mutating func rename(to name: String) {
        otherNames += names
        names = [name]
        isNamedByLabel = false
    }
}
