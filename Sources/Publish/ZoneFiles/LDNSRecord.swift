import CLDNS
import Glibc
import Inventory
package import Records

/// One resource record inside ldns, freed with its owner. Only data from those who may write
/// records comes here, and never a message: ldns is known to leak and to abort on some.
package struct LDNSRecord: ~Copyable {
    private let record: UnsafeMutablePointer<ldns_rr>

    /// Reads a record in wire form without compression: owner, type, class, TTL, length, data.
    init(wire: [UInt8]) throws(ZoneTextError) {
        var made: UnsafeMutablePointer<ldns_rr>?
        var position = 0
        let status = ldns_wire2rr(&made, wire, wire.count, &position, LDNS_SECTION_ANSWER)
        guard status == LDNS_STATUS_OK, let made else {
            throw ZoneTextError(status: status)
        }
        guard position == wire.count else {
            ldns_rr_free(made)
            throw ZoneTextError("\(wire.count - position) bytes are left over")
        }
        guard Self.hasAllFields(made) else {
            ldns_rr_free(made)
            throw ZoneTextError("fields are missing")
        }
        record = made
    }

    /// Whether a record has all required fields of its type; always true of types unknown to ldns.
    /// ldns itself accepts data that ends between two fields or is empty, as in dynamic updates.
    private static func hasAllFields(_ record: UnsafeMutablePointer<ldns_rr>) -> Bool {
        guard let descriptor = ldns_rr_descript(UInt16(ldns_rr_get_type(record).rawValue)),
            descriptor.pointee._type.rawValue != 0
        else { return true }
        return ldns_rr_rd_count(record) >= ldns_rr_descriptor_minimum(descriptor)
    }

    private init(owning record: UnsafeMutablePointer<ldns_rr>) {
        self.record = record
    }

    deinit {
        ldns_rr_free(record)
    }

    /// The record in canonical wire form (RFC 4034 section 6.2).
    consuming func canonicalWire() throws(ZoneTextError) -> [UInt8] {
        ldns_rr2canonical(record)
        var wire: UnsafeMutablePointer<UInt8>?
        var octets = 0
        let status = ldns_rr2wire(
            &wire, record, Int32(bitPattern: LDNS_SECTION_ANSWER.rawValue), &octets)
        guard status == LDNS_STATUS_OK, let wire else {
            throw ZoneTextError(status: status)
        }
        defer { free(wire) }
        return Array(UnsafeBufferPointer(start: wire, count: octets))
    }
}

extension ZoneTextError {
    fileprivate init(status: ldns_status) {
        let text = ldns_get_errorstr_by_id(status)
        self.init(text.map { String(cString: $0) } ?? "ldns status \(status.rawValue)")
    }
}

// MARK: - Operators' records

extension LDNSRecord {
    /// The types whose data bypass ldns unchanged: NULL, which may be empty, and NSAP-PTR, whose
    /// name ldns mistakes for a text.
    private static let opaqueTypes: Set<UInt16> = [10, 23]
    private static let csync = RecordType(rawValue: 62)
    /// The length of serial and flags.
    private static let csyncHeadOctets = 6

    /// Validates record data in wire form, and returns their canonical form for the zone table. If
    /// ldns knows the type, the data must have all its fields.
    package static func canonical(_ data: [UInt8], type: RecordType) throws(ZoneTextError)
        -> [UInt8]
    {
        guard !opaqueTypes.contains(type.rawValue) else { return data }
        // A CSYNC record may name no type (RFC 7477 section 2.1.1.2.1); ldns wants one.
        guard type != csync || data.count != csyncHeadOctets else { return data }
        // The value of a CAA record may be empty (RFC 8659 section 4.1); ldns wants an octet.
        guard !type.isEmptyCAA(data) else { return data }
        // Of a type without a name ldns wants one octet at least, and RFC 3597 none.
        guard !data.isEmpty || !type.description.hasPrefix("TYPE") else { return data }
        guard data.count <= RecordSet.dataLimitOctets else {
            throw ZoneTextError("\(data.count) bytes of data; the limit is 65535")
        }
        // The root as its owner, type, class, TTL and length.
        let head =
            [0, UInt8(type.rawValue >> 8), UInt8(truncatingIfNeeded: type.rawValue), 0, 1]
            + [0, 0, 0, 0, UInt8(data.count >> 8), UInt8(truncatingIfNeeded: data.count)]
        let wire = try LDNSRecord(wire: head + data).canonicalWire()
        // A pointer in the data would have been followed, a short field filled up.
        guard wire.count == head.count + data.count else {
            throw ZoneTextError("its length is not that of its parts")
        }
        return Array(wire[head.count...])
    }

    /// Parses record data from zone file text with ldns, for the types that
    /// `RecordType.data(of:in:)` does not read: those made by DNSSEC signing, and some rare ones.
    /// The text comes from an operator and is printable ASCII.
    ///
    /// - Parameter origin: where names without a dot at their end belong.
    static func data(
        _ words: [RecordWord], type: RecordType, origin: DomainName
    ) throws(ZoneTextError) -> [UInt8] {
        try checkNumbers(words.map(\.text), type: type)
        guard let base = ldns_dname_new_frm_str(origin.description) else {
            throw ZoneTextError("\(origin) is not a name")
        }
        defer { ldns_rdf_deep_free(base) }
        let text = words.map { $0.isQuoted ? "\"\($0.text)\"" : $0.text }.joined(separator: " ")
        var made: UnsafeMutablePointer<ldns_rr>?
        // With the root as its owner, the data begins at a known octet.
        let status = ldns_rr_new_frm_str(&made, ". 0 IN \(type) \(text)", 0, base, nil)
        guard status == LDNS_STATUS_OK, let made else { throw ZoneTextError(status: status) }
        let wire = try LDNSRecord(owning: made).canonicalWire()
        guard wire.count > 11 else { throw ZoneTextError("there are no data") }
        return Array(wire[11...])
    }

    /// Refuses numbers that are too large, which ldns would truncate.
    private static func checkNumbers(_ words: [String], type: RecordType) throws(ZoneTextError) {
        guard let descriptor = ldns_rr_descript(type.rawValue),
            descriptor.pointee._type.rawValue != 0
        else { return }
        for (index, word) in words.enumerated() where word.utf8.allSatisfy(\.isDigit) {
            // The last field may have more than one word.
            let field = min(index, ldns_rr_descriptor_maximum(descriptor) - 1)
            let limit: UInt64
            switch ldns_rr_descriptor_field_type(descriptor, field) {
            case LDNS_RDF_TYPE_INT8, LDNS_RDF_TYPE_ALG: limit = 0xFF
            case LDNS_RDF_TYPE_INT16, LDNS_RDF_TYPE_WKS: limit = 0xFFFF
            case LDNS_RDF_TYPE_INT32: limit = 0xFFFF_FFFF
            default: continue
            }
            guard let number = UInt64(word), number <= limit else {
                throw ZoneTextError("\"\(word)\" is not a number from 0 to \(limit)")
            }
        }
    }
}
