import AgentStatus
package import Control
import Inventory
import Nameserver
import Planning
import Proxmox
import StateStorage
import Threads
import ZonePublishing

extension AgentControl {
    package func health() async throws(ControlError) -> HealthAnswer {
        var silent: Set<String> = []
        for reconciler in reconcilers.current where await !answers(reconciler) {
            silent.insert(reconciler.name)
        }
        let now = WallClock.nowSeconds()
        let parts = parts.current
        let view = await stateView(parts)
        return HealthAnswer(
            HealthReport(
                parts, view, cluster: await clusterProblem(), isWitness: isWitness,
                silent: silent, secondaries: transfers()?.secondaries ?? [],
                nameServers: await nameServerProblem(includesUpgrade: false),
                zones: await zoneProblems(nowSeconds: now), nowSeconds: now))
    }

    /// A provider that takes longer is reported as unhealthy. The caller has a time-out too.
    private static let patience = Duration.seconds(10)

    /// Whether the provider answers a request now. The answer also updates its status.
    private func answers(_ reconciler: any Reconciler) async -> Bool {
        await withTaskGroup(of: Bool.self) { group in
            group.addTask {
                _ = await reconciler.perform(PublishingRequest(.show, .owed))
                return true
            }
            group.addTask {
                // Cancelled when the provider answers first.
                try? await Task.sleep(for: Self.patience)
                return false
            }
            let isAnswered = await group.next() ?? false
            group.cancelAll()
            return isAnswered
        }
    }
}

/// The checks of `pipam health`.
struct HealthReport {
    private(set) var checks: [HealthAnswer.Check] = []

    /// - `silent`: the providers that did not answer just now.
    init(
        _ parts: PartStatus.Values, _ view: StateView, cluster: ProblemText? = nil,
        isWitness: Bool = false, silent: Set<String> = [],
        secondaries: [SecondaryStatus] = [], nameServers: ProblemText? = nil,
        zones: ZoneProblems = ZoneProblems(), nowSeconds: UInt64
    ) {
        check("cluster", cluster, well: "agrees")
        if let problem = parts.configurationProblem {
            check("configuration", ProblemText(problem), well: "")
        }
        if !isWitness, !parts.source.isOff { checkSource(parts.source) }
        if parts.source.isOff {
            check("host", parts.host?.problem.map(ProblemText.init), well: "reports its guests")
        }
        check("state", parts.keepingProblem.map(ProblemText.init), well: "kept")
        checkListener("name_server", parts.nameserver)
        if let nameServers { check("name_servers", nameServers, well: "") }
        if let certificate = parts.certificate {
            check(
                "dns_over_tls", certificate.problem(atSeconds: nowSeconds),
                well: certificate.dates.map {
                    "its certificate ends on \(CertificateDates.text($0.notAfterSeconds))"
                } ?? "has no certificate yet")
        }
        checkListener("metrics", parts.metrics)
        checkListener("Smart Proxy", parts.smartProxy)
        check(secondaries)
        check(zones)
        let braked = view.braked.map { "\($0.zone) \($0.reason)" }.joined(separator: ", ")
        check(
            "brake",
            braked.isEmpty
                ? nil
                : ProblemText(
                    "held back in our own zones: \(braked); see pipamctl plan show, then run "
                        + "pipamctl plan apply --force"), well: "holds nothing back")
        for provider in parts.providers.values.sorted(by: { $0.name < $1.name }) {
            if silent.contains(provider.name) {
                check(
                    provider.name, ProblemText("does not answer; see pipamctl status"), well: "")
            } else {
                checkProvider(provider, view)
            }
        }
        let clock = ProblemList(parts, view, nowSeconds: nowSeconds).all.first {
            $0.about == "clock" || $0.message.hasPrefix("the clock of this host")
        }
        check(
            "clock", clock.map { ProblemText("\($0.message); \($0.remedy)") }, well: "plausible")
    }

    private mutating func check(_ name: String, _ problem: ProblemText?, well: String) {
        checks.append(
            HealthAnswer.Check(
                name: name, isHealthy: problem == nil, message: problem?.message ?? well,
                remedy: problem?.remedy))
    }

    private mutating func checkSource(_ source: PartStatus.Source) {
        let failure =
            source.failure.map { ProblemText("\($0); \($0.remedy)") }
            ?? source.gaps.first.map { ProblemText("\($0.message); \($0.remedy)") }
        let unread =
            source.lastSuccessSeconds == nil
            ? ProblemText("not read yet; wait for the first collection") : nil
        check("proxmox", failure ?? unread, well: "answers")
    }

    private mutating func checkListener(_ name: String, _ listener: PartStatus.Listener?) {
        guard let listener else { return }
        check(
            name, listener.problem.map(ProblemText.init),
            well: "answers at \(listener.endpoints.joined(separator: ", "))")
    }

    private mutating func check(_ zones: ZoneProblems) {
        if let difference = zones.comparison.first {
            check("zones", difference.report.text, well: "")
        }
        guard zones.isSigning else { return }
        // A task for a person, such as publishing a DS record, does not make signing unhealthy.
        let problem = zones.signing.first { !$0.isTask }
        check("signing", problem?.report.text, well: "in step")
    }

    private mutating func check(_ secondaries: [SecondaryStatus]) {
        guard !secondaries.isEmpty else { return }
        let problems = secondaries.compactMap { secondary in
            secondary.problem.map { (secondary.endpoint, $0) }
        }
        let others = problems.count > 1 ? ", and \(problems.count - 1) more have problems" : ""
        check(
            "secondaries",
            problems.first.map { endpoint, problem in
                ProblemText("\(endpoint) \(problem.message)\(others); \(problem.remedy)")
            }, well: "hear of changes")
    }

    private mutating func checkProvider(_ provider: ProviderStatus, _ view: StateView) {
        let name = provider.name
        if let failure = provider.failure {
            return check(name, ProblemText("\(failure)"), well: "")
        }
        for (zone, state) in provider.zones.sorted(by: { $0.key < $1.key }) {
            if let obstacle = state.obstacle {
                return check(name, ProblemText("\(zone): \(obstacle)"), well: "")
            }
        }
        if let held = provider.entries(.held).first?.open {
            return check(
                name,
                ProblemText(
                    "\(held.zone ?? ""): \(held.reason); see pipamctl plan show, then run pipamctl "
                        + "plan apply --force"), well: "")
        }
        let state = provider.state(view)
        check(name, nil, well: "answers, \(state.rawValue.replacing("_", with: " "))")
    }
}

extension HealthAnswer {
    /// The report as the control API returns it.
    init(_ report: HealthReport) {
        self.init(isHealthy: report.checks.allSatisfy(\.isHealthy), checks: report.checks)
    }
}

extension ReportedProblem {
    /// The whole problem as one sentence.
    fileprivate var text: ProblemText { ProblemText("\(about): \(message); \(remedy)") }
}
