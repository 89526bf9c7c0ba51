import Inventory

/// Heuristics that classify and clean up the text of cells in imported lists.
enum CellText {
    private static let blanks: Set = ["", "-", "--", "---", "–", "—", "/", "n/a", "null", "..."]
    private static let freeWords: Set = [
        "?", "none", "free", "frei", "unused", "available", "unassigned",
    ]
    private static let usedStates: Set = [
        "used", "active", "reserved", "offline", "online", "deprecated", "static", "in use",
        "assigned", "allocated", "belegt", "reserviert", "aktiv",
    ]
    /// Values such as "yes" and "no", which are never taken for a device's name.
    private static let answers: Set = ["yes", "no", "ja", "nein", "true", "false", "x", "dhcp"]
    private static let yesAndNo: Set = [
        "yes", "no", "y", "n", "ja", "nein", "oui", "non", "true", "false", "wahr", "falsch", "on",
        "off", "enabled", "disabled",
    ]
    private static let errorWords: Set = [
        "NULL", "NUM", "REF", "VALUE", "SPILL", "CALC", "ERROR", "ZAHL", "BEZUG", "WERT",
    ]
    /// The most words in a device's name. Longer texts count as sentences.
    private static let nameWordLimit = 4

    /// Whether the cell is a formula error of an English or German spreadsheet, such as "#REF!".
    static func isError(_ cell: String) -> Bool {
        guard cell.hasPrefix("#") else { return false }
        let word = cell.dropFirst().dropLast()
        return ["#N/A", "#NV", "#DIV/0!", "#NAME?"].contains(cell)
            || cell.hasSuffix("!") && errorWords.contains(String(word))
    }

    /// Whether a word was meant as a MAC address, even if it is mistyped.
    static func looksLikeMAC(_ word: String) -> Bool {
        let groups = word.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
        return (5...7).contains(groups.count) && groups.allSatisfy { (1...4).contains($0.count) }
            && groups.count(where: { $0.count == 2 }) >= groups.count - 1 && !word.hasPrefix("id:")
    }

    /// Whether the cell is empty, a filler such as "n/a", or says that the address is free.
    ///
    /// - Parameter isUsed: the row's status says otherwise.
    static func isBlank(_ cell: String, isUsed: Bool = false) -> Bool {
        let text = cell.lowercased()
        return blanks.contains(text) || isError(cell)
            || !isUsed
                && (isStruckOut(cell) || freeWords.contains(text.filter { !"()".contains($0) }))
    }

    /// Whether the cell is struck out, as Markdown writes that.
    static func isStruckOut(_ cell: String) -> Bool { cell.hasPrefix("~~") && cell.hasSuffix("~~") }

    /// Whether anything would be lost with the cell, unlike with a filler or a line of dashes.
    static func hasContent(_ cell: String) -> Bool {
        cell.contains { $0.isLetter || $0.isNumber } && (isStruckOut(cell) || !isBlank(cell))
    }

    /// Joins the distinct texts into one note.
    static func note(of texts: [String]) -> String {
        var seen: Set = [""]
        return texts.map(oneLine).filter { seen.insert($0).inserted }.joined(separator: "; ")
    }

    /// A link without the user and password that may stand before its host.
    static func withoutLogin(_ link: String) -> String {
        String(link.split(separator: "@").last ?? "")
    }

    /// Whether the cell says yes or no.
    static func isYesOrNo(_ cell: String) -> Bool { yesAndNo.contains(cell.lowercased()) }

    /// Whether a status cell says that the address is in use. A leading symbol is ignored.
    static func isUsed(_ cell: String) -> Bool {
        usedStates.contains(cell.lowercased().drop { !$0.isASCII || $0 == " " }.description)
    }

