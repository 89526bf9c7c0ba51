import Foundation
import HTTPClient
import TestServers
import Testing

/// Real agents in network namespaces, with faults of hosts and networks while clients are at work:
/// Tests/Servers/cluster_faults.py says what is checked. The timers are short: a heartbeat every
/// 100 ms and elections after 1 s, where the defaults are 500 ms and 5 s.
///
/// `CLUSTER_ROUNDS=100 CLUSTER_SEED=1 swift test --filter ClusterFaultTests` runs more of it.
@Suite(
    .serialized,
    .enabled(if: geteuid() == 0, "namespaces, nftables and mounts need root"))
struct ClusterFaultTests {
    /// A whole number from the environment.
    private static func number(_ name: String) -> Int? {
        ProcessInfo.processInfo.environment[name].flatMap { Int($0) }
    }

    /// Runs the rounds and returns what the script prints: figures, and what it found.
    private func figures(nodes: Int, rounds: Int) async throws -> JSONValue {
        let rounds = Self.number("CLUSTER_ROUNDS") ?? rounds
        let seed = Self.number("CLUSTER_SEED") ?? 1
        // Enough for every round and every comparison of the states; then the script is ended.
        let outcome = try await Scenario.run(
            "cluster_faults.py", seconds: 300 + 40 * rounds,
            ["--nodes", "\(nodes)", "--rounds", "\(rounds)", "--seed", "\(seed)"])
        print(outcome.output)
        #expect(outcome.status == 0, "seed \(seed): \(outcome)")
        return try outcome.json
    }

    private func check(_ figures: JSONValue) throws {
        #expect(figures["findings"]?.elements?.isEmpty == true)
        // Clients that get no answer would find no fault.
        let rounds = try #require(figures["rounds"]?.integer)
        let done = try #require(figures["operations"]?["done"]?.integer)
        #expect(done >= 10 * rounds)
        let reads = try #require(figures["reads"]?["done"]?.integer)
        #expect(reads >= rounds)
    }

    /// Histories that contain a fault are reported.
    @Test func theChecksCanFail() throws {
        let outcome = try Command.outcome(
            Programs.python.path, [Programs.script("cluster_checks_test.py").path])
        #expect(outcome.status == 0, "\(outcome)")
        #expect(outcome.errors.contains("OK"))
    }

    /// Two people on two hosts, and a third host names them: Tests/Servers/cluster_history.py.
    @Test func anyHostSaysWhoChangedWhat() async throws {
        let outcome = try await Scenario.run("cluster_history.py", seconds: 600)
        #expect(outcome.status == 0, "\(outcome)")
    }

    /// All hosts are lost, and a secondary follows the new ones: Tests/Servers/cluster_backup.py.
    @Test func aBackupBringsALostClusterBack() async throws {
        let outcome = try await Scenario.run("cluster_backup.py", seconds: 600)
        #expect(outcome.status == 0, "\(outcome)")
    }

    /// Faults raise alerts, which the written remedies end: Tests/Servers/cluster_alerts.py.
    @Test func whatIsWrittenEndsTheAlerts() async throws {
        let outcome = try await Scenario.run("cluster_alerts.py", seconds: 900)
        #expect(outcome.status == 0, "\(outcome)")
    }

    /// Four more alerts end by the very commands in the manual: Tests/Servers/cluster_runbook.py.
    @Test func writtenCommandsEndWhatTheAlertsTell() async throws {
        let outcome = try await Scenario.run("cluster_runbook.py", seconds: 900)
        #expect(outcome.status == 0, "\(outcome)")
    }

    /// All clocks were ahead once; two hosts are off at a backup: Tests/Servers/cluster_clock.py.
    @Test func aClusterHealsAfterWrongClocks() async throws {
        let outcome = try await Scenario.run("cluster_clock.py", seconds: 600)
        #expect(outcome.status == 0, "\(outcome)")
    }

    /// Hosts are shut down, and started in every order: Tests/Servers/cluster_night.py.
    @Test func theLastHostGoesOnAtNight() async throws {
        let outcome = try await Scenario.run("cluster_night.py", seconds: 900)
        #expect(outcome.status == 0, "\(outcome)")
    }

    /// A new certificate, `pvecm add`, a full disk and more: Tests/Servers/host_months.py.
    @Test func aHostFollowsItsAdministrator() async throws {
        let outcome = try await Scenario.run("host_months.py", seconds: 600)
        #expect(outcome.status == 0, "\(outcome)")
    }

    /// The only host is lost: Tests/Servers/cluster_backup.py.
    @Test func aBackupBringsALoneHostBack() async throws {
        let outcome = try await Scenario.run("cluster_backup.py", seconds: 600, ["--hosts", "1"])
        #expect(outcome.status == 0, "\(outcome)")
    }

    /// The member's own state lists only members that are gone: Tests/Servers/cluster_return.py.
    @Test func aMemberComesBackToOthersThanItKnew() async throws {
        let outcome = try await Scenario.run("cluster_return.py", seconds: 900)
        #expect(outcome.status == 0, "\(outcome)")
        #expect(try outcome.json["members"]?.elements?.count == 3)
    }

    /// The signing agents are killed meanwhile: Tests/Servers/cluster_signing.py.
    @Test func aZoneChangesItsAlgorithm() async throws {
        let outcome = try await Scenario.run("cluster_signing.py", seconds: 900)
        #expect(outcome.status == 0, "\(outcome)")
        #expect(try outcome.json["killed"]?.elements?.count == 2)
    }

    /// Foreman provisions hosts, and an agent dies meanwhile: Tests/Servers/proxy_cluster.py.
    @Test func noAddressIsGivenToTwoHosts() async throws {
        let outcome = try await Scenario.run("proxy_cluster.py", seconds: 900)
        #expect(outcome.status == 0, "\(outcome)")
        #expect(try outcome.json["callers"]?.integer == 220)
    }

    /// NetBox allocates addresses while an agent dies: Tests/Servers/claims_cluster.py.
    @Test func noAddressIsGivenTwiceBesideNetBox() async throws {
        let outcome = try await Scenario.run("claims_cluster.py", seconds: 900)
        #expect(outcome.status == 0, "\(outcome)")
        #expect(try outcome.json["callers"]?.integer == 220)
    }

    /// Tests/Servers/proxy_dhcp.py.
    @Test func machinesGetTheirReservedAddresses() async throws {
        let outcome = try await Scenario.run("proxy_dhcp.py", seconds: 900)
        #expect(outcome.status == 0, "\(outcome)")
    }

    @Test func threeAgentsAgreeAfterFaults() async throws {
        try check(await figures(nodes: 3, rounds: 6))
    }

    @Test func fiveAgentsAgreeAfterFaults() async throws {
        try check(await figures(nodes: 5, rounds: 4))
    }
}
