import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Operations
import GuestObservation
import Inventory
import Logging
import Problems
import Proxmox
import StateStorage
import Threads
import ZonePublishing

/// The parts of an agent that commands of `pipam` need while no agent runs: opens the log of a host
/// that is the only member, reads guests on request and writes to providers.
struct LocalAgent: Sendable {
    /// What a command does with the settings of the file.
    enum Mode {
        /// It puts them into force first, as a starting agent does.
        case applying
        /// It does the same, but to a copy of the state, so that nothing lasts.
        case dryRun
        /// It leaves the cluster's settings in force.
        case checking
    }

    /// Carries out the commands.
    let control: Subjects
    /// A message about which settings are in force, if the file's differed from the cluster's;
    /// otherwise `nil`.
    let settingsNote: String?
    private let source: ProxmoxSource
    private let tokenOrigin: SecretOrigin?
    private let parts: PartStatus

    /// Opens the log, which no agent may have open, and runs a command. Throws on a host with other
    /// members: its state may be out of date, and it could change nothing alone. A process of
    /// root's becomes the owner of the data directory first.
    static func run<Answer: Sendable>(
        _ loaded: ConfigurationFile.Loaded, mode: Mode, logger: Logger,
        _ verb: @escaping @Sendable (LocalAgent) async throws -> Answer
    ) async throws -> Answer {
        try DataDirectory.becomeOwner(of: loaded.configuration.dataDirectory)
        let runtime = try await ClusterRuntime(
            configuration: loaded.configuration, publish: { _ in }, logger: logger)
        return try await withThrowingTaskGroup(of: Answer?.self) { group in
            group.addTask {
                try await runtime.run()
                return nil
            }
            group.addTask {
                guard await runtime.isReady() else { return nil }
                try await catchUp(runtime)
                var store = runtime.stateStore
                if mode == .dryRun { store = await StateStore(copy: store.state) }
                let note = try await settle(store, loaded, mode)
                return try await verb(try await LocalAgent(runtime, store, loaded, note))
            }
            defer { group.cancelAll() }
            while let answer = try await group.next() {
                if let answer { return answer }
            }
            throw CollectionFailure(reason: "this host belongs to no cluster; run pipam enroll")
        }
    }

    /// Waits until the state is current. Throws if the cluster has other members.
    private static func catchUp(_ runtime: ClusterRuntime) async throws {
        let members = await runtime.stateStore.read(\.members.count)
        guard members <= 1 else {
            throw CollectionFailure(
                reason: "this host is one of \(members) members; start its agent, then try again")
        }
        do {
            try await runtime.stateStore.catchUp()
        } catch {
            let members = await runtime.stateStore.read(\.members.count)
            guard members > 1 else { throw error }
            throw CollectionFailure(
                reason: "this host is one of \(members) members; start its agent, then try again")
        }
    }

    /// Puts the file's settings into force in `store`, if the mode says so. Returns `settingsNote`.
    private static func settle(
        _ store: StateStore, _ loaded: ConfigurationFile.Loaded, _ mode: Mode
    ) async throws -> String? {
        let whole = ClusterSettings(loaded.configuration)
        let (settings, former, version) = await store.read { state in
            (state.rules.compatibleSettings(whole), state.fileSettings, state.settingsVersion)
        }
        guard settings != former else { return nil }
        if mode != .checking {
            try await store.propose([.configure(settings)], atSeconds: WallClock.nowSeconds())
        }
        // Before the first version there was nothing to differ from.
        guard version > 0, settings.withoutZoneChoices != former else { return nil }
        let keys = settings.differences(from: former).map(\.key).joined(separator: ", ")
        let isInForce = await store.read { $0.fileSettings == settings }
        let path = loaded.sharedPath ?? loaded.path
        let difference = "\(path) differs from the settings that the cluster agreed on: \(keys); "
        let effect =
            switch (mode, isInForce) {
            case (.checking, _): "the agent applies the file when it starts"
            case (.applying, true): "the file's settings are in force now"
            case (.dryRun, true): "this shows what the file's settings would do, and applies none"
            case (_, false):
                "the cluster's settings stay in force, since published names would disappear: "
                    + "start the agent, then see pipamctl plan show"
            }
        return difference + effect
    }

