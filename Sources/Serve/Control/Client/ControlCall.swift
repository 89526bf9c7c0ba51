/// An encoded request to the agent, with the type of its answer. Calling a `ControlOperation` makes
/// one.
package struct ControlCall<Answer: Sendable>: Sendable {
    package let endpoint: ControlEndpoint
    var path: String
    var query: [String] = []
    /// The JSON object or file to send; `nil` for a GET request.
    package internal(set) var body: [UInt8]?
    /// The media type of `body`.
    var bodyType = "application/json"

    /// The path and query of the URL.
    package var target: String { query.isEmpty ? path : "\(path)?\(query.joined(separator: "&"))" }

    /// Adds the parameter `stale` to a read of replicated state: `true` for what the node has at
    /// once, `false` for all that was agreed before.
    package func reading(stale isStale: Bool) -> Self {
        var call = self
        call.query.append("stale=\(isStale)")
        return call
    }

    /// Decodes the agent's answer: JSON, or text as it is.
    package func answer(from octets: [UInt8]) throws(ControlError) -> Answer
    where Answer: Decodable {
        if let text = String(decoding: octets, as: UTF8.self) as? Answer { return text }
        return try JSONText.decode(Answer.self, from: octets)
    }
}
