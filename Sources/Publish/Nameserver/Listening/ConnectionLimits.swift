import DNSWire
import Inventory
import NIOCore
import Synchronization

/// Counts the connections of one transport, in all and by client, and applies the limits.
final class ConnectionLimits: Sendable {
    /// Who counts as one client: an IPv4 address, or the /64 of an IPv6 address, all of whose
    /// addresses one host may use.
    struct Client: Hashable {
        private let prefix: UInt64
        private let isIPv4: Bool
        /// A secondary opens a connection for each zone at once, so only the total limits it.
        fileprivate let isSecondary: Bool

        /// Identifies a client by its socket address; `nil` unless that is IPv4 or IPv6.
        init?(_ address: SocketAddress?, secondaries: [TransferSettings.Secondary]) {
            guard let address = ClientAddress(address) else { return nil }
            isIPv4 = address.isIPv4
            prefix = address.first
            let whole = IPAddress(address)
            isSecondary = secondaries.contains { $0.endpoint.address == whole }
        }
    }

    /// Whether a new connection is admitted.
    enum Verdict {
        case admitted(Admission)
        /// The limit for this client's connections is reached.
        case clientHasEnough
        /// The limit for all connections is reached.
        case full
    }

    private struct Counts {
        var all = ConnectionStatistics()
        var byClient: [Client: Int] = [:]
    }

    private let total: Int
    private let perClient: Int
    private let counts = Mutex(Counts())

    init(total: Int, perClient: Int) {
        self.total = total
        self.perClient = perClient
    }

    /// Admits and counts a connection unless a limit is reached.
    func admit(_ client: Client) -> Verdict {
        counts.withLock { counts in
            let own = counts.byClient[client, default: 0]
            guard own < perClient || client.isSecondary else { return .clientHasEnough }
            guard counts.all.open < total else { return .full }
            counts.all.open += 1
            counts.all.accepted += 1
            counts.byClient[client] = own + 1
            return .admitted(Admission(client, limits: self))
        }
    }

    /// Counts a connection that was not admitted.
    func countRefusal() { counts.withLock { $0.all.refused += 1 } }

    /// Records why the kernel hands over no connection; `nil` when it does again.
    func setAcceptFailure(_ reason: String?) { counts.withLock { $0.all.acceptFailure = reason } }

    /// Counts a connection that ended before its handshake was over.
    func countFailedHandshake() { counts.withLock { $0.all.failedHandshakes += 1 } }

    var statistics: ConnectionStatistics { counts.withLock { $0.all } }

    private func release(_ client: Client) {
        counts.withLock { counts in
            counts.all.open -= 1
            let left = counts.byClient[client, default: 1] - 1
            counts.byClient[client] = left > 0 ? left : nil
        }
    }

    /// One admitted connection's slot in the connection limits.
    final class Admission: Sendable {
        private let client: Client
        private let limits: ConnectionLimits
        private let isHeld = Atomic<Bool>(true)

        fileprivate init(_ client: Client, limits: ConnectionLimits) {
            self.client = client
            self.limits = limits
        }

        /// Frees the place. Further calls do nothing.
        func release() {
            guard isHeld.exchange(false, ordering: .relaxed) else { return }
            limits.release(client)
        }
    }
}

/// Connection counts of one transport since the name server started.
package struct ConnectionStatistics: Equatable, Sendable {
    /// Connections that are open now.
    package var open = 0
    /// Connections that were admitted.
    package var accepted: UInt64 = 0
    /// Connections that were refused, because a limit was reached or there was no certificate.
    package var refused: UInt64 = 0
    /// Connections that ended before their handshake was over; 0 without TLS.
    package var failedHandshakes: UInt64 = 0
    /// Why connections wait and cannot be accepted, such as for want of file descriptors.
    package var acceptFailure: String?
}
