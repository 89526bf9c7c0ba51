package import ForeignInventory
import Inventory

/// The mark of an address at phpIPAM: whose it is, and what pipam wrote there last, such as
/// `pipam/CLUSTER/NUMBER/INCARNATION#a1b2c3dh4e5f60m...`. It stands in a custom field, or else in
/// `owner`.
///
/// The address is part of it, so that a copy that somebody makes of an object is distinguished from
/// ours. A `c` at the end says that pipam created the object.
package struct AddressMark: Hashable, Sendable {
    /// The names that the custom field may have: phpIPAM puts `custom_` before them since 1.4.
    static let fieldNames: Set<String> = ["pipam", "custom_pipam"]
    /// The longest mark, in characters; `owner` has room for it since 1.4.
    static let maximumLength = 128
    private static let start = "pipam/"
    private static let digestLength = 6

    /// The guest or claim that has the address.
    package let guest: GuestMark
    /// Digests of the values that pipam last wrote, keyed by field.
    package let written: [String: String]
    /// Whether pipam created the object. Marks of version 0.2.0 do not say so.
    package let isCreated: Bool
    /// The digest of the address that it was made for; `nil` if there was no room.
    private let address: String?

    init(_ guest: GuestMark, of address: IPAddress, written: [String: String], isCreated: Bool) {
        self.guest = guest
        self.isCreated = isCreated
        self.written = written
        self.address = PHPIPAMField.digest(address.description)
    }

    /// Creates the mark for a claim. It has no digest of the address, which phpIPAM may still have
    /// to choose, so only the cluster's state records that.
    init(claim: GuestMark, written: [String: String]) {
        guest = claim
        self.written = written
        isCreated = true
        address = nil
    }

    /// Parses a mark; `nil` if the text is not one.
    package init?(_ text: String) {
        guard text.hasPrefix(Self.start) else { return nil }
        let rest = text.dropFirst(Self.start.count)
        let end = rest.lastIndex(of: "#") ?? rest.endIndex
        guest = GuestMark(text: String(rest[..<end]))
        var digests: [Character: String] = [:]
        var left = rest[end...].dropFirst()
        while let letter = left.popFirst() {
            digests[letter] = String(left.prefix(Self.digestLength))
            left = left.dropFirst(Self.digestLength)
        }
        address = digests["a"]
        isCreated = digests["c"] != nil || guest.isClaim
        let fields = PHPIPAMField.allCases.map(\.rawValue) + [PHPIPAMDescription.field]
        written = fields.reduce(into: [:]) { written, field in
            written[field] = field.first.flatMap { digests[$0] }
        }
    }

    /// The text for phpIPAM. Digests that do not fit are left out; their fields count as people's.
    package var text: String {
        var text = Self.start + guest.text + "#"
        let digests =
            [("a", address)]
            + PHPIPAMField.allCases.map { (String($0.rawValue.prefix(1)), written[$0.rawValue]) }
        for (letter, digest) in digests {
            guard let digest, text.utf8.count <= Self.maximumLength - 1 - Self.digestLength else {
                continue
            }
            text += letter + digest
        }
        let origin = isCreated && !guest.isClaim ? "c" : ""
        let description = written[PHPIPAMDescription.field].map { "d" + $0 } ?? ""
        return [text + description + origin, text + origin]
            .first { $0.utf8.count <= Self.maximumLength } ?? text
    }

    /// Whether the mark was written for this address, and not copied from another.
    func isFor(_ address: IPAddress) -> Bool {
        self.address.map { $0 == PHPIPAMField.digest(address.description) } ?? true
    }
}
