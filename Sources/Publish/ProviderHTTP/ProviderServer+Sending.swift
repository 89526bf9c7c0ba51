package import HTTPClient
package import Planning

extension ProviderServer {
    /// The first pause between two tries if the server asks for none; doubled each time.
    private static let firstPause = Duration.seconds(1)

    /// Sends a request. After status 429 (too many requests), from the server or a proxy in front
    /// of it, it is sent again after the pause that the answer asks for, if the deadline allows: a
    /// read of everything takes several requests, and would begin anew each time. Any other answer
    /// is returned, whatever its status.
    package func send(
        _ request: HTTPRequest, through client: HTTPClient
    ) async throws(ProviderError) -> HTTPResponse {
        let clock = ContinuousClock()
        let end = clock.now + request.deadline
        var request = request
        var pause = Self.firstPause
        while true {
            do {
                let response = try await client.send(request)
                guard response.status == 429 else { return response }
                let wait =
                    response.header("Retry-After").flatMap { Int($0) }
                    .map { Duration.seconds(max(0, min($0, 3_600))) } ?? pause
                guard clock.now + wait < end else { return response }
                try await Task.sleep(for: wait)
            } catch let error as HTTPError {
                throw self.error(error)
            } catch {
                throw self.error(.cancelled(request.description))
            }
            pause *= 2
            request.deadline = end - clock.now
        }
    }

    /// What the operator can do about an answer with status 429 or 500 and above. A web page comes
    /// from a proxy in front of the server.
    package func remedy(forFailure response: HTTPResponse) -> String {
        switch response.status {
        case 429: "let the server in front of \(product) accept more requests from pipam"
        case 502...503 where WebPage(response) != nil:
            "check that \(product) runs: what answers is a proxy in front of it"
        case 504: "let the proxy in front of \(product) wait longer for it, such as 120 seconds"
        default: Self.log
        }
    }

    private static let log = "see the server's log"
}
