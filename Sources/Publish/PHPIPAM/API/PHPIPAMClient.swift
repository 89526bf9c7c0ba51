package import HTTPClient
import Inventory
package import JSON
package import Planning
import Problems
import ProviderHTTP
import Synchronization

/// Sends requests to one phpIPAM, logs in if needed, and turns refusals into errors.
package final class PHPIPAMClient: Sendable {
    static let server = ProviderServer("phpIPAM", section: "ipam.phpipam")
    /// How long to avoid listing all addresses after such a request failed.
    private static let listingPause = Duration.seconds(3_600)

    private let connection: ProviderConnection
    private let base: String
    private let deadline: Duration
    /// Gets tokens with a user's password; `nil` if the app code is the token.
    private let login: PHPIPAMLogin?
    /// The app code, which is sent as the token; `nil` if a user logs in.
    private let code: Secret?
    private let sent = Atomic(0)
    /// Before this time, nobody asks for a list of all addresses.
    private let nextListing = Mutex(ContinuousClock.now)

    /// Sets up the HTTP client without connecting. Throws if the URL or TLS trust is unusable.
    package init(_ settings: PHPIPAMSettings) throws(ProviderError) {
        connection = try ProviderConnection(
            to: Self.server, at: settings.baseURL, trust: settings.trust, connections: 2)
        base = connection.base + "/api/\(settings.app)/"
        deadline = settings.timeout
        switch settings.access {
        case .appCode(let code):
            self.code = code
            login = nil
        case .user(let name, let password):
            code = nil
            let request = HTTPRequest(
                .post, base + "user/",
                headers: [
                    ("Authorization", basicCredentials(name, password)),
                    ("Content-Type", "application/json"),
                ], body: JSONValue.object([:]).octets, deadline: deadline)
            login = PHPIPAMLogin { [connection] in
                await Self.logIn(request, password: password.origin, through: connection)
            }
        }
    }

    /// Requests sent so far, logins left out.
    package var requests: Int { sent.load(ordering: .relaxed) }

    /// Sends a request and returns the answer, even a refusal. Throws for refusals that affect
    /// every request: the login is rejected, or the API is off.
    ///
    /// - Parameter path: below the app, such as "addresses/13/"; a query holds nothing that needs
    ///   escaping.
    /// - Parameter body: members as the API names them. A PATCH of an address has to have its
    ///   `tag`, which phpIPAM sets back otherwise.
    package func send(
        _ method: HTTPRequest.Method, _ path: String, body: [String: JSONValue]? = nil
    ) async throws(ProviderError) -> PHPIPAMAnswer {
        var rejected: String?
        while true {
            let token = try await login?.token(insteadOf: rejected) ?? code?.exposed ?? ""
            let answer = try await exchange(method, path, body, token)
            guard [401, 403, 503].contains(answer.status) else { return answer }
            // A token expires after some hours. If a new one is refused too, that is not the cause.
            guard login != nil, answer.status != 503, rejected == nil else {
                throw ProviderError(refusal: answer, code: code?.origin)
            }
            rejected = token
        }
    }

    /// Throws unless the app may write. Nothing is written: no address has the id 0, and phpIPAM
    /// checks the permission first.
    package func checkWriting() async throws(ProviderError) {
        _ = try await send(.delete, "addresses/0/")
    }

    /// Asks for a list that phpIPAM makes from all its addresses, for which PHP may lack memory or
    /// time. `nil` if that fails, or has failed within the hour: the caller reads smaller parts.
    func listAll(_ path: String) async -> PHPIPAMAnswer? {
        guard nextListing.withLock({ $0 <= .now }) else { return nil }
        let answer = try? await send(.get, path)
        if answer == nil, !Task.isCancelled {
            nextListing.withLock { $0 = .now + Self.listingPause }
        }
        return answer
    }

    private func exchange(
        _ method: HTTPRequest.Method, _ path: String, _ body: [String: JSONValue]?,
        _ token: String
    ) async throws(ProviderError) -> PHPIPAMAnswer {
        var headers: [HTTPRequest.Header] = [("token", token), ("Accept", "application/json")]
        if body != nil { headers.append(("Content-Type", "application/json")) }
        sent.add(1, ordering: .relaxed)
        let request = HTTPRequest(
            method, base + path, headers: headers, body: body.map { JSONValue.object($0).octets },
            deadline: deadline, maximumResponseOctets: 256 << 20)
        return try await Self.answer(to: request, through: connection)
    }

    private static func answer(
        to request: HTTPRequest, through connection: ProviderConnection
    ) async throws(ProviderError) -> PHPIPAMAnswer {
        let response = try await connection.send(request)
        guard let answer = PHPIPAMAnswer(response, to: request.description) else {
            throw ProviderError(foreign: response, to: request.description)
        }
        return answer
    }

    /// Logs in once, and classifies the result. Errors about the app or the API (400, 404 and 503)
    /// do not count as a wrong password.
    private static func logIn(
        _ request: HTTPRequest, password: SecretOrigin, through connection: ProviderConnection
    ) async -> PHPIPAMLogin.Outcome {
        do throws(ProviderError) {
            let answer = try await answer(to: request, through: connection)
            if answer.isSuccess, let token = answer.data?["token"]?.text { return .token(token) }
            guard ![400, 404, 503].contains(answer.status) else {
                return .failed(ProviderError(refusal: answer))
            }
            // Neither text is translated, and with neither did phpIPAM look at the password.
            if ["has been blocked", "SQLSTATE"].contains(where: answer.message.contains) {
                return .failed(
                    ProviderError(
                        .transient, reason: "phpIPAM blocks logins for now: \(answer.message)",
                        remedy: "see the server's log: who sends it wrong passwords, or what its "
                            + "database lacks"))
            }
            let change = password.remedy(giving: "its password", to: PHPIPAMSettings.name)
            return .refused(
                ProviderError(
                    .permanent, reason: "phpIPAM refuses pipam's login: \(answer.message)",
                    remedies: [
                        "check ipam.phpipam.user, and \(prose: change)",
                        """
                        if an LDAP server or Active Directory checks the password, see whether \
                        phpIPAM reaches it
                        """,
                        """
                        pipam tries the same password again after 15 minutes or `systemctl restart \
                        pipam`, since phpIPAM locks out clients after repeated failures
                        """,
                    ]))
        } catch {
            return .failed(error)
        }
    }
}
