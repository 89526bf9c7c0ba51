/// A request with its fields: those of the path, of the query, and of the body if it is a form.
struct ProxyCall: Sendable {
    /// The values of the names in the path's template.
    var path: [String: String] = [:]
    let method: String
    /// The fields of the query, followed by those of the form.
    let fields: [(name: String, value: String)]
    /// The name in the client's certificate, or else the client's address.
    let requester: String
    let settings: SmartProxySettings
    let service: any ProvisioningService

    /// The last field with this name; `nil` if there is none.
    func field(_ name: String) -> String? { fields.last { $0.name == name }?.value }

    /// A value from the path; empty if the template does not have the name.
    subscript(name: String) -> String { path[name] ?? "" }
}

/// The answer to a request.
enum ProxyReply: Sendable {
    /// 200 without a body.
    case done
    /// 200 with JSON.
    case json(ProxyJSON)
    /// A status without a body: 201, 204.
    case status(Int)
}

/// Why a request fails, with the status and text for the client.
struct ProxyFailure: Error, Hashable, Sendable {
    let status: Int
    let text: String

    init(_ status: Int, _ text: String) {
        self.status = status
        self.text = text
    }

    static let unknownPath = ProxyFailure(404, "Requested url was not found")
}
