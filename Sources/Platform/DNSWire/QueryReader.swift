/// A DNS request, as far as it could be parsed.
package struct Query: Equatable, Sendable, BitwiseCopyable {
    /// The header as sent.
    package let header: Header
    /// Octets of the question section, which starts after the header: the name as sent, type and
    /// class. 0 if there is none.
    package let questionOctets: Int
    /// Octets of the question's name, the root's zero included: 1...255.
    package var nameOctets: Int { questionOctets - 4 }
    /// The type asked for.
    package let type: UInt16
    /// The class asked for, 1 for IN.
    package let recordClass: UInt16
    /// The OPT record, if there was one.
    package let edns: EDNS?
    /// Where a TSIG record begins, if there is one; the signature is not verified yet.
    package let signatureOffset: Int?
}

/// What to do with a message from the network.
package enum InboundMessage: Equatable, Sendable, BitwiseCopyable {
    /// Send nothing: the message is too short to answer, or an answer itself. Answers to answers
    /// would make a loop.
    case drop
    /// Answer with this code, with the question if it could be read, and with an OPT record if the
    /// request had one, whatever else is wrong (RFC 6891 section 6.1.1).
    case reject(Query, ResponseCode)
    /// No question, but the client wants a cookie (RFC 7873 section 5.4).
    case cookieRequest(Query)
    /// A valid query, to be answered.
    case query(Query)
}

/// Reads requests (RFC 1035 section 4, RFC 6891, RFC 9619). Every octet is bounds-checked,
/// compression pointers are not followed, nothing is allocated, and the work is at most
/// proportional to the message.
package enum QueryReader {
    /// Reads one message. `name` has room for 255 octets, and the caller can reuse it for every
    /// message. For a query, its first `nameOctets` octets receive the question's name in canonical
    /// form.
    package static func read(
        _ message: Span<UInt8>, name: inout MutableSpan<UInt8>
    ) -> InboundMessage {
        guard let header = Header(message), !header.flags.contains(.response) else { return .drop }
        guard header.questionCount == 1,
            let nameEnd = QuestionName.read(from: message, at: Header.sizeOctets, into: &name),
            nameEnd + 4 <= message.count
        else { return withoutQuestion(message, header) }
        let records = records(of: message, from: nameEnd + 4, header: header)
        let query = Query(
            header: header,
            questionOctets: nameEnd + 4 - Header.sizeOctets,
            type: message.number16(at: nameEnd),
            recordClass: message.number16(at: nameEnd + 2),
            edns: records.edns,
            signatureOffset: records.signatureOffset)
        if let code = objection(to: records, of: header) { return .reject(query, code) }
        return .query(query)
    }

    /// Reads a message with several questions, an unreadable one, or none. Only the last is valid,
    /// and only if the client wants a cookie.
    private static func withoutQuestion(
        _ message: Span<UInt8>, _ header: Header
    ) -> InboundMessage {
        var records = Records(isBroken: true)
        if let start = endOfQuestions(message, count: Int(header.questionCount)) {
            records = Self.records(of: message, from: start, header: header)
        }
        let query = Query(
            header: header, questionOctets: 0, type: 0, recordClass: 0, edns: records.edns,
            signatureOffset: records.signatureOffset)
        if let code = objection(to: records, of: header) { return .reject(query, code) }
        guard header.questionCount == 0, header.answerCount == 0, header.authorityCount == 0,
            records.edns?.options.cookie != nil
        else { return .reject(query, .formatError) }
        return .cookieRequest(query)
    }

    /// The error in the rest of the message, beside the question; `nil` if there is none.
    @inline(__always)
    private static func objection(to records: Records, of header: Header) -> ResponseCode? {
        let isQuery = header.flags.opcode == 0
        if records.isBroken {
            return isQuery || header.flags.opcode == UpdateMessage.opcode
                ? .formatError : .notImplemented
        }
        if let edns = records.edns, edns.version > 0 { return .badVersion }
        if isQuery { return nil }
        // The handler of updates checks their signatures before this answer is sent.
        return header.flags.opcode == UpdateMessage.opcode ? .refused : .notImplemented
    }

    /// The offset after the questions, whose names are not checked; `nil` if they run beyond the
    /// end.
    private static func endOfQuestions(_ message: Span<UInt8>, count: Int) -> Int? {
        var offset = Header.sizeOctets
        for _ in 0..<count {
            guard let end = Record.end(ofName: message, at: offset), end + 4 <= message.count
            else { return nil }
            offset = end + 4
        }
        return offset
    }

    /// The OPT and TSIG records found after the question section.
    private struct Records {
        var edns: EDNS?
        var signatureOffset: Int?
        /// Whether the records are malformed or octets are left over. `edns` and `signatureOffset`
        /// still hold what was found.
        var isBroken = false
    }

    /// Reads the records after the questions, up to the first that cannot be read.
    private static func records(
        of message: Span<UInt8>, from start: Int, header: Header
    ) -> Records {
        var found = Records()
        var offset = start
        let others = Int(header.answerCount) + Int(header.authorityCount)
        for index in 0..<(others + Int(header.additionalCount)) {
            // A signature covers everything before it, so nothing may follow it (RFC 8945 section
            // 5.1).
            if found.signatureOffset != nil { found.isBroken = true }
            guard let record = Record(message, at: offset) else {
                found.isBroken = true
                return found
            }
            switch record.type {
            case RecordTypeNumber.opt:
                let options = EDNSOptions(message, from: record.dataStart, to: record.end)
                if index < others || found.edns != nil || !record.isOwnedByRoot || options == nil {
                    found.isBroken = true
                }
                found.edns = found.edns ?? edns(of: record, options ?? EDNSOptions())
            case RecordTypeNumber.tsig:
                if index < others { found.isBroken = true }
                found.signatureOffset = offset
            default:
                break
            }
            offset = record.end
        }
        if offset != message.count { found.isBroken = true }
        return found
    }

    private static func edns(of record: Record, _ options: EDNSOptions) -> EDNS {
        var edns = EDNS(
            payloadOctets: record.recordClass,
            version: UInt8(truncatingIfNeeded: record.ttl >> 16),
            wantsSignatures: record.ttl & 0x8000 != 0)
        edns.options = options
        return edns
    }
}

