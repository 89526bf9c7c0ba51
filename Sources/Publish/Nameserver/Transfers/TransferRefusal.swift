package import Inventory

/// A request for a zone that this host refused: a transfer, or the signed SOA query before one.
/// Over UDP, every field may be forged.
package struct TransferRefusal: Hashable, Sendable {
    /// Why a request was refused.
    package enum Cause: Hashable, Sendable {
        /// Neither the client's address nor its key, if it has one, may transfer zones.
        case notAllowed
        case signature(SignatureFailure.Cause)
        /// The client has to use TLS.
        case withoutTLS
        /// Over TLS, the client did not name DNS as its protocol (RFC 9103 section 7.1).
        case withoutALPN
        /// The client has no certificate with one of the pinned public keys.
        case certificate
        /// Too many transfers are under way.
        case busy
        case malformed
    }

    package let cause: Cause
    package let client: IPAddress?
    /// The key that the request names; `nil` if it has no readable signature.
    package let key: DomainName?

    package init(_ cause: Cause, client: IPAddress?, key: DomainName? = nil) {
        self.cause = cause
        self.client = client
        self.key = key
    }
}
