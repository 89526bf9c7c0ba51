import HTTPClient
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

    /// What the operator can do.
    func remedy(needing permission: String) -> String {
        switch self {
        case .lacksPermission:
            permission.contains(".view_")
                ? "give the token's user the permission \(permission)"
                : "give the token's user the permission \(permission), and turn on \"write "
                    + "enabled\" for the token"
        case .wrongAddress:
            "add the addresses of all hosts that run pipam to the token's allowed IPs at NetBox"
        case .unknownAddress:
            "let the proxy in front of NetBox send X-Forwarded-For, or empty the token's allowed "
                + "IPs"
        case .endedToken:
            "renew or enable it at NetBox, or give another token as ipam.netbox.token_file"
        case .wrongToken: "give a valid token as ipam.netbox.token_file"
        case .otherServer:
            "let the server in front of NetBox pass requests under /api/ without another login"
        }
    }
}
