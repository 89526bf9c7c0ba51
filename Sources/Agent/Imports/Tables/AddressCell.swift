import Inventory

/// The addresses of hosts in a cell, however people write them.
struct AddressCell {
    /// The host addresses in the cell; empty for a heading, a network or a range.
    private(set) var hosts: [IPAddress] = []
    /// The cell is nothing but a mistyped address.
    private(set) var isMistyped = false
    /// Other words in the cell that look like addresses, but are not taken as the host's.
    private(set) var skipped: [String] = []
    /// The words that are no addresses, such as "eth0:".
    private(set) var remarks: [String] = []

    init(_ cell: String) {
        if let address = IPAddress(cell) {
            hosts = [address]
            return
        }
        let words = cell.split { $0 == "," || $0 == ";" || $0.isWhitespace }.map(String.init)
        let isRange = zip(words, words.dropFirst()).contains {
            WrittenRange.joiners.contains($0)
                && !$1.prefix { $0 != ":" }.contains { !$0.isHexDigit && $0 != "." }
        }
        guard !isRange else { return }
        // "eth0: 10.0.0.5" and "DHCP (10.0.0.5)" have a host, "behind 10.0.0.5" has none.
        var isExpected = true
        var isRemark = false
        for word in words {
            isRemark = isRemark || word.hasPrefix("(") && !hosts.isEmpty
            // In "10.0.0.5 / .6", the second address begins as the first.
            let start = word.hasPrefix(".") ? hosts.last?.octets.dropLast() ?? [] : []
            let host = Self.host(
                start.map { "\($0)" }.joined(separator: ".") + word.filter { !"()".contains($0) })
            if let host, !isRemark, isExpected || word.hasPrefix("(") {
                hosts.append(host)
            } else if Self.looksLikeAddress(word) || Self.firstAddress(in: word) != nil {
                skipped.append(word)
            } else if CellText.hasContent(word) {
                remarks.append(word)
            }
            isExpected = !hosts.isEmpty || word.hasSuffix(":") || !word.contains(where: \.isLetter)
            isRemark = isRemark && !word.hasSuffix(")")
        }
        isMistyped =
            words.count == 1 && hosts.isEmpty && Self.looksLikeAddress(cell)
            && InterfaceAddress(cell) == nil && !cell.contains("..")
    }

    static func isHost(_ cell: String) -> Bool {
        hasSeparator(cell) && !AddressCell(cell).hosts.isEmpty
    }

    /// Whether the text has a dot or colon: a quick test that rules out most texts as addresses.
    private static func hasSeparator(_ text: String) -> Bool {
        text.utf8.contains { $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: ":") }
    }

    static func isNetwork(_ cell: String) -> Bool { InterfaceAddress(cell)?.isEdge == true }

    /// Whether the text is one address, and nothing else.
    static func isBare(_ text: String) -> Bool {
        looksLikeAddress(text) && !text.contains(where: \.isWhitespace) && host(text) != nil
    }

    /// Whether the word was meant as an address or a network, even if it is mistyped.
    static func looksLikeAddress(_ word: String) -> Bool {
        let start = word.prefix { $0 != "/" && $0 != "%" }
        return start.allSatisfy { $0.isHexDigit || $0 == ":" }
            && start.count(where: { $0 == ":" }) > 1 && MACAddress(word) == nil
            || start.allSatisfy { $0.isNumber || $0 == "." }
                && start.count(where: { $0 == "." }) > 1
    }

    /// The first IP address within any text, IPv4 before IPv6.
    static func firstAddress(in text: String) -> String? {
        guard hasSeparator(text) else { return nil }
        if IPv4Address(text) != nil { return text }
        let dot = UInt8(ascii: ".")
        let colon = UInt8(ascii: ":")
        let isDigit = { (octet: UInt8) in octet &- UInt8(ascii: "0") < 10 }
        for run in text.utf8.split(whereSeparator: { !isDigit($0) && $0 != dot }) {
            let numbers = run.split(separator: dot).prefix(4).compactMap { String($0) }
            if let address = plain(numbers.joined(separator: ".")) { return "\(address)" }
        }
        guard text.utf8.contains(colon) else { return nil }
        return text.split { !$0.isHexDigit && $0 != ":" }.lazy
            .filter { $0.utf8.contains(where: isDigit) }
            .compactMap { IPAddress($0) ?? IPAddress($0.dropLast()) }.first?.description
    }

    /// Reads "10.0.0.5", "10.0.0.5/24", "10.0.0.5:8080", "https://10.0.0.5/" and "fe80::1%lo0".
    private static func host(_ word: String) -> IPAddress? {
        if let address = plain(word.prefix { $0 != "%" }) { return address }
        if let prefixed = InterfaceAddress(word) { return prefixed.isEdge ? nil : prefixed.address }
        if let host = CellText.host(ofURL: word) { return plain(host) }
        return word.contains(":") ? plain(word.prefix { $0 != ":" }) : nil
    }

    /// Parses an IP address, ignoring leading zeros: people write 192.168.001.010 so that a
    /// spreadsheet sorts it.
    private static func plain(_ text: some StringProtocol) -> IPAddress? {
        if let address = IPAddress(text) { return address }
        let numbers = text.split(separator: ".", omittingEmptySubsequences: false).map { UInt8($0) }
        guard numbers.count == 4, !numbers.contains(nil) else { return nil }
        return IPAddress(octets: numbers.compactMap(\.self))
    }
}
