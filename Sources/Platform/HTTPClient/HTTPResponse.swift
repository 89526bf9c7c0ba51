import CCurl
import Glibc

/// A server's answer, whatever its status.
package struct HTTPResponse: Sendable {
    /// The status code, 100...999, as the server sent it: Proxmox answers 595 for a node that it
    /// cannot reach.
    package let status: Int
    /// The text after the status code, without white space at its ends; empty when there is none.
    /// Proxmox VE 8 puts the text of an error here and nowhere else.
    package let reason: String
    /// The response headers in the order received. Names compare without regard to case.
    package let headers: [HTTPRequest.Header]
    /// The response body: at most the request's `maximumResponseOctets`.
    package let body: [UInt8]

    package init(status: Int, reason: String, headers: [HTTPRequest.Header], body: [UInt8]) {
        self.status = status
        self.reason = reason
        self.headers = headers
        self.body = body
    }

    /// Whether the status is 200...299.
    package var isSuccess: Bool { (200...299).contains(status) }

    /// The value of the first header of this name; `nil` when there is none.
    package func header(_ name: String) -> String? {
        let name = name.lowercased()
        return headers.first { $0.name.lowercased() == name }?.value
    }

    /// The time of the answer by the server's clock, in seconds since 1970 (RFC 9110 section
    /// 6.6.1); `nil` if the answer has no valid Date header.
    package var dateSeconds: Int? { seconds(in: "Date") }

    /// How long the server wants no further request (RFC 9110 section 10.2.3); `nil` if it does not
    /// say. A date counts from the server's own time.
    package var retryDelay: Duration? {
        if let delay = header("Retry-After").flatMap({ Int32($0) }) { return .seconds(delay) }
        return seconds(in: "Retry-After").map { .seconds($0 - (dateSeconds ?? time(nil))) }
    }

    /// The date in a header, in seconds since 1970.
    private func seconds(in name: String) -> Int? {
        guard let text = header(name), text.utf8.count <= 64 else { return nil }
        let seconds = curl_getdate(text, nil)
        return seconds < 0 ? nil : seconds
    }
}
