import Inventory

/// Checks record data as BIND does when it receives them. `RecordText` cannot decide this: it has
/// no text for some data that BIND takes, and a text for some that BIND refuses.
struct RecordDataCheck {
    private var fields: RecordFields

    /// The length of an SSHFP fingerprint by its type: SHA-1 (RFC 4255) and SHA-256 (RFC 6594).
    private static let fingerprintOctets = [1: 20, 2: 32]
    /// The length of a DS digest by its type. BIND does not know GOST, type 3.
    private static let digestOctets = [1: 20, 2: 32, 4: 48]
    /// The flags of a KEY record that has no key (RFC 2535 section 3.1.2).
    private static let noKeyFlags = 0xC000

    /// Throws the first fault of the data.
    static func check(_ data: [UInt8], of type: RecordType) throws(RecordFault) {
        var check = RecordDataCheck(fields: RecordFields(data[...], of: type))
        try check.checkType()
        try check.fields.require(check.fields.rest.isEmpty, "bytes are left over after the data")
    }

    /// Checks the types with rules of their own, and all others by their parts.
    private mutating func checkType() throws(RecordFault) {
        switch fields.type.rawValue {
        case 11: try checkWKS()
        case 19: try checkX25()
        case 24: try checkSIG()
        case 25, 57: try checkKEY()
        case 30: try checkNXT()
        case 31, 32: try fields.remainder(least: 1)  // EID and NIMLOC
        case 34: try checkATMA()
        case 35: try checkNAPTR()
        case 38: try checkA6()
        case 40: try fields.remainder(least: 3)  // SINK
        case 43, 32_768, 32_769: try checkDS()
        case 44: try checkSSHFP()
        case 55: try checkHIP()
        case 259: try checkDOA()
        default:
            for part in RecordForm.byType[fields.type]?.parts ?? [.text] { try check(part) }
        }
    }

    // MARK: Parts

    private mutating func check(_ part: RecordForm.Part) throws(RecordFault) {
        switch part {
        case .octet, .algorithm, .digestType, .scheme: try fields.octets(1)
        case .short, .certificate, .type: try fields.octets(2)
        case .long, .period, .ipv4: try fields.octets(4)
        case .groups: try fields.octets(8)
        case .ipv6: try fields.octets(16)
        case .hyphenated(let count): try fields.octets(count)
        case .name: try fields.name()
        case .string: try fields.string()
        case .optionalString: if !fields.rest.isEmpty { try fields.string() }
        case .strings: repeat { try fields.string() } while !fields.rest.isEmpty
        case .text: try fields.remainder()
        case .digits, .dottedDigits, .digest, .base64: try fields.remainder(least: 1)
        case .tag: try checkTag()
        case .types: try checkTypes()
        case .location: try checkLocation()
        case .prefixes: while !fields.rest.isEmpty { try checkPrefix() }
        case .gateway: try checkGateway()
        case .relay: try checkRelay()
        case .parameters: try ServiceParameterCheck.check(&fields)
        }
    }

    private mutating func checkTag() throws(RecordFault) {
        let tag = try fields.string()
        try fields.require(
            !tag.isEmpty && tag.allSatisfy(\.isLetterOrDigit),
            "the tag is not a word of letters and digits")
    }

    /// A bitmap may have no zeros at the end of a window (RFC 4034 section 4.1.2).
    private mutating func checkTypes() throws(RecordFault) {
        let bitmap = try fields.remainder()
        let canonical = TypeBitmap.types(of: bitmap).map(TypeBitmap.octets)
        try fields.require(canonical == Array(bitmap), "the bitmap of types is malformed")
    }

    /// Only version 0 has a known form (RFC 1876 section 2).
    private mutating func checkLocation() throws(RecordFault) {
        let place = try fields.remainder(least: 1)
        try fields.require(
            place.first != 0 || LocationText.text(of: place) != nil,
            "a size or an angle is missing or out of range")
    }

    /// One network of an APL record (RFC 3123 section 4), of any address family.
    private mutating func checkPrefix() throws(RecordFault) {
        let family = try fields.number(octets: 2)
        let bits = try fields.number()
        let address = try fields.octets(try fields.number() & 0x7F)
        try fields.require(address.last != 0, "a network ends in zeros, which must be left out")
        guard let width = [1: 4, 2: 16][family] else { return }
        try fields.require(
            bits <= 8 * width && address.count <= width, "a network is longer than its addresses")
    }

    /// RFC 4025 section 2.4 allows a record without a key, but BIND does not.
    private mutating func checkGateway() throws(RecordFault) {
        let kind = try fields.number()
        try fields.octets(1)
        try fields.require(kind <= 3, "\(kind) is not a gateway type")
        try checkPlace(kind: kind)
        try fields.require(!fields.rest.isEmpty, "the key is missing, which BIND needs")
        try fields.remainder()
    }

    private mutating func checkRelay() throws(RecordFault) {
        try checkPlace(kind: try fields.number() & 0x7F)
    }

    /// A gateway or relay of this type: 0 for none, 1 for IPv4, 2 for IPv6, 3 for a name.
    private mutating func checkPlace(kind: Int) throws(RecordFault) {
        switch kind {
        case 0: break
        case 1: try check(.ipv4)
        case 2: try check(.ipv6)
        case 3: try check(.name)
        default: try fields.remainder()
        }
    }
}

// MARK: - Types with rules of their own

