import NodeEnrolment
import Testing

/// Logs are lists of their entries' terms here.
@Suite struct TermHistoryTests {
    /// - Parameter snapshot: how many entries the node got without seeing them.
    private static func history(_ log: [UInt64], snapshot: Int = 0) -> TermHistory {
        let beginnings = zip([0] + log, log).enumerated().dropFirst(snapshot)
            .filter { $1.0 < $1.1 }
            .map { TermHistory.TermStart(term: $1.1, index: UInt64($0 + 1), formerTerm: $1.0) }
        return TermHistory(
            beginnings: beginnings.reduce([]) { TermHistory.adding($1, to: $0) },
            latest: .init(term: log[log.count - 1], index: UInt64(log.count)))
    }

    @Test func noPartOfOneLogIsABranchOfAnother() {
        let log: [UInt64] = [1, 1, 2, 2, 2, 3, 5, 5, 6, 9, 9]
        let parts = (1...log.count).flatMap { count in
            (0...count).map { Self.history(Array(log.prefix(count)), snapshot: $0) }
        }
        #expect(parts.allSatisfy { one in parts.allSatisfy { !one.hasDiverged(from: $0) } })
    }

    @Test(
        arguments: [
            [1, 2, 2, 2], [1, 2, 2, 2, 2, 2, 2, 2, 2], [1, 2, 2, 2, 3, 3],
            [1, 2, 2, 2, 3, 4, 5, 9],
            [1, 2, 2, 2, 5, 5],
        ] as [[UInt64]])
    func theLogThatWentOnFromAnOldCopyIsTheBranch(newer: [UInt64]) {
        for rest in [[3], [3, 3, 3, 3, 3], [3, 3, 3, 3, 7, 7], [4, 8]] as [[UInt64]] {
            let (copy, original) = (Self.history([1, 2, 2] + rest), Self.history(newer))
            #expect(
                copy.hasDiverged(from: original) && !original.hasDiverged(from: copy), "\(rest)")
        }
    }

    @Test func aRecoveryReplacesTheEntriesThatItLeftOut() {
        let known: [TermHistory.TermStart] = [
            .init(term: 2, index: 5, formerTerm: 1), .init(term: 3, index: 9, formerTerm: 2),
        ]
        #expect(TermHistory.adding(known[0], to: known) == known, "read again")
        let recovered = TermHistory.TermStart(term: 5, index: 9, formerTerm: 4)
        #expect(TermHistory.adding(recovered, to: known) == [known[0], recovered])
    }
}
