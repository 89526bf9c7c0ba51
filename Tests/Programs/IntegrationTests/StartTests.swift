import Foundation
import JSON
import TestServers
import Testing

/// The exit statuses, which service managers and scripts use.
@Suite struct StartTests {
    private let directory: URL

    init() throws {
        directory = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-start-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    }

    private func remove() { try? FileManager.default.removeItem(at: directory) }

    private func pipam(_ verb: String..., configuration: String) throws -> Command.Outcome {
        let file = directory.appendingPathComponent("config.toml")
        try Data(configuration.utf8).write(to: file)
        return try Command.outcome(
            Programs.pipam.path, verb + ["--config", file.path], environment: [:])
    }

    /// The exit status says that a restart would not help.
    @Test func aWrongConfigurationIsDistinguishedFromACrash() throws {
        defer { remove() }
        let outcome = try pipam("run", configuration: "data_dir = \"relative\"")
        #expect(outcome.status == 78, "\(outcome)")
        #expect(outcome.errors.contains("config.toml:1: data_dir"))
    }

    @Test func aHostWhoseAgentIsStoppedIsNotWell() throws {
        defer { remove() }
        let configuration = """
            data_dir = "\(directory.path)/data"
            proxmox = { url = "http://127.0.0.1:1", token_id = "a@pve!b", token_uuid = "1" }
            mapping.lan.networks = ["10.0.0.0/8"]
            [control]
            socket = "\(directory.path)/control.sock"
            [cluster]
            node = "pve1"
            listen = ["127.0.0.1:18553"]
            """
        let outcome = try pipam("health", "--json", configuration: configuration)
        #expect(outcome.status == 2, "\(outcome)")
        #expect(outcome.output.contains("\"name\":\"agent\""))
    }

    /// Without an agent the file counts, and may say something else than the cluster agreed on.
    @Test func settingsThatDifferFromTheClustersAreNamed() throws {
        defer { remove() }
        let configuration = { (network: String) in
            """
            data_dir = "\(directory.path)/data"
            proxmox = { url = "http://127.0.0.1:1", token_id = "a@pve!b", token_uuid = "1" }
            mapping.lan.networks = ["\(network)"]
            [control]
            socket = "\(directory.path)/control.sock"
            [cluster]
            node = "pve1"
            listen = ["127.0.0.1:18554"]
            """
        }
        let text = "differs from the settings that the cluster agreed on: "
        let first = try pipam("health", configuration: configuration("10.0.0.0/8"))
        #expect(!first.errors.contains(text), "\(first)")
        let second = try pipam("health", configuration: configuration("10.1.0.0/16"))
        #expect(second.errors.contains(text), "\(second)")
        let third = try pipam("reconcile", "--dry-run", configuration: configuration("10.2.0.0/16"))
        #expect(third.errors.contains(text), "\(third)")
        let fourth = try pipam("health", configuration: configuration("10.0.0.0/8"))
        #expect(!fourth.errors.contains(text), "the dry run has applied its settings: \(fourth)")
    }

    @Test func aFailureIsJSONWhereAnAnswerWouldBe() throws {
        defer { remove() }
        let outcome = try pipam("output", "--json", configuration: "nonsense")
        #expect(outcome.status == 1)
        #expect(try outcome.json["error"]?.text?.contains("config.toml:1") == true)
        #expect(outcome.errors.hasPrefix("pipam: "))
    }
}
