import Inventory
package import Records

/// The record sets that differ from the plan at one provider, and that only a person can correct.
///
/// There may be one for each guest, as at a server without reverse zones. So the counts and the
/// list of conflicts are kept up as entries change, and not made anew for each view.
package struct OpenRecordSets: Sendable {
    /// Why a set is open.
    package typealias Entry = ProviderStatus.OpenEntry

    /// A conflict's place in the list. PTR records are last, since one may only wait for its name.
    private struct Rank: Comparable {
        let zone: String
        let key: RecordSetKey

        static func < (left: Self, right: Self) -> Bool {
            let isPointer = (left.key.type == .ptr, right.key.type == .ptr)
            guard isPointer.0 == isPointer.1 else { return isPointer.1 }
            return (left.zone, left.key) < (right.zone, right.key)
        }
    }

    /// With more changes than this at a time, the list of conflicts is sorted anew.
    private static let insertionLimit = 100

    private let provider: String
    package private(set) var entries: [RecordSetKey: Entry] = [:]
    private var counts: [Entry.Cause: Int] = [:]
    /// The conflicts, sorted.
    private var ranks: [Rank] = []
    /// The conflicts in the order of `ranks`, as the items of their problem.
    private(set) var conflictItems: [String] = []
    /// Counts the changes.
    package private(set) var version = 0

    init(at provider: String) { self.provider = provider }

    /// The entry of a set; `nil` if it is not open.
    package subscript(key: RecordSetKey) -> Entry? { entries[key] }

    /// How many entries have this cause.
    func count(_ cause: Entry.Cause) -> Int { counts[cause] ?? 0 }

    /// The entries with one cause, in no particular order.
    func entries(_ cause: Entry.Cause) -> [RecordSetKey: Entry] {
        count(cause) == 0 ? [:] : entries.filter { $0.value.cause == cause }
    }

    /// The conflict to name in their problem.
    var firstConflict: (key: RecordSetKey, entry: Entry)? {
        ranks.first.flatMap { rank in entries[rank.key].map { (rank.key, $0) } }
    }

    /// Replaces entries; `nil` removes one. Returns the conflicts that are new or have changed.
    mutating func apply(_ changes: [RecordSetKey: Entry?]) -> [RecordSetKey: Entry] {
        let real = changes.filter { entries[$0.key] != $0.value }
        guard !real.isEmpty else { return [:] }
        version += 1
        let isFew = real.count <= Self.insertionLimit
        for (key, new) in real {
            let former = entries[key]
            entries[key] = new
            if let former { counts[former.cause, default: 0] -= 1 }
            if let new { counts[new.cause, default: 0] += 1 }
            if isFew { move(key, from: former, to: new) }
        }
        if !isFew {
            ranks = entries.compactMap { rank(of: $0.key, $0.value) }.sorted()
            conflictItems = ranks.map(item)
        }
        return real.compactMapValues { $0?.cause == .conflict ? $0 : nil }
    }

    private mutating func move(_ key: RecordSetKey, from former: Entry?, to new: Entry?) {
        let old = rank(of: key, former)
        let present = rank(of: key, new)
        guard old != present else { return }
        if let old {
            let place = ranks.partitionPoint { $0 < old }
            ranks.remove(at: place)
            conflictItems.remove(at: place)
        }
        if let present {
            let place = ranks.partitionPoint { $0 < present }
            ranks.insert(present, at: place)
            conflictItems.insert(item(present), at: place)
        }
    }

    private func rank(of key: RecordSetKey, _ entry: Entry?) -> Rank? {
        guard let entry, entry.cause == .conflict else { return nil }
        return Rank(zone: entry.zone ?? "", key: key)
    }

    private func item(_ rank: Rank) -> String { "\(provider) \(rank.key)" }
}
