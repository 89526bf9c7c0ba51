import DNSWire
import Inventory
import TSIG
import Threads

extension UpdateQueue {
    /// The reply to a signed update.
    func reply(
        to message: Span<UInt8>, signatureOffset: Int, _ frame: ReplyFrame, from client: IPAddress?,
        _ admission: TransferAdmission
    ) -> TransferHandler.Reply {
        let verdict = TSIGVerifier.verify(
            message, signatureOffset: signatureOffset, atSeconds: WallClock.nowSeconds()
        ) { grant($0)?.key ?? admission.key($0) }
        switch verdict {
        case .malformed: return .message(frame.empty(.formatError))
        case .refused(let refusal): return reply(to: refusal, frame, from: client, admission)
        case .verified(let session):
            let bare = frame.empty(.refused, reservedOctets: session.key.answerRecordOctets)
            let answer: @Sendable (UpdateResult) -> [UInt8] = { result in
                var octets = bare
                var signer = session
                octets[3] = octets[3] & 0xF0 | result.rawValue
                signer.sign(&octets, atSeconds: WallClock.nowSeconds())
                return octets
            }
            // The keys of the settings are for transfers.
            guard let name = grant(session.key.name)?.name else {
                return .message(answer(.refused))
            }
            guard admit(name) else { return .message(answer(.serverFailure)) }
            let octets = (0..<message.count).map { message[$0] }
            return .update(Admitted(keyName: name, octets: octets, client: client, answer: answer))
        }
    }

    /// Records why the signature of an update, query or transfer is refused, and makes the reply.
    func reply(
        to refusal: TSIGRefusal, _ frame: ReplyFrame, from client: IPAddress?,
        _ admission: TransferAdmission
    ) -> TransferHandler.Reply {
        let record = refusal.record
        let now = WallClock.nowSeconds()
        let isConfigured = admission.key(record.keyName) != nil
        admission.count(.badSignature)
        failures.add(
            SignatureFailure(
                cause: cause(of: refusal, admission),
                key: DomainName(wire: record.keyName) ?? .root,
                isConfigured: isConfigured, sender: client,
                algorithm: DomainName(wire: record.algorithmName) ?? .root,
                aheadSeconds: Int64(record.timeSeconds) - Int64(clamping: now)))
        var answer = frame.empty(.notAuthorized)
        refusal.sign(&answer, atSeconds: now)
        return .message(answer)
    }

    /// Why a signature is refused, as far as the known keys tell.
    func cause(of refusal: TSIGRefusal, _ admission: TransferAdmission) -> SignatureFailure.Cause {
        let name = refusal.record.keyName
        return switch refusal.error {
        case .badKey where admission.key(name) != nil || grant(name) != nil: .algorithm
        case .badKey: wasRemoved(name) ? .removedKey : .unknownKey
        case .badSignature: .secret
        case .badTime: .clock
        case .badTruncation: .truncation
        }
    }
}
