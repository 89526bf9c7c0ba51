/// The settings for the content of answers.
package struct AnswerSettings: Equatable, Sendable {
    /// Whether DNS cookies are enabled (RFC 7873).
    package var usesCookies = true
    /// The answer to clients that ask which server this is, by NSID (RFC 5001) or as `id.server`
    /// (RFC 4892); empty: no answer. At most 64 octets.
    package var identity: [UInt8] = []
    /// The answer for `version.server`; empty: no answer. At most 64 octets.
    package var version: [UInt8] = []
    /// How long a TCP connection may be idle. Clients that ask for it get this time (RFC 7828).
    package var keepalive = Duration.seconds(10)
    /// Response rate limiting: how many identical answers one network gets.
    package var rateLimit = RateLimit()
    /// Samples one in this many queries for the log; 0: none.
    package var sampleInterval = 0

    /// The maximum length of `identity` and of `version`, in bytes.
    package static let maximumTextOctets = 64

    /// Response rate limiting (RRL): caps identical answers to one network over UDP, because an
    /// attacker may send queries with its addresses to flood it. Clients with a valid cookie and
    /// clients over TCP have proved their address and are never limited.
    package struct RateLimit: Equatable, Sendable {
        /// The most answers of one kind a second to one IPv4 /24 or IPv6 /56, 1...100,000; 0: no
        /// limit. To a client that wants signatures, an answer of more than five times the query's
        /// size counts as several.
        package var answersPerSecond = 200
        /// Of the rate-limited answers, one in this many is sent truncated, so that a real client
        /// retries over TCP; 1: all, 0: none.
        package var slip = 2
        /// Clients with private addresses are limited too.
        package var limitsPrivateClients = false
    }

    package init() {}
}
