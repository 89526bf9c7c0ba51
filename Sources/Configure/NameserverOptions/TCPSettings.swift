/// Limits of TCP service (RFC 7766, RFC 9210).
package struct TCPSettings: Equatable, Sendable {
    /// The maximum number of open connections.
    package var connections = 256
    /// The maximum number of open connections from one IPv4 address or one IPv6 /64.
    package var connectionsPerClient = 16
    /// A connection without a complete query for so long is closed. A client that sends its
    /// query octet by octet is bound by it too, and so is one that reads no answers.
    package var idleTimeout = Duration.seconds(10)
    /// The longest query accepted, in octets; a longer one closes the connection.
    package var queryOctets = 4_096
    /// The listen backlog: how many connections may wait to be accepted.
    package var backlog = 128

    package init() {}
}
