import Control
import HTTPClient
import JSON
import Threads
import URLEncoding

/// Looks up which privileges a login has on a path.
protocol PermissionSource: Sendable {
    /// The login's privileges on a Proxmox ACL path; `nil` if the login is not valid.
    func privileges(of credential: Credential, on path: String) async throws(WebRefusal) -> Set<
        String
    >?

    /// The guests that Proxmox lists to the login; none if it does not answer.
    func listedGuests(of credential: Credential) async -> Set<UInt32>
}

/// Reads a login's privileges from Proxmox's API, authenticating with that login. Checking only the
/// ticket's signature would miss disabled users and yield no privileges.
struct ProxmoxPermissions: PermissionSource {
    /// The timeout of a request. It allows for the three seconds by which Proxmox delays a refusal.
    private static let deadline = Duration.seconds(10)
    /// How long to retry if Proxmox's certificate is untrusted. After a renewal, `pipam web
    /// prepare` needs time to pass on the new one.
    private static let renewalTime = Duration.seconds(8)

    let files: PreparedFiles

    func privileges(of credential: Credential, on path: String) async throws(WebRefusal) -> Set<
        String
    >? {
        let target = "/access/permissions?path=\(URLText.encoded(path))"
        return try await get(target, as: credential, upTo: 1 << 20) { body in
            // The values only say whether a privilege is passed on.
            (try? JSONValue(parsing: body))?["data"]?.members.map { paths in
                Set(paths.values.flatMap { ($0.members ?? [:]).keys })
            }
        }
    }

    func listedGuests(of credential: Credential) async -> Set<UInt32> {
        struct Listing: Decodable {
            struct Guest: Decodable {
                let vmid: UInt32?
            }
            let data: [Guest]
        }
        let listing = try? await get("/cluster/resources?type=vm", as: credential, upTo: 128 << 20)
        {
            try? JSONText.decode(Listing.self, from: $0)
        }
        return Set(listing?.data.compactMap(\.vmid) ?? [])
    }

    /// Sends a GET request to Proxmox's API, trying each URL in turn, and parses the response.
    /// Returns `nil` if the login is not valid.
    private func get<Value>(
        _ target: String, as credential: Credential, upTo limitOctets: Int,
        parse: ([UInt8]) -> Value?
    ) async throws(WebRefusal) -> Value? {
        let end = ContinuousClock.now + Self.renewalTime
        var reasons: [String] = []
        var isUntrusted = false
        repeat {
            if isUntrusted { await Task.pause(for: PreparedFiles.interval) }
            reasons = []
            isUntrusted = false
            for url in files.current.proxmox.urls {
                let request = HTTPRequest(
                    .get, "\(url)/api2/json\(target)", headers: [credential.header],
                    deadline: Self.deadline, maximumResponseOctets: limitOctets)
                do throws(HTTPError) {
                    let response = try await files.current.client.send(request)
                    if response.status == 401 { return nil }
                    if response.isSuccess, let value = parse(response.body) { return value }
                    reasons.append("\(url) answers with status \(response.status)")
                } catch {
                    if case .untrusted = error { isUntrusted = true }
                    reasons.append(error.problem)
                }
            }
        } while isUntrusted && .now < end && !Task.isCancelled
        throw .unavailable(
            "Proxmox cannot check the login: \(reasons.first ?? "")",
            remedy: files.current.proxmox.unreachableRemedy
                ?? "try again, or open a link from pipamctl web")
    }
}
