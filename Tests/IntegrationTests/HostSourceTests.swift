import Foundation
import TestServers
import Testing

/// Hosts that report their guests themselves, without any API: guests as network namespaces, the
/// observer and the agent.
@Suite(.serialized, .enabled(if: geteuid() == 0, "makes network namespaces"))
struct HostSourceTests {
    private func run(
        _ script: String, _ arguments: [String] = [], _ environment: [String: String] = [:]
    ) async throws -> Command.Outcome {
        let own = [
            "PATH": "/usr/sbin:/usr/bin:/sbin:/bin",
            "PIPAM_PROGRAMS": Programs.shipped.path,
        ]
        return try await Command.longOutcome(
            Programs.python.path,
            [Programs.root.appendingPathComponent(script).path] + arguments,
            environment: own.merging(environment) { $1 })
    }

    /// The benchmark for many guests has to work with a few.
    @Test func guestsAreAnsweredForAsTheyChange() async throws {
        let outcome = try await run(
            "Benchmarks/host/run", [], ["GUESTS": "20", "CHANGES": "10", "REST_SECONDS": "0"])
        #expect(outcome.status == 0, "\(outcome)")
        #expect(outcome.output.contains("event_to_commit_p99_ms="))
        #expect(outcome.output.contains("stop_to_commit_max_ms="))
        #expect(outcome.output.contains("frame_listened_ratio="))
        #expect(outcome.output.contains("devices=20\n"))
    }

    /// Guests move between hosts while clients ask: no name vanishes or leads elsewhere.
    @Test(arguments: [1, 2]) func guestsMove(agents: Int) async throws {
        let outcome = try await run(
            "Tests/Servers/host_moves.py", ["--rounds", "8", "--agents", "\(agents)"])
        #expect(outcome.status == 0, "\(outcome)")
        #expect(outcome.output.contains("wrong_answers=0\n"))
    }

    @Test func mendedProblemsEndBeforeTheNextFullCollection() async throws {
        let outcome = try await run("Tests/Servers/host_mending.py")
        #expect(outcome.status == 0, "\(outcome)")
    }

    @Test func devicesAreProbedHeardAndScanned() async throws {
        let outcome = try await run("Tests/Servers/host_devices.py")
        #expect(outcome.status == 0, "\(outcome)")
    }

    @Test func machinesAreNamedByTheirFrames() async throws {
        let outcome = try await run("Tests/Servers/host_listening.py")
        #expect(outcome.status == 0, "\(outcome)")
    }

    @Test(.enabled(if: Programs.hasInstalled("kernel/vmlinuz"), "emulates amd64"))
    func realMachinesAreNamedAndMigrate() async throws {
        let outcome = try await run("Tests/Servers/host_machines.py")
        #expect(outcome.status == 0, "\(outcome)")
    }

    @Test func whatBefallsAHostAndItsGuestsIsSurvived() async throws {
        let outcome = try await run("Tests/Servers/host_life.py")
        #expect(outcome.status == 0, "\(outcome)")
        #expect(outcome.output.contains("queries="))
    }
}
