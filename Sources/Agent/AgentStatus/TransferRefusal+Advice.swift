import Inventory
import Nameserver

extension TransferRefusal {
    /// Why this host refuses a secondary's requests, and what to do about it.
    ///
    /// - Parameter secretPlace: where this host has the secret of the requests' key.
    func advice(for secondary: SecondaryStatus, secretPlace: String?) -> (
        reason: String, remedy: String
    ) {
        switch cause {
        case .notAllowed: permission(of: secondary)
        case .signature(let fault): signature(fault, wanted: secondary.key, secretPlace)
        case .withoutTLS:
            (
                "they do not use TLS",
                "let it transfer over TLS, or turn off tls and tls_keys in nameserver.secondaries, "
                    + "and nameserver.transfer.tls"
            )
        case .withoutALPN:
            (
                "they use TLS without the protocol name \"dot\" (ALPN)",
                "upgrade it to a version that follows RFC 9103, or let it transfer without TLS"
            )
        case .certificate:
            (
                "they have no client certificate with a public key of its tls_keys",
                "give it that certificate, or correct tls_keys in nameserver.secondaries"
            )
        case .busy: ("too many transfers are under way", "raise nameserver.transfer.limit")
        case .malformed: ("the requests are malformed", "upgrade it, and look in its log")
        }
    }

    private func permission(of secondary: SecondaryStatus) -> (String, String) {
        guard let wanted = secondary.key else {
            return (
                "that source address is not allowed",
                "let it transfer from \(secondary.endpoint.address) (transfer-source in BIND, via "
                    + "in Knot, outgoing-interface in NSD), or add its other address to "
                    + "nameserver.transfer.allow"
            )
        }
        let reason = key.map { "they have the wrong key \($0.undotted)" } ?? "they have no key"
        return (reason, Self.signing(with: wanted))
    }

    private func signature(
        _ fault: SignatureFailure.Cause, wanted: DomainName?, _ secretPlace: String?
    ) -> (String, String) {
        let name = (key ?? .root).undotted
        switch fault {
        case .unknownKey, .removedKey:
            return (
                "they have the unknown key \(name) (BADKEY)",
                wanted.map(Self.signing)
                    ?? "let it transfer without a key, or add that key to nameserver.keys"
            )
        case .algorithm:
            return (
                "they have the key \(name) with the wrong algorithm (BADKEY)",
                "give it the algorithm that the key has in nameserver.keys"
            )
        case .secret:
            return (
                "they have the key \(name) with the wrong secret (BADSIG)",
                "give it the secret that the key has in \(secretPlace ?? "nameserver.keys")"
            )
        case .clock:
            return ("its clock and this host's differ (BADTIME)", "set both clocks by NTP")
        case .truncation:
            return (
                "their signatures are truncated (BADTRUNC)",
                "give it the algorithm that the key has in nameserver.keys, without truncation"
            )
        }
    }

    private static func signing(with key: DomainName) -> String {
        "let it sign its transfers with the key \(key.undotted) (primaries in BIND, remote in "
            + "Knot, request-xfr in NSD)"
    }
}
