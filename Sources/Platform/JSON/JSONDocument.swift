import CJansson

/// A document that jansson parsed (RFC 8259); it frees jansson's memory at its end.
struct JSONDocument: ~Copyable {
    /// Why jansson refused a document, and what makes it accept the document after all.
    struct Refusal: Error {
        enum Remedy {
            /// Read integers as reals, since one of them does not fit.
            case reals
            /// Replace octets that are not UTF-8, and halves of surrogate pairs.
            case repair
        }

        let error: JSONError
        let remedy: Remedy?
    }

    /// 2^53, from which on a `Double` cannot tell neighbouring integers apart.
    private static let firstInexactReal = 0x1p53

    private let root: UnsafeMutablePointer<json_t>
    private let integersAreReals: Bool

    /// jansson recurses as deep as the document nests, so `JSONBounds` must have checked it.
    init(_ octets: [UInt8], integersAreReals: Bool) throws(Refusal) {
        var flags = JSON_DECODE_ANY | JSON_ALLOW_NUL
        if integersAreReals { flags |= JSON_DECODE_INT_AS_REAL }
        var failure = json_error_t()
        let loaded = octets.withUnsafeBytes { buffer in
            json_loadb(
                buffer.baseAddress?.assumingMemoryBound(to: CChar.self), buffer.count,
                Int(flags), &failure)
        }
        guard let loaded else { throw Refusal(failure) }
        root = loaded
        self.integersAreReals = integersAreReals
    }

    deinit { json_decref(root) }

    /// A copy of the whole document.
    func value() -> JSONValue { value(of: root) }

    private func value(of node: UnsafeMutablePointer<json_t>) -> JSONValue {
        switch node.pointee.type {
        case JSON_OBJECT: return .object(members(of: node))
        case JSON_ARRAY: return .array(elements(of: node))
        case JSON_STRING:
            return .string(Self.text(json_string_value(node), json_string_length(node)))
        case JSON_INTEGER: return .integer(Int(json_integer_value(node)))
        case JSON_REAL: return number(json_real_value(node))
        case JSON_TRUE: return .bool(true)
        case JSON_FALSE: return .bool(false)
        case JSON_NULL: return .null
        default: preconditionFailure("jansson made a value of type \(node.pointee.type)")
        }
    }

    private func members(of node: UnsafeMutablePointer<json_t>) -> [String: JSONValue] {
        var members: [String: JSONValue] = [:]
        let count = json_object_size(node)
        // Reserving room for no members would take memory too.
        if count > 0 { members.reserveCapacity(count) }
        var next = json_object_iter(node)
        while let member = next {
            guard let value = json_object_iter_value(member) else {
                preconditionFailure("jansson made a member without value")
            }
            let name = Self.text(json_object_iter_key(member), json_object_iter_key_len(member))
            members[name] = self.value(of: value)
            next = json_object_iter_next(node, member)
        }
        return members
    }

    private func elements(of node: UnsafeMutablePointer<json_t>) -> [JSONValue] {
        let count = json_array_size(node)
        var elements: [JSONValue] = []
        elements.reserveCapacity(count)
        for index in 0..<count {
            guard let element = json_array_get(node, index) else {
                preconditionFailure("jansson made an array of \(count) without element \(index)")
            }
            elements.append(value(of: element))
        }
        return elements
    }

    private func number(_ real: Double) -> JSONValue {
        if integersAreReals, real.magnitude < Self.firstInexactReal,
            let integer = Int(exactly: real)
        {
            return .integer(integer)
        }
        return .real(real)
    }

    /// Decodes `count` octets as UTF-8. The length is explicit, since a string may contain NUL.
    private static func text(_ start: UnsafePointer<CChar>?, _ count: Int) -> String {
        String(decoding: UnsafeRawBufferPointer(start: start, count: count), as: UTF8.self)
    }
}

extension JSONDocument.Refusal {
    fileprivate init(_ failure: json_error_t) {
        error = JSONError(reason: Self.reason(failure), offset: max(0, Int(failure.position)))
        remedy =
            switch withUnsafePointer(to: failure, { json_error_code($0) }) {
            case json_error_numeric_overflow: .reals
            case json_error_invalid_utf8, json_error_invalid_syntax: .repair
            default: nil
            }
    }

    /// jansson's error text without its excerpt of the document, which may hold a tenant's text or
    /// a secret.
    private static func reason(_ failure: json_error_t) -> String {
        let text = withUnsafeBytes(of: failure.text) { buffer in
            String(decoding: buffer.prefix { $0 != 0 }, as: UTF8.self)
        }
        guard let quotation = text.firstRange(of: " near ") else { return text }
        return String(text[..<quotation.lowerBound])
    }
}
