/// A query to a name server.
struct DNSQuestion: Hashable, Sendable {
    /// Types of records, by their numbers (RFC 1035 section 3.2.2, RFC 3596).
    enum RecordType: UInt16, Sendable {
        case a = 1
        case cname = 5
        case soa = 6
        case ptr = 12
        case mx = 15
        case txt = 16
        case aaaa = 28
    }

    /// The name to ask for, with or without the dot at the end.
    let name: String
    let type: RecordType
    /// Whether a validating resolver is to return data that fails validation too (CD, RFC 4035
    /// section 3.2.2).
    var isUnchecked = false
    /// Whether the query is about the server itself: class CH.
    var isChaos = false

    /// A query for the version of a resolver.
    static let version = DNSQuestion(name: "version.bind", type: .txt, isChaos: true)

    /// The largest UDP answer that the query allows; it passes any network without fragmentation.
    static let payloadOctets: UInt16 = 1232
    private static let maximumLabelOctets = 63

    /// The query as a message with this id, and with EDNS, so that the server can explain errors
    /// (RFC 8914); `nil` if the name is not valid.
    func message(id: UInt16) -> [UInt8]? {
        let flags: UInt16 = 0x0100 | (isUnchecked ? 0x0010 : 0)
        var octets = [id, flags, 1, 0, 0, 1].flatMap(Self.octets)
        for label in name.split(separator: ".") {
            guard label.utf8.count <= Self.maximumLabelOctets else { return nil }
            octets.append(UInt8(label.utf8.count))
            octets += label.utf8
        }
        octets.append(0)
        octets += Self.octets(type.rawValue) + Self.octets(isChaos ? 3 : 1)
        octets += [0] + [41, Self.payloadOctets, 0, 0, 0].flatMap(Self.octets)
        return octets
    }

    private static func octets(_ number: UInt16) -> [UInt8] {
        [UInt8(number >> 8), UInt8(truncatingIfNeeded: number)]
    }
}
