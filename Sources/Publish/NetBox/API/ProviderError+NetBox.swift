import HTTPClient
import Inventory
import Planning
import ProviderHTTP

extension ProviderError {
    /// An answer that is no success. `call` is method and URL, `permission` what it needs, and
    /// `token` where its token came from.
    init(_ response: HTTPResponse, to call: String, needing permission: String, token: SecretOrigin)
    {
        let reason = "\(call): \(response.status) \(NetBoxRefusal.text(of: response))"
        switch response.status {
        case 401, 403:
            self.init(
                "NetBox refuses: \(reason)",
                remedy: NetBoxLogin(response).remedy(needing: permission, token: token))
        case 404:
            self.init(
                "there is no NetBox: \(reason)",
                remedy: "set ipam.netbox.url to NetBox's base URL, without /api")
        case 429, 500...:
            self.init(
                .transient, reason: "NetBox failed: \(reason)",
                remedy: NetBoxRefusal.remedy(forFailure: response)
                    ?? NetBoxClient.server.remedy(forFailure: response))
        default:
            self.init("NetBox refuses: \(reason)", remedy: "see the server's log")
        }
    }

    /// The same for the change or removal of one object, which may itself be the cause.
    init(
        aboutOneObject response: HTTPResponse, to call: String, needing permission: String,
        token: SecretOrigin
    ) {
        let text = NetBoxRefusal.text(of: response)
        let reason = "\(call): \(response.status) \(text)"
        if NetBoxRefusal.mayBeObjects(response) {
            self.init(
                NetBoxRefusal.failure + reason,
                remedy: "see NetBox's log, and fix the validator, plugin or script that fails")
        } else if response.status == 409 {
            self.init("NetBox refuses: \(reason)", remedy: "delete there what depends on it")
        } else if response.status == 400 {
            self.init(
                "NetBox refuses: \(reason)", remedy: NetBoxRefusal.remedy(text, isNew: false) ?? "")
        } else {
            self.init(response, to: call, needing: permission, token: token)
        }
    }

    /// An answer that lacks the documented form. `place` is where in the document.
    init(malformed call: String, at place: String) {
        self = NetBoxClient.server.malformed(call, at: place)
    }
}
