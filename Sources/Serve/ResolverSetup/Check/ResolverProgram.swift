/// A resolver's software, as identified by a `version.bind` query or by its address.
struct ResolverProgram: Sendable {
    /// `nil` if it is not recognised.
    var kind: ResolverKind?
    /// Its name and version; empty if they are not known.
    var name = ""
    /// Whether it answered the question at all.
    var hasAnswered = false

    /// The timeout of the version query. It is short, since the answer needs no recursion and some
    /// resolvers never give it.
    private static let timeout = Duration.seconds(2)

    static func ask(_ server: NameServerEndpoint) async -> Self {
        let reply = await DNSExchange.ask([(server, .version)], timeout: timeout)[0].reply
        let version = reply?.answers.first?.data
        let kind = ResolverKind(version: version, server: server)
        // BIND answers with its version only.
        let name = version.map { kind == .bind ? "BIND \($0)" : $0 } ?? kind?.title ?? ""
        return Self(kind: kind, name: name, hasAnswered: reply != nil)
    }
}

extension ResolverKind {
    /// Whether this resolver answers REFUSED when it has no upstream server to ask. From others,
    /// REFUSED means that the client is not allowed.
    var refusesForLackOfServers: Bool { isDnsmasq || self == .systemdResolved }

    var isDnsmasq: Bool { [.dnsmasq, .openWrt, .piHole, .uniFi].contains(self) }

    /// Recognises a resolver's program by its answer or address; `nil` if that is not possible.
    init?(version: String?, server: NameServerEndpoint) {
        // systemd-resolved has these two addresses.
        if ["127.0.0.53", "127.0.0.54"].contains(server.address) {
            self = .systemdResolved
            return
        }
        let text = (version ?? "").lowercased()
        let marks: [(String, ResolverKind)] = [
            ("pi-hole", .piHole), ("dnsmasq", .dnsmasq), ("unbound", .unbound),
            ("powerdns recursor 4", .powerDNS4), ("powerdns recursor", .powerDNS),
        ]
        // BIND says no more than its number: "9.18.33-1~deb12u2-Debian".
        let named = marks.first { text.contains($0.0) }?.1
        guard let kind = named ?? (text.hasPrefix("9.") ? .bind : nil) else { return nil }
        self = kind
    }
}
