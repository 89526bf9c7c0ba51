package import Control
import HTTPServer

/// Binds the declaration of an operation to the method that answers it. The method gets a request
/// that has passed the declared checks, and is cancelled when the request's deadline is over.
package struct Route: Sendable {
    /// The code that answers an operation. Several tasks may call it at a time.
    package typealias Method<Request, Answer> =
        @Sendable (Request) async throws(ControlError) -> Answer

    /// What is sent to the client.
    enum Reply: Sendable {
        case json([UInt8], status: Int)
        case text(String, type: String)
        case events(EventQuery)
    }

    /// A declared field without its Swift type, from which the OpenAPI document is made.
    package struct Parameter: Sendable {
        package let name: String
        package let place: FieldPlace
        package let rule: FieldRule
        package let isRequired: Bool
        package let defaultValue: FieldValue?
    }

    package let endpoint: ControlEndpoint
    package let parameters: [Parameter]
    /// The size of the largest file in the body; `nil` if the body is JSON.
    package let uploadLimit: Int?
    let path: PathTemplate
    let reply: @Sendable (RequestFields, any ControlHost) async throws(ControlError) -> Reply

    /// A route that answers with JSON.
    ///
    /// - Parameter status: the HTTP status for an answer.
    /// - Parameter explain: improves the error of a request, also one that never reached the
    ///   leader.
    package init<Request, Answer: Encodable>(
        _ operation: ControlOperation<Request, Answer>, _ method: @escaping Method<Request, Answer>,
        status: @escaping @Sendable (Answer) -> Int = { _ in 200 },
        explain: (@Sendable (ControlError, Request) async -> ControlError)? = nil
    ) {
        self.init(operation) { request, host throws(ControlError) in
            do throws(ControlError) {
                if operation.endpoint.answerer != .thisHost,
                    let answer = try await host.forwardToLeader(operation(request))
                {
                    return .json(answer, status: 200)
                }
                let answer = try await method(request)
                return .json(try JSONText.encode(answer), status: status(answer))
            } catch {
                throw await explain?(error, request) ?? error
            }
        }
    }

    /// A route that answers with text of a media type.
    package init<Request>(
        _ operation: ControlOperation<Request, String>, _ method: @escaping Method<Request, String>,
        type: String
    ) {
        self.init(operation) { request, _ throws(ControlError) in
            .text(try await method(request), type: type)
        }
    }

    init<Request, Answer>(
        _ operation: ControlOperation<Request, Answer>,
        reply: @escaping @Sendable (Request, any ControlHost) async throws(ControlError) -> Reply
    ) {
        endpoint = operation.endpoint
        parameters = operation.fields.map {
            Parameter(
                name: $0.name, place: operation.place(of: $0), rule: $0.rule,
                isRequired: $0.isRequired, defaultValue: $0.get(operation.defaults))
        }
        uploadLimit = operation.upload?.maximumOctets
        path = PathTemplate(endpoint.path)
        self.reply = { fields, host throws(ControlError) in
            try await reply(try fields.request(of: operation), host)
        }
    }
}
