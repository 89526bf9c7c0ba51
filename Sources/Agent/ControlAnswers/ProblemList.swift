import AgentStatus
import Control
import Inventory
import Nameserver
import Planning
import Proxmox
import TerminalText
import ZonePublishing

/// All problems that a person has to solve, from all parts of the agent.
struct ProblemList {
    /// First what prevents DNS answers, then what prevents changes.
    private(set) var all: [ReportedProblem] = []

    /// - `cluster`: problems of the cluster.
    /// - `isWitness`: this node reads no guests and answers no DNS.
    /// - `secondaries`: the servers that get notices of changes.
    /// - `nameServers`: why resolvers that follow the NS records of our zones get no answer.
    /// - `network`: differences from the hosts' network configuration, and addresses in use twice.
    /// - `zones`: problems with signing, and zones that differ between hosts.
    init(
        _ parts: PartStatus.Values, _ view: StateView, cluster: [ProblemText] = [],
        isWitness: Bool = false, secondaries: [SecondaryStatus] = [],
        nameServers: ProblemText? = nil, network: [ProblemText] = [],
        zones: ZoneProblems = ZoneProblems(), nowSeconds: UInt64
    ) {
        addListener("name server", parts.nameserver)
        addClock(view.clockOffset)
        for problem in cluster { add("cluster", problem.message, problem.remedy) }
        all += zones.comparison.map(\.report)
        if let problem = parts.configurationProblem.map(ProblemText.init) {
            add(
                "configuration", problem.message,
                problem.remedy.isEmpty
                    ? "correct it, then run systemctl reload pipam" : problem.remedy)
        }
        addSource(parts.source)
        addSetup(parts, view)
        if let problem = parts.host?.problem {
            let others = parts.source.isOff ? "nobody tells" : "the API alone tells"
            add(
                "pipam-observer", "\(problem); \(others) of this host's guests",
                "look at systemctl status pipam-observer")
        }
        if let nameServers { add("name servers", nameServers.message, nameServers.remedy) }
        if let problem = parts.certificate?.problem(atSeconds: nowSeconds) {
            add("DNS over TLS", problem.message, problem.remedy)
        }
        addListener("metrics", parts.metrics)
        addListener("Smart Proxy", parts.smartProxy)
        for (_, problem) in parts.smartProxyProblems.sorted(by: { $0.key < $1.key }) {
            let text = ProblemText(problem)
            add("Smart Proxy", text.message, text.remedy)
        }
        for secondary in secondaries {
            guard let problem = secondary.problem else { continue }
            add("secondary \(secondary.endpoint)", problem.message, problem.remedy)
        }
        addListener("control socket", parts.control)
        for provider in parts.providers.values.sorted(by: { $0.name < $1.name }) {
            add(provider)
            addFormerZones(of: provider.name, view.former[provider.name] ?? [])
        }
        for (name, zones) in view.abandoned.sorted(by: { $0.key < $1.key }) {
            add(
                name,
                "no longer configured, but pipam's records are still there: "
                    + zones.joined(separator: ", "),
                name.hasPrefix("webhook.")
                    ? "run pipam clean --provider \(name) to remove them, or add --forget to leave "
                        + "them"
                    : "put [dns.\(name)] back, run pipam clean --provider \(name), and take it out "
                        + "again; or leave it there: pipam clean --provider \(name) --forget")
        }
        for zone in view.braked {
            add(
                "zone \(zone.zone)",
                "\(Wording.count(zone.count, "record set")) held back: \(zone.reason)",
                "see pipamctl plan show; if it is right, run pipamctl plan apply --force")
        }
        all += zones.signing.map(\.report)
        for problem in network { add("network", problem.message, problem.remedy) }
        if view.isPaused {
            add(
                "publishing", "paused: nothing is written to providers",
                "pipamctl publish resume")
        }
        if let problem = parts.keepingProblem { add("state", problem, "") }
    }

    /// Listed early: hosts with different clocks refuse each other, which causes the rest.
    private mutating func addClock(_ offset: Int64) {
        guard offset != 0 else { return }
        let seconds = offset.magnitude
        let amount =
            switch seconds {
            case ..<120: "\(seconds) s"
            case ..<172_800: "about \((seconds + 30) / 60) min"
            default: "about \(seconds / 86_400) days"
            }
        add(
            "clock",
            "this host's clock is \(amount) \(offset > 0 ? "ahead of" : "behind") the cluster's",
            "set it by NTP; chronyc tracking or timedatectl shows its state")
    }

