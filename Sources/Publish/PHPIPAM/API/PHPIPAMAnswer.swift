import HTTPClient
package import JSON
package import Planning
import ProviderHTTP

/// A response of phpIPAM's API, parsed from the JSON envelope that all responses share.
package struct PHPIPAMAnswer: Sendable {
    /// The request as messages name it: "GET addresses/13/".
    package let call: String
    /// The HTTP status.
    package let status: Int
    /// Whether the request succeeded. Before 1.5, phpIPAM sends the status 200 with refusals too.
    package let isSuccess: Bool
    /// The server's message, in its own language, on one line.
    package let message: String
    /// The id of a created object.
    package let id: Int?
    /// The requested data; `nil` if the answer has none.
    package let data: JSONValue?

    /// Parses a response; `nil` if it lacks phpIPAM's envelope.
    init?(_ response: HTTPResponse, to call: String) {
        guard let document = try? JSONValue(parsing: response.body), document.members != nil,
            let isSuccess = document["success"]?.flag
        else { return nil }
        self.call = call
        status = response.status
        self.isSuccess = isSuccess && response.isSuccess
        message = ServerText.line(document["message"]?.text ?? "")
        id = document["id"]?.integer
        data = document["data"]
    }

    /// Whether the object is missing or the list is empty: 404, and 200 before version 1.5.
    package var isNothing: Bool { !isSuccess && (status == 404 || status == 200) }

    /// Returns the listed objects, if any. Throws if the server refused the request.
    package func list() throws(ProviderError) -> [JSONValue] {
        if isNothing { return [] }
        guard isSuccess else { throw ProviderError(refusal: self) }
        return data?.elements ?? []
    }

    /// Returns the requested object; `nil` if it is gone. Throws if the server refused the request.
    package func object() throws(ProviderError) -> JSONValue? {
        if isNothing { return nil }
        guard isSuccess else { throw ProviderError(refusal: self) }
        return data?.members == nil ? nil : data
    }
}
