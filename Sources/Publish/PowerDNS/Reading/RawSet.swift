import JSON

/// An element of `rrsets` before its name and records are interpreted.
struct RawSet: Hashable {
    struct Record: Hashable {
        /// The record data in presentation form; `nil` if the JSON value is not a string.
        let content: String?
        /// Whether PowerDNS stores the record without serving it.
        let isDisabled: Bool
    }

    /// The owner, as the server writes it.
    var name = ""
    var type = ""
    /// In seconds; not checked.
    var ttl = 0
    /// In the server's order.
    var records: [Record] = []
    /// In the server's order.
    var comments: [Comment] = []
}

extension RawSet {
    /// Reads an element. Throws the name of the member that is not of the documented form.
    init(_ value: JSONValue) throws(Malformed) {
        guard let members = value.members else { throw Malformed(place: "") }
        guard case .string(let name)? = members["name"] else { throw Malformed(place: ".name") }
        guard case .string(let type)? = members["type"] else { throw Malformed(place: ".type") }
        guard case .array(let records)? = members["records"] else {
            throw Malformed(place: ".records")
        }
        guard let ttl = members["ttl"]?.integer else { throw Malformed(place: ".ttl") }
        self.name = name
        self.type = type
        self.ttl = ttl
        self.records = records.map { record in
            var content: String?
            if case .string(let text)? = record["content"] { content = text }
            return Record(content: content, isDisabled: record["disabled"]?.flag == true)
        }
        comments = (members["comments"]?.elements ?? []).compactMap { Comment($0) }
    }
}

/// A member that lacks the documented form. `place` is its path within the element.
struct Malformed: Error {
    let place: String
}
