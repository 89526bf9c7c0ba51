import Inventory

/// The parameters of an SVCB or HTTPS record (RFC 9460 section 2.1): `alpn=h2,h3 port=8443`.
struct ServiceParameters {
    /// The values in wire form, keyed by SvcParamKey; empty for a key without a value.
    private var values: [UInt16: [UInt8]] = [:]

    /// How the value of a key is written.
    private enum Form {
        case keys, protocols, nothing, port, addresses(octets: Int), base64, groups, plain
    }

    /// The keys in the IANA registry, and how their values are written.
    private static let forms: [(key: UInt16, name: String, form: Form)] = [
        (0, "mandatory", .keys), (1, "alpn", .protocols), (2, "no-default-alpn", .nothing),
        (3, "port", .port), (4, "ipv4hint", .addresses(octets: 4)), (5, "ech", .base64),
        (6, "ipv6hint", .addresses(octets: 16)), (7, "dohpath", .plain), (8, "ohttp", .nothing),
        (9, "tls-supported-groups", .groups),
    ]
    /// The key 65535, which RFC 9460 section 14.3.2 reserves as invalid.
    private static let invalidKey = UInt16.max

    /// Throws if a key is unknown or given twice, has a wrong value, or needs a missing key.
    init(_ words: [RecordWord]) throws(ZoneTextError) {
        var rest = words[...]
        while let word = rest.popFirst() {
            let parts = word.text.split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            guard let name = parts.first.map(String.init), let key = Self.key(name) else {
                throw ZoneTextError("\"\(word.text)\" is not a parameter such as alpn=h2")
            }
            var value = RecordWord(parts.count == 2 ? String(parts[1]) : "")
            if parts.last?.isEmpty == true, let next = rest.first, next.isQuoted, next.isAttached {
                value = next
                rest = rest.dropFirst()
            }
            guard values[key] == nil else { throw ZoneTextError("\(name) is given twice") }
            let octets = try Self.octets(of: value, name: name)
            guard Self.isValid(octets, key: key) else {
                throw ZoneTextError("\(name): \"\(value.text)\" is not a valid value")
            }
            values[key] = octets
        }
        if let gap = Self.gap(in: values) { throw ZoneTextError(gap) }
    }

    /// An error message if a key that others require is missing (RFC 9460 sections 7.1.1 and 8).
    static func gap(in values: [UInt16: [UInt8]]) -> String? {
        if let key = numbers(values[0] ?? []).first(where: { values[$0] == nil }) {
            return "\(name(of: key)) is mandatory and missing"
        }
        return values[2] != nil && values[1] == nil ? "no-default-alpn needs alpn" : nil
    }

    /// The parameters in wire form: key, length and value of each, in ascending order of keys.
    var wire: [UInt8] {
        values.sorted { $0.key < $1.key }.flatMap { key, value in
            key.networkOctets + UInt16(truncatingIfNeeded: value.count).networkOctets + value
        }
    }

    // MARK: Keys

    private static func key(_ name: String) -> UInt16? {
        if let known = forms.first(where: { $0.name == name.asciiLowercased }) { return known.key }
        guard name.asciiLowercased.hasPrefix("key"),
            let key: UInt16 = WrittenNumber.decimal(name.dropFirst(3)), key != invalidKey,
            String(key) == name.dropFirst(3)
        else { return nil }
        return key
    }

    /// The key's name in the registry, or one such as `key667`.
    static func name(of key: UInt16) -> String {
        forms.first { $0.key == key }?.name ?? "key\(key)"
    }

    /// Splits bytes into big-endian 16-bit numbers.
    private static func numbers(_ octets: [UInt8]) -> [UInt16] {
        stride(from: 0, to: octets.count - 1, by: 2).map { place in
            UInt16(octets[place]) << 8 | UInt16(octets[place + 1])
        }
    }

    // MARK: Values

    /// A value in wire form. `alpn` takes a list; `key1`, its other name, takes octets as they are.
    private static func octets(
        of value: RecordWord, name: String
    ) throws(ZoneTextError) -> [UInt8] {
        let form = forms.first { $0.name == name.asciiLowercased }?.form ?? .plain
        let text = try value.octets()
        let items = list(text)
        let octets: [[UInt8]?]
        switch form {
        case .plain, .nothing: return text
        case .base64: octets = [DigitText.octets(base64: value.text)]
        case .port:
            octets = [(WrittenNumber.decimal(value.text) as UInt16?)?.networkOctets]
        case .protocols:
            octets = items.map { $0.count < 256 ? [UInt8($0.count)] + $0 : nil }
        case .keys:
            let keys = items.map { key(String(decoding: $0, as: UTF8.self)) }
            octets = keys.sorted { ($0 ?? 0) < ($1 ?? 0) }.map { $0?.networkOctets }
        case .groups:
            octets = items.map { item in
                let number: UInt16? = WrittenNumber.decimal(String(decoding: item, as: UTF8.self))
                return number?.networkOctets
            }
        case .addresses(let count):
            octets = items.map { item in
                let address = IPAddress(String(decoding: item, as: UTF8.self))?.octets
                return address?.count == count ? address : nil
            }
        }
        let known = octets.compactMap { $0 }
        guard known.count == octets.count else {
            throw ZoneTextError("\(name): \"\(value.text)\" is not a valid value")
        }
        return known.flatMap { $0 }
    }

