import CCurl
import Glibc

/// Why there is no connection or no answer, in words that name the place and the remedy. libcurl's
/// own texts contain durations, so the same failure would read differently each time.
struct ConnectionDiagnosis {
    /// The connection was made, and the error came later.
    private(set) var isConnected = false
    let reason: String
    /// What a person can do about it; empty if they can only wait.
    private(set) var remedy = ""
    /// The TCP port at which the host refused the connection.
    private(set) var closedPort: Int?

    /// - Parameter text: libcurl's description of the error.
    /// - Parameter systemError: the `errno` of the last attempt to connect, 0 if there was none.
    init(
        _ code: CURLcode, text: String, url: ParsedURL, unixSocket: String?, systemError: Int32
    ) {
        let place = unixSocket ?? "port \(url.port) of \(url.host)"
        switch code {
        case CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY:
            reason = "the name \(url.host) is not known"
            remedy = "check its spelling, and run getent hosts \(url.host)"
        case CURLE_COULDNT_CONNECT where systemError == ECONNREFUSED:
            reason = "nothing listens at \(place)"
            remedy = "check the port, and that the server runs"
            closedPort = unixSocket == nil ? Int(url.port) : nil
        case CURLE_COULDNT_CONNECT:
            reason =
                "\(place) is unreachable"
                + (systemError == 0 ? "" : ": \(String(cString: strerror(systemError)))")
            remedy = "check the address and the route to it"
        // This can only be the time limit of the connection: libcurl is given no other.
        case CURLE_OPERATION_TIMEDOUT where text.hasPrefix("Resolving"):
            reason = "looking up \(url.host) took too long"
            remedy = "check this host's name servers"
        case CURLE_OPERATION_TIMEDOUT:
            reason = "\(place) did not accept a connection in time"
            remedy = "check that the host is up, and firewalls in between"
        case CURLE_GOT_NOTHING where url.scheme == "http" && unixSocket == nil:
            isConnected = true
            reason = "\(place) ended the connection without an answer"
            remedy = "write https:// if it speaks TLS, as Proxmox does"
        case CURLE_GOT_NOTHING where unixSocket != nil, CURLE_PARTIAL_FILE where unixSocket != nil:
            isConnected = true
            reason = HTTPError.closedEarly
        case CURLE_UNSUPPORTED_PROTOCOL where unixSocket != nil:
            isConnected = true
            reason = HTTPError.notHTTP
        case CURLE_SSL_CONNECT_ERROR where text.contains("wrong version number"):
            isConnected = true
            reason = "\(place) does not speak TLS"
            remedy = "write http://, or the port that speaks TLS"
        default:
            isConnected = true
            reason = text
        }
    }
}
