import Inventory
package import OpenSSL
package import Problems
import TerminalText

/// The period in which a server's certificate is valid.
package struct CertificateDates: Equatable, Sendable {
    /// The first valid moment, in seconds since 1970.
    package let notBeforeSeconds: Int64
    /// The last valid moment, in seconds since 1970.
    package let notAfterSeconds: Int64

    /// A warning is given this long before the end, or a fifth of the certificate's life if that is
    /// shorter. Automatic renewal normally happens earlier, when a third is left.
    private static let longestNoticeSeconds: Int64 = 21 * 86_400

    package init(notBeforeSeconds: Int64, notAfterSeconds: Int64) {
        self.notBeforeSeconds = notBeforeSeconds
        self.notAfterSeconds = notAfterSeconds
    }

    /// The dates of the server's own certificate, not of the CAs in its chain.
    package init(_ identity: ServerIdentity) {
        self.init(
            notBeforeSeconds: identity.leaf.notBeforeSeconds,
            notAfterSeconds: identity.leaf.notAfterSeconds)
    }

    /// The certificate is not valid at this time.
    func isOutside(atSeconds seconds: Int64) -> Bool {
        seconds < notBeforeSeconds || seconds > notAfterSeconds
    }

    /// The problem if the certificate is not yet valid, expires soon or has expired; else `nil`.
    ///
    /// - Parameter name: what the message calls the certificate.
    package func problem(of name: String, atSeconds seconds: Int64) -> Problem? {
        let left = notAfterSeconds - seconds
        let notice = min(Self.longestNoticeSeconds, (notAfterSeconds - notBeforeSeconds) / 5)
        if seconds < notBeforeSeconds {
            return problem(
                of: name,
                "is not valid before \(UTCText.minute(notBeforeSeconds)), so clients refuse it",
                remedies: ["check this host's clock with `timedatectl`"])
        }
        guard left < notice else { return nil }
        let end = UTCText.minute(notAfterSeconds)
        let rest = left < 86_400 ? "less than a day" : Wording.count(Int(left / 86_400), "day")
        return problem(
            of: name,
            left < 0 ? "expired on \(end), so clients refuse it" : "expires on \(end), in \(rest)")
    }

    private func problem(of name: String, _ state: String, remedies: [Remedy] = []) -> Problem {
        Problem(
            .tlsCertificateDates, .agent, "the certificate for DNS over TLS \(state)",
            message: "\(name) \(state)", remedies: remedies)
    }
}