/// The fixed parts of a record and where it ends.
struct Record: BitwiseCopyable {
    let isOwnedByRoot: Bool
    let type: UInt16
    let recordClass: UInt16
    let ttl: UInt32
    let dataStart: Int
    let end: Int

    /// `nil` if the record runs beyond the end of the message or its owner is not a valid name.
    init?(_ message: Span<UInt8>, at start: Int) {
        guard let fixed = Self.end(ofName: message, at: start), fixed + 10 <= message.count else {
            return nil
        }
        isOwnedByRoot = fixed == start + 1
        type = message.number16(at: fixed)
        recordClass = message.number16(at: fixed + 2)
        ttl =
            UInt32(message.number16(at: fixed + 4)) << 16 | UInt32(message.number16(at: fixed + 6))
        dataStart = fixed + 10
        end = dataStart + Int(message.number16(at: fixed + 8))
        guard end <= message.count else { return nil }
    }

    /// The offset after a name, which may end in a compression pointer. The pointer is not
    /// followed.
    static func end(ofName message: Span<UInt8>, at start: Int) -> Int? {
        var offset = start
        while offset < message.count, offset - start < QuestionName.maximumOctets {
            switch message[offset] {
            case 0:
                return offset + 1
            case 1...0x3F:
                offset += 1 + Int(message[offset])
            case 0xC0...:
                return offset + 2 <= message.count ? offset + 2 : nil
            default:
                return nil
            }
        }
        return nil
    }
}
