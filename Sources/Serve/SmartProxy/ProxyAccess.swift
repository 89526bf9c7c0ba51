import HTTPServer

/// Decides who may use the modules: over TLS only clients with a certificate, and if there are
/// trusted names, only clients with one of them.
struct ProxyAccess: Sendable {
    let trustedHosts: Set<String>?
    /// Returns the name of a client without TLS, by its address.
    let verifiedName: @Sendable (String) async throws(ProvisioningError) -> String

    /// Throws if the client may not use the module.
    ///
    /// - Parameter path: the path within the module.
    func check(_ client: ServedRequest.Client, path: Substring) async throws(ProxyFailure) {
        if let trustedHosts {
            let name = try await name(of: client).lowercased()
            guard trustedHosts.contains(name) else {
                throw ProxyFailure(
                    403,
                    "Untrusted client \(name) attempted to access \(path). Check :trusted_hosts: "
                        + "in settings.yml")
            }
        }
        guard !client.isOverTLS || client.hasCertificate else {
            throw ProxyFailure(403, "No client SSL certificate supplied")
        }
    }

    private func name(of client: ServedRequest.Client) async throws(ProxyFailure) -> String {
        guard client.isOverTLS else {
            do throws(ProvisioningError) {
                return try await verifiedName(client.address ?? "")
            } catch {
                throw ProxyFailure(403, error.text)
            }
        }
        guard client.hasCertificate else {
            throw ProxyFailure(403, "could not read client cert from environment")
        }
        // Foreman's own Smart Proxy also reads the name only up to one of these characters.
        let name = client.commonName?.prefix { !$0.isWhitespace && $0 != "/" && $0 != "," }
        guard let name, !name.isEmpty else {
            throw ProxyFailure(403, "could not read CN from the client certificate")
        }
        return String(name)
    }
}

extension ProvisioningError {
    var text: String {
        switch self {
        case .taken(let text), .interfaceTaken(let text), .notFound(let text),
            .unknownZone(let text), .unusable(let text), .unsupported(let text),
            .unavailable(let text):
            text
        }
    }

    /// The default HTTP status and message for this error.
    var failure: ProxyFailure {
        switch self {
        case .taken, .interfaceTaken: ProxyFailure(409, text)
        case .notFound: ProxyFailure(404, text)
        case .unusable: ProxyFailure(400, text)
        case .unknownZone:
            ProxyFailure(400, "Unable to determine zone for \(text). Zone must exist in pipam.")
        case .unsupported: ProxyFailure(501, text)
        case .unavailable: ProxyFailure(503, text)
        }
    }
}
