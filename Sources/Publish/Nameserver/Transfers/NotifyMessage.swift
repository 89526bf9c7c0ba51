import DNSWire
import Inventory
import Records
import TSIG

/// Encodes NOTIFY messages and parses their replies (RFC 1996).
enum NotifyMessage {
    private static let opcode = Flags(rawValue: 4 << 11)

    /// Encodes a NOTIFY, with the SOA as a hint (section 3.7).
    static func octets(of notify: NotifySchedule.Notify) -> [UInt8] {
        var header = Header(id: notify.id, flags: [opcode, .authoritative])
        header.questionCount = 1
        header.answerCount = 1
        var octets = [UInt8](repeating: 0, count: Header.sizeOctets)
        octets += notify.apex.wire + [0, UInt8(TypeNumber.soa), 0, 1]
        // The header counts one record, so the signature is left out.
        TransferForm.append(notify.authority.unsigned, in: notify.apex, to: &octets)
        var span = octets.mutableSpan
        header.write(to: &span)
        return octets
    }

    /// The answer of a secondary to a NOTIFY.
    struct Reply {
        let id: UInt16
        /// The zone; `nil` in a refusal without the question.
        let apex: DomainName?
        /// Why the secondary refused the NOTIFY; `nil` if it accepted it.
        let refusal: NotifyRefusal?
        let signatureOffset: Int?

        /// Parses the reply to a NOTIFY; `nil` for any other message.
        init?(_ message: Span<UInt8>) {
            guard let header = Header(message), header.flags.contains(.response),
                header.flags.opcode == 4
            else { return nil }
            // Without its flags, an answer is read like a request.
            var bare = (0..<message.count).map { message[$0] }
            bare[2] = 0
            bare[3] = 0
            var room = [UInt8](repeating: 0, count: QuestionName.maximumOctets)
            var name = room.mutableSpan
            let code = header.flags.rawValue & 0xF
            let understood: Query
            switch QueryReader.read(bare.span, name: &name) {
            case .query(let query) where query.type == TypeNumber.soa:
                guard let zone = DomainName(wire: room.prefix(query.nameOctets)) else { return nil }
                apex = zone
                understood = query
            case .reject(let query, _) where header.questionCount == 0 && code != 0,
                .cookieRequest(let query) where code != 0:
                apex = nil
                understood = query
            case .drop, .reject, .cookieRequest, .query:
                return nil
            }
            id = header.id
            signatureOffset = understood.signatureOffset
            var signatureError: UInt16 = 0
            if let offset = understood.signatureOffset {
                signatureError = TSIGRecord(message, at: offset)?.error ?? 0
            }
            refusal =
                code == 0 ? nil : NotifyRefusal(code: code, signatureError: signatureError)
        }
    }
}
