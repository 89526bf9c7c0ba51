import ClusterState
import Control
import StateStorage

/// What all of the operator's edits have in common.
struct Editor: Sendable {
    let store: ControlStore

    /// The state with everything that was agreed so far. Keep it briefly.
    ///
    /// - `command`: what was asked for, for the error in a cluster with an earlier version.
    func editableState(for command: String) async throws(ControlError) -> ReplicatedState {
        try await store.catchUp()
        try await store.require(command)
        return await store.state
    }

    /// Makes an edit, or only shows what it would do.
    ///
    /// - `warnings`: what the operator should know of the state after it.
    func make(
        _ edit: Edit, in state: consuming ReplicatedState, isDryRun: Bool,
        warnings: (ReplicatedState) -> [String] = { _ in [] }
    ) async throws(ControlError) -> EditAnswer {
        var answer = try preview(edit, in: state, warnings: warnings)
        guard answer.outcome == .shown, !isDryRun else { return answer }
        let receipt = try await store.submit(.edit(edit))
        if let refusal = receipt.outcomes.first?.refusal { throw ControlError(refusal) }
        (answer.index, answer.outcome) = (receipt.index, .done)
        return answer
    }

    private func preview(
        _ edit: Edit, in state: consuming ReplicatedState, warnings: (ReplicatedState) -> [String]
    ) throws(ControlError) -> EditAnswer {
        let command = Command(.edit(edit), atSeconds: store.clock())
        // The rest of an entry of the log is for its author.
        guard command.encodedOctets < StateStore.maximumOctets - (4 << 10) else {
            throw .tooLarge(
                "the changes take more than \(StateStore.maximumOctets >> 10) KiB, which is "
                    + "about 10,000 rows",
                remedy: "split the file, and import its parts one after the other")
        }
        let preview = CommandPreview(of: command, in: state)
        if let refusal = preview.refusal { throw ControlError(refusal) }
        let isChange = !preview.items.isEmpty || !preview.state.lastSteps.isEmpty
        var answer = EditAnswer(
            index: preview.state.index - 1, outcome: isChange ? .shown : .unchanged,
            items: preview.items)
        answer.warnings = warnings(preview.state)
        return answer
    }

}
