import Inventory

extension DocumentNode {
    /// The string value; `nil` for any other kind of value.
    package var text: String? {
        if case .string(let text) = value { text } else { nil }
    }

    package var isTable: Bool {
        if case .table = value { true } else { false }
    }

    /// The CIDR string of an item in a list of networks: the item itself, or its `cidr` key.
    package var networkText: String? {
        text ?? (texts(ofKeys: ["cidr"]) ?? texts(ofKeys: ["cidr", "service_record"]))?.first
    }

    /// The values of these keys, in this order; `nil` unless the table has exactly these keys.
    package func texts(ofKeys keys: [String]) -> [String]? {
        guard case .table(let entries) = value, entries.count == keys.count else { return nil }
        let texts = keys.compactMap { key in
            entries.first { $0.key.asciiLowercased == key }?.node.text
        }
        return texts.count == keys.count ? texts : nil
    }
}
