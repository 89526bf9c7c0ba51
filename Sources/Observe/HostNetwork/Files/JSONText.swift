/// JSON in Proxmox's files, such as `.version`, `.vmlist` and `.members`. The observer links no
/// library for it.
enum JSONText: Hashable {
    /// A string, a number, `true`, `false` or `null`, as text.
    case scalar(String)
    case list([JSONText])
    case object([String: JSONText])

    /// Deeper nesting is refused; Proxmox's goes to 3.
    private static let maximumDepth = 16

    /// Parses JSON; `nil` unless the whole text is one JSON value.
    init?(_ octets: [UInt8]) {
        var reader = Reader(rest: octets[...])
        guard let value = reader.value(depth: 0) else { return nil }
        reader.skipSpace()
        guard reader.rest.isEmpty else { return nil }
        self = value
    }

    /// A member of an object; `nil` for anything else.
    subscript(_ name: String) -> JSONText? {
        guard case .object(let members) = self else { return nil }
        return members[name]
    }

    var members: [String: JSONText]? {
        guard case .object(let members) = self else { return nil }
        return members
    }

    var text: String? {
        guard case .scalar(let text) = self else { return nil }
        return text
    }

    private struct Reader {
        var rest: ArraySlice<UInt8>

        mutating func skipSpace() {
            rest = rest.drop { $0 == 0x20 || $0 == 0x0A || $0 == 0x0D || $0 == 0x09 }
        }

        private mutating func skip(_ character: Unicode.Scalar) -> Bool {
            skipSpace()
            guard rest.first == UInt8(ascii: character) else { return false }
            rest.removeFirst()
            return true
        }

        mutating func value(depth: Int) -> JSONText? {
            guard depth < JSONText.maximumDepth else { return nil }
            if skip("{") { return object(depth: depth) }
            if skip("[") { return list(depth: depth) }
            if skip("\"") { return text().map(JSONText.scalar) }
            let word = rest.prefix {
                ![0x20, 0x0A, 0x0D, 0x09].contains($0) && !",]}:\"[{".utf8.contains($0)
            }
            rest = rest.dropFirst(word.count)
            return word.isEmpty ? nil : .scalar(String(decoding: word, as: UTF8.self))
        }

        private mutating func object(depth: Int) -> JSONText? {
            var members: [String: JSONText] = [:]
            if skip("}") { return .object(members) }
            repeat {
                guard skip("\""), let name = text(), skip(":"), let value = value(depth: depth + 1)
                else { return nil }
                members[name] = value
            } while skip(",")
            return skip("}") ? .object(members) : nil
        }

        private mutating func list(depth: Int) -> JSONText? {
            var elements: [JSONText] = []
            if skip("]") { return .list(elements) }
            repeat {
                guard let value = value(depth: depth + 1) else { return nil }
                elements.append(value)
            } while skip(",")
            return skip("]") ? .list(elements) : nil
        }

        /// Reads a string after its opening quote, up to and with the closing one.
        private mutating func text() -> String? {
            let end = rest.firstIndex { $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "\\") }
            guard let end else { return nil }
            var octets = Array(rest[..<end])
            rest = rest[end...]
            while let octet = rest.popFirst() {
                switch octet {
                case UInt8(ascii: "\""): return String(decoding: octets, as: UTF8.self)
                case UInt8(ascii: "\\"):
                    guard let escaped = escape() else { return nil }
                    octets += escaped
                default: octets.append(octet)
                }
            }
            return nil
        }

        private mutating func escape() -> [UInt8]? {
            guard let letter = rest.popFirst() else { return nil }
            switch letter {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): return [letter]
            case UInt8(ascii: "n"): return [0x0A]
            case UInt8(ascii: "t"): return [0x09]
            case UInt8(ascii: "r"): return [0x0D]
            case UInt8(ascii: "b"): return [0x08]
            case UInt8(ascii: "f"): return [0x0C]
            case UInt8(ascii: "u"):
                let digits = rest.prefix(4)
                guard digits.count == 4,
                    let number = UInt32(String(decoding: digits, as: UTF8.self), radix: 16)
                else { return nil }
                rest = rest.dropFirst(4)
                // Surrogate pairs do not occur in these files.
                return Array(String(Unicode.Scalar(number) ?? "\u{FFFD}").utf8)
            default: return nil
            }
        }
    }
}
