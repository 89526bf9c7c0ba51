import ClusterState
package import Control
import ControlServing
import Inventory
import StateStorage
import Threads

/// What all of the operator's edits have in common, and undoing them.
extension AgentControl {
    package func undo(_ request: UndoRequest) async throws(ControlError) -> EditAnswer {
        let state = try await editableState(for: "undo")
        let person = ControlAuthor.current.map { CommandAuthor($0).person } ?? ""
        let revision = state.revisions.last { revision in
            request.index.map { revision.index == $0 } ?? (revision.person == person)
        }
        guard let revision else {
            throw .notFound(
                request.index.map { "change \($0) cannot be undone, or is no longer kept" }
                    ?? "no recent change of \(person) is kept",
                remedy: "pipamctl history names the changes that can be undone")
        }
        var answer =
            revision.isUndone
            ? EditAnswer(index: state.index, outcome: .unchanged)
            : try await make(.undo(order: revision.order), in: state, isDryRun: request.dryRun)
        answer.undoes = EditAnswer.Undone(
            index: revision.index, time: revision.seconds, user: revision.person,
            request: revision.request)
        return answer
    }

    package func forgetGuests(_ request: ForgetRequest) async throws(ControlError) -> EditAnswer {
        let state = try await editableState(for: "guest forget")
        let missing = state.guests.filter { id, entry in
            entry.isMissing && request.vmid ?? id.vmid == id.vmid
        }
        if let vmid = request.vmid, missing.isEmpty {
            throw .notFound(
                "pipam does not wait for a guest \(vmid)",
                remedy: """
                    pipamctl guest list shows the guests that are still missing after a restore
                    """)
        }
        return try await make(.forget(missing.keys.sorted()), in: state, isDryRun: request.dryRun)
    }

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
        var answer = try Self.preview(edit, in: state, warnings: warnings)
        guard answer.outcome == .shown, !isDryRun else { return answer }
        let receipt = try await store.submit(.edit(edit))
        if let refusal = receipt.outcomes.first?.refusal { throw ControlError(refusal) }
        (answer.index, answer.outcome) = (receipt.index, .done)
        return answer
    }

    private static func preview(
        _ edit: Edit, in state: consuming ReplicatedState, warnings: (ReplicatedState) -> [String]
    ) throws(ControlError) -> EditAnswer {
        let command = Command(.edit(edit), atSeconds: WallClock.nowSeconds())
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
