package import Consensus

/// Why a connection or request between agents failed.
package enum PeerError: Error, Hashable, Sendable {
    /// Certificate, key and CAs do not belong together or cannot be read.
    case unusableCredentials(reason: String)
    /// The listening socket cannot be opened at this address.
    case cannotListen(address: String, reason: String)
    /// No interface of this host has the address.
    case addressNotHere(String)
    /// The peer cannot be reached.
    case unreachable(peer: String, reason: String)
    /// One side refused the other, for example because of its identity, or broke the protocol.
    case refused(peer: String, reason: String)
    /// The peer did not answer in time.
    case deadline(peer: String)
    /// Too many requests are open already, on this side or the other.
    case overloaded(peer: String)
    /// A request of more than 1 MiB.
    case tooLarge(octets: Int)
    /// The replica is not one of the peers.
    case unknownPeer(ReplicaID)
    /// The network was stopped.
    case stopped
}

extension PeerError: CustomStringConvertible {
    /// The error as an operator reads it.
    package var description: String {
        switch self {
        case .unusableCredentials(let reason): "the node's credentials cannot be used: \(reason)"
        case .cannotListen(let address, let reason): "cannot listen on \(address): \(reason)"
        case .addressNotHere(let address):
            "cannot listen on \(address): no interface of this host has the address"
        case .unreachable(let peer, let reason): "\(peer) cannot be reached: \(reason)"
        case .refused(let peer, let reason): "no connection with \(peer): \(reason)"
        case .deadline(let peer): "\(peer) did not answer in time"
        case .overloaded(let peer): "too many requests to \(peer) at once"
        case .tooLarge(let octets): "a request of \(octets) bytes is too large"
        case .unknownPeer(let replica): "replica \(replica) is not a peer"
        case .stopped: "the network between nodes was stopped"
        }
    }
}

/// Why a connection was refused or cut, for counters and logs.
package enum ConnectionRefusal: UInt8, Hashable, Sendable, CaseIterable {
    /// No TLS 1.3, no certificate, a wrong CA or an expired certificate.
    case handshake = 1
    /// The handshake took too long.
    case handshakeTimeout = 2
    /// A certificate without exactly one name, or with another name than announced or expected.
    case identity = 3
    /// The node is no member, or not any more.
    case membership = 4
    /// The node belongs to another cluster.
    case cluster = 5
    /// The other side's version is too old or too new.
    case version = 6
    /// The node runs on an old copy of its disk.
    case incarnation = 7
    /// Invalid octets, or a frame that is not allowed in this state.
    case frame = 8
    /// Too many connections or requests.
    case overload = 9
    /// Nothing was received for too long.
    case silence = 10
    /// The CA of the certificate is no longer trusted.
    case authority = 11
    /// The connection reached its greatest age, or a newer one replaced it.
    case replaced = 12
}

/// Counts of messages and connections between nodes since the start.
package struct PeerCounters: Hashable, Sendable {
    /// Connections refused or cut, by reason.
    package var refusals: [ConnectionRefusal: Int] = [:]
    /// Messages dropped because a queue was full or the peer could not be reached.
    package var droppedMessages = 0
    /// Heartbeats dropped to make room for other messages.
    package var droppedHeartbeats = 0
    package var sentMessages = 0
    /// Connections to peers that were opened.
    package var openedLinks = 0
}

extension PeerError {
    /// Why an agent of an old release is refused, with the remedy.
    package static let oldVersionReason =
        "a version before 0.8.0 cannot work with 0.9.0 or later; upgrade the older host"
}
