import COpenSSL

/// Why an operation with OpenSSL failed.
package enum OpenSSLError: Error, Hashable, Sendable {
    /// The CA file could not be read or holds no certificate in PEM form.
    case unreadableAuthorities(file: String, reason: String)
    /// The input is damaged, of another kind than expected, or not trusted.
    case unusable(what: String, reason: String)
    /// OpenSSL is out of memory, or refused a call that should always succeed.
    case unavailable(what: String, reason: String)
}

extension OpenSSLError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreadableAuthorities(let file, let reason):
            "no CA certificate could be read from \(file): \(reason); name a readable file with "
                + "certificates in PEM form"
        case .unusable(let what, let reason):
            "the \(what) cannot be used: \(reason)"
        case .unavailable(let what, let reason):
            "OpenSSL gives no \(what): \(reason)"
        }
    }
}

extension OpenSSLError {
    /// The reason alone, without the file or object that it is about.
    package var reason: String {
        switch self {
        case .unreadableAuthorities(_, let reason), .unusable(_, let reason),
            .unavailable(_, let reason):
            reason
        }
    }
}

/// OpenSSL's text for the last call that failed on this thread. Clears the thread's error queue.
func lastErrorText() -> String {
    let code = ERR_get_error()
    ERR_clear_error()
    guard code != 0, let text = ERR_reason_error_string(code) else { return "no reason given" }
    return String(cString: text)
}

/// Throws OpenSSL's reason if a call failed that should always succeed. `what` was to be made.
func require(_ hasSucceeded: Bool, for what: String) throws(OpenSSLError) {
    guard hasSucceeded else { throw .unavailable(what: what, reason: lastErrorText()) }
}
