import AgentStatus
import ClusterMembership
import ConfigurationFiles
import Foundation
import Inventory
import JSON
import Logging
import NodeEnrolment
import Problems
import StateStorage
import TestServers
import ClusterState
import Testing

@testable import AgentTestSupport
@testable import GuestObservation
@testable import PipamAgent

/// Problems that the agent's own services report.
@Suite struct AgentProblemTests {
    private let cluster = SampleCluster()
    private let parts = PartStatus(startedSeconds: 0)
    private let logger = Logger(label: "") { _ in SwiftLogNoOpLogHandler() }

    private func load(_ text: String) throws -> ConfigurationFile.Loaded {
        let directory = try TemporaryDirectory()
        try directory.write(Array(text.utf8), to: "config.toml", mode: 0o600)
        return try ConfigurationFile.load(
            path: "\(directory.path)/config.toml", environment: [:],
            proxmoxRoot: "\(directory.path)/no-proxmox")
    }

    @Test func onlyAnAgentWithoutAnySourceOfGuestsLacksTheAPI() throws {
        #expect(try ConfigurationSample().load("").problems.isEmpty)
        #expect(try load(#"observer_socket = "/run/observer""#).problems.isEmpty)
        #expect(try load(#"cluster.role = "witness""#).problems.isEmpty)
        // A Proxmox host is a source itself.
        let isProxmox = FileManager.default.fileExists(atPath: "/etc/pve")
        #expect(try load("").problems.map(\.code) == (isProxmox ? [] : [.apiNotConfigured]))
    }

    @Test func aNetBoxWithoutItsURLOrTokenIsReported() throws {
        let codes = { (lines: [String]) in
            try ConfigurationSample().load(lines.joined(separator: "\n")).problems.map(\.code)
        }
        let url = #"ipam.netbox.url = "https://netbox.example.com""#
        let token = #"ipam.netbox.token = "0123""#
        #expect(try codes([url]) == [.providerUnused])
        #expect(try codes([token]) == [.providerUnused])
        #expect(try codes([url, token]).isEmpty)
        #expect(try codes([url, #"cluster.role = "witness""#]).isEmpty)
    }

    @Test func recordsOfAFormerClusterAreReportedWhileTheirListIsThere() async throws {
        let directory = try TemporaryDirectory()
        let folder = "\(FormerCluster.folder)/1"
        try directory.makeDirectory(FormerCluster.folder)
        try directory.makeDirectory(folder)
        try directory.write([], to: "\(folder)/pipam.backup")
        let line = "nas.example.com. 60 IN A 10.0.0.9\n"
        try directory.write(Array(line.utf8), to: "\(folder)/records.txt")
        let records = FormerRecords(
            dataDirectory: directory.path, stateStore: await StateStore(copy: ReplicatedState()),
            parts: parts, logger: logger)
        // Once cancelled, it reports what it finds and does not wait for a change.
        let once = Task { await records.run() }
        once.cancel()
        await once.value
        let problems = parts.current.problems.all
        #expect(problems.map(\.code) == [.recordsLeftBehind])
        #expect(problems.first?.message.contains("nas.example.com.") == true)
        try directory.remove("\(folder)/records.txt")
        await records.run()
        #expect(parts.current.problems.all.isEmpty)
    }

    @Test func guestsAreNotRecordedWhileTheLogRefusesThem() async throws {
        let (server, loaded) = try await startProxmox(polledEvery: 1)
        let alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        defer { withExtendedLifetime((server, alone)) {} }
        let watch = try makeWatch(loaded, alone.stateStore)
        alone.log.obstacle = .notWritable(reason: "the disk is full")
        let running = Task { await watch.run() }
        defer { running.cancel() }
        let codes = { parts.current.problems.problems(of: .guestReports).map(\.code) }
        try await eventually { codes() == [.guestsNotRecorded] }
        alone.log.obstacle = nil
        try await eventually { codes().isEmpty }
    }

    @Test func aCollectionThatAReloadBreaksOffSaysSo() async throws {
        let loaded = try load(
            """
            [proxmox]
            url = "https://127.0.0.1:1"
            token_id = "pipam@pve!test"
            token_uuid = "00000000-0000-4000-8000-000000000000"
            """)
        let alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        defer { withExtendedLifetime(alone) {} }
        let requests = CollectionRequests()
        let watch = try makeWatch(loaded, alone.stateStore, requests: requests) {
            withUnsafeCurrentTask { $0?.cancel() }
            return .everything
        }
        async let outcome = requests.collect()
        try await eventually { requests.hasWaiters }
        await Task { await watch.run() }.value
        #expect(await outcome == "the agent is stopping or reloading")
    }

    @Test func aRequestDuringALongCollectionDoesNotWaitForTheNextPoll() async throws {
        let (server, loaded) = try await startProxmox(polledEvery: 3_600)
        let alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        defer { withExtendedLifetime((server, alone)) {} }
        let requests = CollectionRequests()
        let watch = try makeWatch(loaded, alone.stateStore, requests: requests)
        let running = Task { await watch.run() }
        defer { running.cancel() }
        #expect(await requests.collect() == nil)

        // The list alone takes longer than a round, so the collection goes on in further ones.
        try await server.command(#"{"do": "latency", "seconds": 2.5}"#)
        let before = parts.current.source.collections
        let first = Task { await requests.collect() }
        try await eventually { parts.current.source.collections > before }
        let second = Task { await requests.collect() }
        #expect(await first.value == nil)
        try await server.command(#"{"do": "heal"}"#)
        try await eventually("the second request is taken up") { !requests.hasWaiters }
        #expect(await second.value == nil)
    }

    private func startProxmox(polledEvery seconds: Int) async throws
        -> (TestServer, ConfigurationFile.Loaded)
    {
        let guests = Programs.root.appending(path: "Tests/Demo/guests.json").path
        let server = try await TestServer("fakepve_cluster.py", [guests, "--nodes", "3"])
        let loaded = try load(
            """
            quick_interval = \(seconds)
            collect_interval = 3600
            mapping."example.com".networks = ["10.0.0.0/8"]
            [proxmox]
            url = "\(try server.text("url"))"
            fingerprint = "\(try server.text("fingerprint"))"
            token_id = "\(try server.text("token"))"
            token_uuid = "\(try server.text("secret"))"
            """)
        return (server, loaded)
    }

    private func makeWatch(
        _ loaded: ConfigurationFile.Loaded, _ stateStore: StateStore,
        requests: CollectionRequests = CollectionRequests(),
        assignment: @escaping @Sendable () async -> WatchAssignment = { .everything }
    ) throws -> ClusterWatch {
        let merge = GuestMerge(loaded.configuration, site: .lone)
        return ClusterWatch(
            source: try loaded.makeSource(site: .lone), stateStore: stateStore,
            proposer: GuestProposer(merge, stateStore: stateStore),
            configuration: loaded.configuration, fallbackHosts: [], requests: requests,
            host: HostView(), assignment: assignment, notifier: ListNotifier { _, _ in },
            parts: parts, logger: logger)
    }
}
