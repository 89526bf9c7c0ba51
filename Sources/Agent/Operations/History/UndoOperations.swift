import ClusterState
import Control
import ControlServing
import StateStorage

/// Undoes recent edits.
struct UndoOperations: Sendable {
    let editor: Editor

    var routes: [Route] { [Route(HistoryAPI.undo, undo)] }

    func undo(_ request: UndoRequest) async throws(ControlError) -> EditAnswer {
        let state = try await editor.editableState(for: "undo")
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
            : try await editor.make(
                .undo(order: revision.order), in: state, isDryRun: request.dryRun)
        answer.undoes = EditAnswer.Undone(
            index: revision.index, time: revision.seconds, user: revision.person,
            request: revision.request)
        return answer
    }

}
