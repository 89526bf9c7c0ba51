package import Inventory

// What the name of a zone implies about the queries for it.

extension DomainName {
    /// Top-level names that nobody can register on the Internet: by RFC 2606 section 2, RFC 6762
    /// section 3 and appendix G and RFC 9476, or by custom.
    private static let privateTopLevels: Set<String> = [
        "alt", "corp", "example", "home", "internal", "intranet", "invalid", "lan", "local",
        "localdomain", "localhost", "private", "test",
    ]

    /// Whether the name is a public TLD, so that serving it would hide other people's names.
    package var isPublicTopLevel: Bool {
        labelCount == 1 && !Self.privateTopLevels.contains(description.filter { $0 != "." })
    }

    /// Whether the name lies in "local.", which is resolved by mDNS (RFC 6762 section 3).
    package var isAskedByMulticast: Bool { labels.last?.elementsEqual("local".utf8) == true }

    /// Whether the first label is "*" (RFC 4592).
    package var isWildcard: Bool { wire[0] == 1 && wire[1] == UInt8(ascii: "*") }
}
