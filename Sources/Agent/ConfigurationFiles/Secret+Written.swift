package import Inventory

extension Secret {
    /// The longest secret that is accepted, in octets.
    package static let maximumOctets = 4_096

    /// Reads a secret without the white space at either end that an editor leaves in a file.
    package init?(written text: some StringProtocol, isPassword: Bool = false) {
        let isBlank: (UInt8) -> Bool = { $0 == 0x20 || (0x09...0x0D).contains($0) }
        let octets = text.utf8.drop(while: isBlank).reversed().drop(while: isBlank).reversed()
        guard octets.count <= Self.maximumOctets else { return nil }
        let text = String(decoding: octets, as: UTF8.self)
        if isPassword { self.init(password: text) } else { self.init(text) }
    }
}