    /// The items between commas; a backslash before a comma makes it part of its item.
    private static func list(_ text: [UInt8]) -> [[UInt8]] {
        var items: [[UInt8]] = [[]]
        var isEscaped = false
        for octet in text {
            if !isEscaped, octet == UInt8(ascii: "\\") {
                isEscaped = true
            } else if !isEscaped, octet == UInt8(ascii: ",") {
                items.append([])
            } else {
                items[items.count - 1].append(octet)
                isEscaped = false
            }
        }
        return items
    }

    /// Whether a value in wire form suits its key.
    static func isValid(_ octets: [UInt8], key: UInt16) -> Bool {
        switch forms.first(where: { $0.key == key })?.form ?? .plain {
        case .keys:
            let keys = numbers(octets)
            return !keys.isEmpty && octets.count % 2 == 0 && !keys.contains(0)
                && zip(keys, keys.dropFirst()).allSatisfy(<)
        case .protocols: return protocols(octets)?.isEmpty == false
        case .nothing: return octets.isEmpty
        case .port: return octets.count == 2
        case .addresses(let count): return !octets.isEmpty && octets.count % count == 0
        case .groups:
            let groups = numbers(octets)
            return !groups.isEmpty && octets.count % 2 == 0 && Set(groups).count == groups.count
        case .base64: return !octets.isEmpty
        case .plain: return key != 7 || !octets.isEmpty
        }
    }

    /// Splits an `alpn` value into its length-prefixed protocol IDs; `nil` if it is malformed.
    private static func protocols(_ octets: [UInt8]) -> [ArraySlice<UInt8>]? {
        var rest = octets[...]
        var protocols: [ArraySlice<UInt8>] = []
        while let count = rest.popFirst() {
            guard count > 0, rest.count >= count else { return nil }
            protocols.append(rest.prefix(Int(count)))
            rest = rest.dropFirst(Int(count))
        }
        return protocols
    }

    // MARK: Writing

    /// Formats wire-form parameters as zone file text. `nil` if they are malformed, a value does
    /// not suit its key, or a required key is missing.
    static func text(of wire: ArraySlice<UInt8>) -> String? {
        var rest = wire
        var words: [String] = []
        var values: [UInt16: [UInt8]] = [:]
        var last = -1
        while !rest.isEmpty {
            guard rest.count >= 4 else { return nil }
            let head = numbers(Array(rest.prefix(4)))
            let key = head[0]
            let count = Int(head[1])
            let value = Array(rest.dropFirst(4).prefix(count))
            guard Int(key) > last, key != invalidKey, value.count == count,
                isValid(value, key: key)
            else { return nil }
            values[key] = value
            words.append(text(of: value, key: key))
            rest = rest.dropFirst(4 + count)
            last = Int(key)
        }
        return gap(in: values) == nil ? words.joined(separator: " ") : nil
    }

    private static func text(of value: [UInt8], key: UInt16) -> String {
        let items: [String]
        switch forms.first(where: { $0.key == key })?.form ?? .plain {
        case .nothing: return name(of: key)
        case .plain:
            return value.isEmpty ? name(of: key) : "\(name(of: key))=\(RecordText.quoted(value))"
        case .base64: return "\(name(of: key))=\(DigitText.base64(value))"
        case .keys: items = numbers(value).map(name)
        case .port, .groups: items = numbers(value).map(String.init)
        case .addresses(let count):
            items = stride(from: 0, to: value.count, by: count).compactMap { start in
                IPAddress(octets: value[start..<start + count])?.description
            }
        case .protocols: return "\(name(of: key))=\(text(ofProtocols: value))"
        }
        return "\(name(of: key))=\(items.joined(separator: ","))"
    }

    /// Formats an `alpn` value as a comma-separated list, in quotes if it has special characters.
    private static func text(ofProtocols value: [UInt8]) -> String {
        let special = [UInt8(ascii: ","), UInt8(ascii: "\\")]
        let names = (protocols(value) ?? []).map { name in
            name.flatMap { special.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] }
        }
        let list = Array(names.joined(separator: [UInt8(ascii: ",")]))
        let isPlain = list.allSatisfy { octet in
            octet.isLetterOrDigit || "-_./,".utf8.contains(octet)
        }
        return isPlain ? String(decoding: list, as: UTF8.self) : RecordText.quoted(list)
    }
}
