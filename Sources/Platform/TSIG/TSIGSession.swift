import DNSWire
import OpenSSL

/// Signs the messages of one exchange: a request, and the message or messages that answer it, each
/// signature covering the one before (RFC 8945 sections 5.3 and 5.3.1).
package struct TSIGSession: Sendable {
    /// How far clocks may differ, as RFC 8945 section 10 recommends.
    package static let fudgeSeconds: UInt16 = 300

    /// The key of the exchange.
    package let key: TSIGKey
    /// The previous signature of the exchange; empty before the request.
    private(set) var lastCode: [UInt8]
    /// Whether the next MAC covers all TSIG variables. Later messages cover only the timers.
    private var isFirst: Bool

    /// Continues after a message with this signature; `isFirst` is true if that was the request.
    init(key: TSIGKey, after code: [UInt8], isFirst: Bool = true) {
        self.key = key
        lastCode = code
        self.isFirst = isFirst
    }

    /// Begins an exchange whose request is still to be signed.
    package init(key: TSIGKey) {
        self.init(key: key, after: [])
    }

    /// Signs the next message: the request, or an answer to it.
    package mutating func sign(_ message: inout [UInt8], atSeconds seconds: UInt64) {
        sign(&message, timeSeconds: seconds, error: 0, other: [])
    }

    mutating func sign(
        _ message: inout [UInt8], timeSeconds: UInt64, error: UInt16, other: [UInt8]
    ) {
        let id = UInt16(message[0]) << 8 | UInt16(message[1])
        var record = TSIGRecord(
            keyName: key.name, algorithmName: key.algorithm.wire, timeSeconds: timeSeconds,
            fudgeSeconds: Self.fudgeSeconds, code: [], originalID: id, error: error, other: other)
        lastCode = code(over: message, record)
        record.code = lastCode
        record.append(to: &message)
        isFirst = false
    }

    /// The signature of a message that does not hold the TSIG record yet, nor counts it.
    func code(over message: [UInt8], _ record: TSIGRecord) -> [UInt8] {
        var octets: [UInt8] = []
        octets.reserveCapacity(message.count + 512)
        if !lastCode.isEmpty { octets += TSIGRecord.octets(UInt16(lastCode.count)) + lastCode }
        octets += message
        if isFirst {
            octets += record.keyName + [0, 255, 0, 0, 0, 0] + record.algorithmName
        }
        octets += record.time + TSIGRecord.octets(record.fudgeSeconds)
        if isFirst {
            octets +=
                TSIGRecord.octets(record.error) + TSIGRecord.octets(UInt16(record.other.count))
                + record.other
        }
        return MessageCode.make(over: octets, secret: key.secret, hash: key.algorithm.hash)
    }
}

/// The outcome of verifying a request's signature.
package enum TSIGVerdict: Sendable {
    /// The signature is right; answers are signed with the session.
    case verified(TSIGSession)
    /// The record breaks the format: FORMERR.
    case malformed
    /// The signature is refused: NOTAUTH, with the record that `TSIGRefusal.sign` adds.
    case refused(TSIGRefusal)
}

/// Why a request is refused, and the session that signs the answer.
package struct TSIGRefusal: Sendable {
    package let error: TSIGError
    package let record: TSIGRecord
    /// `nil` if the client did not prove that it has the key: then the answer is not signed.
    fileprivate let session: TSIGSession?

    /// Completes the answer to the refused request (RFC 8945 section 5.2).
    package func sign(_ answer: inout [UInt8], atSeconds seconds: UInt64) {
        guard var session else {
            let id = UInt16(answer[0]) << 8 | UInt16(answer[1])
            TSIGRecord(
                keyName: record.keyName, algorithmName: record.algorithmName,
                timeSeconds: seconds, fudgeSeconds: TSIGSession.fudgeSeconds, code: [],
                originalID: id, error: error.rawValue, other: []
            ).append(to: &answer)
            return
        }
        switch error {
        case .badTime:
            // The answer has the client's time, so that the client can verify it, and ours beside.
            session.sign(
                &answer, timeSeconds: record.timeSeconds, error: error.rawValue,
                other: TSIGRecord.time(seconds))
        case .badKey, .badSignature, .badTruncation:
            session.sign(&answer, timeSeconds: seconds, error: error.rawValue, other: [])
        }
    }
}

/// Verifies the signatures of requests (RFC 8945 section 5.2).
package enum TSIGVerifier {
    /// The fewest octets that a truncated signature may have (RFC 8945 section 5.2.2.1).
    private static let leastCodeOctets = 10

    /// Verifies a request whose TSIG record begins at an offset.
    ///
    /// - Parameter key: returns the key with a name in wire form; `nil` if it is unknown.
    package static func verify(
        _ message: Span<UInt8>, signatureOffset: Int, atSeconds seconds: UInt64,
        key: ([UInt8]) -> TSIGKey?
    ) -> TSIGVerdict {
        guard signatureOffset >= Header.sizeOctets, message.number16(at: 10) > 0,
            let record = TSIGRecord(message, at: signatureOffset)
        else { return .malformed }
        guard let key = key(record.keyName), key.algorithm.wire == record.algorithmName else {
            return .refused(TSIGRefusal(error: .badKey, record: record, session: nil))
        }
        let octets = key.algorithm.hash.octets
        guard record.code.count <= octets,
            record.code.count >= max(leastCodeOctets, octets / 2)
        else { return .malformed }
        let expected = TSIGSession(key: key).code(over: unsigned(message, record), record)
        guard MessageCode.areEqual(record.code, Array(expected.prefix(record.code.count))) else {
            return .refused(TSIGRefusal(error: .badSignature, record: record, session: nil))
        }
        let session = TSIGSession(key: key, after: record.code)
        guard isNear(record, seconds: seconds) else {
            return .refused(TSIGRefusal(error: .badTime, record: record, session: session))
        }
        guard record.code.count == octets else {
            return .refused(TSIGRefusal(error: .badTruncation, record: record, session: session))
        }
        return .verified(session)
    }

    /// The message as it was when it was signed.
    static func unsigned(_ message: Span<UInt8>, _ record: TSIGRecord) -> [UInt8] {
        var octets = (0..<record.offset).map { message[$0] }
        octets.replaceSubrange(0..<2, with: TSIGRecord.octets(record.originalID))
        octets.replaceSubrange(
            10..<12, with: TSIGRecord.octets(message.number16(at: 10) &- 1))
        return octets
    }

    /// Whether the record's signing time is within its fudge of `seconds`.
    static func isNear(_ record: TSIGRecord, seconds: UInt64) -> Bool {
        let distance =
            seconds > record.timeSeconds
            ? seconds - record.timeSeconds : record.timeSeconds - seconds
        return distance <= UInt64(record.fudgeSeconds)
    }
}
