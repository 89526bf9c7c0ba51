import Control
import OpenSSL

/// Checks logins, remembers for a moment what Proxmox said of them, and limits failures by client.
/// It keeps digests, and no ticket, token or cookie.
actor Logins {
    private struct Question: Hashable {
        let digest: [UInt8]
        let path: String
    }

    private typealias Answer = Result<Set<String>?, WebRefusal>

    /// How long a deleted token or a withdrawn privilege may still count.
    static let memory = Duration.seconds(30)
    /// How long a link lets its browser in.
    static let sessionLife = Duration.seconds(12 * 3_600)
    /// So many logins of one client may fail, or be under way, within so long.
    private static let failures = (count: 10, within: Duration.seconds(60))
    /// The most answers, clients and sessions that are remembered.
    private static let limit = 4_096

    private let source: (any PermissionSource)?
    private let now: @Sendable () -> ContinuousClock.Instant
    private var answers: [Question: (task: Task<Answer, Never>, end: ContinuousClock.Instant)] = [:]
    /// The attempts of each client that did not succeed, or not yet.
    private var attempts: [String: [(digest: [UInt8], end: ContinuousClock.Instant)]] = [:]
    private var sessions: [[UInt8]: (user: String, end: ContinuousClock.Instant)] = [:]

    /// - `source`: `nil` without Proxmox.
    init(
        asking source: (any PermissionSource)?,
        now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }
    ) {
        self.source = source
        self.now = now
    }

    /// The user with what the login may do everywhere.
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

    /// Throws if the login is not valid. Requests that come together share one question.
    func privileges(
        of credential: Credential, on path: String, from client: String
    ) async throws(WebRefusal) -> Set<String> {
        guard let source else {
            throw .unauthenticated(
                "this host has no Proxmox to check the login",
                remedy: "open a link from pipamctl web")
        }
        let question = Question(digest: credential.digest, path: path)
        var task = answers[question].flatMap { $0.end > now() ? $0.task : nil }
        if task == nil {
            try begin(question.digest, from: client)
            let new = Task { () -> Answer in
                do throws(WebRefusal) {
                    return .success(try await source.privileges(of: credential, on: path))
                } catch {
                    return .failure(error)
                }
            }
            if answers.count >= Self.limit { answers = [:] }
            answers[question] = (new, now() + Self.memory)
            task = new
        }
        let answer = await task?.value ?? .success(nil)
        if case .success(nil) = answer {
            throw credential.isToken
                ? .unauthenticated(
                    "Proxmox does not accept the token",
                    remedy: "give it as PVEAPIToken=user@realm!name=secret")
                : .unauthenticated("your login to Proxmox has ended", remedy: "log in there again")
        }
        forgive(question.digest, from: client)
        if case .failure = answer, answers[question]?.task == task { answers[question] = nil }
        return try answer.get() ?? []
    }

    // MARK: Failures

    /// Counts an attempt as failed until it is forgiven. The same login counts once.
    func begin(_ digest: [UInt8], from client: String) throws(WebRefusal) {
        let now = now()
        if attempts.count >= Self.limit {
            attempts = attempts.filter { $0.value.contains { $0.end > now } }
        }
        let others = (attempts[client] ?? []).filter { $0.end > now && $0.digest != digest }
        guard others.count < Self.failures.count, attempts.count < Self.limit else {
            throw .tooManyAttempts
        }
        attempts[client] = others + [(digest, now + Self.failures.within)]
    }

    func forgive(_ digest: [UInt8], from client: String) {
        attempts[client]?.removeAll { $0.digest == digest }
        if attempts[client]?.isEmpty ?? false { attempts[client] = nil }
    }

    // MARK: Links

    /// Returns the value of the session's cookie.
    func openSession(for user: String) -> String {
        let cookie = RandomOctets.text(24)
        if sessions.count >= Self.limit,
            let oldest = sessions.min(by: { $0.value.end < $1.value.end })
        {
            sessions[oldest.key] = nil
        }
        sessions[SHA256Digest.of(Array(cookie.utf8))] = (user, now() + Self.sessionLife)
        return cookie
    }

    /// `nil` if there is no such session, or it has ended.
    func user(ofSession cookie: Substring) -> RemoteUser? {
        sessions[SHA256Digest.of(Array(cookie.utf8))].flatMap {
            $0.end > now() ? RemoteUser($0.user, right: .change) : nil
        }
    }
}
