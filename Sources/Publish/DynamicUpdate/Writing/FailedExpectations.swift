import Records

/// Counts the failed UPDATE prerequisites of each record set since it was last written. One failure
/// means that somebody else changed the set; several mean that the server transfers other data than
/// it compares.
struct FailedExpectations: Sendable {
    /// The number of failed prerequisites at which a record set is reported to the operator.
    static let maximum = 3
    /// How many entries are remembered; if there are more, all are forgotten.
    static let maximumEntries = 20_000

    private var counts: [RecordSetKey: Int] = [:]

    /// Counts a failed prerequisite for each record set. Returns those that have reached `maximum`.
    mutating func add(_ keys: [RecordSetKey]) -> [RecordSetKey] {
        if counts.count + keys.count > Self.maximumEntries { counts = [:] }
        for key in keys { counts[key, default: 0] += 1 }
        return keys.filter { counts[$0, default: 0] >= Self.maximum }
    }

    /// Forgets entries that were written.
    mutating func clear(_ keys: [RecordSetKey]) {
        guard !counts.isEmpty else { return }
        for key in keys { counts[key] = nil }
    }
}
