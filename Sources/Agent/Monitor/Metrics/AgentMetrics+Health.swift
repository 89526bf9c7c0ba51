import AgentStatus
import ClusterMembership
import Control
import ControlServing
import NodeEnrolment
import Problems
import StateStorage

extension AgentMetrics {
    /// Metrics of the known problems and the checks of `pipam health`. No provider is contacted.
    func healthMetrics(_ overview: Overview) async -> [MetricFamily] {
        let listed = overview.parts.problems.all.filter { $0.isError || !$0.isMuted }
        let counts = Dictionary(grouping: listed, by: \.code).mapValues(\.count)
        let problems = ProblemCode.all.compactMap { code in
            counts[code].map { count in
                MetricFamily.Sample(
                    Double(count), labels: ["code": code.name, "severity": code.severity.rawValue])
            }
        }
        let guests = overview.parts.guests?.count ?? .init()
        return [
            MetricFamily(
                "pipam_problems", help: "The problems that pipamctl status lists, by their code.",
                kind: .gauge, samples: problems),
            .gauge(
                "pipam_check_healthy", "1 if this check of pipam health passes.", by: "check",
                HealthCheck(survey).checks(overview).map { ($0.name, $0.isHealthy ? 1 : 0) }),
            .gauge(
                "pipam_guests_without_name",
                "Running guests that should have a name, and have none.",
                guests.running - guests.named - guests.leftOut),
        ] + (await clusterMetrics())
    }

    /// This host's state in the cluster; empty for a host without one.
    private func clusterMetrics() async -> [MetricFamily] {
        guard let cluster = survey.cluster, cluster.current != nil else { return [] }
        var families: [MetricFamily] = [
            .gauge(
                "pipam_cluster_leader_known",
                "1 if a majority of the voters answers, so that something can be changed.",
                await survey.store.lead.leader == nil ? 0 : 1),
            .gauge(
                "pipam_log_writable", "1 if the log can be written to the disk.",
                cluster.diskProblem == nil ? 1 : 0),
        ]
        if let expiry = cluster.credentialFiles?.expirySeconds {
            families.append(
                .gauge(
                    "pipam_cluster_certificate_expiry_timestamp_seconds",
                    "When this host's member certificate expires, in seconds since 1970.", expiry))
        }
        return families
    }
}
