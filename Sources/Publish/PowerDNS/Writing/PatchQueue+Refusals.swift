import HTTPClient
import Inventory
import Planning
import ProviderHTTP

extension PatchQueue {
    /// What the server says when a zone's backend keeps no comments.
    private static let noComments = "does not support editing comments"
    /// What the server says when the API cannot write to the backend at all.
    private static let noRecords = "does not support editing records"

    /// Throws if the answer to a PATCH says that the API cannot write to the zone's backend.
    static func checkBackend(of zone: String, _ response: HTTPResponse) throws(ProviderError) {
        let text = PowerDNSClient.text(of: response)
        guard text.contains(noRecords) else { return }
        throw ProviderError(
            "PowerDNS refuses: PATCH \(zone): \(response.status) \(text)",
            remedy: "move \(zone) to a backend that the API can write to")
    }

    /// Updates the queue after an answer. `false` if the backend keeps no comments, so that nothing
    /// was written.
    mutating func handle(
        _ response: HTTPResponse, to patch: Patch, of zone: String, key: Secret
    ) throws(ProviderError) -> Bool {
        let failure = ProviderError(response, to: "PATCH \(zone)", key: key)
        // False if the server itself seems to fail. `end` decides that after the last answer.
        var isServerWell = true
        switch response.status {
        case 200...299:
            accept(patch)
        case 422:
            let text = PowerDNSClient.text(of: response)
            if text.contains(Self.noComments) { return false }
            try Self.checkBackend(of: zone, response)
            refuse(patch, reason: text)
        case 400, 413:
            if !shorten(patch) { refuse(patch, reason: failure.reason) }
        // A web page comes from a proxy in front of the server.
        case 500 where WebPage(response) == nil:
            isServerWell = fail(patch, reason: "\(failure)")
        default:
            throw failure
        }
        if isServerWell, isEmpty { isServerWell = end() }
        guard isServerWell else { throw failure }
        return true
    }
}
