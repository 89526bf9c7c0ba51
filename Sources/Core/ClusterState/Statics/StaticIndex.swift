import ClusterMessages
import Inventory
import Records
import Zones

/// Who added a static record set, when and why.
package struct StaticNote: Hashable, Sendable {
    /// The operator's comment.
    package let comment: String
    /// The node that proposed it; `nil` outside a log.
    package let node: NodeID?
    /// When the set was written, in seconds since 1970.
    package let seconds: UInt64
    /// The index of the command that last changed the set.
    package let version: UInt64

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
    /// The sum of the hashes of all sets with their notes.
    private(set) var digest = Digest128()

    /// Records that a set at a place is put, replaced or removed.
    mutating func put(
        _ note: StaticNote?, _ set: RecordSet?, at staticKey: StaticKey, over former: RecordSet?
    ) {
        if let former, let known = notes[staticKey] {
            digest.subtract(Self.digest(of: former, known, at: staticKey))
        }
        notes[staticKey] = set == nil ? nil : note
        if let set, let note { digest.add(Self.digest(of: set, note, at: staticKey)) }
    }

    private static func digest(
        of set: RecordSet, _ note: StaticNote, at staticKey: StaticKey
    ) -> Digest128 {
        Digest128(hashing: Wire.encode(note.message(for: set, at: staticKey)))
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
