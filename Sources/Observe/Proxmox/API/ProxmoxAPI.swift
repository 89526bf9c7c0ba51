import Glibc
import HTTPClient
import Problems
import Synchronization

/// Sends requests to the API: to the first host until it fails, then to the next.
final class ProxmoxAPI: Sendable {
    private let settings: ProxmoxSettings
    private let hosts: APIHosts
    private let client: HTTPClient
    /// The index of the base URL in use.
    private let current = Mutex(0)
    /// By how many seconds the clock of the last host that answered is ahead of ours.
    private let offsetSeconds = Mutex<Int?>(nil)

    init(_ settings: ProxmoxSettings) throws(ProxmoxError) {
        guard !settings.baseURLs.isEmpty else {
            throw .unusableSettings(reason: "no URL of a Proxmox host is given")
        }
        for url in settings.baseURLs where !url.hasPrefix("https://") && !url.hasPrefix("http://") {
            throw .unusableSettings(reason: "\"\(url)\" is not a https:// URL")
        }
        self.settings = settings
        hosts = APIHosts(urls: settings.baseURLs, knownRemedy: settings.unreachableRemedy)
        var http = HTTPClient.Settings()
        http.trust = settings.trust
        http.maximumConnections = settings.maximumCalls + settings.maximumAgentCalls
        do {
            client = try HTTPClient(http)
        } catch {
            throw .unusableSettings(reason: "\(error)")
        }
    }

    /// The value of `data` in the answer.
    func get(_ call: Call) async -> Result<JSONValue, ProxmoxError> {
        await response(to: call).flatMap { read($0, to: call) }
    }

    /// The value of `data` in an answer that was received already.
    func read(_ response: HTTPResponse, to call: Call) -> Result<JSONValue, ProxmoxError> {
        let result = Answer.read(response, to: call, token: settings.token.id)
        // Answers that come from a node by way of the API's host can have any form.
        guard call.node == nil else { return result }
        let isForeign =
            switch result {
            case .failure(.malformed): response.body.first != UInt8(ascii: "{")
            case .failure(.refused(_, 300...399, _)), .failure(.refused(_, 404, _)): true
            default: false
            }
        guard isForeign else { return result }
        return .failure(hosts.foreign(response, for: current.withLock { $0 }))
    }

    /// The answer as received, also if it is an error. If a host cannot be reached, it is tried
    /// again, then the next one; any answer is final.
    func response(to call: Call) async -> Result<HTTPResponse, ProxmoxError> {
        var errors: [Int: HTTPError] = [:]
        for attempt in 0..<max(1, settings.attempts, settings.baseURLs.count) {
            let pause = RetryPolicy.pause(
                before: attempt, base: settings.retryDelay, random: .random(in: 0..<1))
            do { try await Task.sleep(for: pause) } catch { return .failure(.cancelled) }
            let index = current.withLock { $0 }
            do {
                let response = try await client.send(request(call, settings.baseURLs[index]))
                compareClocks(response)
                return .success(response)
            } catch {
                if let final = finalError(error, call, index) { return .failure(final) }
                errors[index] = error
                moveOn(from: index)
            }
        }
        return .failure(hosts.unreachable(errors))
    }

    /// Warnings about API URLs in `.local`, which may be resolved by mDNS.
    var notes: [Problem] {
        hosts.urls.indices.compactMap { index in
            hosts.multicastHint(for: index).map { hint in
                Problem(
                    .apiCaution, .api, "\(hosts.urls[index]) has a name in .local",
                    remedies: ["\(prose: hint)"],
                    items: ["\(hosts.urls[index])"])
            }
        }
    }

    /// By how many seconds the API host's clock is ahead of ours; `nil` if that is not known.
    var clockOffsetSeconds: Int? { offsetSeconds.withLock { $0 } }

    private func compareClocks(_ response: HTTPResponse) {
        guard let theirs = response.dateSeconds else { return }
        offsetSeconds.withLock { $0 = theirs - time(nil) }
    }

    private func request(_ call: Call, _ baseURL: String) -> HTTPRequest {
        let base = baseURL.hasSuffix("/") ? String(baseURL.dropLast()) : baseURL
        let token = "PVEAPIToken=\(settings.token.id)=\(settings.token.secret)"
        return HTTPRequest(
            .get, "\(base)/api2/json\(call.path)", headers: [("Authorization", token)],
            deadline: call.isAgent ? settings.agentCallTimeout : settings.callTimeout,
            maximumResponseOctets: call.maximumOctets)
    }

    /// The error that every other host would give too; `nil` if the next host should be tried.
    private func finalError(_ error: HTTPError, _ call: Call, _ index: Int) -> ProxmoxError? {
        switch error {
        case .unreachable, .broken, .busy: nil
        // A slow node is slow through every host. If the host itself hangs, try the next.
        case .timedOut(_, let deadline):
            call.node == nil ? nil : .timedOut(call: call.path, after: deadline)
        case .untrusted(_, let reason, _) where settings.isCertificateFollowed:
            .unreachable(
                reason: "its certificate is refused: \(reason)",
                remedies: [
                    Remedy(
                        "pipam follows this host's certificate within seconds",
                        "if this stays, run `systemctl restart pveproxy pipam-files`")
                ])
        case .untrusted(_, let reason, let fingerprint):
            .untrusted(
                reason: reason + (hosts.portHint(for: index).map { " (\($0))" } ?? ""),
                fingerprint: fingerprint)
        case .tooLarge(_, let limit):
            .malformed(call: call.path, reason: "longer than \(limit) bytes")
        case .invalidRequest(_, let reason): .unusableSettings(reason: reason)
        case .cancelled: .cancelled
        }
    }

    /// Fails over to the next base URL, unless a concurrent call already has.
    private func moveOn(from index: Int) {
        current.withLock { current in
            // Of several calls that fail at the same time, only one moves on.
            guard current == index else { return }
            current = (index + 1) % settings.baseURLs.count
        }
    }
}

/// The exponential backoff between attempts of an API call.
enum RetryPolicy {
    /// The pause before try number `attempt`, counted from 0: none before the first, then `base`,
    /// doubled each time, times 0.5 to 1.5 depending on `random` (0..<1).
    static func pause(before attempt: Int, base: Duration, random: Double) -> Duration {
        guard attempt > 0 else { return .zero }
        return base * (1 << min(attempt - 1, 10)) * (0.5 + random)
    }
}
