import HTTPClient
import Inventory
import Planning
import ProviderHTTP

extension ProviderError {
    /// The error for an answer that is no success. `call` is method and path, and `key` the
    /// request's API key.
    init(_ response: HTTPResponse, to call: String, key: Secret) {
        let page = WebPage(response)
        let text = page.map { "and \($0), which is not PowerDNS's" }
        let reason = "\(call): \(response.status) \(text ?? PowerDNSClient.text(of: response))"
        switch response.status {
        case 429, 500...:
            self.init(
                .transient, reason: "PowerDNS failed: \(reason)",
                remedy: PowerDNSClient.server.remedy(forFailure: response))
        case _ where page != nil:
            self.init(
                reason,
                remedy: "set dns.powerdns.url to the API itself, or check that the proxy there "
                    + "reaches the API, lets \(call.prefix { $0 != " " }) pass, and passes "
                    + "X-API-Key on")
        case 401, 403:
            self.init(
                "PowerDNS refuses the key: \(reason)", remedy: Self.remedy(for: key, response))
        case 404:
            self.init(
                "PowerDNS does not have what was asked for: \(reason)",
                remedy: "if a zone is gone, create it again; else check dns.powerdns.url, that "
                    + "pdns.conf has api=yes, and that dns.powerdns.server_id is \"localhost\"")
        case 409:
            self.init(
                .transient, reason: "it was created by somebody else in the meantime: \(reason)")
        default:
            self.init("PowerDNS refuses: \(reason)", remedy: "see the server's log")
        }
    }

    private static func remedy(for key: Secret, _ refusal: HTTPResponse) -> String {
        let giving = { key.origin.remedy(giving: $0, to: PowerDNSSettings.name) }
        if key.exposed.hasPrefix("$scrypt$") {
            return "this is the hash that pdns.conf keeps, not the key: "
                + giving("the key from which pdnsutil hash-password made it")
        }
        guard PowerDNSClient.isFromAdmin(refusal) else {
            return giving("the api-key of its pdns.conf")
        }
        return "in PowerDNS-Admin, give the key these zones; or " + giving("a key that has them")
    }

    /// The error for an answer that lacks the documented form. `place` is where in the document.
    init(malformed call: String, at place: String) {
        self = PowerDNSClient.server.malformed(call, at: place)
    }
}
