/// A Raft message to be sent to another replica.
package struct OutgoingMessage: Hashable, Sendable {
    /// How the transport treats a message.
    package enum Kind: Hashable, Sendable {
        /// Sent in order, if possible.
        case ordinary
        /// Dropped first when a queue is full, since another one follows soon.
        case heartbeat
        /// The receiver hands it to its engine once the snapshot's file is on its disk.
        case snapshot(SnapshotDescriptor)
    }

    package let receiver: ReplicaID
    /// The message as the engine encoded it.
    package let octets: [UInt8]
    /// Whether the transport treats this as an ordinary message, a heartbeat or a snapshot.
    package let kind: Kind

    package init(receiver: ReplicaID, octets: [UInt8], kind: Kind) {
        self.receiver = receiver
        self.octets = octets
        self.kind = kind
    }
}
