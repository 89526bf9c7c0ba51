import ClusterState
import Control
import ControlServing
import Inventory
import Problems
import StateStorage
import Zones

/// Undoes recent edits.
struct UndoOperations: Sendable {
    let editor: Editor

    var routes: [Route] { [Route(HistoryAPI.undo, undo)] }

    func undo(_ request: UndoRequest) async throws(ControlError) -> EditAnswer {
        try await editor.run(request, plan: Self.planUndo)
    }

    private static func planUndo(_ request: UndoRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<EditAnswer>
    {
        let person = ControlAuthor.current.map { CommandAuthor($0).person } ?? ""
        let revision = state.revisions.last { revision in
            request.index.map { revision.index == $0 } ?? (revision.person == person)
        }
        guard let revision else {
            throw .notFound(
                request.index.map { "change \($0) cannot be undone, or is no longer kept" }
                    ?? "no recent change of \(person) is kept",
                remedy: commandHint("pipamctl history names the changes that can be undone"))
        }
        let later =
            request.index == nil && !revision.isUndone ? revision.laterIrreversibleRequest : nil
        guard !revision.isIrreversible, later == nil else {
            let change = request.index.map { "change \($0)" } ?? "the last change of \(person)"
            let command = HistoryItem.command(for: later ?? revision.request)
            let leaving = state.zones.signed.filter(\.value.policy.isLeaving).keys
            let other = remedy(from: revision, state)
            guard command == "zone dnssec disable", let apex = leaving.min() else {
                throw .conflict("\(change) (\(command)) cannot be undone", remedy: other)
            }
            throw .conflict(
                "\(change) (\(command)) cannot be undone",
                remedy: "\(other); to keep \(apex) signed, run pipamctl zone dnssec enable \(apex)")
        }
        try revision.requireAccess()
        if let misled = MisdirectedName.first(undoing: revision, in: state) {
            throw ControlError(misled, remedy: revision.remedy(for: misled))
        }
        let undone = EditAnswer.Undone(
            index: revision.index, time: revision.seconds, user: revision.person,
            request: revision.request)
        let warnings = state.dynamicNamesKept(undoing: revision).keptWarnings
        return try PlannedEdit(.undo(order: revision.order), in: state) { answer, _ in
            answer.undoes = undone
            answer.warnings += warnings
        }
    }

    /// Names the same person's latest edit up to `last` that can be undone.
    private static func remedy(from last: Revision, _ state: ReplicatedState) -> String {
        let earlier = state.revisions.last {
            $0.order <= last.order && $0.person == last.person && $0.isUndoableByCaller
        }
        guard let earlier, let index = earlier.index else {
            return "to undo an earlier one, give its number from pipamctl history"
        }
        return "to undo the edit before it (\(HistoryItem.command(for: earlier.request))), "
            + "run pipamctl undo \(index)"
    }
}

extension ControlError {
    /// Refuses an undo that would lead a name to somebody else.
    init(_ misled: MisdirectedName, remedy: String) {
        self = .conflict(
            "\(misled.name) would lead to \(misled.address), which \(misled.use.phrase) by now, "
                + "so nothing was changed",
            remedy: remedy)
    }
}

extension [DomainName] {
    /// A warning that an undo skipped these names, since their update key or its records changed
    /// later; empty if there are none.
    var keptWarnings: [String] {
        isEmpty ? [] : ["not undone, since the key or its records changed later: \(sample())"]
    }
}

extension Revision {
    /// Whether the caller of the present request may undo the change.
    var isUndoableByCaller: Bool { !isUndone && !isIrreversible && (try? requireAccess()) != nil }

    fileprivate func remedy(for misled: MisdirectedName) -> String {
        if case .zone(let apex)? = steps.first {
            return "free that address first"
                + commandHint(
                    ", or run pipamctl zone undo \(apex) --replace and then correct that record")
        }
        let type = misled.address.address.isIPv4 ? "A" : "AAAA"
        return "give the name another address"
            + commandHint(": pipamctl record set \("\(misled.name)".shellWord) \(type) ADDRESS")
    }

    /// Throws unless the caller may use the operation that made the change.
    fileprivate func requireAccess() throws(ControlError) {
        switch steps.first {
        case .rights?: try CallerAccess.requireForUndo(KeyAPI.set.endpoint)
        case .zone? where addsEmptyZone: try CallerAccess.requireForUndo(ZoneAPI.add.endpoint)
        case .zone?: try CallerAccess.requireForUndo(ZoneAPI.undo.endpoint)
        // These changes need no more rights than undo itself.
        case .record?, .entry?, .overrides?, .hiding?, .move?, .muting?, .resolver?, .network?,
            .keyed?,
            nil:
            break
        }
    }
}
