import ConfigurationFiles
package import Control
import Logging
import Monitor
import Operations

/// The commands of `pipam` about providers, which work with or without a running agent.
package enum ProviderVerbs {
    /// Compares all zones with the providers and writes the differences.
    ///
    /// - Parameter resumes: resumes publishing first.
    package static func reconcile(
        path: String?, environment: [String: String], _ request: ReconcileRequest, resumes: Bool,
        warn: (String) -> Void
    ) async throws -> ReconcileAnswer {
        let loaded = try load(path, environment, warn)
        guard let client = try runningAgent(loaded) else {
            return try await runLocally(loaded, warn, request.dryRun ? .dryRun : .applying) {
                agent in
                try await agent.collect()
                if resumes { _ = try await agent.control.providers.resume() }
                return try await agent.control.providers.reconcile(request)
            }
        }
        if resumes {
            _ = try await client.answer(to: ProviderAPI.resume())
        }
        do {
            _ = try await client.answer(to: GuestAPI.collect())
        } catch ControlError.unavailable(let problem, _) {
            warn("\(problem); going on with what the agent knows")
        }
        return try await client.answer(to: ProviderAPI.reconcile(request))
    }

    /// Removes our records from the providers, and pauses publishing.
    package static func clean(
        path: String?, environment: [String: String], _ request: CleanRequest,
        warn: (String) -> Void
    ) async throws -> CleanAnswer {
        let loaded = try load(path, environment, warn)
        if let client = try runningAgent(loaded) {
            return try await client.answer(to: ProviderAPI.clean(request))
        }
        return try await runLocally(loaded, warn, request.dryRun ? .dryRun : .applying) { agent in
            try await agent.control.providers.clean(request)
        }
    }

    /// Checks the agent's health. Without a running agent the answer is "not healthy", with the
    /// results of the checks that are still possible.
    package static func health(
        path: String?, environment: [String: String], warn: (String) -> Void
    ) async throws -> HealthAnswer {
        let loaded = try load(path, environment, warn)
        if let client = try runningAgent(loaded) {
            return try await client.answer(to: StatusAPI.health())
        }
        do {
            let answer = try await runLocally(loaded, warn, .checking) { agent in
                await agent.probe()
                return try await agent.control.health.health()
            }
            return HealthAnswer(withoutAgent: answer)
        } catch {
            warn("\(error)")
            return HealthAnswer(withoutAgent: nil)
        }
    }

    /// Runs a command without an agent, and says which settings count.
    private static func runLocally<Answer: Sendable>(
        _ loaded: ConfigurationFile.Loaded, _ warn: (String) -> Void, _ mode: LocalAgent.Mode,
        _ verb: @escaping @Sendable (LocalAgent) async throws -> Answer
    ) async throws -> Answer {
        typealias Outcome = (note: String?, result: Result<Answer, any Error>)
        let outcome = try await LocalAgent.run(
            loaded, mode: mode, logger: logger
        ) { agent -> Outcome in
            do {
                return (agent.settingsNote, .success(try await verb(agent)))
            } catch {
                return (agent.settingsNote, .failure(error))
            }
        }
        if let note = outcome.note { warn(note) }
        return try outcome.result.get()
    }

    private static func load(
        _ path: String?, _ environment: [String: String], _ warn: (String) -> Void
    ) throws -> ConfigurationFile.Loaded {
        let loaded = try ConfigurationFile.load(path: path, environment: environment)
        loaded.warnings.forEach { warn("\($0)") }
        return loaded
    }

    /// `nil` if no agent runs.
    private static func runningAgent(
        _ loaded: ConfigurationFile.Loaded
    ) throws -> ControlClient? {
        let client = ControlClient(socketPath: loaded.configuration.control.socket)
        return try client.isAgentRunning() ? client : nil
    }

    private static let logger = Logger.standardError(LogThreshold(.warning), isJournal: false)
}
