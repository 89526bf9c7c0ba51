import OpenSSL

/// Why a request brought no answer. The first value of each case is the request, as method and URL
/// without query. A status of 400 and above is an answer, not an error.
package enum HTTPError: Error, Hashable, Sendable {
    /// The request cannot be sent as it stands, or the client cannot be made.
    case invalidRequest(String, reason: String)
    /// No connection: the name is unknown, nothing listens, the network is gone.
    /// `closedPort` is the port at which the host refused it, if so.
    case unreachable(String, reason: String, remedy: String = "", closedPort: Int? = nil)
    /// No complete answer within the deadline.
    case timedOut(String, after: Duration)
    /// The server's certificate is not trusted. The fingerprint is that of the certificate,
    /// `AA:BB:...`, so that an operator can compare and pin it; `nil` if the server showed none.
    case untrusted(String, reason: String, fingerprint: String?)
    /// The answer is longer than the request allows.
    case tooLarge(String, limitOctets: Int)
    /// The connection broke, or the answer is not HTTP.
    case broken(String, reason: String, remedy: String = "")
    /// Too many requests wait already.
    case busy(String, limit: Int)
    /// The task was cancelled, or the client was closed.
    case cancelled(String)

    /// The reason of `broken` if a connection ends within the headers, or at a unix socket anywhere
    /// before the end of the answer.
    package static let closedEarly = "it was closed before the end of the answer"
    /// The reason of `broken` if the program at a unix socket speaks another protocol.
    package static let notHTTP = "the answer is not HTTP"
}

extension HTTPError: CustomStringConvertible {
    /// The problem and its remedy.
    package var description: String {
        remedy.isEmpty ? problem : "\(problem); \(remedy)"
    }

    package var problem: String {
        switch self {
        case .invalidRequest(let request, let reason):
            "\(request) cannot be sent: \(reason)"
        case .unreachable(let request, let reason, _, _):
            "\(request): no connection: \(reason)"
        case .timedOut(let request, let deadline):
            "\(request): no answer within \(deadline.roundedText)"
        case .untrusted(let request, let reason, _):
            "\(request): the server's certificate is refused: \(reason)"
        case .tooLarge(let request, let limit):
            "\(request): the answer is longer than \(limit) bytes"
        case .broken(let request, let reason, _):
            "\(request): the connection broke: \(reason)"
        case .busy(let request, let limit):
            "\(request): \(limit) requests are already waiting"
        case .cancelled(let request):
            "\(request) was cancelled"
        }
    }

    /// The problem without the request, if the connection failed; otherwise all of it.
    package var cause: String {
        switch self {
        case .unreachable(_, let reason, _, _): reason
        case .timedOut(_, let deadline): "no answer within \(deadline.roundedText)"
        case .broken(_, let reason, _): "the connection broke: \(reason)"
        case .invalidRequest, .untrusted, .tooLarge, .busy, .cancelled: problem
        }
    }

    /// What a person can do about it; empty if they can only wait.
    package var remedy: String {
        switch self {
        case .unreachable(_, _, let remedy, _), .broken(_, _, let remedy): remedy
        case .untrusted(_, let reason, let fingerprint):
            CertificateProblem(reason: reason).remedy(fingerprint: fingerprint)
        case .invalidRequest, .timedOut, .tooLarge, .busy, .cancelled: ""
        }
    }
}

/// Why a certificate is refused, as far as the remedy depends on it.
package enum CertificateProblem: Hashable, Sendable {
    /// The certificate is not valid any more.
    case expired
    /// The certificate is not valid yet, or a clock is wrong.
    case notYetValid
    /// The certificate is for another host name.
    case otherName
    /// No trusted CA issued the certificate.
    case notTrusted
    /// Both a fingerprint and a CA have to hold, and the certificate has another fingerprint.
    case notPinned
    /// Both have to hold, and only the fingerprint does.
    case onlyPinned

    /// Derives the problem from the words of OpenSSL's X509_verify_cert_error_string.
    package init(reason: String) {
        if reason == PeerRefusal.notPinned {
            self = .notPinned
        } else if reason.hasSuffix(PeerRefusal.despitePin) {
            self = .onlyPinned
        } else if reason.hasPrefix("certificate has expired") {
            self = .expired
        } else if reason.hasPrefix("certificate is not yet valid") {
            self = .notYetValid
        } else if reason.lowercased().contains("mismatch") {
            self = .otherName
        } else {
            self = .notTrusted
        }
    }

    fileprivate func remedy(fingerprint: String?) -> String {
        let pin = fingerprint.map { " or pin the fingerprint \($0)" } ?? ""
        return switch self {
        case .expired: "renew it on the server; if it has not expired, check this host's clock"
        case .notYetValid: "check the clocks of this host and of the server"
        case .otherName: "use a URL with a name of the certificate\(pin)"
        case .notTrusted: "if it is the right server, trust its CA (ca_file)\(pin)"
        case .notPinned: "if it is the right server, remove fingerprint\(pin)"
        case .onlyPinned: "to trust the fingerprint alone, remove ca_file"
        }
    }
}
