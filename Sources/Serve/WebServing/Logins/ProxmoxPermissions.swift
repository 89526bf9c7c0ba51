import Control
import HTTPClient

/// Tells which privileges a login has on a path.
protocol PermissionSource: Sendable {
    /// `nil` if the login is not valid.
    func privileges(of credential: Credential, on path: String) async throws(WebRefusal) -> Set<
        String
    >?
}

/// Asks Proxmox's API, with the login itself. A check of the ticket's signature would miss disabled
/// users, and tell no privileges.
struct ProxmoxPermissions: PermissionSource {
    /// Proxmox delays each refusal by three seconds.
    private static let deadline = Duration.seconds(10)

    private let urls: [String]
    private let client: HTTPClient
    private let whenUntrusted: @Sendable () -> Void

    /// - `whenUntrusted`: called if the API shows a certificate that is not known.
    init(_ proxmox: WebSettings.Proxmox, whenUntrusted: @escaping @Sendable () -> Void)
        throws(HTTPError)
    {
        var settings = HTTPClient.Settings()
        settings.trust = HTTPTrust(
            authorityFile: proxmox.authorityFile,
            includesSystemRoots: proxmox.authorityFile == nil && proxmox.fingerprints.isEmpty,
            fingerprints: proxmox.fingerprints, acceptsAnyServer: proxmox.isInsecure)
        settings.maximumConnections = 64
        client = try HTTPClient(settings)
        urls = proxmox.urls
        self.whenUntrusted = whenUntrusted
    }

    func privileges(of credential: Credential, on path: String) async throws(WebRefusal) -> Set<
        String
    >? {
        var reasons: [String] = []
        for url in urls {
            let request = HTTPRequest(
                .get, "\(url)/api2/json/access/permissions?path=\(PercentCoding.encoded(path))",
                headers: [credential.header], deadline: Self.deadline,
                maximumResponseOctets: 1 << 20)
            do throws(HTTPError) {
                let response = try await client.send(request)
                if response.status == 401 { return nil }
                if response.isSuccess,
                    let paths = (try? JSONValue(parsing: response.body))?["data"]?.members
                {
                    // The values only say whether a privilege is passed on.
                    return Set(paths.values.flatMap { ($0.members ?? [:]).keys })
                }
                reasons.append("\(url) answers with status \(response.status)")
            } catch {
                if case .untrusted = error { whenUntrusted() }
                reasons.append(error.problem)
            }
        }
        throw .unavailable(
            "Proxmox cannot check the login: \(reasons.first ?? "")",
            remedy: "try again, or open a link from pipamctl web")
    }
}
