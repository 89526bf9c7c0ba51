/// Writes a request to another server: a query, or an update (RFC 2136 section 2).
package struct RequestWriter: Sendable {
    /// The kind of a request.
    package enum Opcode: UInt16, Sendable {
        /// A query, RFC 1035.
        case query = 0
        /// An update, RFC 2136.
        case update = 5
    }

    /// The sections that records go into, in their order.
    package enum Section: Int, Sendable {
        /// What an update requires before it is done (RFC 2136 section 2.4).
        case prerequisites
        /// What an update changes (section 2.5); with IXFR, the serial that we have (RFC 1995
        /// section 3).
        case changes
    }

    /// Classes of an update's records, which say what is required or done (RFC 2136 sections 2.4
    /// and 2.5).
    package enum RecordClass: UInt16, Sendable {
        /// Prerequisite: this record exists. Change: add this record.
        case internet = 1
        /// Prerequisite: there is no such record set. Change: delete this record.
        case none = 254
        /// Prerequisite: there is such a record set. Change: delete the whole set.
        case any = 255
    }

    /// The message so far.
    package private(set) var octets: [UInt8]
    private var header: Header
    private var section = Section.prerequisites

    /// A request with a question and nothing else. `name` is in wire form.
    package init(
        id: UInt16, opcode: Opcode = .query, flags: Flags = [], name: [UInt8], type: UInt16,
        recordClass: UInt16 = 1
    ) {
        header = Header(id: id, flags: flags.union(Flags(rawValue: opcode.rawValue << 11)))
        header.questionCount = 1
        octets = [UInt8](repeating: 0, count: Header.sizeOctets) + name
        append(type)
        append(recordClass)
        writeHeader()
    }

    /// Adds a record. All prerequisites must be added before the first change.
    package mutating func add(
        to section: Section, owner: [UInt8], type: UInt16, _ recordClass: RecordClass,
        ttlSeconds: UInt32 = 0, data: [UInt8] = []
    ) {
        precondition(section.rawValue >= self.section.rawValue, "sections in the wrong order")
        precondition(data.count <= 65_535, "oversized data")
        self.section = section
        octets += owner
        append(type)
        append(recordClass.rawValue)
        append(UInt16(ttlSeconds >> 16))
        append(UInt16(truncatingIfNeeded: ttlSeconds))
        append(UInt16(data.count))
        octets += data
        switch section {
        case .prerequisites: header.answerCount += 1
        case .changes: header.authorityCount += 1
        }
        writeHeader()
    }

    /// The message with an OPT record at its end.
    package func octets(with edns: EDNS) -> [UInt8] {
        var header = header
        header.additionalCount += 1
        var message = octets + repeatElement(0, count: EDNS.recordOctets)
        var span = message.mutableSpan
        header.write(to: &span)
        edns.write(to: &span, at: octets.count, code: .noError)
        return message
    }

    /// The octets that a record with this owner and data takes.
    package static func octets(owner: [UInt8], data: [UInt8] = []) -> Int {
        owner.count + 10 + data.count
    }

    private mutating func append(_ number: UInt16) {
        octets.append(UInt8(number >> 8))
        octets.append(UInt8(truncatingIfNeeded: number))
    }

    private mutating func writeHeader() {
        let header = header
        var span = octets.mutableSpan
        header.write(to: &span)
    }
}