extension RecordDataCheck {
    private mutating func checkSSHFP() throws(RecordFault) {
        try fields.octets(1)
        let kind = try fields.number()
        let count = try fields.remainder().count
        guard let wanted = Self.fingerprintOctets[kind], count != wanted else { return }
        throw RecordFault(
            "a fingerprint of type \(kind) must have \(2 * wanted) digits, not \(2 * count)",
            remedy: "copy it from the output of ssh-keygen -r NAME")
    }

    /// DS, and DLV and TA, which have its form.
    private mutating func checkDS() throws(RecordFault) {
        try fields.octets(3)
        let kind = try fields.number()
        let count = try fields.remainder(least: 1).count
        let wanted = Self.digestOctets[kind] ?? count
        try fields.require(
            count == wanted,
            "a digest of type \(kind) must have \(2 * wanted) digits, not \(2 * count)")
    }

    private mutating func checkNAPTR() throws(RecordFault) {
        for part in [RecordForm.Part.short, .short, .string, .string] { try check(part) }
        try SubstitutionCheck.check(try fields.string())
        try fields.name()
    }

    /// RFC 1183 section 3.1.
    private mutating func checkX25() throws(RecordFault) {
        let address = try fields.string()
        try fields.require(
            address.count >= 4 && address.allSatisfy(\.isDigit),
            "the address must be four or more digits")
    }

    /// KEY, and RKEY, which has its form but no flags.
    private mutating func checkKEY() throws(RecordFault) {
        let flags = try fields.number(octets: 2)
        try fields.octets(1)
        let algorithm = try fields.number()
        try fields.require(fields.type.rawValue == 25 || flags == 0, "the flags must be 0")
        guard flags & Self.noKeyFlags != Self.noKeyFlags else {
            return try fields.require(
                fields.rest.isEmpty, "the flags \(flags) say that there is no key, but there is one"
            )
        }
        try checkMaterial(of: algorithm)
    }

    /// RFC 2535 section 4.1. A SIG record that covers type 0 signs a message (RFC 2931).
    private mutating func checkSIG() throws(RecordFault) {
        let covered = try fields.number(octets: 2)
        try fields.require(covered != 0, "a signature in a zone must cover a type other than 0")
        let algorithm = try fields.number()
        try fields.octets(15)
        try fields.name()
        try checkMaterial(of: algorithm)
    }

    /// A key or signature. Those of the private algorithms begin with a domain name or an object
    /// identifier (RFC 4034 appendix A.1.1). BIND 9.20 checks both, 9.18 only a key's name.
    private mutating func checkMaterial(of algorithm: Int) throws(RecordFault) {
        var material = RecordFields(try fields.remainder(least: 1), of: fields.type)
        switch algorithm {
        case 253:
            try fields.require(
                (try? material.name()) != nil, "data of algorithm 253 must begin with a name")
        case 254:
            try fields.require(
                (try? material.string()).map(Self.isObjectIdentifier) ?? false,
                "data of algorithm 254 must begin with an object identifier")
        default: break
        }
    }

    /// Whether the octets are the tag 6, a length, and numbers in base 128 without leading zeros
    /// (X.690 section 8.19).
    private static func isObjectIdentifier(_ octets: ArraySlice<UInt8>) -> Bool {
        let numbers = octets.dropFirst(2)
        return octets.starts(with: [6, UInt8(numbers.count)]) && (numbers.last ?? 0x80) < 0x80
            && !zip([0] + numbers, numbers).contains { $0 < 0x80 && $1 == 0x80 }
    }

    /// An address, a protocol, and a bit for each port (RFC 1035 section 3.4.2).
    private mutating func checkWKS() throws(RecordFault) {
        try fields.octets(5)
        let ports = try fields.remainder()
        try fields.require(
            ports.count <= 65_536 / 8 && ports.last != 0, "the bitmap of ports is malformed")
    }

    /// A name, and a bit for each of the types 1 to 127 (RFC 2535 section 5.2).
    private mutating func checkNXT() throws(RecordFault) {
        try fields.name()
        let types = try fields.remainder()
        try fields.require(
            types.count <= 128 / 8 && (types.first ?? 0) < 0x80 && types.last != 0,
            "the bitmap of types is malformed")
    }

    /// A format and an address; format 1 is a telephone number (E.164).
    private mutating func checkATMA() throws(RecordFault) {
        let format = try fields.number()
        let address = try fields.remainder(least: 1)
        try fields.require(
            format != 1 || address.allSatisfy(\.isDigit), "an address of format 1 must be digits")
    }

    /// The length of a prefix, the bits after it, and the name that has it (RFC 2874 section 3.1).
    private mutating func checkA6() throws(RecordFault) {
        let bits = try fields.number()
        try fields.require(bits <= 128, "the prefix is longer than 128 bits")
        let suffix = try fields.octets(16 - bits / 8)
        try fields.require(
            (suffix.first ?? 0).leadingZeroBitCount >= bits % 8, "the address overlaps its prefix")
        if bits > 0 { try fields.name() }
    }

    /// A tag and a key behind their lengths, then the names of servers (RFC 8005 section 5).
    private mutating func checkHIP() throws(RecordFault) {
        let tagOctets = try fields.number()
        try fields.octets(1)
        let keyOctets = try fields.number(octets: 2)
        try fields.require(tagOctets > 0 && keyOctets > 0, "the tag or the key is missing")
        try fields.octets(tagOctets + keyOctets)
        while !fields.rest.isEmpty { try fields.name() }
    }

    /// Three numbers, a media type and any data.
    private mutating func checkDOA() throws(RecordFault) {
        for part in [RecordForm.Part.long, .long, .octet, .string, .text] { try check(part) }
    }
}
