import HTTPClient
import Inventory
import Planning
import ProviderHTTP

extension ProviderError {
    /// An answer that is not phpIPAM's: a web page, or nothing after a failure in PHP.
    init(foreign response: HTTPResponse, to call: String) {
        let reason = "\(call): \(response.status) \(response.reason)"
        switch response.status {
        case 429, 500...:
            self.init(
                .transient, reason: "phpIPAM failed: \(reason)",
                remedy: PHPIPAMClient.server.remedy(forFailure: response))
        default:
            self.init(
                "phpIPAM's API was not found: \(reason)",
                remedy: "set ipam.phpipam.url to phpIPAM's base URL, without /api")
        }
    }

    /// An answer that refuses the request.
    ///
    /// - Parameter code: where the app's code came from, if that may be what is refused.
    init(refusal answer: PHPIPAMAnswer, code: SecretOrigin? = nil) {
        let reason = "phpIPAM refuses: \(answer.call): \(answer.status) \(answer.message)"
        let remedy =
            switch answer.status {
            case 401 where !answer.call.hasPrefix("GET"):
                "give the app the permission Read / Write (Administration, API)"
            case 401, 403:
                code.map {
                    $0.remedy(giving: "the code of the app", to: PHPIPAMSettings.name)
                        + "; if its security is \"SSL with User token\", set ipam.phpipam.user"
                } ?? "give the app the security \"SSL with User token\" (Administration, API)"
            // phpIPAM may say these in another language.
            case 503 where answer.message.contains("enc_request"):
                "pipam encrypts no requests: give the app the security \"SSL with App code token\" "
                    + "(Administration, API)"
            case 503 where answer.message.contains("SSL"):
                "write https:// in ipam.phpipam.url; behind a proxy, set "
                    + "$trust_x_forwarded_headers = true in phpIPAM's config.php"
            case 503:
                "turn the API and the app on (Administration, API), and use https:// unless the "
                    + "app's security is \"User token\""
            case 400 where answer.message.contains("application id"):
                "create an app with this id (Administration, API), or correct ipam.phpipam.app"
            default: "see ipam.phpipam.app, and the server's log"
            }
        self.init(reason, remedy: remedy)
    }
}
