import Inventory

extension DocumentNode {
    /// The text; `nil` for any other kind of value.
    package var text: String? {
        if case .string(let text) = value { text } else { nil }
    }

    package var isTable: Bool {
        if case .table = value { true } else { false }
    }

    /// The text of a network in a list: the item itself, or its `cidr`.
    package var networkText: String? {
        text ?? (texts(ofKeys: ["cidr"]) ?? texts(ofKeys: ["cidr", "service_record"]))?.first
    }

    /// The texts of these keys, in this order; `nil` unless the table has exactly these keys.
    package func texts(ofKeys keys: [String]) -> [String]? {
        guard case .table(let entries) = value, entries.count == keys.count else { return nil }
        let texts = keys.compactMap { key in
            entries.first { $0.key.asciiLowercased == key }?.node.text
        }
        return texts.count == keys.count ? texts : nil
    }
}
