import ClusterState
import ConfigurationFiles
import Inventory
import Logging
import Problems
import StateStorage
import Synchronization
import Testing

@testable import AgentTestSupport
@testable import ClusterMembership

/// Which settings file counts while Proxmox is upgraded.
@Suite struct SettingsProposerTests {
    private let lab: EnrolmentLab
    private let proxmox: ProxmoxStandIn
    private let alone: AloneKeeper
    private let files: SettingsProposer
    private let warnings = Warnings()

    init() async throws {
        lab = try EnrolmentLab()
        let path = lab.path
        let proxmox = try ProxmoxStandIn(in: lab.path)
        self.proxmox = proxmox
        let own = """
            data_dir = "\(path)/data"
            proxmox.url = "https://pve1:8006"
            proxmox.token_id = "pipam@pve!agent"
            proxmox.token_uuid = "1234-5678"
            mapping."example.com".networks = ["10.0.0.0/8"]
            """
        try lab.write(own, to: "config.toml")
        try proxmox.write("skip_cidrs = [\"10.9.0.0/16\"]", to: "pipam/cluster.toml")
        let load: @Sendable () throws -> ConfigurationFile.Loaded = {
            try ConfigurationFile.load(
                path: "\(path)/config.toml", environment: [:], proxmoxRoot: proxmox.root)
        }
        alone = try await StateStore.alone(nowSeconds: 1_700_000_000)
        files = SettingsProposer(
            try load(), stateStore: alone.stateStore,
            logger: Logger(label: "test") { [warnings] _ in warnings }, load: load)
        try await poll()
    }

    /// One of the checks that the agent makes every five seconds.
    /// Checks the shared file once; `heard` counts the changes that are applied.
    private func poll(_ heard: Heard = Heard()) async throws {
        try await files.adopt(files.loaded.shared?.file.read()) { [files] loaded in
            await heard.record(loaded.configuration.skippedNetworks.count)
            try await files.replace(with: loaded)
        }
    }

    private func skipped() async -> [String] {
        await alone.stateStore.read { $0.settings.naming.selection.skipped.map(\.description) }
    }

    private func version() async -> UInt64 { await alone.stateStore.read(\.settingsVersion) }

    @Test func aRestartOfProxmoxsFileSystemChangesNoSetting() async throws {
        let before = await version()
        #expect(await skipped() == ["10.9.0.0/16"])
        try proxmox.unmount()
        for _ in 0..<3 { try await poll() }
        #expect(files.problem?.contains("cannot read") == true)
        // A reload meanwhile changes nothing either.
        try await files.replace(
            with: try ConfigurationFile.load(
                path: files.path, environment: [:], proxmoxRoot: proxmox.root))
        #expect(await skipped() == ["10.9.0.0/16"])
        #expect(await version() == before)
        try proxmox.mount()
        try await poll()
        #expect(files.problem == nil)
        #expect(await version() == before)
    }

    /// pve-cluster takes some seconds to restart, and a new file some to be copied for the agent.
    @Test func onlyALastingAbsenceIsWarnedOf() async throws {
        for _ in 0..<2 {
            let before = warnings.count
            try proxmox.unmount()
            try await poll()
            #expect(files.problem != nil && warnings.count == before)
            try proxmox.mount()
            try await poll()
            #expect(files.problem == nil && warnings.count == before)
            try proxmox.unmount()
            for _ in 0..<4 { try await poll() }
            #expect(warnings.count == before + 1)
            try proxmox.mount()
            try await poll()
        }
    }

    /// Counts the warnings that are logged.
    private final class Warnings: LogHandler, Sendable {
        private let counted = Mutex(0)
        var count: Int { counted.withLock { $0 } }
        var logLevel: Logger.Level {
            get { .warning }
            set {}
        }
        var metadata: Logger.Metadata {
            get { [:] }
            set {}
        }
        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { nil }
            set {}
        }

