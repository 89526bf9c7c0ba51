import CCurl
import FoundationEssentials
import Glibc
import Threads

/// A mail to root, which goes by SMTP to this host's mail server. `sendmail` would need privileges
/// that the agent's unit denies.
package struct LocalMail: Sendable {
    /// Why the mail server did not accept a message.
    package struct Failure: Error, CustomStringConvertible {
        let reason: String
        /// The SMTP status with which the server refused; `nil` if it did not get that far.
        package var status: Int?

        /// Whether the server refused permanently.
        var isRefusal: Bool { status.map { $0 >= 500 } ?? false }

        package var description: String {
            "the mail server at \(LocalMail.server) did not accept the message: \(reason)"
        }
    }

    package static let server = "localhost:25"
    package static let recipient = "root@localhost"
    private static let timeoutSeconds = 20
    /// The longest line that is sent. RFC 5322 section 2.1.1 allows 998 octets.
    private static let lineOctets = 900

    private let domain: String
    /// The message after its From header: the other headers and the body.
    private let rest: String
    /// The From address. Without a domain, the mail server adds the one that all system mail gets
    /// (`myorigin`).
    private var sender = "root"

    /// Headers and body, in ASCII with CRLF. libcurl doubles a dot at the start of a line.
    var text: String { "From: pipam <\(sender)>\r\n" + rest }

    /// Makes a message. No argument can add a header or end the message.
    package init(host: String, subject: String, lines: [String]) {
        let visible: ClosedRange<UInt8> = 0x20...0x7E
        let isPlain = lines.allSatisfy {
            $0.utf8.count <= Self.lineOctets && $0.utf8.allSatisfy(visible.contains)
        }
        let body = lines.joined(separator: "\r\n")
        domain = host.filter { $0.isASCII && ($0.isLetter || $0.isNumber || "-.".contains($0)) }
        let headers = [
            "To: \(Self.recipient)", "Subject: \(subject)",
            "Date: \(Self.date)", "Message-ID: <\(UUID())@\(domain)>",
            "Auto-Submitted: auto-generated", "MIME-Version: 1.0",
            "Content-Type: text/plain; charset=utf-8",
            "Content-Transfer-Encoding: \(isPlain ? "7bit" : "base64")",
        ]
        .map { String(decoding: $0.utf8.filter(visible.contains), as: UTF8.self) }
        let encoded =
            isPlain ? body : Data(body.utf8).base64EncodedString(options: .lineLength76Characters)
        rest = headers.map { $0.prefix(Self.lineOctets) + "\r\n" }.joined() + "\r\n\(encoded)\r\n"
    }

    /// Returns when the server has accepted the message. A cancelled task does not wait for that.
    package func send() async throws(Failure) {
        do {
            try await submit(from: sender)
        } catch {
            guard error.isRefusal else { throw error }
            // Exim takes no sender without a domain over SMTP.
            var qualified = self
            qualified.sender = "root@\(domain)"
            try await qualified.submit(from: Self.recipient)
        }
    }

    /// Makes one delivery attempt on a thread of its own. `origin` is the envelope sender.
    private func submit(from origin: String) async throws(Failure) {
        let (results, result) = AsyncStream.makeStream(of: Result<Void, Failure>.self)
        do {
            try OwnThread("pipam-mail") { transfer(from: origin) { result.yield($0) } }.detach()
        } catch {
            throw Failure(reason: error.reason)
        }
        for await outcome in results { return try outcome.get() }
        throw Failure(reason: "cancelled")
    }

    /// Sends the message with libcurl, blocking the thread. Reports the outcome before it closes
    /// the connection, which may wait for the server again.
    private func transfer(from origin: String, _ report: (Result<Void, Failure>) -> Void) {
        guard curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK, let easy = curl_easy_init()
        else { return report(.failure(Failure(reason: "libcurl gives no handle"))) }
        let recipients = curl_slist_append(nil, "<\(Self.recipient)>")
        defer {
            curl_easy_cleanup(easy)
            curl_slist_free_all(recipients)
        }
        var octets = Array(text.utf8)
        let code = octets.withUnsafeMutableBytes { octets in
            guard let file = fmemopen(octets.baseAddress, octets.count, "r") else {
                return CURLE_OUT_OF_MEMORY
            }
            defer { fclose(file) }
            return [
                pipam_curl_set_text(easy, CURLOPT_URL, "smtp://\(Self.server)/localhost"),
                pipam_curl_set_text(easy, CURLOPT_PROXY, ""),
                pipam_curl_set_text(easy, CURLOPT_MAIL_FROM, "<\(origin)>"),
                pipam_curl_set_pointer(easy, CURLOPT_MAIL_RCPT, recipients),
                pipam_curl_set_pointer(easy, CURLOPT_READDATA, file),
                pipam_curl_set_long(easy, CURLOPT_UPLOAD, 1),
                pipam_curl_set_long(easy, CURLOPT_NOSIGNAL, 1),
                pipam_curl_set_long(easy, CURLOPT_TIMEOUT, Self.timeoutSeconds),
                pipam_curl_set_long(easy, CURLOPT_SERVER_RESPONSE_TIMEOUT, Self.timeoutSeconds),
            ]
            .first { $0 != CURLE_OK } ?? curl_easy_perform(easy)
        }
        guard code != CURLE_OK else { return report(.success(())) }
        var status = 0
        _ = pipam_curl_get_long(easy, CURLINFO_RESPONSE_CODE, &status)
        let reason =
            status >= 400 ? "SMTP status \(status)" : String(cString: curl_easy_strerror(code))
        report(.failure(Failure(reason: reason, status: status >= 400 ? status : nil)))
    }

    /// The present time as in RFC 5322 section 3.3.
    private static var date: String {
        var seconds = time(nil)
        var parts = tm()
        gmtime_r(&seconds, &parts)
        var text = [UInt8](repeating: 0, count: 64)
        let count = strftime(&text, text.count, "%a, %d %b %Y %T +0000", &parts)
        return String(decoding: text.prefix(count), as: UTF8.self)
    }
}
