import Inventory

/// A record as people type it. The words may be a line of a zone file, with TTL and class before
/// the type, and an address needs no type.
struct TypedRecord {
    private(set) var name: String
    private(set) var type: String
    private(set) var data: [String]
    /// The TTL that was given before the type; `nil` without one.
    private(set) var ttl: TimeSpan?

    /// The record types that are recognised even when they are not the second argument.
    private static let types: Set<String> = [
        "A", "AAAA", "CAA", "CNAME", "DNAME", "DS", "HTTPS", "MX", "NAPTR", "NS", "PTR", "SPF",
        "SRV", "SSHFP", "SVCB", "TLSA", "TXT",
    ]

    init(name: String, type: String, data: [String]) {
        self.name = name
        self.type = type
        self.data = data
        parseLine()
        let address = IPAddress(self.type).map { $0.isIPv4 ? "A" : "AAAA" }
        if Self.isType(name), address == nil, !data.isEmpty, type.contains(".") {
            // "A www.example.com 192.0.2.1"
            self.name = type
            self.type = name
        } else if let address, self.data.allSatisfy({ $0.uppercased() == address }) {
            // "www.example.com 192.0.2.1", perhaps with the type at the end
            (self.type, self.data) = (address, [self.type])
        }
    }

    /// Reads TTL, class and type as in "www.example.com. 3600 IN A 192.0.2.1".
    private mutating func parseLine() {
        let words = [type] + data
        guard let place = words.prefix(3).firstIndex(where: Self.isType), place > 0 else { return }
        let head = words[..<place].filter { $0.uppercased() != "IN" }
        let times = head.compactMap { TimeSpan(argument: $0) }
        guard times.count == head.count, times.count < 2 else { return }
        ttl = times.first
        type = words[place]
        data = Array(words[(place + 1)...])
    }

    private static func isType(_ word: String) -> Bool { types.contains(word.uppercased()) }
}
