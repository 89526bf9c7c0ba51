/// The declaration of one operation of the control API. The client's call, the server's route and
/// its checks of the fields all follow from it, and `make reference` writes openapi.yaml from it.
package struct ControlOperation<Request: Sendable, Answer: Sendable>: Sendable {
    /// A file that is sent as the request's body. The fields then go into the query.
    package struct Upload: Sendable {
        package let content: Field<Request>.Path<[UInt8]>
        package let maximumOctets: Int
        /// The error for an empty file.
        package let ifEmpty: ControlError
    }

    package let endpoint: ControlEndpoint
    /// The request before any field is set.
    package let defaults: Request
    /// The fields, in the order in which the server checks them.
    package let fields: [Field<Request>]
    package let upload: Upload?

    init(
        _ endpoint: ControlEndpoint, defaults: Request, fields: [Field<Request>],
        upload: Upload? = nil
    ) {
        self.endpoint = endpoint
        self.defaults = defaults
        self.fields = fields
        self.upload = upload
    }

    /// The part of the HTTP request that carries a field.
    package func place(of field: Field<Request>) -> FieldPlace {
        if endpoint.path.contains("{\(field.name)}") { return .path }
        return endpoint.kind == .read || upload != nil ? .query : .body
    }

    /// Encodes a request. Optional fields that have their default are left out, since an older
    /// agent refuses fields that it does not know.
    package func callAsFunction(_ request: Request) -> ControlCall<Answer> {
        var call = ControlCall<Answer>(endpoint: endpoint, path: endpoint.path)
        var members: [String: FieldValue] = [:]
        for field in fields {
            guard let value = field.get(request), field.isRequired || value != field.get(defaults)
            else { continue }
            switch place(of: field) {
            case .path: call.path.replace("{\(field.name)}", with: value.urlText)
            case .query: call.query.append("\(field.name)=\(value.urlText)")
            case .body: members[field.name] = value
            }
        }
        if let upload {
            call.body = request[keyPath: upload.content]
            call.bodyType = "text/plain"
        } else if endpoint.kind == .action {
            call.body = FieldValue.object(members).json
        }
        return call
    }
}

extension ControlOperation where Request == Void {
    init(_ endpoint: ControlEndpoint) {
        self.init(endpoint, defaults: (), fields: [])
    }

    /// Encodes the request of an operation that has no fields.
    package func callAsFunction() -> ControlCall<Answer> { self(()) }
}
