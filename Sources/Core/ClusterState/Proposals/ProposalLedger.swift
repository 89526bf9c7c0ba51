/// What one node proposed since its agent was started, with the outcomes: a proposal that comes a
/// second time finds its outcome here and changes nothing.
struct ProposalLedger: Hashable, Sendable {
    /// The outcome of one proposal.
    struct Entry: Hashable, Sendable {
        /// The index of the entry that applied it.
        let index: UInt64
        /// One for each command.
        let outcomes: [Outcome]
    }

    /// How far ahead of the first open proposal a node may be, which limits the entries that are
    /// kept.
    static let windowSize: UInt64 = 1_024

    var incarnation: UInt64
    /// The lowest sequence number that the proposer still awaits; lower ones are refused.
    var lowestOpen: UInt64 = 1
    var entries: [UInt64: Entry] = [:]

    /// What to do with a proposal.
    enum Verdict {
        case apply
        case repeated(Entry)
        case refuse(ProposalRefusal)
    }

    /// Looks a proposal up, and forgets the outcomes that its proposer no longer waits for.
    mutating func admit(_ proposal: Proposal) -> Verdict {
        guard proposal.incarnation >= incarnation else { return .refuse(.staleIncarnation) }
        if proposal.incarnation > incarnation { self = Self(incarnation: proposal.incarnation) }
        close(before: min(proposal.lowestOpen, proposal.sequence))
        if let entry = entries[proposal.sequence] { return .repeated(entry) }
        guard proposal.sequence >= lowestOpen else { return .refuse(.closed) }
        guard proposal.sequence - lowestOpen < Self.windowSize else {
            return .refuse(.tooFarAhead)
        }
        return .apply
    }

    /// Raises `lowestOpen` to `sequence`, and forgets the outcomes of earlier proposals.
    private mutating func close(before sequence: UInt64) {
        guard sequence > lowestOpen else { return }
        // Goes through the closed numbers or through the entries, whichever are fewer.
        if sequence - lowestOpen < UInt64(entries.count) {
            for closed in lowestOpen..<sequence {
                entries[closed] = nil
            }
        } else {
            entries = entries.filter { $0.key >= sequence }
        }
        lowestOpen = sequence
    }
}