    private mutating func add(_ about: String, _ message: String, _ remedy: String) {
        all.append(ReportedProblem(about: about, message: message, remedy: remedy))
    }

    /// A Proxmox host has no access to the API and no domain until somebody sets it up.
    private mutating func addSetup(_ parts: PartStatus.Values, _ view: StateView) {
        guard parts.source.isOff, parts.host != nil, !view.hasDomain else { return }
        add("guests", "none has a name, since no domain is set", "run pipamctl setup")
    }

    private mutating func addSource(_ source: PartStatus.Source) {
        if let failure = source.failure { add("proxmox", "\(failure)", failure.remedy) }
        for problem in source.gaps { add(problem) }
        // Equal problems of several guests are combined, so that others are not lost among them.
        let alike = Dictionary(grouping: source.problems.filter(\.isOfGuest)) {
            [$0.message, $0.remedy]
        }
        for problem in source.problems {
            let same = problem.isOfGuest ? alike[[problem.message, problem.remedy]] ?? [] : []
            guard same.count > 1 else {
                add(problem)
                continue
            }
            if same.first == problem { add(problem, others: same.count - 1) }
        }
    }

    private mutating func add(_ problem: Problem, others: Int = 0) {
        let more = others > 0 ? " and \(others) more" : ""
        add("proxmox \(problem.scope)\(more)", problem.message, problem.remedy)
    }

    private mutating func addListener(_ about: String, _ listener: PartStatus.Listener?) {
        guard let problem = listener?.problem.map(ProblemText.init) else { return }
        add(about, problem.message, problem.remedy)
    }

    /// Zones that left the settings: their records stay until a person removes them.
    private mutating func addFormerZones(of provider: String, _ zones: Set<String>) {
        for zone in zones.sorted() {
            add(
                "\(provider) \(zone)",
                "no longer in dns.zones, but pipam's records are still there",
                "add it to dns.zones again, or run pipam clean to remove all of pipam's records")
        }
    }

    private mutating func add(_ provider: ProviderStatus) {
        if let failure = provider.failure { add(provider.name, failure.reason, failure.remedy) }
        let held = Dictionary(grouping: provider.entries(.held).map(\.open)) { $0.zone ?? "" }
        for (name, zone) in provider.zones.sorted(by: { $0.key < $1.key }) {
            let about = "\(provider.name) \(name)"
            if let obstacle = zone.obstacle.map(ProblemText.init) {
                add(about, obstacle.message, obstacle.remedy)
            } else if !zone.isApproved {
                add(
                    about, "the zone waits for its first approval, nothing was written yet",
                    "see pipamctl plan show, then run pipamctl plan apply")
            }
            if let sets = held[name] {
                let word = provider.openObjects.isEmpty ? "record set" : "object"
                add(
                    about, "\(Wording.count(sets.count, word)) \(sets[0].reason)",
                    "see pipamctl plan show; if it is right, run pipamctl plan apply --force")
            }
            for warning in zone.warnings.map(ProblemText.init) {
                add(about, warning.message, warning.remedy)
            }
        }
        addConflicts(provider)
        addDrift(provider)
    }

    private mutating func addDrift(_ provider: ProviderStatus) {
        let drifted = provider.entries(.drifted)
        guard let first = drifted.first?.description else { return }
        let others = drifted.count > 1 ? " and \(drifted.count - 1) more" : ""
        add(
            provider.name, "changed there by somebody else: \(first)\(others)",
            "see pipamctl plan show; pipam reconcile corrects it")
    }

    private mutating func addConflicts(_ provider: ProviderStatus) {
        let conflicts = provider.entries(.conflict)
        guard let first = conflicts.first else { return }
        let others = conflicts.count > 1 ? ", and \(conflicts.count - 1) more" : ""
        add(
            provider.name, "\(first.description) cannot be written: \(first.open.reason)\(others)",
            "pipamctl conflicts lists them")
    }
}
