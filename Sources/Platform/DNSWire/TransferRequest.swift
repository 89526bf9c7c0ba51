/// Reads what a request for a zone transfer says beside its question (RFC 1995 section 3).
package enum TransferRequest {
    /// Whether a message asks for a zone transfer or may be signed, and so needs more than an
    /// answer to its question. It may be true of other messages too, but never misses one. It reads
    /// the octets directly, since it runs for every query.
    @inline(__always)
    package static func mayConcern(_ message: Span<UInt8>) -> Bool {
        guard message.count > Header.sizeOctets + 4 else { return false }
        // Of other opcodes, only an update with additional records.
        guard message[2] & 0xF8 == 0 else {
            return message[2] & 0xF8 == 0x28 && message.number16(at: 10) > 0
        }
        var offset = Header.sizeOctets
        while offset < message.count, message[offset] != 0 {
            offset += 1 + Int(message[offset])
        }
        let end = offset + 5
        guard end <= message.count else { return false }
        let type = message.number16(at: offset + 1)
        if type == RecordTypeNumber.axfr || type == RecordTypeNumber.ixfr { return true }
        switch message.number16(at: 10) {
        case 0:
            return false
        case 1:
            // The first record after the question, in whichever section: an OPT record is not a
            // signature, and if other records follow it the request is not understood.
            guard end + 2 < message.count else { return false }
            return message[end] != 0 || message.number16(at: end + 1) != RecordTypeNumber.opt
        default:
            return true
        }
    }

    /// The serial that the client has: that of the SOA record in the authority section of a request
    /// that `QueryReader` accepted. `nil` if there is no such record.
    package static func serial(_ message: Span<UInt8>, of query: Query) -> UInt32? {
        guard query.header.answerCount == 0, query.header.authorityCount == 1,
            let record = Record(message, at: Header.sizeOctets + query.questionOctets),
            record.type == 6, record.recordClass == 1, record.end - record.dataStart >= 22
        else { return nil }
        // The five numbers are the end of the record, however long the two names before them are.
        let offset = record.end - 20
        return UInt32(message.number16(at: offset)) << 16
            | UInt32(message.number16(at: offset + 2))
    }
}
