import CSystemCalls
import DNSWire
import Inventory

/// The parts of a name server's answer that a diagnosis needs.
struct DNSReply: Hashable, Sendable {
    /// The response codes that a diagnosis distinguishes (RFC 1035 section 4.1.1).
    enum Code {
        static let noError: UInt8 = 0
        static let serverFailure: UInt8 = 2
        static let nameError: UInt8 = 3
        static let refused: UInt8 = 5
    }

    struct Record: Hashable, Sendable {
        /// In lower case, without the dot at the end.
        let owner: String
        let type: UInt16
        let ttlSeconds: UInt32
        /// The address, the first name, or the first string; empty for other types.
        let data: String
        /// The name in a PTR record, in the case that the server gave it.
        var spelling: String?
    }

    let code: UInt8
    /// The server has the data itself (AA).
    let isAuthoritative: Bool
    let answers: [Record]
    let authorities: [Record]
    /// The codes of extended errors (RFC 8914 section 4).
    let explanations: [UInt16]

    /// Reads a message; `nil` if it does not answer the query with this id, or breaks the format.
    init?(_ octets: [UInt8], id: UInt16) {
        guard let message = try? ServerMessage(octets.span, forDisplay: true),
            message.header.id == id
        else { return nil }
        code = UInt8(message.code & 0xF)
        isAuthoritative = message.header.flags.contains(.authoritative)
        answers = message.answers.compactMap(Record.init)
        authorities = message.authorities.compactMap(Record.init)
        explanations = message.extendedErrors
        guard answers.count == message.answers.count, authorities.count == message.authorities.count
        else { return nil }
    }

    /// The data of all answers of a type.
    func data(of type: DNSQuestion.RecordType) -> [String] {
        answers.filter { $0.type == type.rawValue }.map(\.data)
    }

    /// The SOA records among answers and authorities.
    var soaRecords: [Record] {
        (answers + authorities).filter { $0.type == DNSQuestion.RecordType.soa.rawValue }
    }
}

extension DNSReply.Record {
    /// `nil` if the data does not fit the type.
    fileprivate init?(_ record: WireRecord) {
        let octets = record.data
        var spelling: String?
        let data: String?
        switch DNSQuestion.RecordType(rawValue: record.type) {
        case .a where octets.count == 4, .aaaa where octets.count == 16:
            data = IPAddress(octets: octets[...])?.description
        case .a, .aaaa: data = nil
        case .ptr:
            spelling = Self.name(in: octets)
            data = spelling?.lowercased()
        case .cname, .soa: data = Self.name(in: octets)?.lowercased()
        case .mx: data = Self.name(in: octets, at: 2)?.lowercased()
        case .txt:
            data = String(
                decoding: octets.dropFirst().prefix(Int(octets.first ?? 0)), as: UTF8.self)
        case nil: data = ""
        }
        guard let data, let owner = Self.name(in: record.owner) else { return nil }
        self.init(
            owner: owner, type: record.type, ttlSeconds: record.ttlSeconds, data: data,
            spelling: spelling)
    }

    /// A name as a zone file would have it, with escapes, which the C library writes.
    private static func name(in wire: [UInt8], at offset: Int = 0) -> String? {
        var text = [UInt8](repeating: 0, count: 1025)
        guard pipam_dns_name(wire, wire.count, offset, &text, text.count) >= 0 else { return nil }
        return String(decoding: text.prefix { $0 != 0 }, as: UTF8.self)
    }
}
