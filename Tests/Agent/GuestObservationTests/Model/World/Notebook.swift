import Inventory

/// What the operator has made, in the words of pipam's answers.
struct Notebook: Equatable {
    /// "nas.home.example. A" has "192.168.1.20", or "guest 100" has "alias www".
    struct Line: Hashable, CustomStringConvertible {
        let subject: String
        let value: String

        init(_ subject: String, _ value: String) {
            self.subject = subject
            self.value = value
        }

        var description: String { "\(subject) \(value)" }
        var isRecord: Bool { owner.hasSuffix(".") }
        /// The first word of the subject.
        var owner: String { String(subject.prefix { $0 != " " }) }
    }

    var lines: Set<Line> = []

    /// The values of a subject that begin with a word, without it.
    func values(of subject: String, _ word: String? = nil) -> [String] {
        let start = word.map { "\($0) " } ?? ""
        return lines.filter { $0.subject == subject && $0.value.hasPrefix(start) }
            .map { String($0.value.dropFirst(start.count)) }.sorted()
    }

    /// The addresses that have entries.
    var entries: [IPAddress] {
        lines.filter { $0.value == "kept" }
            .compactMap { IPAddress(String($0.subject.dropFirst("entry ".count))) }.sorted()
    }

    /// The domain of the home's network.
    var domain: String { values(of: "network lan", "domain").first ?? "" }

    /// `nil` while the address's network has no domain.
    func domain(of address: IPAddress) -> String? {
        guard !address.isInRack else { return Rack.domain }
        let prefix = "prefix 192.168.\(address.octets[2]).0/24"
        return lines.first { $0.value == prefix }.flatMap { values(of: $0.subject, "domain").first }
    }

    /// Whether an entry, a record or a claim has the address.
    func mentions(_ address: IPAddress) -> Bool {
        let text = "\(address)"
        return lines.contains { $0.value == text || $0.subject == "entry \(text)" }
    }

    /// Whether a record of the operator's answers for the name.
    func covers(_ name: String) -> Bool {
        lines.contains { $0.subject == "\(name) A" || $0.subject == "\(name) CNAME" }
    }
}
