import ClusterMessages
import Inventory
import Records
import SwiftProtobuf
import Zones

/// Encodes a state in chunks, one after the other, never all of them at once. Lists are sorted, so
/// that one version of the program gives the same bytes for a state each time.
///
/// It holds the state as it was: while it lives, the first change of each part of the state makes
/// a copy of that part.
package struct SnapshotWriter: Sendable {
    /// The longest chunk.
    package static let chunkOctets = 256 << 10
    /// How many signed record sets are in one record.
    private static let signedSetsPerRecord = 500
    /// How many steps of a journal are in one record.
    private static let journalStepsPerRecord = 100

    /// The records of one section, which are made one at a time.
    private struct RecordSource {
        /// The record at a place; `nil` after the last one.
        let record: @Sendable (Int) -> SnapshotRecord?

        init<Item: Sendable>(_ items: [Item], _ make: @escaping @Sendable (Item) -> SnapshotRecord?)
        {
            record = { $0 < items.count ? make(items[$0]) : nil }
        }
    }

    /// The sections of a snapshot.
    private enum Section {
        /// Records that are made all at once.
        case eager(@Sendable (ReplicatedState) -> [SnapshotRecord])
        case guests, claims, endedClaims, statics, end
        case journal(DomainName, ZoneJournal)
        case pending(ProviderLedger)
        case signedSets(SignedZone)
    }

    private let state: ReplicatedState
    private var sections: [Section]
    private var source: RecordSource?
    /// The index of the next record in `source`.
    private var position = 0
    /// The number of records encoded so far.
    private var written: UInt64 = 0
    private var buffer: [UInt8] = []

    /// Captures the current state for encoding.
    package init(_ state: ReplicatedState) {
        self.state = state
        sections = [
            .eager { $0.headRecords + $0.serialRecords }, .guests, .claims, .endedClaims,
            .eager { $0.brakeRecords },
        ]
        sections += state.zones.journals.sorted { $0.key < $1.key }.map { .journal($0, $1) }
        for (name, ledger) in state.providers.sorted(by: { $0.key < $1.key }) {
            sections += [.eager { _ in [.provider(ledger.message(for: name))] }, .pending(ledger)]
        }
        sections += [
            .eager { $0.formerProviderRecords + $0.staticZoneRecords }, .statics,
            .eager { $0.stageRecords },
        ]
        for (apex, zone) in state.zones.signed.sorted(by: { $0.key < $1.key }) {
            sections += [.eager { _ in [.signedZone(zone.message(for: apex))] }, .signedSets(zone)]
        }
        sections += [
            .eager { $0.zoneChangeRecords }, .eager { $0.ipamLedgerRecords },
            .eager { $0.linkRecords }, .eager { $0.deviceStore.records },
            .eager { $0.markRecords },
            .eager { $0.provisionedRecords + $0.keyRecords }, .eager { $0.reservationRecords },
            .eager { $0.allocationRecords }, .eager { $0.editRecords },
            .eager { $0.backupPartRecords }, .end,
        ]
        sections.reverse()
    }

    /// The next chunk: 1...`chunkOctets` octets; `nil` after the last one.
    package mutating func next() -> [UInt8]? {
        while buffer.count < Self.chunkOctets, let record = nextRecord() {
            SnapshotFrame.append(Wire.encode(record), number: written, to: &buffer)
            written += 1
        }
        guard !buffer.isEmpty else { return nil }
        let chunk = Array(buffer.prefix(Self.chunkOctets))
        buffer.removeFirst(chunk.count)
        return chunk
    }

    private mutating func nextRecord() -> SnapshotRecord? {
        while true {
            if let record = source?.record(position) {
                position += 1
                return record
            }
            guard let section = sections.popLast() else { return nil }
            source = source(for: section)
            position = 0
        }
    }

    private func source(for section: Section) -> RecordSource {
        switch section {
        case .eager(let records): return RecordSource(records(state)) { $0 }
        case .guests:
            let guests = state.guests
            return RecordSource(guests.keys.sorted()) { guests[$0].map { .guest($0.message) } }
        case .claims:
            let claims = state.claimStore.active.claims
            return RecordSource(claims.keys.sorted()) { claims[$0].map { .claim($0.message) } }
        case .endedClaims:
            let claims = state.claimStore.ended.claims
            return RecordSource(claims.keys.sorted()) { claims[$0].map { .endedClaim($0.message) } }
        case .journal(let apex, let journal):
            return RecordSource(
                journal.steps.batches(of: Self.journalStepsPerRecord, evenIfEmpty: true)
            ) {
                steps in
                let start = steps.startIndex == 0 ? journal.start : nil
                return .journal(ZoneJournal.message(of: steps, from: start, apex: apex))
            }
        case .pending(let ledger):
            return RecordSource(Self.sortedByWire(ledger.pending.keys).batches()) { keys in
                .owed(.with { $0.sets = keys.map(ledger.message) })
            }
        case .statics: return staticsSource
        case .signedSets(let zone):
            return RecordSource(
                Self.sortedByWire(zone.sets.keys).batches(of: Self.signedSetsPerRecord)
            ) {
                keys in
                .signedSets(.with { $0.sets = keys.compactMap { zone.sets[$0]?.signedMessage } })
            }
        case .end:
            return RecordSource([written + 1]) { count in .end(.with { $0.records = count }) }
        }
    }

    private var staticsSource: RecordSource {
        let statics = state.zones.statics
        let notes = state.staticIndex.notes
        var staticKeys = Self.sortedByWire(statics.sets.keys).map { StaticKey($0) }
        for (outer, sets) in statics.cuts.sorted(by: { $0.key < $1.key }) {
            staticKeys += Self.sortedByWire(sets.keys).map { StaticKey($0, outer: outer) }
        }
        return RecordSource(staticKeys.batches()) { batch in
            let entries = batch.compactMap { key in
                statics[key].flatMap { notes[key]?.message(for: $0, at: key) }
            }
            return .statics(.with { $0.entries = entries })
        }
    }

    /// Sorts keys by their wire form: deterministic, and cheaper than canonical DNS order.
    private static func sortedByWire(_ keys: some Collection<RecordSetKey>) -> [RecordSetKey] {
        keys.sorted { left, right in
            left.owner == right.owner
                ? left.type < right.type
                : left.owner.wire.lexicographicallyPrecedes(right.owner.wire)
        }
    }
}

extension ReplicatedState {
    /// The state as a stream of chunks, as it is now.
    package func snapshotChunks() -> SnapshotWriter { SnapshotWriter(self) }

    /// The whole snapshot in one piece, for small states.
    package func snapshot() -> [UInt8] {
        var writer = SnapshotWriter(self)
        var bytes: [UInt8] = []
        while let chunk = writer.next() {
            bytes += chunk
        }
        return bytes
    }
}

extension Array {
    /// Slices of at most `size` elements. The default is what one record of a snapshot holds.
    ///
    /// - Parameter evenIfEmpty: an empty list gives one empty slice, instead of none.
    func batches(of size: Int = 1_000, evenIfEmpty: Bool = false) -> [ArraySlice<Element>] {
        guard !isEmpty else { return evenIfEmpty ? [[]] : [] }
        return stride(from: 0, to: count, by: size).map { self[$0...].prefix(size) }
    }
}
