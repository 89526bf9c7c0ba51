/// Markdown without a table, whose hosts stand among prose and shell commands.
struct MarkdownNotes {
    /// The blocks that are CSV or aligned text.
    private(set) var tables: [DelimitedText] = []
    /// The lines that are meant as those of a hosts file.
    private(set) var hostLines: [(line: Int, text: String)] = []

    /// The languages of blocks with commands.
    private static let shells = ["sh", "bash", "zsh", "shell", "console", "powershell", "cmd"]
    /// The commands and imperatives that are usually followed by an address.
    private static let commands = [
        "ping", "ping6", "ssh", "dig", "nslookup", "curl", "wget", "telnet", "nmap", "traceroute",
        "tracert", "mtr", "nc", "arping", "whois", "scp", "showmount", "see", "open", "visit",
    ]

    /// The words that go on a sentence which begins with an address.
    private static let verbs = [
        "is", "was", "has", "had", "will", "should", "must", "can", "and", "or", "to", "ist", "war",
    ]

    /// How many lines are searched for a sentence that shows prose.
    private static let sampleLimit = 200

    /// Splits the lines at their fences. `nil` for CSV, whose cells may have fences, and for a list
    /// with neither a fence nor a sentence about its columns.
    init?(_ lines: [String]) {
        let fences = lines.indices.filter { Self.isFence(lines[$0]) }
        if let first = fences.first {
            guard Self.table(in: lines[..<first], isProse: true) == nil else { return nil }
        } else {
            let hasSentence = lines.prefix(Self.sampleLimit).contains {
                !HostsLine.isComment($0) && DelimitedText.header($0)?.isSentence == true
            }
            guard hasSentence, DelimitedText(lines) == nil else { return nil }
        }
        for (count, (fence, end)) in zip([-1] + fences, fences + [lines.count]).enumerated() {
            let block = lines[(fence + 1)..<end]
            let isProse = count.isMultiple(of: 2)
            let language = isProse ? "" : lines[fence].filter(\.isLetter).lowercased()
            let isShell = Self.shells.contains(language)
            if !isShell, let table = Self.table(in: block, isProse: isProse) {
                tables.append(table)
                continue
            }
            let isList = !isProse && !isShell && Self.isList(block)
            for (index, text) in zip(block.indices, block) {
                guard Self.isHost(text, inProse: isProse, inList: isList) else { continue }
                hostLines.append((index + 1, text))
            }
        }
    }

    /// Whether the line opens or closes a code block, unlike a row of tildes below a heading.
    static func isFence(_ line: String) -> Bool {
        let text = line.drop { $0 == " " }
        if text.hasPrefix("```") { return !text.drop { $0 == "`" }.contains("`") }
        return text.hasPrefix("~~~") && !text.dropFirst(4).contains("~")
    }

    /// The table that the lines are. In prose, a sentence with commas around an address is none.
    private static func table(in block: ArraySlice<String>, isProse: Bool) -> DelimitedText? {
        let lines = Array(block)
        let firstLine = block.startIndex + 1
        guard
            let text = DelimitedText(lines, firstLine: firstLine)
                ?? DelimitedText(aligned: lines, firstLine: firstLine)
        else { return nil }
        let filled = text.rows.filter { !$0.cells.isEmpty }
        let rows = filled.count { $0.cells.count > 1 && $0.address != nil }
        let header = filled.first {
            ColumnTitle.isHeader($0.cells) && !$0.cells.contains(where: ColumnTitle.isSentence)
        }
        guard let header else {
            return !isProse && rows > 0 || rows > 1 && 2 * rows > filled.count ? text : nil
        }
        let hasRows = rows > 0 || !isProse && filled.count { $0.cells.count > 1 } > 1
        // The first row may have a cell with a code block.
        return hasRows || text.openQuoteLine == header.line + 1 ? text : nil
    }

    /// Whether most lines of a code block are hosts, so that their names may also stand first.
    private static func isList(_ block: ArraySlice<String>) -> Bool {
        let lines = block.filter { $0.contains(where: \.isLetter) && !HostsLine.isComment($0) }
        let hosts = lines.count {
            HostsLine.beginsWithAddress($0) || HostsLine($0, number: 0).map(isDevice) == true
        }
        return 2 * hosts > lines.count
    }

    /// Whether a line is a host rather than a sentence or command with an address.
    private static func isHost(_ text: String, inProse: Bool, inList: Bool) -> Bool {
        guard let line = HostsLine(text, number: 0) else { return false }
        var words = text.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace).map(String.init)
        let isItem = words.first.map(isBullet) == true
        if isItem { words.removeFirst() }
        words.removeAll { $0 == line.host.mac }
        let after = words.drop { !$0.contains(line.address) }.dropFirst()
        let isLabelled = after.first.map { HostsLine.isDash($0) || $0.hasPrefix("(") } ?? false
        guard words.first == line.address else {
            guard isDevice(line) else { return false }
            guard inProse else { return inList }
            let before = text.split(separator: line.address).first ?? ""
            let isSetOff =
                before.hasSuffix("  ") || before.hasSuffix("\t") || !line.host.mac.isEmpty
                || isItem && before.last { !" *`".contains($0) }.map(":-–=".contains) == true
            return after.isEmpty || isLabelled || isSetOff && !verbs.contains(after.first ?? "")
        }
        let isSentence = after.count > 1 && verbs.contains(words[1])
        let isPlain = after.count < 4 && words.last?.hasSuffix(".") == false
        return line.isUnmistakable || !isSentence && (!inProse || isLabelled || isPlain)
    }

    /// Whether the word begins an item of a list, as "-" and "1." do.
    private static func isBullet(_ word: String) -> Bool {
        ["-", "*", "+"].contains(word)
            || word.count > 1 && [".", ")"].contains(word.drop(while: \.isNumber))
    }

    /// Whether the word before the address is neither a command nor a setting.
    private static func isDevice(_ line: HostsLine) -> Bool {
        !commands.contains(line.host.names.first?.lowercased() ?? "")
            && !UnknownSettings.isKeyword(naming: line.host)
    }
}
