import OpenSSL

/// Why the signature of an answer is not accepted (RFC 8945 section 5.3).
package enum TSIGFailure: Error, Hashable, Sendable {
    /// The answer has no signature, or too many messages of a stream have none.
    case missing
    /// The answer is signed with another key or algorithm, or the TSIG record breaks the format.
    case foreign
    /// The signature was made with another secret, or over another message.
    case wrong
    /// The time in the record differs from ours by more than the record's fudge.
    case tooLate
    /// The server did not accept our signature and gave this error, one of `TSIGError` or another.
    case refused(UInt16)
}

/// Verifies the answer to a signed request: one message, or the many of a transfer, some of which
/// may have no signature (RFC 8945 sections 5.3 and 5.3.1).
package struct TSIGAnswers: Sendable {
    /// The most messages in a row without a signature (RFC 8945 section 5.3.1).
    package static let maximumUnsigned = 99

    private let key: TSIGKey
    private var session: TSIGSession
    private var isFirst = true
    /// Messages since the last signature.
    private var unsigned: [UInt8] = []
    private var unsignedCount = 0

    /// Every message so far is covered by a signature.
    package var isComplete: Bool { !isFirst && unsignedCount == 0 }

    /// Verifies answers to the request that the session signed last.
    package init(to request: TSIGSession) {
        key = request.key
        session = TSIGSession(key: request.key, after: request.lastCode)
    }

    /// Verifies the next message. Its content may be used once `isComplete` is true.
    ///
    /// - Parameter signatureOffset: where the TSIG record begins, the last one of the message;
    ///   `nil`
    /// without one.
    package mutating func verify(
        _ message: Span<UInt8>, signatureOffset: Int?, atSeconds seconds: UInt64
    ) throws(TSIGFailure) {
        guard let signatureOffset else { return try appendUnsigned(message) }
        guard let record = TSIGRecord(message, at: signatureOffset) else { throw .foreign }
        guard record.error == 0 else { throw .refused(record.error) }
        guard record.keyName == key.name, record.algorithmName == key.algorithm.wire else {
            throw .foreign
        }
        let expected = session.code(
            over: unsigned + TSIGVerifier.unsigned(message, record), record)
        guard MessageCode.areEqual(record.code, expected) else { throw .wrong }
        guard TSIGVerifier.isNear(record, seconds: seconds) else { throw .tooLate }
        session = TSIGSession(key: key, after: record.code, isFirst: false)
        unsigned = []
        unsignedCount = 0
        isFirst = false
    }

    private mutating func appendUnsigned(_ message: Span<UInt8>) throws(TSIGFailure) {
        guard !isFirst, unsignedCount < Self.maximumUnsigned else { throw .missing }
        unsigned.reserveCapacity(unsigned.count + message.count)
        for index in 0..<message.count { unsigned.append(message[index]) }
        unsignedCount += 1
    }
}

extension TSIGSession {
    /// Whether a message, whose last record is the signature, answers the request that was signed
    /// last.
    package func verifiesAnswer(
        _ message: Span<UInt8>, signatureOffset: Int, atSeconds seconds: UInt64
    ) -> Bool {
        var answers = TSIGAnswers(to: self)
        do {
            try answers.verify(message, signatureOffset: signatureOffset, atSeconds: seconds)
            return true
        } catch {
            return false
        }
    }
}
