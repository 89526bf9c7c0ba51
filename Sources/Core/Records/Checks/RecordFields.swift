/// The fields of one record's data in wire form, consumed from the front.
struct RecordFields {
    let type: RecordType
    /// What has not been consumed.
    private(set) var rest: ArraySlice<UInt8>

    private static let labelLimitOctets = 63
    private static let nameLimitOctets = 255

    init(_ data: ArraySlice<UInt8>, of type: RecordType) {
        self.type = type
        rest = data
    }

    /// A fault whose remedy is an example of the type, if there is one.
    func fault(_ reason: String) -> RecordFault {
        let example = RecordForm.byType[type]?.example ?? ""
        return RecordFault(
            reason,
            remedy: example.isEmpty
                ? "compare the data with the definition of \(type)"
                : "write it like: \(type) \(example)")
    }

    /// Throws a fault with this reason unless the condition holds.
    func require(_ condition: Bool, _ reason: @autoclosure () -> String) throws(RecordFault) {
        guard condition else { throw fault(reason()) }
    }

    @discardableResult
    mutating func octets(_ count: Int) throws(RecordFault) -> ArraySlice<UInt8> {
        try require(rest.count >= count, "the data end too early")
        defer { rest = rest.dropFirst(count) }
        return rest.prefix(count)
    }

    /// Consumes a big-endian number of `count` octets.
    mutating func number(octets count: Int = 1) throws(RecordFault) -> Int {
        try octets(count).reduce(0) { $0 << 8 | Int($1) }
    }

    /// Consumes a count of one octet, and returns as many octets.
    @discardableResult
    mutating func string() throws(RecordFault) -> ArraySlice<UInt8> {
        try octets(try number())
    }

    /// Consumes all that is left, which has to be `least` octets or more.
    @discardableResult
    mutating func remainder(least: Int = 0) throws(RecordFault) -> ArraySlice<UInt8> {
        try octets(max(least, rest.count))
    }

    /// Consumes a domain name. A compression pointer would lead elsewhere in every message.
    mutating func name() throws(RecordFault) {
        let start = rest.startIndex
        var count: Int
        repeat {
            count = try string().count
            try require(count <= Self.labelLimitOctets, "a name in the data is malformed")
        } while count > 0
        try require(
            rest.startIndex - start <= Self.nameLimitOctets, "a name in the data is too long")
    }
}
