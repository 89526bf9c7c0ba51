import ClusterState
import Planning

/// Recognises the row that an entry has left at its address. A row that somebody edited outlasts
/// its entry without a mark, and is the entry's again after `undo` or a move back. Pure.
struct FormerRow: Sendable {
    /// What an allocation's object begins with while it is the id of an earlier allocation's row.
    private static let prefix = "former "

    /// The server's id of the row; `nil` if the entry came back under a version before 0.9.0.
    private let object: String?
    /// The entry as it is, and as the revisions show it at this address.
    private let entries: [ManualEntry]

    /// Returns `nil` if the allocation has had a row of its own, whose mark a person has emptied.
    init?(of entry: ManualEntry, _ allocation: Allocation, in state: ReplicatedState) {
        guard let made = allocation.created?.object, made.isEmpty || made.hasPrefix(Self.prefix)
        else {
            return nil
        }
        object = made.isEmpty ? nil : String(made.trimmingPrefix(Self.prefix))
        var entries = [entry]
        for case .entry(entry.address, let from, let to) in state.revisions.lazy.flatMap(\.steps) {
            entries += [from, to].compactMap(\.self).filter {
                EntryRows.Stay($0) == EntryRows.Stay(entry)
            }
        }
        self.entries = entries
    }

    /// The object for a new allocation, from the entry's earlier ones at the same address.
    static func object(after earlier: [Allocation]) -> String {
        let ids = earlier.compactMap { allocation in
            allocation.created.map { (allocation.sinceSeconds, $0.object.trimmingPrefix(prefix)) }
        }.filter { !$0.1.isEmpty }
        // Servers count their ids up.
        let latest = ids.max { ($0.0, $0.1.count, $0.1) < ($1.0, $1.1.count, $1.1) }
        return latest.map { prefix + $0.1 } ?? ""
    }

    /// Whether a row is the entry's. One that has got a device or another description may have a
    /// second holder, unless it had that already when the entry left it.
    ///
    /// - Parameter left: rows as they were then, as far as this host remembers.
    func matches(_ row: UnmarkedRow, left: [UnmarkedRow]) -> Bool {
        let isSame = row.place.object == object
        if isSame, left.contains(row) { return true }
        guard !row.namesDevice, let key = Self.key(in: row) else { return false }
        return isSame
            || entries.contains { key.mayBe(of: $0) && ($0.name != nil) == "\(key)".contains("(") }
    }

    /// The key of an entry with which a row's description begins.
    static func key(in row: UnmarkedRow) -> ClaimKey? {
        row.holder?.prefixMatch(of: #/new entry \d+( \([^()]*\))?/#).map { .token(String($0.0)) }
    }
}
