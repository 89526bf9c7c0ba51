/// The settings for dnstap: the reader, and which queries and answers it gets.
package struct DnstapSettings: Equatable, Sendable {
    /// The kinds of DNS messages that dnstap can log.
    package enum Message: String, CaseIterable, Sendable {
        /// Queries, when they came (AUTH_QUERY).
        case query
        /// Answers, when they went (AUTH_RESPONSE).
        case response
    }

    /// The reader's unix socket. It may appear and disappear.
    package var socketPath: String
    /// Logs one in this many queries, with its answer; 1: all.
    package var sampleInterval = 1
    /// The kinds of messages sent. Default: both, so that a query without an answer can be
    /// recognised.
    package var messages = Set(Message.allCases)
    /// The size of each worker's buffer in octets, a power of two. Messages are dropped while it is
    /// full.
    package var roomOctets = 1 << 20

    /// The longest path of a unix socket: unix(7) has 108 octets, with the zero at the end.
    package static let maximumPathOctets = 107

    /// The minimum buffer size: two of the largest queries with their answers, and as much again
    /// for the space that is skipped when the ring wraps around.
    static let leastRoomOctets = 1 << 19

    package init(socketPath: String) {
        self.socketPath = socketPath
    }

    /// What is wrong with the settings; `nil` if nothing is.
    var objection: String? {
        if !(1...Self.maximumPathOctets).contains(socketPath.utf8.count) {
            return "a dnstap socket of 1...\(Self.maximumPathOctets) bytes"
        }
        if sampleInterval < 1 { return "a dnstap sample interval of 1 or more" }
        if messages.isEmpty { return "1 kind of dnstap message or more" }
        if roomOctets < Self.leastRoomOctets || roomOctets & (roomOctets - 1) != 0 {
            return "room for dnstap of a power of two, \(Self.leastRoomOctets) bytes or more"
        }
        return nil
    }
}

/// The state of the dnstap connection, with counts of sent and lost messages.
package struct DnstapStatistics: Equatable, Sendable {
    /// Whether a dnstap reader is connected.
    package let isRead: Bool
    /// The number of messages written to the reader's socket.
    package let written: UInt64
    /// Messages that were lost: no reader was connected, or it was too slow.
    package let lost: UInt64
    /// Why no reader is connected; `nil` while one is, and before the first attempt.
    package let problem: String?
}