        func log(event: LogEvent) { counted.withLock { $0 += 1 } }
    }

    /// Otherwise an operator could approve a mistake that is corrected already.
    @Test func aMistakeThatWasPutRightWaitsForNobody() async throws {
        let guest = try SampleCluster().report(101, "web1", ["10.8.0.1/16"])
        _ = try await alone.stateStore.submit([.reportGuests([guest])], atSeconds: 1_700_000_000)
        try proxmox.write("skip_cidrs = [\"10.8.0.0/16\"]", to: "pipam/cluster.toml")
        try await poll()
        #expect(await alone.stateStore.read { $0.pendingSettings != nil })
        try proxmox.write("skip_cidrs = [\"10.9.0.0/16\"]", to: "pipam/cluster.toml")
        try await poll()
        #expect(await alone.stateStore.read { $0.pendingSettings == nil })
        #expect(await skipped() == ["10.9.0.0/16"])
    }

    /// The problems that the present failures become if they last.
    private var lasting: [ProblemCode] {
        alone.stateStore.failures.lasting(atSeconds: 1 << 40).map(\.code)
    }

    private var isWaiting: Bool {
        get async { await alone.stateStore.read { $0.pendingSettings != nil } }
    }

    /// Writes a file that would remove a name, and approves or withdraws that change.
    private func skipTheGuest(isApproved: Bool) async throws {
        let guest = try SampleCluster().report(101, "web1", ["10.8.0.1/16"])
        try await alone.stateStore.propose([.reportGuests([guest])], atSeconds: 1_700_000_000)
        try proxmox.write("skip_cidrs = [\"10.8.0.0/16\"]", to: "pipam/cluster.toml")
        try await poll()
        #expect(lasting.isEmpty)
        let version = try #require(await alone.stateStore.read { $0.pendingSettings?.version })
        try await alone.stateStore.propose(
            [.settleSettings(version: version, isApproved: isApproved)], atSeconds: 1_700_000_000)
        try await poll()
    }

    @Test func aChangeThatWasWithdrawnAndIsMadeAgainWaitsAgain() async throws {
        try await skipTheGuest(isApproved: false)
        #expect(await !isWaiting && lasting == [.settingsNotInForce])
        try proxmox.write("skip_cidrs = [\"10.9.0.0/16\"]", to: "pipam/cluster.toml")
        try await poll()
        #expect(await !isWaiting && lasting.isEmpty)
        try proxmox.write("skip_cidrs = [\"10.8.0.0/16\"]", to: "pipam/cluster.toml")
        try await poll()
        #expect(await isWaiting && lasting.isEmpty)
    }

    @Test func anApprovedFileCountsAgainAfterOtherSettingsHaveReplacedIt() async throws {
        let former = await alone.stateStore.read(\.fileSettings)
        try await skipTheGuest(isApproved: true)
        try await alone.stateStore.propose([.configure(former)], atSeconds: 1_700_000_000)
        try await poll()
        #expect(await isWaiting && lasting.isEmpty)
    }

    @Test func aValidFileThatTheAgentCannotUseIsReported() async throws {
        struct MissingSecret: Error {}
        try proxmox.write("skip_cidrs = []", to: "pipam/cluster.toml")
        await #expect(throws: MissingSecret.self) {
            try await files.adopt(files.loaded.shared?.file.read()) { _ in throw MissingSecret() }
        }
        #expect(lasting == [.sharedSettingsUnusable])
        try await poll()
        #expect(lasting.isEmpty)
    }

    @Test func aFileThatChangedMeanwhileCountsOnceItIsSeen() async throws {
        try proxmox.unmount()
        try await poll()
        try proxmox.mount()
        try proxmox.write("skip_cidrs = [\"10.8.0.0/16\"]", to: "pipam/cluster.toml")
        try await poll()
        #expect(await skipped() == ["10.8.0.0/16"])
    }

    @Test func aFileThatWasRemovedCountsNoMore() async throws {
        try proxmox.remove("pipam/cluster.toml")
        try await poll()
        #expect(await skipped().isEmpty)
        // A file that is written later counts too, without a reload.
        try proxmox.write("skip_cidrs = [\"10.7.0.0/16\"]", to: "pipam/cluster.toml")
        try await poll()
        #expect(await skipped() == ["10.7.0.0/16"])
    }

    @Test func aWrongFileChangesNothingAndIsReported() async throws {
        try proxmox.write("skip_cidrs = 3", to: "pipam/cluster.toml")
        await #expect(throws: ConfigurationError.self) { try await poll() }
        #expect(await skipped() == ["10.9.0.0/16"])
        #expect(files.problem?.contains("cluster.toml:1: skip_cidrs") == true)
        try proxmox.write("skip_cidrs = []", to: "pipam/cluster.toml")
        try await poll()
        #expect(files.problem == nil)
        #expect(await skipped().isEmpty)
    }

    @Test func whoeverWantsToKnowIsHandedWhatIsNew() async throws {
        let heard = Heard()
        try await poll(heard)
        try proxmox.write(
            "skip_cidrs = [\"10.6.0.0/16\", \"10.7.0.0/16\"]", to: "pipam/cluster.toml")
        try await poll(heard)
        try await poll(heard)
        #expect(await heard.counts == [2])
    }

    private actor Heard {
        var counts: [Int] = []

        func record(_ count: Int) { counts.append(count) }
    }
}
