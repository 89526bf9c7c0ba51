import Foundation
import JSON
import TestServers
import Testing

/// A `pipam run` as a process of its own, in a directory of its own, on ports of its own.
final class RunningAgent {
    /// The directory of the configuration and the state.
    let directory: URL
    /// The configuration; `write` puts it into the file.
    var settings: AgentConfiguration
    /// The environment of the programs.
    var environment: [String: String]
    private var process: Process?

    /// Writes the configuration for a cluster; nothing runs yet.
    ///
    /// - Parameter extra: TOML to go in front of the sections.
    convenience init(cluster: TestServer, extra: String = "") throws {
        try self.init(cluster: cluster, powerDNS: nil) { $0.head = extra }
    }

    /// Writes the configuration for a cluster and a provider; nothing runs yet.
    init(
        cluster: TestServer, powerDNS: PowerDNSServer?,
        adjust: (inout AgentConfiguration) -> Void = { _ in }
    ) throws {
        directory = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-agent-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        settings = try AgentConfiguration(
            directory: directory.path, cluster: cluster, powerDNS: powerDNS)
        environment = ["PIPAM_PROXMOX_TOKEN_UUID": try cluster.text("secret")]
        adjust(&settings)
        try write()
    }

    deinit {
        if let process { Self.expectNoCrash(of: process) }
        process?.terminate()
        try? FileManager.default.removeItem(at: directory)
    }

    /// The port of 127.0.0.1 for DNS.
    var port: Int { settings.port }

    /// The port of 127.0.0.1 for the metrics.
    var metricsPort: Int { settings.metricsPort }

    /// The configuration file.
    var configuration: URL { directory.appendingPathComponent("config.toml") }

    /// The control socket.
    var socket: URL { URL(fileURLWithPath: settings.socket) }

    /// Writes the configuration anew.
    func write() throws {
        try Data(settings.text.utf8).write(to: configuration)
        try FileManager.default.setAttributes(
            [.posixPermissions: 0o600], ofItemAtPath: configuration.path)
    }

    /// Writes the configuration anew, for these networks.
    func configure(networks: String) throws {
        settings.networks = [networks]
        try write()
    }

    /// Starts the agent and waits until it answers.
    func start() async throws {
        try launch()
        try await eventually("the agent answers") { [self] in
            try dig(settings.domain, "SOA", "+norec").contains("SOA")
        }
    }

    /// Starts the agent and waits for nothing. `prefix` is a command that starts it with other
    /// rights.
    func launch(prefix: [String] = []) throws {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = prefix + [Programs.pipam.path, "run", "--config", configuration.path]
        process.environment = environment.merging(
            ["PATH": "/usr/sbin:/usr/bin:/sbin:/bin"]) { mine, _ in mine }
        let log = directory.appendingPathComponent("log")
        if !FileManager.default.fileExists(atPath: log.path) {
            try Data().write(to: log)
        }
        let handle = try FileHandle(forWritingTo: log)
        try handle.seekToEnd()
        process.standardError = handle
        try process.runOrSkip()
        self.process = process
    }

    /// Ends the agent by SIGTERM, and returns its exit status.
    func stop() -> Int32 {
        guard let process else { return -1 }
        if process.isRunning { process.terminate() }
        process.waitUntilExit()
        Self.expectNoCrash(of: process)
        self.process = nil
        return process.terminationStatus
    }

    /// Waits until the agent ends by itself, and returns its exit status. A signal sent to an agent
    /// that is already ending would replace that status.
    func exitStatus() async throws -> Int32 {
        try await eventually("the agent ends") { [self] in process?.isRunning != true }
        return stop()
    }

    /// Ends the agent by SIGKILL, so that it cannot tidy up.
    func kill() {
        guard let process else { return }
        Foundation.kill(process.processIdentifier, SIGKILL)
        process.waitUntilExit()
        Self.expectNoCrash(of: process)
        self.process = nil
    }

    /// A crash fails the test, so that it cannot pass for a wait that ran out of time.
    private static func expectNoCrash(of process: Process) {
        guard !process.isRunning, process.terminationReason == .uncaughtSignal else { return }
        #expect([SIGKILL, SIGTERM].contains(process.terminationStatus), "the agent crashed")
    }

    /// The id of the agent's process; `nil` if it does not run.
    var processID: Int32? { process?.processIdentifier }

    /// The outcome of another verb with the same configuration.
    func outcome(_ verb: [String]) throws -> Command.Outcome {
        try Command.outcome(
            Programs.pipam.path, verb + ["--config", configuration.path], environment: environment)
    }

    /// Runs `pipamctl` with these arguments.
    func control(_ words: String...) throws -> Command.Outcome { try control(words) }

    func control(_ words: [String]) throws -> Command.Outcome {
        try Command.outcome(
            Programs.pipamctl.path, words + ["--socket", socket.path],
            environment: environment)
    }

    /// The JSON that `pipamctl` prints for these arguments.
    func answer(_ words: String...) throws -> JSONValue {
        let outcome = try Command.outcome(
            Programs.pipamctl.path, words + ["--json", "--socket", socket.path],
            environment: environment)
        return try outcome.json
    }

    /// Has the agent read its configuration again, by SIGHUP.
    func reload() {
        guard let process else { return }
        Foundation.kill(process.processIdentifier, SIGHUP)
    }

    /// Everything logged so far.
    var log: String {
        (try? String(contentsOf: directory.appendingPathComponent("log"), encoding: .utf8)) ?? ""
    }

    /// The answer section that dig prints.
    func dig(_ words: String...) throws -> String {
        try Command.run(
            "dig",
            ["@127.0.0.1", "-p", "\(port)", "+noall", "+answer", "+time=1", "+tries=1"] + words,
            statuses: Command.digReplyOrNone)
    }

    /// The addresses of a name.
    func addresses(_ name: String) throws -> [String] {
        try dig("+short", name, "A").split(separator: "\n").map(String.init).sorted()
    }
}
