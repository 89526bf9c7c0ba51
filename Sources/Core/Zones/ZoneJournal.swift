import Inventory
package import Records

/// The latest changes of a zone, serial by serial, as an incremental transfer sends them (RFC
/// 1995). It depends on the commands alone, so that every node has the same: a secondary may get
/// one serial from one node and the changes to the next from another.
///
/// It is never larger than a transfer of the whole zone, which would be sent instead of more
/// changes. The oldest changes are dropped first.
package struct ZoneJournal: Hashable, Sendable {
    /// The changes that lead to a serial from the one before.
    package struct Step: Hashable, Sendable {
        package let serial: SerialNumber
        /// The SOA record of that serial, then the records that no longer exist, then the new ones;
        /// in the form of `TransferForm`.
        package let octets: [UInt8]
        /// The offset of the records that no longer exist.
        package let removedOffset: Int
        /// The offset of the new records.
        package let addedOffset: Int

        /// Its size in an incremental transfer: two SOA records and the others.
        var sizeOctets: Int { octets.count + removedOffset }

        fileprivate var digest: Digest128 {
            Digest128(
                hashing: serial.number.networkOctets + UInt32(addedOffset).networkOctets + octets)
        }
    }

    /// The version of a zone from which journal steps start: its serial and SOA record.
    package struct Start: Hashable, Sendable {
        package let serial: SerialNumber
        /// The SOA record in the form of `TransferForm`.
        package let authority: [UInt8]
    }

    /// The most steps in one chunk of `pieces`. Copies of the journal share all chunks but the
    /// last.
    private static let pieceSteps = 64

    /// The oldest serial from which the changes are known.
    package private(set) var start: Start
    /// The steps, oldest first, in chunks so that appending to a copy is cheap.
    private var pieces: [[Step]] = []
    private var stepsDigest = Digest128()
    /// Octets of all steps.
    private(set) var sizeOctets = 0

    /// An empty journal that begins at the zone's present serial.
    init(_ zone: Zone) {
        start = Start(serial: zone.serial, authority: Self.authority(zone.soa, of: zone.apex))
    }

    /// The serial that all steps together lead to.
    package var serial: SerialNumber { pieces.last?.last?.serial ?? start.serial }

    /// Every step, oldest first.
    package var steps: [Step] { pieces.flatMap(\.self) }

    /// The steps after a serial, with the zone's SOA record at that serial; `nil` if the serial is
    /// not known any more, or never was.
    package func steps(since serial: SerialNumber) -> (start: Start, steps: [Step])? {
        guard serial != start.serial else { return (start, steps) }
        for (index, piece) in pieces.enumerated().reversed() {
            guard let place = piece.lastIndex(where: { $0.serial == serial }) else { continue }
            let step = piece[place]
            let begin = Start(serial: serial, authority: Array(step.authority))
            return (begin, piece[(place + 1)...] + pieces[(index + 1)...].flatMap(\.self))
        }
        return nil
    }

    /// The longest TTL of a record that a step removed or replaced, in seconds.
    package var longestFormerTTLSeconds: UInt32 {
        steps.map { TransferForm.longestTTLSeconds(in: Array($0.removed)) }.max() ?? 0
    }

    /// A hash of the start and all steps.
    package var digest: Digest128 {
        var digest = stepsDigest
        digest.add(Digest128(hashing: start.serial.number.networkOctets + start.authority))
        return digest
    }

    /// Encodes an SOA record as a zone transfer sends it.
    private static func authority(_ soa: RecordSet, of apex: DomainName) -> [UInt8] {
        var octets: [UInt8] = []
        TransferForm.append(soa, in: apex, to: &octets)
        return octets
    }
}

extension ZoneJournal {
    /// Compares start and steps, ignoring how the steps are split up in memory.
    package static func == (left: Self, right: Self) -> Bool {
        left.start == right.start && left.stepsDigest == right.stepsDigest
            && left.steps == right.steps
    }

    package func hash(into hasher: inout Hasher) {
        hasher.combine(start)
        hasher.combine(stepsDigest)
    }
}

// MARK: - Changes

extension ZoneJournal {
    /// One record set of a zone before and after a change.
    struct Change {
        let former: RecordSet?
        let present: RecordSet?
    }

    /// Adds the changes up to the zone's present serial, and drops the oldest above the limit.
    ///
    /// - Parameter limitOctets: what the whole zone takes in a transfer.
    mutating func append(_ changes: [Change], to zone: Zone, limitOctets: Int) {
        var octets = Self.authority(zone.soa, of: zone.apex)
        let removedOffset = octets.count
        for change in changes {
            guard let former = change.former else { continue }
            Self.append(former, without: change.present, in: zone.apex, to: &octets)
        }
        let addedOffset = octets.count
        for change in changes {
            guard let present = change.present else { continue }
            Self.append(present, without: change.former, in: zone.apex, to: &octets)
        }
        append(
            Step(
                serial: zone.serial, octets: octets, removedOffset: removedOffset,
                addedOffset: addedOffset))
        limit(to: limitOctets)
    }

