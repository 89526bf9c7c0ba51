import ClusterState
import Control
import Inventory
import Records
import StateStorage

/// Runs every edit: plans it, previews or submits its command, plans again after a concurrent
/// change, and reports the step that was applied.
struct Editor: Sendable {
    /// The most attempts at one edit. Of concurrent edits that conflict, one succeeds in each
    /// round.
    private static let attempts = 32
    /// How often a multi-part import is planned at most, since it sends its whole file each time.
    private static let importAttempts = 3

    /// A pure function that turns a request into an edit of a state. Throws if that is impossible.
    typealias Plan<Request, Answer: EditResponse> =
        @Sendable (Request, ReplicatedState) throws(ControlError) -> PlannedEdit<Answer>

    let store: ControlStore

    /// Plans a request and submits its command, or only previews it in a dry run.
    func run<Request: EditRequest, Answer>(
        _ request: Request, plan: Plan<Request, Answer>
    ) async throws(ControlError) -> Answer {
        try await store.awaitUpgrade()
        try await store.catchUp()
        let conditional = request as? any ConditionalRequest
        if request.dryRun {
            let state = await store.state
            let planned = try check(plan(request, state), seen: conditional?.seen, on: state)
            var (answer, fingerprint) = try preview(planned, on: state)
            if conditional != nil { answer.edit?.fingerprint = fingerprint }
            return answer
        }
        var refused: (command: Command.Body, refusal: Refusal, times: Int)?
        while true {
            let (planned, index, settings) = try await store.read { state throws(ControlError) in
                let planned = try check(plan(request, state), seen: conditional?.seen, on: state)
                return (planned, state.index, state.latestSettings)
            }
            let limit = planned.preparations.count > 1 ? Self.importAttempts : Self.attempts
            // If planning again gives the same command, no race caused the refusal.
            if let refused, planned.command != nil,
                refused.command == planned.command || refused.times >= limit
            {
                throw ControlError(refused.refusal)
            }
            let prepared = try await prepare(planned.preparations) ?? index
            guard let command = planned.command else {
                let result = EditResult(index: prepared, outcome: planned.otherwise)
                return await store.read { planned.answer(result, step: nil, in: $0) }
            }
            let (receipt, step) = try await store.submitReporting(command)
            guard let refusal = receipt.outcomes.first?.refusal else {
                let result = EditResult(
                    index: receipt.index, outcome: receipt.isWaiting ? .waiting : .done,
                    items: step?.items ?? [])
                return await store.read {
                    planned.answer(result, step: step, in: $0, since: settings)
                }
            }
            refused = (command, refusal, (refused?.times ?? 0) + 1)
        }
    }

    /// Returns the plan if the fingerprint `seen`, where given, still matches the edited object or
    /// the result of a dry run.
    private func check<Answer>(
        _ planned: PlannedEdit<Answer>, seen: UInt32?, on state: ReplicatedState
    ) throws(ControlError) -> PlannedEdit<Answer> {
        guard let seen, planned.command != nil, seen != planned.subject?.fingerprint,
            seen != (try preview(planned, on: state).fingerprint)
        else { return planned }
        throw .changedSinceSeen(planned.subject?.name ?? "what this would do")
    }

    /// Applies the plan to a copy of the state.
    private func preview<Answer>(_ planned: PlannedEdit<Answer>, on present: ReplicatedState)
        throws(ControlError) -> (answer: Answer, fingerprint: UInt32)
    {
        guard let command = planned.command else {
            let result = EditResult(index: present.index, outcome: planned.otherwise)
            return (planned.answer(result, step: nil, in: present), 0)
        }
        var state = present
        var step: AppliedStep?
        for body in planned.preparations + [command] {
            let command = Command(body, atSeconds: store.clock())
            step = AppliedStep(trying: command, on: &state)
            if let refusal = step?.outcome.refusal { throw ControlError(refusal) }
        }
        let result = EditResult(index: present.index, outcome: .shown, items: step?.items ?? [])
        let lines = result.items.flatMap { [[$0.subject], $0.from, $0.to] }
        return (
            planned.answer(result, step: step, in: state, since: present.latestSettings),
            UInt32(fingerprintOf: lines + [["\(planned.subject?.fingerprint ?? 0)"]])
        )
    }

    /// Submits commands one by one, and returns the index of the last; `nil` if there are none.
    private func prepare(_ commands: [Command.Body]) async throws(ControlError) -> UInt64? {
        var index: UInt64?
        for command in commands {
            let receipt = try await store.submit(command)
            if let refusal = receipt.outcomes.first?.refusal { throw ControlError(refusal) }
            index = receipt.index
        }
        return index
    }
}

extension PlannedEdit {
    /// Builds the operation's answer, and adds the `EditReport` that all edits share.
    ///
    /// - Parameter former: the latest settings before the edit; `nil` if there was no command.
    fileprivate func answer(
        _ result: EditResult, step: AppliedStep?, in state: ReplicatedState,
        since former: ClusterSettings? = nil
    ) -> Answer {
        var report = EditReport(result.outcome, changes: result.items.map(EditAnswer.Change.init))
        // The last item stands for all sets that the history has no room for.
        report.furtherChanges += max(0, (step?.furtherSets ?? 0) - 1)
        let isPreview = result.outcome == .shown
        let revision = state.revisions.last { $0.index == (isPreview ? state.index : result.index) }
        switch (command, revision?.isIrreversible) {
        case (nil, _): break
        case (_, false?): report.undo = isPreview ? nil : result.index
        case (_, true?), (.keyed?, nil), (.edit(.forget)?, nil): report.isFinal = true
        case (_, nil): break
        }
        let gaps = former.map(state.latestSettings.providerGaps) ?? []
        let removed = step?.removedSets ?? []
        let warnings =
            warnings(state) + gaps + state.zones.brokenLinks(after: removed)
            + namelessEntries(after: removed, in: state)
            + freeAddresses(among: step?.vacatedAddresses ?? [], in: state)
        report.warnings = warnings.isEmpty ? nil : warnings
        var answer = answer(result, state)
        answer.edit = report
        return answer
    }

    /// A warning if entries have left addresses that nothing else holds.
    private func freeAddresses(among left: [VacatedAddress], in state: ReplicatedState) -> [String]
    {
        let free = left.map(\.address).filter(state.addressTable.hasNoHolder)
        guard !free.isEmpty else { return [] }
        let (subject, pronoun) =
            free.count == 1
            ? ("address \(free[0]) is", "it") : ("addresses \(free.sample()) are", "them")
        return ["the old \(subject) free now; pipam gives \(pronoun) out only if no other is left"]
    }

    /// A warning if entries outlast the records that an edit has removed.
    private func namelessEntries(after removed: [RecordSetKey], in state: ReplicatedState)
        -> [String]
    {
        let names = Set(removed.filter { [.a, .aaaa].contains($0.type) }.map(\.owner))
        guard !names.isEmpty else { return [] }
        let kept = state.entriesWithoutRecord(named: names).map(\.address)
        guard let first = kept.min() else { return [] }
        return [
            "the entry for \(first) stays without a name"
                + (kept.count > 1 ? ", like \(kept.count - 1) more" : "")
                + commandHint("; pipamctl address remove frees its address")
        ]
    }
}

extension Receipt {
    /// The command changed settings, and they wait for approval.
    fileprivate var isWaiting: Bool {
        if case .settings(_, let heldNames)? = outcomes.first { heldNames > 0 } else { false }
    }
}
