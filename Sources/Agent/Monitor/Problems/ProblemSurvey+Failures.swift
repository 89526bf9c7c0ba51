import AgentStatus
import ClusterMembership
import ClusterState
import Consensus
import Inventory
import Problems
import StateStorage
import ZonePublishing

/// Turns failures that have lasted into problems.
extension ProblemSurvey {
    /// Adds what fails in parts that do not report by themselves, and sets the problems.
    func surveyFailures(_ signing: SigningHealth, nowSeconds now: UInt64) async {
        let failures = store.stateStore.failures
        let outdated =
            peers.isWitness ? [] : signing.outdatedZones(beside: parts.current.problems.all)
        failures.set(outdated, of: .servingSignedZones, atSeconds: now)
        failures.set(
            (cluster?.history.problem).map { [.notWritten(.history, reason: $0)] } ?? [],
            of: .writingHistory, atSeconds: now)
        failures.set(
            (cluster?.current?.host.snapshotProblem).map { [.notWritten(.snapshot, reason: $0)] }
                ?? [], of: .writingSnapshots, atSeconds: now)
        failures.clear(needing: await lacking())
        parts.set(failures.lasting(atSeconds: now), of: .retries)
    }

    /// What this node lacks now. A problem of its own says so, unless it is the lead.
    private func lacking() async -> Set<OngoingFailures.Work.Need> {
        let lead = await store.lead
        let isPaused = await store.read { $0.isPaused && $0.level < DerivationRules.latest.level }
        let isExcluded = await store.stateStore.obstacle != nil || isPaused
        var lacking: Set<OngoingFailures.Work.Need> = []
        if isExcluded || lead.leader == nil { lacking.insert(.quorum) }
        if isExcluded || !lead.isOurs { lacking.insert(.lead) }
        if cluster?.diskProblem != nil { lacking.insert(.disk) }
        return lacking
    }
}
