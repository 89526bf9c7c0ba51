package import AgentStatus
package import ClusterMembership
import ClusterState
import ConfigurationFiles
import Consensus
import Control
import ControlServing
import Nameserver
import NodeEnrolment
import Planning
package import Problems
import StateStorage
import Synchronization
import Threads
package import ZonePublishing

/// Finds the problems that follow from the state and the time: for each status request, and
/// periodically for the event feed. Running services report their own problems.
package struct ProblemSurvey: Sendable {
    /// For this long after the agent's start, a missing cluster secret is not reported, since other
    /// hosts hand it over within seconds.
    private static let secretTimeoutSeconds: UInt64 = 60
    /// How long a guest's NIC may differ from its configuration before that is reported. It does so
    /// for some seconds while Proxmox starts or changes the guest.
    private static let driftTimeoutSeconds: UInt64 = 8
    /// How long the leader may take to report its problems.
    private static let leaderTimeout = Duration.seconds(2)
    /// A provider that takes longer is failing. The caller of `health` has a time-out too.
    private static let providerTimeoutSeconds = 10

    /// How long after a change of leader every voter may take to report its clock.
    private static let reportTimeout = Duration.seconds(30)

    let peers: Peers
    let files: SettingsProposer?
    let parts: PartStatus
    let reconcilers: Reconcilers
    package let counters: NameServerCounters
    let signing: SigningServices
    let comparison: ComparisonResults
    let clusterCheck: ClusterCheck
    private let hints: DeviceHints
    private let memory = Memory()

    /// What all copies of the survey remember.
    private final class Memory: Sendable {
        let lastView = Mutex<StateView?>(nil)
    }

    var store: ControlStore { peers.store }
    var cluster: ClusterRuntime? { peers.cluster }
    var diagnosis: GuestDiagnosis { .init(files: files, parts: parts) }

    /// Takes the parts of the agent that problems follow from.
    ///
    /// - Parameter onlineHosts: returns the names of the hosts that Proxmox sees online.
    package init(
        peers: Peers, files: SettingsProposer?, parts: PartStatus, reconcilers: Reconcilers,
        counters: NameServerCounters, signing: SigningServices, comparison: ComparisonResults,
        hints: DeviceHints, onlineHosts: @escaping @Sendable () async -> Set<String>
    ) {
        self.peers = peers
        self.files = files
        self.parts = parts
        self.reconcilers = reconcilers
        self.counters = counters
        self.signing = signing
        self.comparison = comparison
        self.hints = hints
        clusterCheck = ClusterCheck(
            store: peers.store, cluster: peers.cluster, files: files, parts: parts,
            onlineHosts: onlineHosts)
    }

    /// Updates the problem registry, and returns a snapshot of it.
    ///
    /// - Parameter thrift: the last check of all guests is reused, even if the state has changed,
    ///   for this multiple of its duration. That is less than a millisecond in a small cluster.
    package func overview(thrift: Int = 2) async -> Overview {
        let now = store.clock()
        let view = await stateView(parts.current)
        let listed = cluster?.configuration.nameserver.transfer.secondaries ?? []
        let secondaries = Set(listed.map { "\($0.address)" })
        let (facts, signing) = await store.read {
            (ClusterFacts($0), SigningHealth($0, secondaries: secondaries, nowSeconds: now))
        }
        parts.mute(await store.read(\.mutes), on: cluster?.nodeName ?? peers.host)
        async let providers = setLeadersProblems(view, facts, nowSeconds: now)
        await surveyGuests(at: view.index, thrift: thrift)
        parts.set(
            await clusterCheck.clusterProblems(facts, nowSeconds: now)
                + view.problems(parts.current) + providersNotBack(view)
                + zoneProblems(signing, nowSeconds: now) + hostProblems(nowSeconds: now),
            of: .state)
        let isListening = files.hearsDevices
        parts.set(
            await store.read {
                DeviceProblems(state: $0, isListening: isListening, nowSeconds: now, hints: hints)
                    .notices
            },
            of: .devices)
        let reported = await providers
        await surveyFailures(signing, nowSeconds: now)
        return Overview(
            parts: parts.current, state: view, signing: signing, providers: reported,
            nowSeconds: now)
    }

    /// Updates the problem registry in the background, so that events need no status request.
    func reviewProblems() async {
        _ = await overview(thrift: 200)
    }

    /// Asks every provider now, with this host's configuration, and returns those that fail. The
    /// registry gets none of this, but the leader's status of a provider says whether it answered.
    package func probeProviders() async -> [Problem] {
        guard cluster?.wasRemoved != true else { return [] }
        return await reconcilers.current.concurrentMap { await probe($0) }.compactMap(\.self)
            .sorted()
    }

    private func probe(_ reconciler: any Reconciler) async -> Problem? {
        let subject = Problem.Subject.provider(reconciler.name)
        let outcome = await firstOf(within: .seconds(Self.providerTimeoutSeconds)) {
            await reconciler.probe()
        }
        guard let outcome else {
            return .providerSilent(reconciler.name, seconds: Self.providerTimeoutSeconds)
        }
        guard let report = outcome, report.failure?.kind != .cancelled else { return nil }
        if await isLeading {
            parts.recordProvider(
                report, for: PublishingRequest(.show, .pending), atSeconds: store.clock())
            // So that the provider's loop sees when the failure is over.
            if report.failure != nil { reconcilers.wake() }
        }
        return report.failure.map { Problem(.providerFailing, subject, error: $0) }
    }

    // MARK: This host

    private func hostProblems(nowSeconds: UInt64) async -> [Problem] {
        let parts = parts.current
        var problems = (counters.transfers()?.secondaries ?? []).map {
            $0.problem(under: cluster?.configuration.nameserver.transfer)
        }
        problems.append(
            parts.certificate?.dates?.problem(of: "its certificate", atSeconds: Int64(nowSeconds)))
        guard !peers.isWitness else { return problems.compactMap(\.self) }
        problems.append(SDNGatewayCheck.problem(listeningAt: parts.nameserver?.endpoints ?? []))
        let source = parts.source
        if !source.isOff, source.lastSuccessSeconds == nil, source.failure == nil {
            problems.append(.apiNotReadYet)
        }
        if let cluster {
            let configuration = cluster.configuration
            let host = cluster.host
            problems.append(
                await store.read { NameServerCheck.problem($0, configuration, on: host) })
        }
        return problems.compactMap(\.self)
    }

    private func zoneProblems(_ health: SigningHealth, nowSeconds: UInt64) -> [Problem] {
        let isYoung = nowSeconds < parts.current.startedSeconds + Self.secretTimeoutSeconds
        let secrets = signing.keys.secrets
        return health.problems(
            knows: { peers.isWitness || isYoung || secrets.knows($0) }, nowSeconds: nowSeconds)
            + comparison.current.sorted { $0.key < $1.key }.flatMap { $1.problems(of: $0) }
    }

    /// Fewer guests than this are surveyed again after every change.
    private static let cheapGuests = 500

    /// Checks all guests for problems, unless the last check still holds. A large cluster also
    /// reuses the last check for `thrift` times its duration.
    private func surveyGuests(at index: UInt64, thrift: Int) async {
        let start = ContinuousClock.now
        if let last = parts.current.guests {
            let took = last.time.upperBound - last.time.lowerBound
            // A survey of few guests is only slow if the host was busy with something else.
            let isCheap = await store.read(\.guests.count) < Self.cheapGuests
            guard last.index != index || last.isUnsettled,
                isCheap || start > last.time.upperBound + took * thrift
            else { return }
        }
        let hasAPI = !parts.current.source.isOff
        // Drift that is shown already does not go whenever its guest changes.
        let isShown = parts.current.problems.all.contains { $0.code == .networkDrift }
        let settled = isShown ? .max : store.clock() - Self.driftTimeoutSeconds
        let state = await store.state
        let began = ContinuousClock.now
        let nameless = NamelessGuests(
            state, listening: diagnosis.listening, file: files.networkFile)
        let hearing = HearingProblems(
            state: state, asks: diagnosis.asksGuests,
            nowSeconds: diagnosis.listening == .chosen ? store.clock() : nil)
        let heard =
            hearing.notices + EndingProblems(state: state).notices
            + EntryProblems(state: state).notices
            + LeaseProblems(state: state).notices + MalformedRecords(state: state).notices
            + SplitNetworks(state: state, file: files.networkFile).notices
        let network = state.networkProblems(hasAPI: hasAPI, settledSeconds: settled)
        let survey = PartStatus.GuestSurvey(
            count: nameless.count, index: state.index, time: began..<ContinuousClock.now,
            isUnsettled: network.isUnsettled || hearing.isUnsettled)
        // A survey of a later state may have finished meanwhile.
        if let other = parts.current.guests, other.time.upperBound > start,
            other.index > survey.index
        {
            return
        }
        parts.set(network.problems + heard + nameless.notices, of: .guests)
        parts.update { $0.guests = survey }
    }

    // MARK: The leader

    /// This host leads, or works without a cluster.
    private var isLeading: Bool {
        get async { cluster?.current == nil ? true : await store.lead.isOurs }
    }

    /// Sets the problems that only the leader knows. Returns the status of the providers.
    private func setLeadersProblems(
        _ view: StateView, _ facts: ClusterFacts, nowSeconds: UInt64
    ) async -> [StatusAnswer.Provider] {
        guard await isLeading else {
            parts.set([], of: .leader)
            parts.set([], of: .providerSettings)
            return await askLeader(facts)
        }
        let unsigned = signing.results.current.sorted { $0.key < $1.key }.compactMap {
            apex, result in
            result.problem.map { Problem.zoneNotSigned(apex, reason: "\($0)") }
        }
        let current = parts.current
        parts.set(
            await clusterCheck.silentMembers(facts, nowSeconds: nowSeconds)
                + clusterCheck.refusedHosts
                + view.providerProblems(current)
                + unsigned,
            of: .leader)
        parts.set([], of: .relayed)
        return current.providers.values.sorted { $0.name < $1.name }.map { .init($0, view) }
    }

    private func askLeader(_ facts: ClusterFacts) async -> [StatusAnswer.Provider] {
        // Another member asks for this host's own status, and must not wait for a third.
        guard !ControlForwarding.isUnderWay else { return [] }
        guard let leader = await store.lead.leader.flatMap({ facts.node(of: $0.number) })
        else {
            parts.set([], of: .relayed)
            return []
        }
        let reported = try? await peers.askLeader(StatusAPI.status(), within: Self.leaderTimeout)
        guard let reported else {
            // This host may have become the leader meanwhile.
            if await isLeading { return [] }
            let known = parts.current.problems.problems(of: .relayed)
            let silence = Problem.leaderSilent(leader.name)
            parts.set(known.filter { $0.code != .leaderSilent } + [silence], of: .relayed)
            return []
        }
        parts.set(reported.problemsKnownToLeader(named: leader.name), of: .relayed)
        parts.update { $0.resolvers = reported.resolvers ?? [] }
        return reported.providers
    }

    /// Collects what status and health need from the state.
    func stateView(_ parts: PartStatus.Values) async -> StateView {
        let lead = await store.lead
        let isSettled = lead.leader != nil && .now > lead.since + Self.reportTimeout
        let node = cluster?.identity.node
        let now = store.clock()
        func offset(isCurrent: Bool) async -> Int64 {
            await store.read { $0.clockOffset(of: node, atSeconds: now, isCurrent: isCurrent) }
        }
        var seconds = await offset(isCurrent: isSettled)
        // A host that hears the leader but takes no changes knows only old times of the others.
        if seconds > 0 {
            seconds = await offset(isCurrent: store.stateStore.isCurrent(within: .seconds(1)))
        }
        let last = memory.lastView.withLock { $0 }
        let view = await store.read { [seconds] in
            StateView($0, parts.providers, clockOffset: seconds, after: last)
        }
        memory.lastView.withLock { $0 = view }
        return view
    }
}

extension StatusAnswer {
    /// Of the leader's answer, the problems that other hosts cannot find by themselves.
    func problemsKnownToLeader(named leader: String) -> [Problem] {
        let unknown = problems.filter { Problem($0) == nil }.map {
            Problem(unknown: $0, of: leader)
        }
        let all = problems.filter { $0.isMuted != true } + notices + muted
        return all.compactMap { Problem($0) }.filter(\.code.isKnownToLeader) + unknown
    }
}