    private init(
        _ runtime: ClusterRuntime, _ stateStore: StateStore, _ loaded: ConfigurationFile.Loaded,
        _ settingsNote: String?
    ) async throws {
        guard let cluster = runtime.current?.cluster else {
            preconditionFailure("a runtime is ready once it has a cluster")
        }
        let (marks, former) = await stateStore.read {
            ($0.markingCluster ?? cluster, $0.formerClusters)
        }
        let parts = PartStatus(startedSeconds: WallClock.nowSeconds())
        let reconcilers = Reconcilers()
        reconcilers.replace(
            with: try loaded.configuration.makeReconcilers(
                cluster: marks, former: former, stateStore: stateStore
            ) {
                report, request in
                parts.update {
                    $0.providers[report.provider, default: ProviderStatus(name: report.provider)]
                        .record(report, for: request, atSeconds: WallClock.nowSeconds())
                }
            }.map { ($0.0, Signal()) })
        let source = try loaded.makeSource(site: stateStore.site)
        let proposer = GuestProposer(
            GuestMerge(loaded.configuration, site: stateStore.site, isOnce: true),
            stateStore: stateStore
        )
        self.settingsNote = settingsNote
        let token = loaded.configuration.proxmox.tokenSecret?.origin
        self.source = source
        tokenOrigin = token
        self.parts = parts
        var control = Subjects(stateStore: stateStore, parts: parts, host: LocalHost.name())
        control.cluster = runtime
        control.reconcilers = reconcilers
        control.collectNow = { await Self.collect(source, token, proposer, stateStore, parts) }
        self.control = control
    }

    /// Reads all guests once.
    func collect() async throws {
        if let failure = await control.collectNow() { throw CollectionFailure(reason: failure) }
    }

    /// Checks Proxmox's API without reading guests, and the providers, so that their status is
    /// known.
    func probe() async {
        for reconciler in control.reconcilers.current {
            _ = await reconciler.perform(PublishingRequest(.show))
        }
        do {
            let gaps = try await source.selfTest().problems
            parts.updateSource {
                $0.gaps = gaps
                $0.lastSuccessSeconds = WallClock.nowSeconds()
            }
        } catch {
            parts.updateSource { $0.failure = Problem(failure: error, token: tokenOrigin) }
        }
    }

    /// Reads all guests. Returns the reason if that failed.
    private static func collect(
        _ source: ProxmoxSource, _ token: SecretOrigin?, _ proposer: GuestProposer,
        _ stateStore: StateStore,
        _ parts: PartStatus
    ) async -> String? {
        let progress = TerminalProgress(title: "guests read")
        defer { progress.clear() }
        do {
            let gaps = try await source.selfTest().problems
            let known = await stateStore.read { $0.guests.mapValues { GuestPlace($0.guest) } }
            var collection = try await source.collect(
                .full, known: known, progress: progress.show)
            parts.updateSource {
                $0.gaps = gaps
                $0.problems = collection.problems
                $0.lastSuccessSeconds = WallClock.nowSeconds()
            }
            collection.completeHosts(from: await stateStore.read { $0.hosts(at: proposer.site) })
            let outcome = try await proposer.propose(
                Observations(collection), assignment: .everything)
            parts.updateSource { $0.problems += outcome.problems }
            return nil
        } catch let error as ProxmoxError {
            parts.updateSource { $0.failure = Problem(failure: error, token: token) }
            return "\(error); \(error.remedies(token: token).line)"
        } catch {
            return "\(error)"
        }
    }
}

/// The command could not do its work, and changed nothing.
struct CollectionFailure: Error, CustomStringConvertible {
    let reason: String

    var description: String { "nothing was done: \(reason)" }
}
