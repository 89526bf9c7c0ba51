import ClusterMessages
import Inventory
import Records
import Zones

/// Who added a static record set, when and why.
package struct StaticNote: Hashable, Sendable {
    /// Stored out of line, so that all sets of an import share one note.
    private indirect enum Storage: Hashable {
        case values(Values)
    }

    private struct Values: Hashable {
        let comment: String
        let node: NodeID?
        let seconds: UInt64
        let version: UInt64
    }

    private let storage: Storage

    init(comment: String, node: NodeID?, seconds: UInt64, version: UInt64) {
        storage = .values(Values(comment: comment, node: node, seconds: seconds, version: version))
    }

    private var values: Values {
        switch storage {
        case .values(let values): values
        }
    }

    /// The operator's comment.
    package var comment: String { values.comment }
    /// The node that proposed it; `nil` outside a log.
    package var node: NodeID? { values.node }
    /// When the set was written, in seconds since 1970.
    package var seconds: UInt64 { values.seconds }
    /// The index of the command that last changed the set.
    package var version: UInt64 { values.version }

    /// The longest comment, in octets.
    package static let commentLimitOctets = 200
}

/// The record sets of an import that has not ended.
struct StagedImport: Hashable, Sendable {
    /// The sets that came so far.
    var sets: [RecordSet] = []
    /// When the first part came, in seconds since 1970.
    var sinceSeconds: UInt64
    /// About how many octets the sets take.
    var octets = 0

    /// How long an import may take after its first part.
    static let timeoutSeconds: UInt64 = 3_600
    /// How many imports may be under way; the oldest gives way to one more.
    static let countLimit = 2
    /// The largest import.
    static let octetsLimit = 64 << 20
}

/// Who gave each static record, imports that are under way, and changes that can be undone. The
/// records themselves are in the zones.
struct StaticIndex: Sendable {
    /// The most static sets in all zones together.
    static let setLimit = 250_000

    /// The notes: as many as there are sets.
    private(set) var notes: [StaticKey: StaticNote] = [:]
    /// The index of the last command that changed static records.
    var version: UInt64 = 0
    /// Imports under way, by number.
    var stagedImports: [UInt64: StagedImport] = [:]
    /// The changes of zones that can be undone, by zone.
    var zoneChanges: [DomainName: ZoneChangeRecord] = [:]
    /// The note that was put last, which an equal one shares its memory with.
    private var latestNote: StaticNote?

    /// Stores the note of a set; `nil` if the set is removed.
    mutating func put(_ note: StaticNote?, at staticKey: StaticKey) {
        guard let note else { return notes[staticKey] = nil }
        // Equal texts may still have other bytes.
        let isShared = latestNote.map {
            $0 == note && $0.comment.utf8.elementsEqual(note.comment.utf8)
        }
        if isShared != true { latestNote = note }
        notes[staticKey] = latestNote
    }

    /// The sum of the hashes of all sets with their notes.
    func digest(of statics: StaticRecords) -> Digest128 {
        notes.reduce(into: Digest128()) { digest, note in
            guard let set = statics[note.key] else { return }
            digest.add(Digest128(hashing: Wire.encode(note.value.message(for: set, at: note.key))))
        }
    }

    /// When the next import has taken too long, in seconds since 1970.
    var nextExpirySeconds: UInt64? {
        stagedImports.values.map { $0.sinceSeconds.adding(StagedImport.timeoutSeconds) }.min()
    }

    mutating func expire(atSeconds seconds: UInt64) {
        stagedImports = stagedImports.filter {
            $0.value.sinceSeconds.adding(StagedImport.timeoutSeconds) > seconds
        }
    }
}
