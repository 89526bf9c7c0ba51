import HTTPClient
import Inventory
import Planning
import ProviderHTTP

extension ProviderError {
    /// The error for a request that got no answer.
    init(_ error: HTTPError) {
        if case .broken(_, let reason, _) = error {
            self.init(brokenOff: error.problem, reason)
        } else {
            self = PowerDNSClient.server.error(error)
        }
    }

    /// The exchange ended early, for which there are several causes. `reason` is libcurl's text.
    private init(brokenOff error: String, _ reason: String) {
        if reason.contains("wrong version number") {
            self.init(
                "PowerDNS speaks no TLS there: \(error)",
                remedy: "write http:// in dns.powerdns.url, or point it to the proxy with TLS")
        } else if reason.contains("HTTP/0.9") {
            self.init(
                "PowerDNS speaks no plain HTTP there: \(error)",
                remedy: "write https:// in dns.powerdns.url, if that port has TLS; else correct "
                    + "the port")
        } else {
            self.init(
                .transient, reason: "PowerDNS does not answer: \(error)",
                remedy: "check that it runs, that webserver-allow-from in its pdns.conf has the "
                    + "address of every host, since it hangs up on all others, and that "
                    + "dns.powerdns.url has the right one of http:// and https://")
        }
    }

    /// The error for an answer that is no success. `call` is method and path, and `key` is where
    /// the request's API key came from.
    init(_ response: HTTPResponse, to call: String, key: SecretOrigin) {
        if let page = WebPage(response) {
            self.init(
                response.status >= 500 ? .transient : .permanent,
                reason: "\(call): \(response.status) and \(page), which is not PowerDNS's",
                remedy: "set dns.powerdns.url to the API itself, or check that the proxy there "
                    + "reaches the API and passes X-API-Key on")
            return
        }
        let reason = "\(call): \(response.status) \(PowerDNSClient.text(of: response))"
        switch response.status {
        case 401, 403:
            self.init(
                "PowerDNS refuses the key: \(reason)",
                remedy: key.remedy(
                    giving: "the api-key of its pdns.conf", to: ProviderName.powerDNS))
        case 404:
            self.init(
                "PowerDNS does not have what was asked for: \(reason)",
                remedy: "if a zone is gone, create it again; else check dns.powerdns.url, that "
                    + "pdns.conf has api=yes, and that dns.powerdns.server_id is \"localhost\"")
        case 409:
            self.init(
                .transient, reason: "it was created by somebody else in the meantime: \(reason)")
        case 300...399:
            self.init(
                "PowerDNS redirects to another URL: \(reason)", remedy: "correct dns.powerdns.url")
        case 500...:
            self.init(
                .transient, reason: "PowerDNS failed: \(reason)", remedy: "see the server's log")
        default:
            self.init("PowerDNS refuses: \(reason)", remedy: "see the server's log")
        }
    }

    /// The error for an answer that lacks the documented form. `place` is where in the document.
    init(malformed call: String, at place: String) {
        self = PowerDNSClient.server.malformed(call, at: place)
    }
}
