import AgentStatus
import Control
import Inventory
import Planning
import Problems
import Records
import TerminalText
import Zones

// MARK: - Results of an approval

extension PublishingReport {
    /// The result of an approval: one line for each zone, and one for the record sets without a
    /// zone. If the provider's zones could not be found, one line says why.
    ///
    /// - Parameter isWhole: the approval was for all zones.
    func appliedZones(
        approvedBefore: Set<String>, isWhole: Bool
    ) -> [ApplyAnswer.AppliedZone] {
        var applied = zones.map { zone in
            let problem = problem(in: zone, steps: zone.stepCount)
            var applied = ApplyAnswer.AppliedZone(
                provider: provider, zone: zone.zone,
                isNewlyApproved: zone.isApproved && !approvedBefore.contains(zone.zone),
                done: zone.written,
                left: max(0, zone.stepCount - zone.written) + zone.heldCount + zone.conflictCount,
                problem: problem?.message, remedy: problem?.remedy)
            applied.awaitsApproval = zone.awaitsApproval ? true : nil
            return applied
        }
        if let failure, zones.isEmpty {
            applied.append(
                ApplyAnswer.AppliedZone(
                    provider: provider, zone: "-", isNewlyApproved: false, done: 0, left: 0,
                    problem: failure.reason,
                    remedy: failure.remedy.isEmpty ? nil : failure.remedy))
        } else if isWhole, !withoutZone.isEmpty {
            applied.append(
                ApplyAnswer.AppliedZone(
                    provider: provider, zone: "-", isNewlyApproved: false, done: 0,
                    left: withoutZone.count,
                    problem: "the provider has no zone for \(withoutZone.count) of pipam's records",
                    remedy: "see pipamctl conflicts"))
        }
        return applied
    }

    /// The most important reason why something in a zone was not done; `nil` if all was.
    private func problem(in zone: ZoneReport, steps: Int) -> (message: String, remedy: String)? {
        if let obstacle = zone.obstacle { return (obstacle.reason, obstacle.remedy) }
        if let failure, !zone.isPlanned || zone.written < steps {
            return (failure.reason, failure.remedy)
        }
        if zone.awaitsApproval {
            return (
                "waits for its first approval",
                "see pipamctl plan show, then run pipamctl plan apply"
            )
        }
        let conflicts = zone.conflictCount + zone.refused.count
        if conflicts > 0 { return (Wording.count(conflicts, "conflict"), "see pipamctl conflicts") }
        return zone.brake.map { reason in
            (reason.description, "if it is right, run pipamctl plan apply --force")
        }
    }
}

extension PublishingReport.ZoneReport {
    fileprivate var awaitsApproval: Bool { !isApproved && isPlanned }
}

// MARK: - Plans in the API

extension PublishingReport {
    /// The plans of all zones; the plan of a zone that was not compared is empty.
    func zonePlans() -> [ZonePlan] {
        zones.map { zone in
            if let objects = zone.objects {
                return objects.plan(of: zone, at: provider, failure: failure?.description)
            }
            return ZonePlan(
                provider: provider, zone: zone.zone, isApproved: zone.isApproved,
                groups: zone.plan?.groups.map(ZonePlan.Group.init) ?? [],
                held: zone.plan?.held.map(ZonePlan.Group.init) ?? [],
                brake: zone.plan?.brake?.description,
                conflicts: conflicts(in: zone), settled: zone.plan?.settled.count ?? 0,
                problem: zone.obstacle?.description
                    ?? (zone.plan == nil ? failure?.description : nil),
                warnings: zone.warnings.map(\.description))
        } + plansWithoutZone
    }

    /// A plan under the name `-` for record sets without a zone.
    private var plansWithoutZone: [ZonePlan] {
        guard !withoutZone.isEmpty || (failure != nil && zones.isEmpty) else { return [] }
        return [
            ZonePlan(
                provider: provider, zone: "-", isApproved: false,
                conflicts: conflicts(withoutZone, in: "-"), settled: 0,
                problem: failure?.description)
        ]
    }

    private func conflicts(in zone: ZoneReport) -> [Conflict] {
        let planned = (zone.plan?.conflicts ?? []).map { conflict in
            let (current, wanted) = conflict.lines
            return Conflict(
                provider: provider, zone: zone.zone, name: conflict.key.owner.description,
                type: conflict.key.type.description, reason: conflict.reason.description,
                isAdoptable: conflict.reason == .unmarked(isEqual: true), standing: current,
                wanted: wanted)
        }
        return planned + conflicts(zone.refused, in: zone.zone)
    }

    private func conflicts(_ reasons: [RecordSetKey: String], in zone: String) -> [Conflict] {
        reasons.sorted { $0.key < $1.key }.map { key, reason in
            Conflict(
                provider: provider, zone: zone, name: key.owner.description,
                type: key.type.description, reason: reason, isAdoptable: false)
        }
    }

    /// The report's failure, blocked and unapproved zones, and record sets without a zone.
    var reportedProblems: [ReportedProblem] {
        var problems =
            failure.map { [Problem(.providerFailing, .provider(provider), error: $0)] } ?? []
        for zone in zones {
            let subject = Problem.Subject.provider(provider, zone: zone.zone)
            if let obstacle = zone.obstacle {
                problems.append(Problem(.providerZoneBlocked, subject, error: obstacle))
            } else if zone.awaitsApproval {
                problems.append(
                    Problem(
                        .providerZoneUnapproved, subject,
                        "waits for its first approval: nothing was written",
                        remedies: [
                            Remedy(
                                """
                                see the plan, then run `pipamctl plan apply` or `pipam reconcile \
                                --approve`
                                """,
                                action: .approve)
                        ]))
            }
        }
        let zoneless = withoutZone.sorted { $0.key < $1.key }.prefix(Self.shownWithoutZone)
        return problems.map { ReportedProblem($0) }
            + zoneless.map { ReportedProblem(conflict: $0.value, of: "\($0.key)", at: provider) }
    }

    /// How many record sets without a zone are listed.
    private static var shownWithoutZone: Int { 20 }
}

extension ZonePlan.Group {
    init(_ group: RecordPlan.Group) {
        self.init(steps: group.steps.map(ZonePlan.Step.init))
    }
}

extension ZonePlan.Step {
    init(_ step: RecordPlan.Step) {
        switch step {
        case .create(let key, let set): self.init(.create, key, nil, set)
        case .change(let key, let from, let to): self.init(.change, key, from, to)
        case .remove(let key, let set): self.init(.remove, key, set, nil)
        case .adopt(let key, let set): self.init(.adopt, key, set, set)
        }
    }

    init(_ held: HeldSet) {
        let action: ZonePlan.Action =
            held.wanted == nil ? .remove : held.current == nil ? .create : .change
        self.init(action, held.key, held.current, held.wanted)
    }

    private init(
        _ action: ZonePlan.Action, _ key: RecordSetKey, _ from: RecordSet?, _ to: RecordSet?
    ) {
        let (from, to) = RecordSet.lines(from, to)
        self.init(
            action: action, name: key.owner.description, type: key.type.description,
            from: from, to: to)
    }
}
