import ForeignInventory

/// The description of a claim's address at NetBox, which stores texts as they are.
enum NetBoxDescription: ClaimDescription {
    typealias Field = NetBoxField

    static let limit = 200

    static func stored(_ text: String) -> String { text }

    static func comparable(_ text: String) -> String { text }
}
