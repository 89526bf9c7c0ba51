import HTTPClient
import Inventory
import Planning
import ProviderHTTP

/// The cause of an answer with status 401 or 403. NetBox uses them for tokens and for permissions,
/// and only its text tells the two apart.
enum NetBoxLogin {
    /// The token is valid, but its user may not do this.
    case lacksPermission
    /// The token may not be used from this address.
    case wrongAddress
    /// The token has allowed addresses, and a proxy does not say where requests come from.
    case unknownAddress
    /// The token expired, or somebody disabled it.
    case endedToken
    case wrongToken
    /// A server in front of NetBox refuses.
    case otherServer

    init(_ response: HTTPResponse) {
        let text = NetBoxRefusal.text(of: response).lowercased()
        self =
            if WebPage(response) != nil {
                .otherServer
            } else if text.contains("do not have permission") {
                .lacksPermission
            } else if text.contains("source ip") {
                .wrongAddress
            } else if text.contains("client ip") {
                .unknownAddress
            } else if ["expired", "disabled", "inactive"].contains(where: text.contains) {
                .endedToken
            } else {
                .wrongToken
            }
    }

    /// What the operator can do. `token` is where the request's token came from.
    func remedy(needing permission: String, token: SecretOrigin) -> String {
        switch self {
        case .lacksPermission: Self.grant(permission)
        case .wrongAddress:
            "add the addresses of all hosts that run pipam to the token's allowed IPs at NetBox"
        case .unknownAddress:
            "let the proxy in front of NetBox send X-Forwarded-For, or empty the token's allowed "
                + "IPs"
        case .endedToken:
            "renew or enable it at NetBox, or "
                + token.remedy(giving: "another token", to: NetBoxSettings.name)
        case .wrongToken: token.remedy(giving: "a valid token", to: NetBoxSettings.name)
        case .otherServer:
            "let the server in front of NetBox pass requests under /api/ without another login"
        }
    }

    /// The remedy for a permission that the token's user lacks.
    static func grant(_ permission: String) -> String {
        let writing =
            permission.contains(".view_") ? "" : ", and turn on \"write enabled\" for the token"
        return "give the token's user the permission \(permission)\(writing)"
    }
}
