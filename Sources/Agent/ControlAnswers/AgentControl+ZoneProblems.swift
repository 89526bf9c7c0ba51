import AgentStatus
import ClusterMembership
import Control
import StateStorage
import ZonePublishing

extension AgentControl {
    /// Other hosts hand over a secret within seconds; until then, a missing one is no problem.
    private static let secretPatienceSeconds: UInt64 = 60
    /// How long the leader, which signs, may take to answer.
    private static let patience = Duration.seconds(2)

    /// Problems with zones: what this node knows, and what the leader reports about signing.
    func zoneProblems(nowSeconds now: UInt64) async -> ZoneProblems {
        let signingHealth = await stateStore.read { SigningHealth($0, nowSeconds: now) }
        let isYoung = now < parts.current.startedSeconds + Self.secretPatienceSeconds
        let knowsAll = isWitness || isYoung
        let secrets = signing.keys.secrets
        return ZoneProblems(
            signingHealth, told: signingHealth.zones.isEmpty ? [:] : await signersProblems(),
            comparison: comparison.current, knows: { knowsAll || secrets.knows($0) },
            nowSeconds: now)
    }

    /// Why zones are not signed properly, by zone. Empty if the leader does not answer; the
    /// consequences show in the zones anyway.
    private func signersProblems() async -> [String: String] {
        guard let cluster, cluster.current != nil, await !stateStore.lead.isOurs else {
            let own = signing.results.current.compactMap { apex, result in
                result.problem.map { ("\(apex)", $0) }
            }
            return Dictionary(uniqueKeysWithValues: own)
        }
        let told = try? await onLeader(.signing(of: nil), within: Self.patience) {
            () throws(ControlError) in
            throw .unavailable("nobody leads", remedy: "")
        }
        let problems = (told?.zones ?? []).compactMap { zone in
            zone.problem.map { (zone.zone, $0) }
        }
        return Dictionary(problems, uniquingKeysWith: { first, _ in first })
    }
}