    /// A cell as one line, without the apostrophe that keeps a spreadsheet from taking it for a
    /// formula.
    static func oneLine(_ cell: String) -> String {
        let scalars = cell.unicodeScalars.map {
            $0.properties.generalCategory == .control || $0 == "\u{A0}" ? " " : $0
        }
        let text = String(String.UnicodeScalarView(scalars)).withoutBlanksAround
        return isGuarded(text) ? String(text.dropFirst()) : text
    }

    /// Whether the text begins with an apostrophe that escapes a spreadsheet formula, as in "'=1".
    static func isGuarded(_ text: String) -> Bool {
        text.hasPrefix("'") && text.first { $0 != "'" }.map("=+-@".contains) ?? false
    }

    /// Whether a word can be a name in a hosts file.
    static func isName(_ word: String) -> Bool {
        let isPlain = { (letter: Character) in letter.isLetter || letter.isNumber }
        return word.allSatisfy { isPlain($0) || "-_.*".contains($0) }
            && word.contains(where: isPlain) && !AddressCell.looksLikeAddress(word)
    }

    /// Whether the text is plausible as a device's name, unlike an address or a password.
    ///
    /// - Parameter isLikely: the column's title suggests names, so they may have punctuation.
    static func mayBeName(_ text: String, isLikely: Bool) -> Bool {
        guard text.contains(where: \.isLetter), MACAddress(text) == nil, !AddressCell.isHost(text),
            !answers.contains(text.lowercased())
        else { return false }
        if isLikely { return isName(text) || !looksLikePassword(text) }
        return !looksLikePassword(text) && text.split(separator: " ").count <= nameWordLimit
            && !isUsed(text) && isName(text.filter { !" ()'’".contains($0) })
    }

    /// Whether the text is like "x7Kp2mQ", "pa$$word" or "hello1!".
    static func looksLikePassword(_ text: String) -> Bool {
        guard text.allSatisfy({ $0.isLetter || $0.isNumber }) else {
            return !text.contains(where: " /".contains) && text.contains(where: \.isLetter)
                && (text.contains(where: "$%^".contains) || text.hasSuffix("!"))
        }
        return text != text.lowercased() && text != text.uppercased()
            && text.split(whereSeparator: \.isLetter).count > 1
    }

    /// The names in a cell that lists some; `nil` if it is a phrase, such as "Living room TV".
    ///
    /// - Parameter isList: blanks separate names even if they have no domain.
    static func names(in cell: String, isList: Bool) -> [String]? {
        if isName(cell) { return [cell] }
        // "gate / router" has two names, and "Router / Firewall" is a phrase.
        let lists = cell == cell.lowercased() ? cell.split(separator: " / ") : [cell[...]]
        let parts = lists.flatMap { $0.split(whereSeparator: ",;\n".contains) }.map { part in
            part.split(whereSeparator: \.isWhitespace).filter { $0 != "/" }
                .map { host(ofURL: String($0)) ?? String($0) }
        }
        let areNames = parts.allSatisfy { words in
            words.allSatisfy { isName($0) && (words.count == 1 || isList || $0.contains(".")) }
        }
        return areNames ? parts.flatMap(\.self) : nil
    }

    /// "nas.example" for "https://nas.example:5001/files"; `nil` for what is no such URL.
    static func host(ofURL text: String) -> String? {
        ["http://", "https://"].first { text.hasPrefix($0) }.map { scheme in
            String(text.dropFirst(scheme.count).prefix { $0 != "/" && $0 != ":" })
        }
    }

    /// Joins a name and a separately listed domain, as OPNsense and others have them. A domain
    /// without a dot is ignored, since it may be a Windows domain.
    static func wholeName(_ name: String, in domain: String) -> String {
        let domain = domain.hasSuffix(".") ? String(domain.dropLast()) : domain
        guard domain.contains("."), !name.hasSuffix("."), IPAddress(name) == nil,
            !".\(name)".lowercased().hasSuffix(".\(domain)".lowercased())
        else { return name }
        return ["", "@"].contains(name) ? "\(domain)." : "\(name).\(domain)."
    }
}
