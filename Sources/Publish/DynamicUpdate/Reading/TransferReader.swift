import DNSWire
import Inventory
import Records

/// Assembles an AXFR or IXFR from its records (RFC 5936 section 2.2, RFC 1995 section 4). Pure.
///
///     begin --SOA--> opened --record--> whole --SOA--> finished
///                      |   '--SOA of the serial that is there--> removing
///                      |                 removing <--SOA--> adding --last SOA--> finished
///                      '--nothing else, and no later serial--> finished, unchanged
struct TransferReader {
    /// A record that was removed or added.
    enum Change: Hashable, Sendable {
        case remove(WireRecord)
        case add(WireRecord)
    }

    /// The result of a transfer.
    enum Outcome {
        case whole(ZoneCopy)
        /// The changes since the serial in the request.
        case changes([Change], serial: UInt32)
        /// Nothing changed; the server's serial is this one.
        case unchanged(serial: UInt32)
    }

    /// The error for a zone transfer whose records arrive in an invalid order.
    struct Disorder: Error, Hashable, CustomStringConvertible {
        let description: String
    }

    private enum State {
        case begin
        case opened
        case whole
        case removing
        case adding(serial: UInt32)
        case finished
    }

    /// Zones with more records are not written to.
    static let maximumRecords = 2_000_000
    /// The most octets of names and data in a zone.
    static let maximumOctets = 256 << 20

    private let apex: DomainName
    /// The serial in the request; `nil` if the whole zone was requested.
    private let base: UInt32?
    private var state = State.begin
    /// The first SOA record, and its serial.
    private var first: WireRecord?
    private var serial: UInt32 = 0
    private var copy: ZoneCopy
    private var changes: [Change] = []
    private var count = 0
    private var octets = 0

    init(_ apex: DomainName, since base: UInt32?) {
        self.apex = apex
        self.base = base
        copy = ZoneCopy(apex: apex, serial: 0)
    }

    /// Parses the records of one message. Returns the outcome once the transfer is complete.
    mutating func parse(_ records: [WireRecord]) throws(Disorder) -> Outcome? {
        count += records.count
        octets += records.reduce(0) { $0 + $1.owner.count + $1.data.count }
        guard count <= Self.maximumRecords, octets <= Self.maximumOctets else {
            throw Disorder(description: "larger than \(Self.maximumRecords) records or 256 MiB")
        }
        for record in records { try parse(record) }
        switch state {
        case .finished: return outcome
        case .opened where isNothingNew:
            // A single SOA record means that nothing changed (RFC 1995 section 2).
            state = .finished
            return .unchanged(serial: serial)
        case .begin, .opened, .whole, .removing, .adding: return nil
        }
    }

    /// Whether the server's serial is no newer than the IXFR query's (RFC 1982 section 3.2). A lone
    /// SOA with a newer serial begins a transfer: some servers send it in a message of its own.
    private var isNothingNew: Bool {
        base.map { Int32(bitPattern: serial &- $0) <= 0 } ?? false
    }

    private var outcome: Outcome {
        changes.isEmpty ? .whole(copy) : .changes(changes, serial: serial)
    }

    private mutating func parse(_ record: WireRecord) throws(Disorder) {
        let serial = try serial(of: record)
        switch state {
        case .begin:
            guard let serial else { throw Disorder(description: "the first record is not an SOA") }
            first = record
            self.serial = serial
            copy = ZoneCopy(apex: apex, serial: serial)
            state = .opened
        case .opened:
            if let base, let serial, serial != self.serial {
                guard serial == base else {
                    throw Disorder(description: "changes since \(serial) instead of \(base)")
                }
                changes.append(.remove(record))
                state = .removing
            } else {
                if let first { copy.add(first) }
                try parseWhole(record, serial)
            }
        case .whole: try parseWhole(record, serial)
        case .removing: parseRemoval(record, serial)
        case .adding(let reached): try parseAddition(record, serial, reached)
        case .finished: throw Disorder(description: "records after the end of the transfer")
        }
    }

    /// Handles one record of a full transfer. `serial` is set if it is an SOA record.
    private mutating func parseWhole(_ record: WireRecord, _ serial: UInt32?) throws(Disorder) {
        state = .whole
        guard let serial else { return copy.add(record) }
        guard serial == self.serial else {
            throw Disorder(description: "the zone changed during the transfer")
        }
        state = .finished
    }

    private mutating func parseRemoval(_ record: WireRecord, _ serial: UInt32?) {
        if let serial {
            changes.append(.add(record))
            state = .adding(serial: serial)
        } else {
            changes.append(.remove(record))
        }
    }

    /// Handles one record among an IXFR's additions, which lead to the serial `reached`.
    private mutating func parseAddition(
        _ record: WireRecord, _ serial: UInt32?, _ reached: UInt32
    ) throws(Disorder) {
        guard let serial else { return changes.append(.add(record)) }
        guard serial == reached else {
            throw Disorder(description: "changes since \(serial) behind those to \(reached)")
        }
        if serial == self.serial {
            state = .finished
        } else {
            changes.append(.remove(record))
            state = .removing
        }
    }

    /// The serial of an SOA record of the apex; `nil` for any other record.
    private func serial(of record: WireRecord) throws(Disorder) -> UInt32? {
        guard record.type == RecordType.soa.rawValue else { return nil }
        guard let serial = record.serial, record.owner == apex.wire else {
            throw Disorder(description: "an SOA record that is not the zone's")
        }
        return serial
    }
}

extension WireRecord {
    /// The serial of an SOA record (RFC 1035 section 3.3.13).
    var serial: UInt32? {
        guard data.count >= 22 else { return nil }
        return data[(data.count - 20)..<(data.count - 16)].reduce(0) { $0 << 8 | UInt32($1) }
    }
}
