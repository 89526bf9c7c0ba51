import Documents

/// The fields of a JSON or YAML object. Only the letters of a key count: "rrset_type" and "Type"
/// are both "type". Empty values and empty lists count as absent.
struct DocumentFields {
    private let nodes: [String: DocumentNode]

    init(_ entries: [DocumentEntry]) {
        let present = entries.lazy.filter {
            $0.node.value != .null && $0.node.value != .list([])
        }
        nodes = Dictionary(
            present.map { (Self.word($0.key), $0.node) }, uniquingKeysWith: { first, _ in first })
    }

    private static func word(_ key: String) -> String {
        let word = key.lowercased().filter(\.isLetter)
        return word.hasPrefix("rrset") ? String(word.dropFirst("rrset".count)) : word
    }

    /// The value of the first of these keys that is there.
    func node(_ keys: [String]) -> DocumentNode? {
        keys.lazy.compactMap { nodes[$0] }.first
    }

    /// The value of the first of these keys that is present, if it is text.
    func text(_ keys: [String]) -> String? { node(keys)?.text }

    /// The number under the first of these keys that is present; some programs write 12 as 12.0.
    func number(_ keys: [String]) -> String? {
        text(keys).map { $0.hasSuffix(".0") ? String($0.dropLast(2)) : $0 }
    }

    /// The names of the record's device under keys that can mean nothing else.
    var hostNames: [String] { ["dnsname", "fqdn", "host", "hostname"].compactMap { text([$0]) } }

    /// The descriptions of the record's device.
    var notes: [String] {
        [
            "comment", "comments", "description", "descr", "note", "notes", "remark", "remarks",
            "location", "room",
        ]
        .compactMap(filled)
    }

    /// The MAC addresses of the record's device, as they are written.
    var macs: [String] {
        ["hwaddress", "mac", "macaddress", "hwaddr"].compactMap(filled)
    }

    /// The text under a key, unless it is empty or a filler such as "n/a".
    private func filled(_ key: String) -> String? {
        text([key]).flatMap { CellText.isBlank($0, isUsed: true) ? nil : $0 }
    }

    /// The record is switched off.
    var isDisabled: Bool {
        text(["disabled", "isdisabled"]).flatMap { Bool(listed: $0) } == true
            || text(["enabled"]).flatMap { Bool(listed: $0) } == false
    }
}

extension Bool {
    /// Reads true, yes or 1, and their opposites, as lists of records have them.
    init?(listed text: String) {
        switch text {
        case "1": self = true
        case "0": self = false
        default: self.init(written: text)
        }
    }
}
