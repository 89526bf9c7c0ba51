import HTTPClient
import Inventory
import Planning
import Records

/// Gets tokens from phpIPAM for a user's name and password, and keeps the last one.
///
/// phpIPAM locks an address out after more than ten wrong passwords in five minutes, and a
/// directory may lock the user, so a password that was refused is not tried again before a long
/// pause. It is tried again, since phpIPAM answers alike if it cannot reach the LDAP server or
/// Active Directory that checks the password.
actor PHPIPAMLogin {
    /// The result of one login.
    enum Outcome: Sendable {
        case token(String)
        /// The server refuses the user or the password.
        case refused(ProviderError)
        /// The password was not checked.
        case failed(ProviderError)
    }

    /// How long to wait before a refused password is tried again.
    static let retryPause = Duration.seconds(900)

    private let attempt: @Sendable () async -> Outcome
    private let pause: Duration
    private var token: String?
    private var refusal: (error: ProviderError, until: ContinuousClock.Instant)?
    private var underWay: Task<Outcome, Never>?

    /// Starts without a token.
    ///
    /// - Parameter pause: how long a refusal counts.
    /// - Parameter attempt: logs in once.
    init(
        pause: Duration = PHPIPAMLogin.retryPause, attempt: @escaping @Sendable () async -> Outcome
    ) {
        self.pause = pause
        self.attempt = attempt
    }

    /// The token to use; logs in if there is none, or if it is the one that was `rejected`.
    func token(insteadOf rejected: String?) async throws(ProviderError) -> String {
        if let refusal, refusal.until > .now { throw refusal.error }
        if let token, token != rejected { return token }
        // Callers that come meanwhile wait for the same login.
        let task = underWay ?? Task { [attempt] in await attempt() }
        underWay = task
        let outcome = await task.value
        if underWay == task { underWay = nil }
        switch outcome {
        case .token(let new):
            token = new
            refusal = nil
            return new
        case .refused(let error):
            refusal = (error: error, until: .now + pause)
            throw error
        case .failed(let error): throw error
        }
    }
}

/// The value of `Authorization` for a name and a password (RFC 7617).
func basicCredentials(_ name: String, _ password: Secret) -> String {
    "Basic " + DigitText.base64(Array("\(name):\(password.exposed)".utf8))
}
