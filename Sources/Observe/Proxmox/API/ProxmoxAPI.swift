import Glibc
import HTTPClient
import JSON
import Problems
import Synchronization

/// Sends requests to the API: to the first host until it fails or loses its quorum, then to the
/// next.
final class ProxmoxAPI: Sendable {
    /// How long a host that is not in use may take to answer. It may be off, and delays a poll.
    private static let spareTimeout = Duration.seconds(3)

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
        hosts = APIHosts(
            urls: settings.baseURLs, knownRemedy: settings.unreachableRemedy,
            isPinned: !settings.trust.fingerprints.isEmpty)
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
        let index = current.withLock { $0 }
        // A host may answer and be of no use, as while its pve-cluster is stopped.
        if call == .resources, response.status >= 500 { move(from: index, to: index + 1) }
        let isForeign =
            switch result {
            case .failure(.malformed): response.body.first != UInt8(ascii: "{")
            case .failure(.refused(_, 300...399, _)), .failure(.refused(_, 404, _)): true
            default: false
            }
        return isForeign ? .failure(hosts.foreign(response, for: index)) : result
    }

    /// The answer as received, also if it is an error. If a host cannot be reached, or its
    /// certificate is refused, the next one is tried; any answer is final.
    func response(to call: Call) async -> Result<HTTPResponse, ProxmoxError> {
        var errors: [Int: HTTPError] = [:]
        let first = current.withLock { $0 }
        for attempt in 0..<max(1, settings.attempts, hosts.urls.count) {
            let index = (first + attempt) % hosts.urls.count
            if case .untrusted? = errors[index] { continue }
            let pause = RetryPolicy.pause(
                before: attempt, base: settings.retryDelay, random: .random(in: 0..<1))
            do { try await Task.sleep(for: pause) } catch { return .failure(.cancelled) }
            do {
                let response = try await client.send(request(call, at: index))
                compareClocks(response)
                move(from: first, to: index)
                return .success(response)
            } catch {
                if let final = finalError(error, call) {
                    move(from: first, to: index)
                    return .failure(final)
                }
                errors[index] = error
            }
        }
        return .failure(hosts.unreachable(errors))
    }

    /// Changes to a host that has a quorum, if the one in use has none: its files may be out of
    /// date, and it takes the other hosts for offline.
    func seekQuorum() async {
        guard hasSpares, case .success(let data) = await get(.clusterStatus),
            let own = ClusterStatus(data), !own.isQuorate
        else { return }
        let index = current.withLock { $0 }
        let better = await askSpares(.clusterStatus).first { _, result in
            guard case .success(let response) = result,
                case .success(let data) = read(response, to: .clusterStatus),
                let status = ClusterStatus(data)
            else { return false }
            // A host that was taken out of the cluster has a quorum of its own.
            return status.isQuorate && status.name == own.name
        }
        if let better { move(from: index, to: better.index) }
    }

    /// Whether there are other hosts to change to. URLs whose certificate is followed all lead to
    /// this host.
    var hasSpares: Bool { hosts.urls.count > 1 && !settings.isCertificateFollowed }

    /// Sends a request once to each host that is not in use. The results are in the URLs' order.
    private func askSpares(
        _ call: Call
    ) async -> [(index: Int, result: Result<HTTPResponse, HTTPError>)] {
        let used = current.withLock { $0 }
        return await withTaskGroup(of: (Int, Result<HTTPResponse, HTTPError>).self) { group in
            for index in hosts.urls.indices where hasSpares && index != used {
                group.addTask { (index, await self.askSpare(call, at: index)) }
            }
            return await group.reduce(into: []) { $0.append($1) }.sorted { $0.0 < $1.0 }
        }
    }

    private func askSpare(_ call: Call, at index: Int) async -> Result<HTTPResponse, HTTPError> {
        do {
            let request = request(call, at: index, within: Self.spareTimeout)
            return .success(try await client.send(request))
        } catch {
            return .failure(error)
        }
    }

    /// Warnings about API URLs in `.local`, which may be resolved by mDNS, and about those that
    /// cannot stand in, since their certificates are refused.
    func notes() async -> [Problem] {
        let slow = hosts.urls.indices.compactMap { index in
            hosts.multicastHint(for: index).map { hint in
                Problem(
                    .apiCaution, .api, "\(hosts.urls[index]) has a name in .local",
                    remedies: ["\(prose: hint)"],
                    items: ["\(hosts.urls[index])"])
            }
        }
        let refused = await askSpares(.version).compactMap { index, result -> Problem? in
            guard case .failure(let error) = result else { return nil }
            return hosts.refusedSpare(error, at: index)
        }
        return slow + refused
    }

    /// By how many seconds the API host's clock is ahead of ours; `nil` if that is not known.
    var clockOffsetSeconds: Int? { offsetSeconds.withLock { $0 } }

    private func compareClocks(_ response: HTTPResponse) {
        guard let theirs = response.dateSeconds else { return }
        offsetSeconds.withLock { $0 = theirs - time(nil) }
    }

    private func request(_ call: Call, at index: Int, within limit: Duration? = nil) -> HTTPRequest
    {
        let baseURL = hosts.urls[index]
        let base = baseURL.hasSuffix("/") ? String(baseURL.dropLast()) : baseURL
        let token = "PVEAPIToken=\(settings.token.id)=\(settings.token.secret)"
        return HTTPRequest(
            .get, "\(base)/api2/json\(call.path)", headers: [("Authorization", token)],
            deadline: limit ?? (call.isAgent ? settings.agentCallTimeout : settings.callTimeout),
            maximumResponseOctets: call.maximumOctets)
    }

    /// The error that every other host would give too; `nil` if the next host should be tried.
    private func finalError(_ error: HTTPError, _ call: Call) -> ProxmoxError? {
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
        // Each host has a certificate of its own.
        case .untrusted: nil
        case .tooLarge(_, let limit):
            .malformed(call: call.path, reason: "longer than \(limit) bytes")
        case .invalidRequest(_, let reason): .unusableSettings(reason: reason)
        case .cancelled: .cancelled
        }
    }

    /// Changes the base URL in use, unless a concurrent call already has.
    private func move(from former: Int, to index: Int) {
        current.withLock { if $0 == former { $0 = index % hosts.urls.count } }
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
