import Inventory
import Records

/// Record types by the mnemonics that PowerDNS shows. We write few of them, but have to tell all
/// apart, since a CNAME excludes every other type.
enum RecordTypeNames {
    /// PowerDNS's own types, which the IANA registry does not have.
    private static let own: [String: UInt16] = ["ALIAS": 65_401, "LUA": 65_402]
    /// For mnemonics that are not known here. The number is reserved (RFC 6895 section 3.1).
    private static let unknown = RecordType(rawValue: 65_535)
    /// The length of the longest text that is accepted as a type mnemonic.
    private static let maximumOctets = 32

    /// The type of a mnemonic or of `TYPE123` (RFC 3597 section 5).
    static func type(_ text: String) -> RecordType {
        switch text {
        case "A": return .a
        case "AAAA": return .aaaa
        case "PTR": return .ptr
        default: break
        }
        let word = text.uppercased()
        return RecordType(mnemonic: word) ?? own[word].map { RecordType(rawValue: $0) } ?? unknown
    }

    /// The mnemonic of a type that has a name only at the server, such as LUA; `nil` for others,
    /// and for text that is no mnemonic.
    static func ownName(_ text: String) -> String? {
        let word = text.uppercased()
        guard !RecordType.isMnemonic(word), (1...maximumOctets).contains(word.utf8.count),
            word.utf8.allSatisfy({ $0.isLetterOrDigit || $0 == UInt8(ascii: "-") })
        else { return nil }
        return word
    }
}
