import HTTPClient
import Planning
import ProviderHTTP

extension ProviderError {
    /// An answer that is no success. `call` is method and URL, `permission` what it needs.
    init(_ response: HTTPResponse, to call: String, needing permission: String) {
        let reason = "\(call): \(response.status) \(NetBoxRefusal.text(of: response))"
        switch response.status {
        case 401, 403:
            self.init(
                "NetBox refuses: \(reason)",
                remedy: NetBoxLogin(response).remedy(needing: permission))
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

    /// An answer that lacks the documented form. `place` is where in the document.
    init(malformed call: String, at place: String) {
        self = NetBoxClient.server.malformed(call, at: place)
    }
}
