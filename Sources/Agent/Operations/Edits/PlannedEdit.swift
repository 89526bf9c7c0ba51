import ClusterState
import Control
import StateStorage

/// An edit that is ready for `Editor` to run: its command, and how to answer once that is applied.
/// It must not retain the state.
struct PlannedEdit<Answer: EditResponse>: Sendable {
    /// The command that makes the edit; `nil` if there is nothing to do.
    let command: Command.Body?
    /// The outcome if there is no command.
    var otherwise = EditReport.Outcome.unchanged
    /// Commands that go first, such as the parts of a large import.
    var preparations: [Command.Body] = []
    /// The name of the edited object and its checksum before the edit, to detect stale requests.
    var subject: (name: String, fingerprint: UInt32)?
    /// Makes the answer from what happened, and from the state after it.
    let answer: @Sendable (EditResult, ReplicatedState) -> Answer
    /// Makes the warnings for the operator from the state after the edit.
    var warnings: @Sendable (ReplicatedState) -> [String] = { _ in [] }

    /// Returns the edit with its `subject` set: the edited object's name and current checksum.
    func about(_ name: String, fingerprint: UInt32) -> Self {
        var planned = self
        planned.subject = (name, fingerprint)
        return planned
    }

    /// Returns the edit with further warnings, which do not depend on the state after it.
    func warning(_ texts: [String]) -> Self {
        var planned = self
        planned.warnings = { [warnings] in texts + warnings($0) }
        return planned
    }
}

/// What applying a plan did, or would do.
struct EditResult: Sendable {
    /// The log index of the edit; without a command, the last index that the plan has seen.
    let index: UInt64
    let outcome: EditReport.Outcome
    var items: [HistoryItem] = []
}

extension PlannedEdit<EditAnswer> {
    /// Plans an edit of guests or entries, or an undo. Throws if the cluster would refuse it.
    ///
    /// - Parameter complete: adds to the answer, given the state after the edit.
    init(
        _ edit: Edit, in state: ReplicatedState,
        complete: @escaping @Sendable (inout EditAnswer, ReplicatedState) -> Void = { _, _ in }
    ) throws(ControlError) {
        // Leaves room in the log entry for the author.
        guard
            Command(.edit(edit), atSeconds: state.clockSeconds).encodedOctets < StateStore
                .maximumOctets - (4 << 10)
        else { throw .tooManyChanges }
        let isChange: Bool
        do { isChange = try edit.changesAnything(in: state) } catch { throw ControlError(error) }
        self.init(command: isChange ? .edit(edit) : nil) { result, state in
            var answer = EditAnswer(
                index: result.index, outcome: .init(rawValue: result.outcome.rawValue) ?? .done,
                items: result.items)
            complete(&answer, state)
            return answer
        }
    }
}

extension ControlError {
    /// An import does not fit in one command.
    static let tooManyChanges = ControlError.tooLarge(
        "the changes take more than \(StateStore.maximumOctets >> 10) KiB, which is "
            + "about 10,000 rows",
        remedy: "split the file, and import its parts one after the other")
}
