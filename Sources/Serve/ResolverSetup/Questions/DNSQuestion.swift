import DNSWire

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

    /// The query as a message with this id, and with EDNS, so that the server can explain errors
    /// (RFC 8914); `nil` if the name is not valid.
    func message(id: UInt16) -> [UInt8]? {
        let labels = name.split(separator: ".").map(\.utf8)
        guard labels.allSatisfy({ $0.count <= QuestionName.maximumLabelOctets }) else { return nil }
        return RequestWriter(
            id: id,
            flags: isUnchecked ? [.recursionDesired, .checkingDisabled] : .recursionDesired,
            name: labels.flatMap { [UInt8($0.count)] + $0 } + [0], type: type.rawValue,
            recordClass: isChaos ? 3 : 1
        ).octets(with: EDNS(payloadOctets: Self.payloadOctets, wantsSignatures: false))
    }
}
