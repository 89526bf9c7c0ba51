import Control

/// Authenticates logins with Proxmox, briefly caches their privileges, and rate-limits failures per
/// client. It stores only digests, never a ticket, token or cookie.
actor Logins {
    /// The cache key of a privilege lookup: a credential's digest and a Proxmox ACL path.
    private struct Request: Hashable {
        let digest: [UInt8]
        let path: String
    }

    /// The privileges that Proxmox reported; `.success(nil)` if it rejected the login.
    private typealias Answer = Result<Set<String>?, WebRefusal>

    /// How long privileges are cached, and so how long a deleted token or a revoked privilege may
    /// still work.
    static let memory = Duration.seconds(30)
    /// So many logins of one client may fail within `failureMemory`.
    private static let failureLimit = 10
    /// How long a failed login counts towards `failureLimit`.
    private static let failureMemory = Duration.seconds(60)
    /// How long a login that Proxmox accepted is exempt from its client's failure limit.
    private static let acceptanceMemory = Duration.seconds(2 * 3_600)
    /// The most answers and clients that are remembered.
    private static let limit = 4_096

    private let source: (any PermissionSource)?
    private let now: @Sendable () -> ContinuousClock.Instant
    /// The cached privilege lookups, running or finished, with their expiry.
    private var answers: [Request: (task: Task<Answer, Never>, end: ContinuousClock.Instant)] = [:]
    /// The recently failed logins with their expiry, keyed by client address.
    private var failures: [String: [(digest: [UInt8], end: ContinuousClock.Instant)]] = [:]
    /// The running lookups for logins that are not yet accepted, keyed by client address.
    private var checks: [String: [Request: Task<Answer, Never>]] = [:]
    /// When each accepted login's exemption from the failure limit ends, keyed by its digest.
    private var accepted: [[UInt8]: ContinuousClock.Instant] = [:]

    /// - Parameter source: `nil` without Proxmox.
    init(
        asking source: (any PermissionSource)?,
        now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }
    ) {
        self.source = source
        self.now = now
    }

    /// Authenticates a login, and derives its right to read or change from its privileges on `/`
    /// and `/vms`.
    func user(of credential: Credential, from client: String) async throws(WebRefusal) -> RemoteUser
    {
        let root = try await privileges(of: credential, on: "/", from: client)
        var right = RemoteUser.Right.nothing
        if root.contains("Sys.Audit"),
            try await privileges(of: credential, on: "/vms", from: client).contains("VM.Audit")
        {
            right = root.contains("Sys.Modify") ? .change : .look
        }
        return RemoteUser(credential.user, right: right, hasToken: credential.isToken)
    }

    /// Returns a login's privileges on a path, or throws if the login is not valid. Concurrent
    /// callers share one request to Proxmox.
    func privileges(
        of credential: Credential, on path: String, from client: String
    ) async throws(WebRefusal) -> Set<String> {
        guard let source else {
            throw .unauthenticated(
                "this host has no Proxmox to check the login",
                remedy: "open a link from pipamctl web")
        }
        let request = Request(digest: credential.digest, path: path)
        // No more are checked at a time than may still fail; the others wait for their outcome.
        while answer(to: request) == nil, !wasAccepted(request.digest) {
            let room = try requireRoom(for: request.digest, from: client)
            guard let running = checks[client], running.count >= room else { break }
            _ = await running.first?.value.value
        }
        let task = answer(to: request) ?? ask(source, request, credential, from: client)
        guard let privileges = try await task.value.get() else { throw .refused(credential) }
        return privileges
    }

    /// The cached lookup; `nil` if there is none or it has expired.
    private func answer(to request: Request) -> Task<Answer, Never>? {
        answers[request].flatMap { $0.end > now() ? $0.task : nil }
    }

    private func wasAccepted(_ digest: [UInt8]) -> Bool {
        accepted[digest].map { $0 > now() } ?? false
    }

    /// Starts a privilege lookup at Proxmox, and caches its task.
    private func ask(
        _ source: any PermissionSource, _ request: Request, _ credential: Credential,
        from client: String
    ) -> Task<Answer, Never> {
        let task = Task { () -> Answer in
            let answer: Answer
            do throws(WebRefusal) {
                answer = .success(try await source.privileges(of: credential, on: request.path))
            } catch {
                answer = .failure(error)
            }
            record(answer, to: request, from: client)
            return answer
        }
        if answers.count >= Self.limit { answers = [:] }
        answers[request] = (task, now() + Self.memory)
        if !wasAccepted(request.digest) { checks[client, default: [:]][request] = task }
        return task
    }

    private func record(_ answer: Answer, to request: Request, from client: String) {
        checks[client]?[request] = nil
        if checks[client]?.isEmpty ?? false { checks[client] = nil }
        switch answer {
        case .failure: answers[request] = nil
        case .success(nil):
            accepted[request.digest] = nil
            recordFailure(request.digest, from: client)
        case .success:
            if accepted.count >= Self.limit { accepted = [:] }
            accepted[request.digest] = now() + Self.acceptanceMemory
        }
    }

    // MARK: Failures

    /// How many more logins of the client may fail. Throws if none may.
    @discardableResult
    func requireRoom(for digest: [UInt8], from client: String) throws(WebRefusal) -> Int {
        let now = now()
        if failures.count >= Self.limit {
            failures = failures.filter { $0.value.contains { $0.end > now } }
        }
        let count = (failures[client] ?? []).count { $0.end > now && $0.digest != digest }
        guard count < Self.failureLimit, failures.count < Self.limit else { throw .tooManyAttempts }
        return Self.failureLimit - count
    }

    /// Counts a failed login against the client. Repeated failures of one credential count once.
    func recordFailure(_ digest: [UInt8], from client: String) {
        let now = now()
        let others = (failures[client] ?? []).filter { $0.end > now && $0.digest != digest }
        failures[client] = others.suffix(Self.failureLimit) + [(digest, now + Self.failureMemory)]
    }
}
