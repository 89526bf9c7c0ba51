import CSystemCalls
import Inventory

/// The parts of a name server's answer that a diagnosis needs. The C library decodes the names.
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

    private(set) var code: UInt8
    /// The server has the data itself (AA).
    let isAuthoritative: Bool
    private(set) var answers: [Record] = []
    private(set) var authorities: [Record] = []
    /// The codes of extended errors (RFC 8914 section 4).
    private(set) var explanations: [UInt16] = []

    private static let headerOctets = 12
    /// The record type OPT (EDNS).
    private static let optionRecord: UInt16 = 41
    /// The EDNS option code of an Extended DNS Error (RFC 8914).
    private static let explanationOption = 15

    /// Reads a message; `nil` if it does not answer the query with this id, or breaks the format.
    init?(_ message: [UInt8], id: UInt16) {
        let reader = Reader(message: message)
        guard message.count >= Self.headerOctets, reader.number(at: 0) == Int(id),
            message[2] & 0x80 != 0
        else { return nil }
        code = message[3] & 0xF
        isAuthoritative = message[2] & 0x04 != 0
        var offset = Self.headerOctets
        for _ in 0..<(reader.number(at: 4) ?? 0) {
            guard let (_, end) = reader.name(at: offset) else { return nil }
            offset = end + 4
        }
        let counts = [6, 8, 10].compactMap(reader.number)
        for (section, count) in counts.enumerated() {
            for _ in 0..<count {
                guard let next = read(reader, at: offset, section: section) else { return nil }
                offset = next
            }
        }
    }

    /// The data of all answers of a type.
    func data(of type: DNSQuestion.RecordType) -> [String] {
        answers.filter { $0.type == type.rawValue }.map(\.data)
    }

    /// The SOA records among answers and authorities.
    var soaRecords: [Record] {
        (answers + authorities).filter { $0.type == DNSQuestion.RecordType.soa.rawValue }
    }

    /// Reads a record and returns the offset after it.
    private mutating func read(_ reader: Reader, at offset: Int, section: Int) -> Int? {
        guard let (owner, start) = reader.name(at: offset), let type = reader.number(at: start),
            let high = reader.number(at: start + 4), let low = reader.number(at: start + 6),
            let octets = reader.number(at: start + 8)
        else { return nil }
        let data = start + 10
        let end = data + octets
        guard end <= reader.message.count else { return nil }
        if type == Int(Self.optionRecord) {
            explanations += reader.explanations(from: data, to: end)
        } else if section < 2 {
            guard let text = reader.data(of: type, from: data, to: end) else { return nil }
            let isPointer = type == Int(DNSQuestion.RecordType.ptr.rawValue)
            let record = Record(
                owner: owner, type: UInt16(type), ttlSeconds: UInt32(high << 16 | low), data: text,
                spelling: isPointer ? reader.spelling(at: data)?.text : nil)
            if section == 0 { answers.append(record) } else { authorities.append(record) }
        }
        return end
    }

    private struct Reader {
        let message: [UInt8]

        /// The big-endian 16-bit number at `offset`; `nil` if it is out of bounds.
        func number(at offset: Int) -> Int? {
            guard offset >= 0, offset + 2 <= message.count else { return nil }
            return Int(message[offset]) << 8 | Int(message[offset + 1])
        }

        /// A name in lower case, and the offset after it.
        func name(at offset: Int) -> (text: String, end: Int)? {
            spelling(at: offset).map { ($0.text.lowercased(), $0.end) }
        }

        /// A name as a zone file would have it, with escapes, and the offset after it.
        func spelling(at offset: Int) -> (text: String, end: Int)? {
            var text = [CChar](repeating: 0, count: 1025)
            let octets = pipam_dns_name(message, message.count, offset, &text, text.count)
            guard octets >= 0 else { return nil }
            let letters = text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }
            return (String(decoding: letters, as: UTF8.self), offset + Int(octets))
        }

        func data(of type: Int, from start: Int, to end: Int) -> String? {
            switch DNSQuestion.RecordType(rawValue: UInt16(type)) {
            case .a where end - start == 4, .aaaa where end - start == 16:
                IPAddress(octets: message[start..<end])?.description
            case .a, .aaaa: nil
            case .cname, .ptr, .soa: name(at: start)?.text
            case .mx: name(at: start + 2)?.text
            case .txt:
                String(
                    decoding: message[start..<end].dropFirst().prefix(
                        Int(message[start..<end].first ?? 0)),
                    as: UTF8.self)
            case nil: ""
            }
        }

        /// The Extended DNS Error codes in an OPT record's data.
        func explanations(from start: Int, to end: Int) -> [UInt16] {
            var found: [UInt16] = []
            var offset = start
            while let option = number(at: offset), let octets = number(at: offset + 2),
                offset + 4 + octets <= end
            {
                if option == DNSReply.explanationOption, octets >= 2,
                    let code = number(at: offset + 4)
                {
                    found.append(UInt16(code))
                }
                offset += 4 + octets
            }
            return found
        }
    }
}
