package import Control
package import Inventory
package import Planning

extension PublishingReport {
    /// What the comparison with an IPAM server found.
    package struct Objects: Sendable {
        /// The changes that are due, in order.
        package var steps: [IPAMStep]
        /// The changes that the brake holds back.
        package var held: [IPAMStep]
        /// Why the brake holds changes back; `nil` if it holds nothing.
        package var brake: Brake.Reason?
        /// Changes that cannot be made because of somebody else's objects.
        package var conflicts: [IPAMConflict]
        /// How many of our objects are correct.
        package var settled: Int
        /// Notes for a person who reads the plan.
        package var notes: [String]
        /// The guests that were compared; `nil` for all.
        package var checked: Set<GuestID>?
        /// The steps that were carried out.
        package var done: Set<IPAMStep> = []
        /// Objects that differ although no change was due: somebody else changed them.
        package var drifted: Set<IPAMObjectName> = []

        package init(
            steps: [IPAMStep], held: [IPAMStep], brake: Brake.Reason?, conflicts: [IPAMConflict],
            settled: Int, notes: [String]
        ) {
            self.steps = steps
            self.held = held
            self.brake = brake
            self.conflicts = conflicts
            self.settled = settled
            self.notes = notes
        }
    }
}

// MARK: - Control API

extension PublishingReport.Objects {
    /// The plan as the control API shows it.
    package func plan(
        of zone: PublishingReport.ZoneReport, at provider: String, failure: String?
    ) -> ZonePlan {
        ZonePlan(
            provider: provider, zone: zone.zone, isApproved: zone.isApproved,
            groups: steps.map { ZonePlan.Group(steps: [ZonePlan.Step($0)]) },
            held: held.map { ZonePlan.Group(steps: [ZonePlan.Step($0)]) },
            brake: brake?.description, conflicts: conflicts(in: zone.zone, at: provider),
            settled: settled, problem: zone.obstacle?.description ?? failure,
            warnings: zone.warnings.map(\.description),
            notes: notes)
    }

    private func conflicts(in zone: String, at provider: String) -> [Conflict] {
        conflicts.map { conflict in
            Conflict(
                provider: provider, zone: zone, name: conflict.object.name,
                type: conflict.object.kind, reason: conflict.reason,
                isAdoptable: conflict.isAdoptable, standing: conflict.current)
        }
    }

    /// The objects that the steps change; with `onlyDone`, only those that were changed.
    ///
    /// - Parameter released: lists only the objects that are released; otherwise only the others.
    package func entries(in zone: String, at provider: String, onlyDone: Bool, released: Bool)
        -> [EntryItem]
    {
        steps.filter { ($0.action == .release) == released && (!onlyDone || done.contains($0)) }.map
        { step in
            let line = ZonePlan.Step(step)
            return EntryItem(
                provider: provider, zone: zone, name: line.name, type: line.type,
                data: line.from.isEmpty || released ? line.to : line.from)
        }
    }
}

extension ZonePlan.Step {
    init(_ step: IPAMStep) {
        let action: ZonePlan.Action =
            switch step.action {
            case .create: .create
            case .change: .change
            case .remove: .remove
            case .adopt: .adopt
            case .release: .release
            }
        self.init(
            action: action, name: step.object.name, type: step.object.kind,
            from: step.fields.filter { !$0.from.isEmpty }.map { "\($0.name) \($0.from)" },
            to: step.fields.filter { !$0.to.isEmpty }.map { "\($0.name) \($0.to)" })
    }
}

// MARK: - Counts for both kinds of plans

extension PublishingReport.ZoneReport {
    /// The zone was compared with the state.
    package var isPlanned: Bool { plan != nil || objects != nil }

    /// How many steps are due.
    package var stepCount: Int {
        (plan?.groups.reduce(0) { $0 + $1.steps.count } ?? 0) + (objects?.steps.count ?? 0)
    }

    /// How many steps the brake holds back.
    package var heldCount: Int {
        (plan?.held.reduce(0) { $0 + $1.steps.count } ?? 0) + (objects?.held.count ?? 0)
    }

    /// How many conflicts there are.
    package var conflictCount: Int {
        (plan?.conflicts.count ?? 0) + (objects?.conflicts.count ?? 0)
    }

    /// Why the brake holds steps back; `nil` if it holds none.
    package var brake: Brake.Reason? { plan?.brake ?? objects?.brake }
}
