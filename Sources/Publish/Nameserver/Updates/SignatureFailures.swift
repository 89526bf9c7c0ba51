package import Inventory
import Synchronization
package import Threads

/// A request whose TSIG signature was refused. It is unauthenticated, so any field may be forged.
package struct SignatureFailure: Sendable {
    /// Why the signature was refused.
    package enum Cause: String, Sendable {
        case unknownKey, removedKey, algorithm, secret, clock, truncation
    }

    package let cause: Cause
    package let key: DomainName
    /// Whether the key is one of the settings, for transfers.
    package let isConfigured: Bool
    package let sender: IPAddress?
    package let algorithm: DomainName
    /// How far the sender's clock is ahead of this host's.
    package let aheadSeconds: Int64
}

/// Buffers a few TSIG failures until the agent fetches them. Each known key has its own quota for
/// each cause, so requests with invented key names cannot crowd them out.
package final class SignatureFailures: Sendable {
    /// The group of failures that share a quota. `key` is `nil` for all unknown keys.
    private struct Room: Hashable {
        let cause: SignatureFailure.Cause
        let key: DomainName?
    }

    /// The most failures that are kept for one cause and key.
    private static let roomLimit = 8

    private let rooms = Mutex<[Room: [SignatureFailure]]>([:])
    /// Sent when there is something to fetch.
    package let arrived = Signal()

    func add(_ failure: SignatureFailure) {
        let room = Room(cause: failure.cause, key: failure.cause == .unknownKey ? nil : failure.key)
        let isFirst = rooms.withLock { rooms in
            let isFirst = rooms.isEmpty
            let kept = rooms[room] ?? []
            if kept.count < Self.roomLimit,
                !kept.contains(where: { $0.key == failure.key && $0.sender == failure.sender })
            {
                rooms[room] = kept + [failure]
            }
            return isFirst
        }
        if isFirst { arrived.send() }
    }

    /// The failures since the last call.
    package func drain() -> [SignatureFailure] {
        rooms.withLock { rooms in
            defer { rooms = [:] }
            return Array(rooms.values.joined())
        }
    }
}
