/// What a node knows of the terms of its committed entries, even of those that its log no longer
/// has. In one cluster, all nodes agree on the term of every such entry. Two that do not have
/// different pasts: one was put back to an old copy of its disk, and has led from there.
package struct TermHistory: Codable, Hashable, Sendable {
    /// A committed entry.
    package struct Position: Codable, Hashable, Sendable {
        package let term: UInt64
        package let index: UInt64

        package init(term: UInt64, index: UInt64) {
            self.term = term
            self.index = index
        }
    }

    /// The first entry of a term.
    package struct TermStart: Codable, Hashable, Sendable {
        package let term: UInt64
        package let index: UInt64
        /// The term of the entry before it.
        package let formerTerm: UInt64

        package init(term: UInt64, index: UInt64, formerTerm: UInt64) {
            self.term = term
            self.index = index
            self.formerTerm = formerTerm
        }
    }

    /// How many beginnings of terms are remembered.
    private static let limit = 128

    /// The first entries of terms, oldest first. Those that a snapshot has skipped are missing.
    private let beginnings: [TermStart]
    /// The last entry that was applied.
    package let latest: Position

    package init(beginnings: [TermStart], latest: Position) {
        self.beginnings = beginnings
        self.latest = latest
    }

    /// The list with the first entry of one more term. A log that is read again adds nothing, and
    /// a recovery replaces the entries that it has left out.
    package static func adding(_ new: TermStart, to beginnings: [TermStart]) -> [TermStart] {
        guard new.term > beginnings.last?.term ?? 0 else { return beginnings }
        return Array((beginnings.filter { $0.index < new.index } + [new]).suffix(limit))
    }

    /// Whether this log has lost committed entries that the other one has.
    package func hasDiverged(from other: TermHistory) -> Bool {
        guard let own = firstDivergentIndex(from: other) else { return false }
        // After the logs have parted, each may begin terms where the other one does not.
        return other.firstDivergentIndex(from: self).map { own < $0 } ?? true
    }

    /// The first index at which this log begins a term, while an earlier one goes on in the other.
    private func firstDivergentIndex(from other: TermHistory) -> UInt64? {
        beginnings.prefix(Self.limit).first { own in
            other.latest.term < own.term && other.latest.index >= own.index
                || other.beginnings.contains { $0.formerTerm < own.term && $0.index > own.index }
        }?.index
    }
}
