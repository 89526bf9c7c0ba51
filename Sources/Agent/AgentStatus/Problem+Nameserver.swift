package import Nameserver
package import Problems

extension DnstapStatistics {
    /// Why the reader at a socket misses messages; `nil` if it gets all.
    ///
    /// - Parameter lostBefore: how many were lost at the last look.
    package func problem(at socket: String, lostBefore: UInt64) -> Problem? {
        guard isRead else {
            return .dnstapUnread(
                "nobody reads dnstap", reason: problem, at: socket,
                remedy: "start the program that reads dnstap, or unset nameserver.dnstap")
        }
        guard lost > lostBefore else { return nil }
        return .dnstapUnread(
            "the reader of dnstap is too slow, and keeps missing messages", at: socket,
            remedy: "raise nameserver.dnstap.sample, or use a faster reader")
    }
}

extension Problem {
    static func dnstapUnread(
        _ summary: Phrase, reason: String? = nil, at socket: String, remedy: Remedy
    ) -> Problem {
        var problem = Problem(
            .dnstapUnread, .file(socket), summary, details: reason.map { "\(unstructured: $0)" },
            remedies: [remedy])
        problem.variant = "dnstap"
        return problem
    }

    /// The kernel hands the name server no connections over TCP or TLS.
    package static func connectionsNotAccepted(_ reason: String) -> Problem {
        .workFailing(
            "connections", "the name server cannot accept connections", reason: reason,
            remedies: ["free memory or files on this host, or raise LimitNOFILE of pipam.service"])
    }
}
