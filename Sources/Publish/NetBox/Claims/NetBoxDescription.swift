import ForeignInventory

/// How NetBox stores the description field of a claimed address: unaltered, up to a length limit.
enum NetBoxDescription: ClaimDescription {
    typealias Field = NetBoxField

    static let limit = 200

    static func stored(_ text: String) -> String { text }

    static func comparable(_ text: String) -> String { text }
}
