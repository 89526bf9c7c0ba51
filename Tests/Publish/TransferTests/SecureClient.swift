import TestServers

/// How a secondary connects to us over TLS (RFC 9103).
struct SecureClient: Sendable {
    /// The name servers of Debian 12 that can do so. Knot can since 3.3, PowerDNS cannot.
    static let makers: [Secondary.Kind] = [.bind, .nsd]

    /// The certificate of our server; the secondary accepts no other.
    let primary: MadeCertificate
    /// The secondary's own certificate, if it has one.
    var own: MadeCertificate?

    var bind: String {
        let shown =
            own.map { "cert-file \"\($0.certificate)\"; key-file \"\($0.key)\";" } ?? ""
        return """
            tls primary {
                ca-file "\(primary.certificate)";
                remote-hostname "ns.example.com";
                \(shown)
            };
            """
    }

    var nsdServer: String { "    tls-cert-bundle: \"\(primary.certificate)\"" }

    var nsd: String {
        let shown =
            own.map {
                "    client-cert: \"\($0.certificate)\"\n    client-key: \"\($0.key)\""
            } ?? ""
        return """
            tls-auth:
                name: "primary"
                auth-domain-name: "ns.example.com"
            \(shown)
            """
    }
}
