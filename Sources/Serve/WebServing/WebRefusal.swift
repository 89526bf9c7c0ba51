import Control
import HTTPServer

/// An error that the page's server answers itself, in the form of the control API's.
struct WebRefusal: Error, Encodable {
    private enum CodingKeys: CodingKey { case code, error, remedy, loginUrl, loginPort, ownHost }

    let status: Int
    let code: String
    let error: String
    let remedy: String
    /// Where to log in to Proxmox: at this URL, or at this port of the same host.
    var loginUrl: String?
    var loginPort: Int?
    /// This host's names and port, with which the page detects a reverse proxy.
    var ownHost: WebSettings.OwnHost?

    static func unauthenticated(_ error: String, remedy: String) -> Self {
        Self(status: 401, code: "unauthenticated", error: error, remedy: remedy)
    }

    /// Proxmox does not accept the login.
    static func refused(_ credential: Credential) -> Self {
        credential.isToken
            ? .unauthenticated(
                "Proxmox does not accept the token",
                remedy: "give it as PVEAPIToken=user@realm!name=secret")
            : .unauthenticated("your login to Proxmox has expired", remedy: "log in there again")
    }

    static let tooManyAttempts = Self(
        status: 429, code: "too_many_attempts",
        error: "too many logins from this address have failed",
        remedy: "wait a minute")

    static func forbidden(_ error: String, remedy: String) -> Self {
        Self(status: 403, code: "not_permitted", error: error, remedy: remedy)
    }

    static func unavailable(_ error: String, remedy: String) -> Self {
        Self(status: 503, code: "unavailable", error: error, remedy: remedy)
    }

    var response: ServedResponse {
        var response = ServedResponse(json: self, status: status)
        if status == 401 { response.headers.append(("WWW-Authenticate", "PVEAPIToken")) }
        if status == 429 { response.headers.append(("Retry-After", "60")) }
        return response
    }
}

extension ServedResponse {
    init(json message: some Encodable, status: Int = 200) {
        self.init((try? JSONText.encode(message)) ?? [], type: "application/json", status: status)
    }

    init(_ error: ControlError) {
        self.init(error.octets, type: "application/json", status: error.status)
    }
}
