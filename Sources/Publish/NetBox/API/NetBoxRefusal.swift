import HTTPClient
import JSON
import ProviderHTTP

/// Turns NetBox's error responses into messages for the operator.
enum NetBoxRefusal {
    /// What the server says, on one line: `detail`, or each field with what is wrong about it.
    static func text(of response: HTTPResponse) -> String {
        guard let document = try? JSONValue(parsing: response.body) else {
            return response.reason
        }
        let text = text(of: document)
        return text.isEmpty ? response.reason : text
    }

    /// Formats NetBox's JSON errors for one object as one line.
    static func text(of errors: JSONValue) -> String { ServerText.line(words(of: errors)) }

    /// Flattens a JSON error into text. For a bulk error with an `errors` list, only the first
    /// counts.
    private static func words(of value: JSONValue) -> String {
        if let text = value.text { return text }
        if let elements = value.elements {
            return elements.map(words).filter { !$0.isEmpty }.joined(separator: " ")
        }
        guard let members = value.members else { return "" }
        if let exception = value["exception"]?.text, let error = value["error"]?.text {
            return "\(exception): \(error)"
        }
        if let errors = value["errors"]?.elements, let first = errors.first?["errors"] {
            return words(of: first)
        }
        return members.sorted { $0.key < $1.key }.map { name, value in
            let isWhole = ["detail", "__all__", "non_field_errors"].contains(name)
            return isWhole ? words(of: value) : "\(name): \(words(of: value))"
        }.joined(separator: "; ")
    }
}

// MARK: - Failures

extension NetBoxRefusal {
    /// Python's exceptions when database, cache or queue fail, which concerns every request.
    private static let generalExceptions: Set = [
        "InternalError", "OperationalError", "InterfaceError", "DatabaseError", "ProgrammingError",
        "ConnectionError", "TimeoutError", "BusyLoadingError", "MemoryError", "OSError",
    ]

    /// Whether an HTTP 500 may be caused by a single object, which a validator, plugin or script of
    /// this NetBox cannot handle, rather than by an outage.
    static func mayBeObjects(_ response: HTTPResponse) -> Bool {
        guard response.status == 500, let document = try? JSONValue(parsing: response.body),
            let exception = document["exception"]?.text
        else { return false }
        return !generalExceptions.contains(exception)
    }

    /// What to do about a failure that concerns every request; `nil` if the text does not say.
    static func remedy(forFailure response: HTTPResponse) -> String? {
        let text = text(of: response)
        if text.contains("maintenance mode") {
            return "turn maintenance mode off at NetBox; pipam then writes the pending changes"
        }
        return text.contains("read-only transaction")
            ? "let NetBox write to its database, which is read-only now" : nil
    }
}

// MARK: - Remedies

extension NetBoxRefusal {
    /// What was refused and what a person can do, as far as NetBox's text tells it.
    static func explained(_ text: String, of operation: NetBoxOperation) -> String {
        let isNew = if case .create = operation.action { true } else { false }
        if text.contains("do not have permission") { return constraints(of: operation) }
        if text.hasPrefix(failure) {
            return "\(text); see its log: a validator, plugin or script there may not cope with it"
        }
        let own = text.contains("Duplicate IP address") ? operation.duplicateRemedy : nil
        guard let remedy = own ?? remedy(text, isNew: isNew) else { return text }
        return "\(text.hasSuffix(".") ? String(text.dropLast()) : text); \(remedy)"
    }

    /// The prefix of the message for an HTTP 500 that a single object caused.
    static let failure = "NetBox fails at it: "

    /// The message for an operation that the constraints of a NetBox permission forbid.
    static func constraints(of operation: NetBoxOperation) -> String {
        let isNew = if case .create = operation.action { true } else { false }
        return "the constraints of the permission \(operation.permission) leave it out; widen them "
            + "there" + (isNew ? ", or set what they ask for with ipam.netbox.defaults" : "")
    }

    /// What a person can do about a refusal; `nil` if its text does not tell.
    static func remedy(_ text: String, isNew: Bool) -> String? {
        if text.contains("protection rule") {
            return "change the object in NetBox as the rule requires; pipam then deletes it"
        }
        if text.lowercased().contains("required custom field") {
            return isNew
                ? "give that field a default there, or a value with ipam.netbox.defaults"
                : "fill it in there"
        }
        if text.contains("Related object not found") {
            return "correct ipam.netbox.defaults, or let the token's user view that object"
        }
        let start = "Custom validation failed for "
        guard let begin = text.firstRange(of: start) else { return nil }
        let name = String(text[begin.upperBound...].prefix { $0 != ":" && $0 != " " })
        let rule = "or change CUSTOM_VALIDATORS there"
        guard let field = NetBoxField(rawValue: name) else {
            return isNew
                ? "set \(name) with ipam.netbox.defaults, \(rule)" : "fill it in there, \(rule)"
        }
        if field == .name { return "rename the guest, \(rule)" }
        return field.choice.map { "take \($0.rawValue) out of ipam.netbox.fields, \(rule)" }
    }
}