    /// Adds the records and the signatures of a set that another version of it does not have. If
    /// the TTL differs, these are all of them.
    private static func append(
        _ set: RecordSet, without other: RecordSet?, in apex: DomainName, to octets: inout [UInt8]
    ) {
        let other = set.ttlSeconds == other?.ttlSeconds ? other : nil
        // The SOA record itself is in front of each part already.
        if set.key.type != .soa {
            TransferForm.append(
                missing(set.data, in: other?.data), type: set.key.type, of: set, in: apex,
                to: &octets)
        }
        TransferForm.append(
            missing(set.signatures, in: other?.signatures), type: .rrsig, of: set, in: apex,
            to: &octets)
    }

    private static func missing(_ data: [[UInt8]], in other: [[UInt8]]?) -> [[UInt8]] {
        guard let other, !other.isEmpty else { return data }
        let known = Set(other)
        return data.filter { !known.contains($0) }
    }

    /// Adds the next step, also one from a snapshot.
    package mutating func append(_ step: Step) {
        if pieces.last.map({ $0.count < Self.pieceSteps }) ?? false {
            pieces[pieces.count - 1].append(step)
        } else {
            pieces.append([step])
        }
        stepsDigest.add(step.digest)
        sizeOctets += step.sizeOctets
    }

    /// Drops the oldest steps until the journal fits in `limitOctets`.
    private mutating func limit(to limitOctets: Int) {
        while sizeOctets > limitOctets, let oldest = pieces.first?.first {
            pieces[0].removeFirst()
            if pieces[0].isEmpty { pieces.removeFirst() }
            stepsDigest.subtract(oldest.digest)
            sizeOctets -= oldest.sizeOctets
            start = Start(serial: oldest.serial, authority: Array(oldest.authority))
        }
    }
}

// MARK: - Snapshots

extension ZoneJournal.Step {
    /// Restores a step from a snapshot; `nil` if the octets are not whole records.
    package init?(serial: SerialNumber, authority: [UInt8], removed: [UInt8], added: [UInt8]) {
        let octets = authority + removed + added
        guard TransferForm.recordEnd(octets, at: 0) == authority.count,
            TransferForm.isWhole(
                octets, from: authority.count, to: authority.count + removed.count),
            TransferForm.isWhole(
                octets, from: authority.count + removed.count, to: octets.count)
        else { return nil }
        self.init(
            serial: serial, octets: octets, removedOffset: authority.count,
            addedOffset: authority.count + removed.count)
    }

    /// The SOA record.
    package var authority: ArraySlice<UInt8> { octets[..<removedOffset] }
    /// The records that no longer exist.
    package var removed: ArraySlice<UInt8> { octets[removedOffset..<addedOffset] }
    /// The new records.
    package var added: ArraySlice<UInt8> { octets[addedOffset...] }
}

extension ZoneJournal {
    /// Restores a journal from a snapshot, without steps; `nil` unless `authority` is one record.
    package init?(startingAt serial: SerialNumber, authority: [UInt8]) {
        guard TransferForm.recordEnd(authority, at: 0) == authority.count else { return nil }
        start = Start(serial: serial, authority: authority)
    }
}

// MARK: - Journals of zones

extension ZoneSet {
    /// Adds the changes that led to a zone's current serial to its IXFR journal.
    mutating func appendToJournal(_ changes: [ZoneJournal.Change], in apex: DomainName) {
        guard let zone = zones[apex] else { return }
        guard var journal = journals.removeValue(forKey: apex) else {
            journals[apex] = ZoneJournal(zone)
            return
        }
        let served = isServedSigned(apex) ? signed[apex]?.setsOctets : nil
        journal.append(changes, to: zone, limitOctets: served ?? zone.transferOctets)
        journals[apex] = journal
    }

    /// Adds a rebuilt zone's differences from `former` to its IXFR journal. Without `former`,
    /// starts an empty journal.
    mutating func updateJournal(_ apex: DomainName, since former: Zone?) {
        guard let zone = zones[apex], let former else {
            journals[apex] = zones[apex].map { ZoneJournal($0) }
            return
        }
        let changes = zone.keys(differentFrom: former).map { key in
            ZoneJournal.Change(former: former.set(key), present: zone.set(key))
        }
        appendToJournal(changes, in: apex)
    }

    /// Drops all changes, so that secondaries get whole zones: it is not certain what earlier
    /// serials stood for.
    package mutating func forgetJournals() {
        journals = zones.mapValues { ZoneJournal($0) }
    }

    /// Restores journals from a snapshot. A zone without one for the serial that it is served at
    /// gets an empty one.
    mutating func restore(_ saved: [DomainName: ZoneJournal]) {
        journals = [:]
        for apex in Array(zones.keys) {
            guard let journal = saved[apex],
                journal.serial == zones[apex]?.serial || isServedSigned(apex)
            else {
                updateJournal(apex, since: nil)
                continue
            }
            journals[apex] = journal
        }
    }
}
