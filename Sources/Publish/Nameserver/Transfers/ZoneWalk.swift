import DNSWire

/// Goes through all records of a zone of a snapshot, the SOA first and once more at the end (RFC
/// 5936 section 2.2). It borrows from the snapshot, which the caller has to keep.
struct ZoneWalk {
    private enum Phase {
        case begin, nodes, end, done
    }

    /// The position within a node's record sets at which the next message resumes.
    private struct Place {
        var set: SetView
        /// Sets of the node that are left, this one included.
        var setsLeft: Int
        var offset = 0
        /// The signatures that are left, once the set's records are written; `nil` before.
        var signatures: SignatureList?
    }

    private let table: TableView
    private let zone: ZoneView
    private var phase = Phase.begin
    /// The current piece of the zone's sorted index; `index` is the node's position in it.
    private var piece = 0
    private var index = 0
    private var place: Place?
    /// The owner's labels below the apex, and where in the message they stand.
    private var labels: [UInt8] = []
    private var ownerOffset: Int?
    /// The RRSIG record that is being added, kept so that its memory serves the next one too.
    private var signatureRecord: [UInt8] = []

    /// The zone by its number in the table.
    init(zone: Int, of table: TableView) {
        self.table = table
        self.zone = table.zones[zone]
    }

    /// Puts records into a message until it is full: `true` after the last record.
    mutating func fill(_ message: inout ReplyMessage) -> Bool {
        ownerOffset = nil
        while true {
            switch phase {
            case .begin:
                guard appendAuthority(&message) else { return false }
                phase = .nodes
            case .nodes:
                guard appendNode(&message) else { return false }
            case .end:
                guard appendAuthority(&message) else { return false }
                phase = .done
            case .done:
                return true
            }
        }
    }

    /// Adds the zone's SOA record; `false` if the message is full.
    private func appendAuthority(_ message: inout ReplyMessage) -> Bool {
        let set = zone.startOfAuthority
        return message.append(
            EmptyCollection(), UnsafeRawBufferPointer(start: set.wire, count: set.wireOctets))
    }

    /// Adds what is left of a node; `false` if the message is full.
    private mutating func appendNode(_ message: inout ReplyMessage) -> Bool {
        // The pieces with hashes follow those with names.
        guard piece < zone.indexCount + zone.hashesCount else {
            phase = .end
            return true
        }
        let node = table.node(zone.index[piece].references[index])
        var current = place ?? begin(node)
        while current.setsLeft > 0 {
            guard appendSet(&current, of: node, &message) else {
                place = current
                return false
            }
        }
        place = nil
        index += 1
        if index == zone.index[piece].count {
            piece = piece + 1
            index = 0
        }
        return true
    }

    private mutating func begin(_ node: NodeView) -> Place {
        readLabels(of: node)
        ownerOffset = nil
        return Place(set: node.firstSet, setsLeft: node.setCount)
    }

    private mutating func appendSet(
        _ current: inout Place, of node: NodeView, _ message: inout ReplyMessage
    ) -> Bool {
        let set = current.set
        let isAuthority = node.flags.contains(.apex) && set.type == TypeNumber.soa
        while !isAuthority, current.offset < set.wireOctets {
            let octets = SetView.recordHeaderOctets + set.dataOctets(ofRecordAt: current.offset)
            let record = UnsafeRawBufferPointer(
                start: set.wire + current.offset, count: octets)
            guard append(record, to: &message) else { return false }
            current.offset += octets
        }
        guard !set.isSigned || appendSignatures(&current, &message) else { return false }
        current.setsLeft -= 1
        current.offset = 0
        current.signatures = nil
        if current.setsLeft > 0 { current.set = set.next }
        return true
    }

    private mutating func appendSignatures(
        _ current: inout Place, _ message: inout ReplyMessage
    ) -> Bool {
        var rest = current.signatures ?? current.set.signatures
        current.signatures = rest
        var record: [UInt8] = []
        swap(&record, &signatureRecord)
        defer { swap(&record, &signatureRecord) }
        while let signature = rest.next() {
            signature.writeRecord(over: current.set, of: zone, to: &record)
            let fits = record.withUnsafeBytes { append($0, to: &message) }
            guard fits else { return false }
            current.signatures = rest
        }
        return true
    }

    /// Adds a compiled record under the current owner name; `false` if the message is full. The
    /// record's compression pointers lead to the question's name, which in a transfer is the apex.
    private mutating func append(
        _ record: UnsafeRawBufferPointer, to message: inout ReplyMessage
    ) -> Bool {
        guard !labels.isEmpty else { return message.append(EmptyCollection(), record) }
        if let ownerOffset {
            return withUnsafeBytes(of: UInt16(0xC000 | ownerOffset).bigEndian) { pointer in
                message.append(pointer, UnsafeRawBufferPointer(rebasing: record.dropFirst(2)))
            }
        }
        let offset = message.position
        guard message.append(labels, record) else { return false }
        if offset <= AnswerWriter.farthestPointer { ownerOffset = offset }
        return true
    }

    /// Sets `labels` to those of a node's name below the apex, first to last, in wire form without
    /// an end. The node's key has them from the last to the first, each closed by a zero.
    private mutating func readLabels(of node: NodeView) {
        let key = UnsafeRawBufferPointer(start: node.key, count: node.keyOctets)
        labels.removeAll(keepingCapacity: true)
        var end = key.count - 1
        while end > 0 {
            let start = key[..<end].lastIndex(of: 0).map { $0 + 1 } ?? 0
            let lengthPlace = labels.count
            labels.append(0)
            var place = start
            while place < end {
                let isEscaped = key[place] == 1
                labels.append(isEscaped ? key[place + 1] - 1 : key[place])
                place += isEscaped ? 2 : 1
            }
            labels[lengthPlace] = UInt8(labels.count - lengthPlace - 1)
            end = start - 1
        }
    }
}

extension SignatureView {
    /// Replaces `record` by the RRSIG record (RFC 4034 section 3.1), in the form of compiled ones.
    fileprivate func writeRecord(over set: SetView, of zone: ZoneView, to record: inout [UInt8]) {
        func append(_ start: UnsafeRawPointer, _ count: Int) {
            record += UnsafeRawBufferPointer(start: start, count: count)
        }
        func append(_ number: UInt16) {
            record.append(UInt8(number >> 8))
            record.append(UInt8(truncatingIfNeeded: number))
        }
        record.removeAll(keepingCapacity: true)
        append(set.wire, 2)
        append(TypeNumber.rrsig)
        append(set.wire + 4, 6)
        append(UInt16(Self.fixedDataOctets + zone.apexWireOctets + octets))
        append(set.type)
        append(head, 2)
        append(set.wire + 6, 4)
        append(times, Self.timesOctets)
        append(zone.apexWire, zone.apexWireOctets)
        append(start, octets)
    }
}
