import Glibc

/// Why a request could not be read.
package enum HTTPServerError: Error, Hashable, Sendable {
    /// The body is longer than this limit.
    case tooLarge(limitOctets: Int)
    /// The body broke off before its end.
    case brokenOff(reason: String)
}

/// Why a listener cannot listen at its address.
package struct ListeningError: Error, Hashable, Sendable {
    /// An address or a name.
    let host: String
    let port: Int
    /// The `errno`; `nil` if the failure has none.
    package let code: Int32?
    let reason: String

    /// The place and the problem, in words for people.
    ///
    /// - Parameter holder: the name of the program that listens at a port; `nil` if it cannot be
    ///   found out.
    package func problem(holder: (UInt16) -> String?) -> String {
        let place = (host.contains(":") ? "[\(host)]" : host) + ":\(port)"
        switch code {
        case EADDRINUSE:
            let program = UInt16(exactly: port).flatMap(holder) ?? "another program"
            return "\(place) is taken by \(program)"
        case EADDRNOTAVAIL:
            return "\(place) cannot be listened at: no interface of this host has the address"
        default:
            return "\(place) cannot be listened at: \(reason)"
        }
    }
}
