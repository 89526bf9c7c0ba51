import Inventory

/// Checks the parameters of an SVCB or HTTPS record in wire form (RFC 9460 section 2.2). Unlike
/// `ServiceParameters`, it takes any value for the keys that BIND does not check.
enum ServiceParameterCheck {
    /// Consumes the parameters, and throws their first fault.
    static func check(_ fields: inout RecordFields) throws(RecordFault) {
        var values: [UInt16: [UInt8]] = [:]
        var last = -1
        while !fields.rest.isEmpty {
            let key = try fields.number(octets: 2)
            let value = Array(try fields.octets(try fields.number(octets: 2)))
            try fields.require(key > last, "the parameters are not in ascending order")
            try check(value, of: UInt16(key), fields)
            values[UInt16(key)] = value
            last = key
        }
        if let gap = ServiceParameters.gap(in: values) { throw fields.fault(gap) }
    }

    private static func check(
        _ value: [UInt8], of key: UInt16, _ fields: RecordFields
    ) throws(RecordFault) {
        switch key {
        case 0...4, 6:
            try fields.require(
                ServiceParameters.isValid(value, key: key),
                "\(ServiceParameters.name(of: key)) has no valid value")
        case 7: try checkPath(value)
        default: break
        }
    }

    // MARK: dohpath

    /// The value is a relative URI template (RFC 6570) with the variable `dns` (RFC 9461 section
    /// 5).
    private static func checkPath(_ path: [UInt8]) throws(RecordFault) {
        guard path.first == UInt8(ascii: "/") else { throw fault("must begin with /") }
        guard String(validating: path, as: UTF8.self) != nil else { throw fault("is not UTF-8") }
        for place in path.indices where path[place] == UInt8(ascii: "%") {
            guard path[(place + 1)...].prefix(2).count(where: isHexadecimal) == 2 else {
                throw fault("has a % without two hexadecimal digits")
            }
        }
        var names: [ArraySlice<UInt8>] = []
        var rest = path[...]
        while let open = rest.firstIndex(of: UInt8(ascii: "{")) {
            guard let close = rest[open...].firstIndex(of: UInt8(ascii: "}")),
                let variables = variables(in: rest[(open + 1)..<close])
            else { throw fault("has a malformed expression in braces") }
            names += variables
            rest = rest[(close + 1)...]
        }
        guard names.contains(where: { $0.elementsEqual("dns".utf8) }) else {
            throw fault("lacks the variable dns")
        }
    }

    private static func fault(_ predicate: String) -> RecordFault {
        RecordFault("dohpath \(predicate)", remedy: "write it like /dns-query{?dns}")
    }

    /// The names that BIND finds in an expression such as `?dns,x:3`; `nil` if it is malformed.
    private static func variables(in expression: ArraySlice<UInt8>) -> [ArraySlice<UInt8>]? {
        var names: [ArraySlice<UInt8>] = []
        // BIND takes the variable after one with a length for more of that one.
        var followsLength = false
        for var item in expression.split(
            separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
        {
            if !followsLength, item.first.map("+#./;?&".utf8.contains) == true {
                item = item.dropFirst()
            }
            let name = item.prefix { $0.isLetterOrDigit || "_%".utf8.contains($0) }
            let modifier = item[name.endIndex...]
            guard followsLength || !name.isEmpty,
                modifier.isEmpty || modifier.elementsEqual("*".utf8) || isLength(modifier)
            else { return nil }
            if !followsLength { names.append(name) }
            followsLength = isLength(modifier)
        }
        return names
    }

    /// Whether the modifier is one from ":1" to ":9999".
    private static func isLength(_ modifier: ArraySlice<UInt8>) -> Bool {
        let digits = modifier.dropFirst()
        return modifier.first == UInt8(ascii: ":") && (1...4).contains(digits.count)
            && digits.allSatisfy(\.isDigit) && digits.first != UInt8(ascii: "0")
    }

    private static func isHexadecimal(_ octet: UInt8) -> Bool {
        octet.isDigit || "abcdefABCDEF".utf8.contains(octet)
    }
}
