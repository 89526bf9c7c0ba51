package import Inventory
package import NameserverOptions

/// The transport protocol of a message.
package enum Transport: String, Sendable, BitwiseCopyable, CustomStringConvertible {
    case udp = "UDP"
    case tcp = "TCP"
    case tls = "TLS"

    package var description: String { rawValue }

    /// Over TCP and TLS, a client's address is proved, and answers may be long.
    @inline(__always)
    var isStream: Bool { self != .udp }
}

/// The settings of the name server, with defaults.
package struct NameserverSettings: Sendable {
    /// Where to listen, over UDP and TCP alike. At least one.
    package var endpoints: [Endpoint]
    /// Threads that answer UDP per endpoint. One answers several 100,000 queries a second.
    package var workersPerEndpoint = 1
    /// The largest UDP answer in octets, 512...4,096. 1,232 passes every IPv6 path without
    /// fragments (RFC 9715).
    package var payloadOctets = 1_232
    /// Receive and send buffer of each UDP socket in octets; the kernel caps them.
    package var socketBufferOctets = 4 << 20
    /// The settings for answers. `tcp.idleTimeout` takes the place of their `keepalive`.
    package var answers = AnswerSettings()
    /// The connection limits and timeouts of DNS over TCP.
    package var tcp = TCPSettings()
    /// DNS over TLS (RFC 7858); `nil`: none.
    package var tls: TLS?
    /// Who may transfer zones, and who is notified of their changes.
    package var transfer = TransferSettings()
    /// The settings for logging queries by dnstap; `nil`: off.
    package var dnstap: DnstapSettings?

    /// The settings of DNS over TLS (RFC 7858, RFC 9103). Other limits are those of TCP.
    package struct TLS: Sendable {
        /// Where to listen, over TLS alone.
        package var endpoints: [Endpoint]
        /// The most connections at once, not counting those of TCP. When it is reached, the one
        /// that has been longest in its handshake is closed.
        package var connections = 256
        /// How long a handshake may take.
        package var handshakeTimeout = Duration.seconds(5)

        package init(endpoints: [Endpoint]) {
            self.endpoints = endpoints
        }
    }

    package init(endpoints: [Endpoint]) {
        self.endpoints = endpoints
    }

    /// The settings for answers, with the keepalive that follows from TCP's.
    var answersAsInstructed: AnswerSettings {
        var answers = answers
        answers.keepalive = tcp.idleTimeout
        return answers
    }

    /// Throws for the first setting that is out of range.
    func check() throws(NameserverError) {
        let rules: [(Bool, String)] = [
            (!endpoints.isEmpty, "no endpoint to listen on"),
            ((1...256).contains(workersPerEndpoint), "1...256 workers for an endpoint"),
            ((512...4_096).contains(payloadOctets), "a UDP payload of 512...4,096 bytes"),
            (socketBufferOctets > 0, "a socket buffer of 1 byte or more"),
            (tcp.connections > 0 && tcp.connectionsPerClient > 0, "1 TCP connection or more"),
            (tcp.idleTimeout > .zero, "a TCP idle timeout above 0 s"),
            ((17...65_535).contains(tcp.queryOctets), "TCP queries of 17...65,535 bytes"),
            (tcp.backlog > 0, "a TCP backlog of 1 or more"),
            (
                max(answers.identity.count, answers.version.count)
                    <= AnswerSettings.maximumTextOctets,
                "identity and version of at most \(AnswerSettings.maximumTextOctets) bytes"
            ),
            (
                (0...100_000).contains(answers.rateLimit.answersPerSecond),
                "a limit of 0...100,000 answers a second"
            ),
            ((0...1_000).contains(answers.rateLimit.slip), "a slip of 0...1,000"),
            (answers.sampleInterval >= 0, "a sample interval of 0 or more"),
            (tls.map { !$0.endpoints.isEmpty } ?? true, "an endpoint for TLS"),
            (tls.map { $0.connections > 0 } ?? true, "1 TLS connection or more"),
            (tls.map { $0.handshakeTimeout > .zero } ?? true, "a TLS handshake above 0 s"),
        ]
        for (isMet, rule) in rules where !isMet {
            throw .invalidSettings(reason: rule + " expected")
        }
        if let objection = transfer.objection { throw .invalidSettings(reason: objection) }
        if let objection = dnstap?.objection {
            throw .invalidSettings(reason: objection + " expected")
        }
        if tls == nil, transfer.needsTLS {
            throw .invalidSettings(reason: "transfers over TLS only, and no TLS")
        }
    }
}
