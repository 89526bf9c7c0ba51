/// The messages that programs of some level know, to find in octets what those would stop at.
struct LevelSchema {
    private struct Field {
        /// The name of the message in it; `nil` for a field that is no message.
        var message: String?
        /// How many values it can have; `nil` if it is no enumeration.
        var values: UInt64?
    }

    private var messages: [String: [UInt64: Field]] = [:]

    /// - Parameter text: a line for each message, its name first; lines that begin with a blank go
    ///   on with the one before.
    init(_ text: String) {
        var name = ""
        for line in text.split(separator: "\n") {
            var words = line.split(separator: " ")[...]
            if !line.hasPrefix(" ") {
                name = String(words.removeFirst())
                messages[name] = [:]
            }
            for word in words {
                let digits = word.prefix(while: \.isNumber)
                guard let number = UInt64(digits) else { preconditionFailure("\(word) in \(name)") }
                let rest = word.dropFirst(digits.count)
                messages[name]?[number] = Field(
                    message: rest.first == ":" ? String(rest.dropFirst()) : nil,
                    values: rest.first == "<" ? UInt64(rest.dropFirst()) : nil)
            }
        }
    }

    /// The path of the first part of a message that is not known; `nil` if all of it is.
    func unknownField(in octets: ArraySlice<UInt8>, as name: String) -> String? {
        guard let fields = messages[name] else { return name }
        var rest = octets
        while !rest.isEmpty {
            guard let tag = Self.number(&rest) else { return "\(name), cut off" }
            guard let field = fields[tag >> 3] else { return "\(name).\(tag >> 3)" }
            switch tag & 7 {
            case 0:
                guard let value = Self.number(&rest) else { return "\(name), cut off" }
                if let values = field.values, value >= values {
                    return "\(name).\(tag >> 3) of \(value)"
                }
            case 1: rest = rest.dropFirst(8)
            case 5: rest = rest.dropFirst(4)
            case 2:
                guard let count = Self.number(&rest), count <= rest.count else {
                    return "\(name), cut off"
                }
                let content = rest.prefix(Int(count))
                rest = rest.dropFirst(Int(count))
                if let message = field.message, let found = unknownField(in: content, as: message) {
                    return "\(name).\(tag >> 3): \(found)"
                }
            default: return "\(name).\(tag >> 3) of wire type \(tag & 7)"
            }
        }
        return nil
    }

    /// The same for a whole snapshot, whose records have eight octets before each.
    func unknownField(inSnapshot chunks: [[UInt8]]) -> String? {
        let octets = chunks.flatMap(\.self)
        var rest = octets[...]
        while rest.count >= 8 {
            let length = rest.prefix(4).reversed().reduce(0) { $0 << 8 | Int($1) }
            rest = rest.dropFirst(8)
            if let found = unknownField(in: rest.prefix(length), as: "SnapshotRecord") {
                return found
            }
            rest = rest.dropFirst(length)
        }
        return nil
    }

    /// A variable-length number (protocol buffers' encoding); `nil` if it has no end.
    private static func number(_ octets: inout ArraySlice<UInt8>) -> UInt64? {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while let octet = octets.popFirst(), shift < 64 {
            value |= UInt64(octet & 0x7F) << shift
            if octet < 0x80 { return value }
            shift += 7
        }
        return nil
    }
}
