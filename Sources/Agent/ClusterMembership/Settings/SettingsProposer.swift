import AgentStatus
package import ClusterState
package import ConfigurationFiles
import Inventory
package import Logging
import Problems
package import StateStorage
import Synchronization
import TerminalText
import Threads

/// Proposes the cluster's settings, which decide names and zones, as the configuration has them.
///
/// If there is one host, or all hosts share a file, the leader proposes the file's settings by
/// itself. Otherwise each host has its own file, which may differ, and a person chooses one with
/// `pipamctl config apply`.
///
/// Settings that members of an earlier version cannot read are proposed once there are none.
///
/// While a shared file cannot be read, nothing is proposed. A file that is gone counts as removed
/// only if its directory is there.
package final class SettingsProposer: Sendable {
    /// Applies a changed configuration to the running agent. It has to call `replace`.
    package typealias Apply = @Sendable (ConfigurationFile.Loaded) async throws -> Void

    private struct State {
        var loaded: ConfigurationFile.Loaded
        /// The file's settings if they were proposed and have not come into force. They are not
        /// proposed again until the file changes, so that a person can withdraw them.
        var proposed: ClusterSettings?
        /// Why the cluster refused `proposed`; `nil` if it let them wait for approval.
        var refusal: String?
        /// Whether the copy of the shared settings is on the disk.
        var isKept = true
        /// The settings that a person applied, if the rest of their file needs a higher feature
        /// level.
        var awaited: ClusterSettings?
        /// The rules that this host has last proposed for its site.
        var siteRules: SiteRules?
        /// The waiting keys that were logged last.
        var waitingKeys: [String] = []
        /// Why the shared file is not in force, with the remedy.
        var problem: String?
        /// How many times in a row the shared file could not be read.
        var failedReads = 0
    }

    private let state: Mutex<State>
    private let load: @Sendable () throws -> ConfigurationFile.Loaded
    /// Held while the copy of the shared settings is written, which has one temporary file.
    private let keeping = Mutex(())
    private let dataDirectory: String
    let stateStore: StateStore
    let logger: Logger

    /// The time between two checks of a shared file: Proxmox's file system does not report changes.
    private static let interval = Duration.seconds(5)
    /// The time between two attempts to read an invalid file that does not change.
    private static let timeout = Duration.seconds(8)

    /// Starts from the `loaded` configuration. `load` reads the configuration again.
    package init(
        _ loaded: ConfigurationFile.Loaded, stateStore: StateStore, logger: Logger,
        load: @escaping @Sendable () throws -> ConfigurationFile.Loaded
    ) {
        state = Mutex(State(loaded: loaded, problem: loaded.sharedProblem))
        dataDirectory = loaded.configuration.dataDirectory
        self.load = load
        self.stateStore = stateStore
        self.logger = logger
        keep(loaded)
    }

    /// The configuration of this host as it was last read.
    package var loaded: ConfigurationFile.Loaded { state.withLock { $0.loaded } }

    /// The cluster's settings according to this host's file.
    package var settings: ClusterSettings { ClusterSettings(loaded.configuration) }

    package var path: String { loaded.path }

    /// Whether the file's settings apply automatically: hosts share the file, or there is one host.
    package func countsByItself(among members: Int) -> Bool { loaded.isShared || members <= 1 }

    /// Why the shared file is not in force, with the remedy; `nil` if it is.
    package var problem: String? { state.withLock { $0.problem } }

    /// Stores a configuration that was read again, and proposes its settings where no person has to
    /// choose.
    package func replace(with loaded: ConfigurationFile.Loaded) async throws {
        state.withLock {
            if ClusterSettings($0.loaded.configuration) != ClusterSettings(loaded.configuration) {
                $0.proposed = nil
            }
            $0.loaded = loaded
            $0.problem = loaded.sharedProblem
        }
        keeping.withLock { _ in keep(self.loaded) }
        try await proposeIfDue()
    }

    /// Checks the shared file regularly, until the task is cancelled.
    package func run(applying apply: Apply) async {
        var reported = ""
        var failed: (sight: SharedSettingsFile.Sight?, retryAt: ContinuousClock.Instant)?
        while !Task.isCancelled {
            if let file = loaded.shared?.file {
                await FileCopies.awaitSharedSettings(at: file.path)
            }
            if !state.withLock({ $0.isKept }) { keeping.withLock { _ in keep(loaded) } }
            let sight = loaded.shared?.file.read()
            if failed == nil || failed?.sight != sight || .now >= (failed?.retryAt ?? .now) {
                do {
                    try await adopt(sight, applying: apply)
                    reported = ""
                    failed = nil
                } catch {
                    // The error names the file, which may be the shared one.
                    if reported != "\(error)" {
                        logger.error(
                            "cannot use the settings, keeping the old ones: \(error)")
                    }
                    reported = "\(error)"
                    failed = (sight, .now + Self.timeout)
                }
            }
            await Task.pause(untilBeat: Self.interval)
        }
    }

    /// Records that only `applied` of a file's settings fit the cluster's feature level. The rest
    /// is proposed later, unless somebody changes the settings meanwhile.
    package func awaitLevel(after applied: ClusterSettings) {
        state.withLock { $0.awaited = applied }
    }

    /// Applies what a check of the shared file found; `nil` on a host without one. If the file is
    /// invalid, throws and changes nothing.
    func adopt(_ sight: SharedSettingsFile.Sight?, applying apply: Apply) async throws {
        if case .hidden(let reason) = sight {
            let problem =
                "cannot read the shared settings, keeping the current ones: \(reason)"
            let isChanged = state.withLock { state in
                state.failedReads += state.problem == nil || state.failedReads > 0 ? 1 : 0
                state.problem = problem
                // The first failure is not logged: the file is back soon if pve-cluster restarts,
                // or if a new copy is being made for the agent.
                return state.failedReads == 2
            }
            if isChanged { logger.warning("\(problem)") }
            return
        }
        state.withLock { $0.failedReads = 0 }
        let known = loaded
        if let reading = known.shared, reading.sight != sight || !reading.isCurrent {
            try await reload(since: known, apply)
        } else {
            state.withLock { $0.problem = nil }
        }
        stateStore.failures.clear(.usingSettings)
        try await proposeIfDue()
    }

    private func reload(since known: ConfigurationFile.Loaded, _ apply: Apply) async throws {
        let new: ConfigurationFile.Loaded
        do {
            new = try load()
        } catch {
            state.withLock {
                $0.problem = "the settings are wrong, keeping the current ones: \(error)"
            }
            throw error
        }
        // The file may have disappeared since the check.
        guard new.sharedProblem == nil else { return }
        let gaps = [new, known].map { $0.unusedProviders.map(\.warning.key) }
        guard new.configuration != known.configuration || gaps[0] != gaps[1]
        else { return try await replace(with: new) }
        logger.notice("the settings that hosts share have changed")
        do {
            try await apply(new)
        } catch {
            // A file that they name, such as a secret, may be on its way.
            let path = new.sharedPath ?? new.path
            stateStore.failures.set(
                [Problem(.sharedSettingsUnusable, .file(path), error: error)], of: .usingSettings)
            throw error
        }
    }

    /// Saves a copy of the shared settings, for a start at which their file cannot be read.
    private func keep(_ loaded: ConfigurationFile.Loaded) {
        var problems: [Problem] = []
        do {
            try KeptSharedSettings.keep(loaded.shared, in: dataDirectory)
        } catch {
            problems = [.notWritten(.settings, reason: "\(error)")]
            if state.withLock({ $0.isKept }) {
                logger.warning("cannot keep a copy of the shared settings: \(error)")
            }
        }
        state.withLock { $0.isKept = problems.isEmpty }
        stateStore.failures.set(problems, of: .keepingSettings)
    }

    /// Proposes the file's settings if that is due, and records whether they are left aside.
    private func proposeIfDue() async throws {
        var reason: String?
        stateStore.failures.set(await unusedAtSite(), of: .usingSiteSettings)
        defer {
            let path = loaded.sharedPath ?? path
            stateStore.failures.set(
                reason.map { [.settingsNotInForce(path: path, reason: $0)] } ?? [],
                of: .proposingSettings)
        }
        try await proposeSiteRules()
        guard let candidate = await candidate() else { return }
        guard candidate.isDue else {
            let refusal = state.withLock { $0.refusal }
            reason = candidate.isNew ? refusal ?? "it was withdrawn" : nil
            return
        }
        do {
            try await propose(candidate.settings)
        } catch {
            reason = "\(error)"
            throw error
        }
    }

    /// The problem with what only home's file can say, if this host's says it at another site.
    private func unusedAtSite() async -> [Problem] {
        let site = stateStore.site
        guard site != .lone, case let home = await stateStore.read(\.sites.home), home != site
        else { return [] }
        let unused = await stateStore.read { [settings] in settings.unused(at: site, in: $0) }
        return unused.isEmpty
            ? [] : [.settingsOfHome(unused, in: loaded.sharedPath ?? path, home: home.name)]
    }

    /// On the reporter of another site than home: proposes what the file says of that site's
    /// guests. That happens once for each change, so that a person can withdraw it.
    private func proposeSiteRules() async throws {
        let site = stateStore.site
        guard site != .lone, problem == nil, await !stateStore.lead.isOurs,
            await stateStore.reportsForSite
        else { return }
        let rules = SiteRules(settings.naming)
        guard await stateStore.read({ $0.latestSettings.naming.sites[site] != rules }),
            state.withLock({ $0.siteRules != rules })
        else { return }
        let receipt = try await stateStore.submit(
            [.changeSite(.rules(site, rules))], atSeconds: WallClock.nowSeconds())
        state.withLock { $0.siteRules = rules }
        log(receipt.outcomes.first)
    }

    /// The file's settings as far as every member can read them.
    private struct Candidate {
        let settings: ClusterSettings
        /// They are neither in force nor waiting for approval.
        let isNew: Bool
        let isDue: Bool
    }

    /// `nil` unless this host's file counts now.
    private func candidate() async -> Candidate? {
        // While home moves, the leader may still be at the former one.
        guard await stateStore.read(\.sites.home) == stateStore.site else { return nil }
        let isLeader = await stateStore.lead.isOurs
        let (loaded, proposed, awaited, isKnown) = state.withLock {
            ($0.loaded, $0.proposed, $0.awaited, $0.problem == nil)
        }
        if let proposed, await stateStore.read({ $0.fileSettings == proposed }) {
            // They were approved, and a restore may replace them.
            state.withLock { if $0.proposed == proposed { $0.proposed = nil } }
        }
        guard isKnown, isLeader || awaited != nil else { return nil }
        let whole = ClusterSettings(loaded.configuration)
        let candidate = await stateStore.read { state -> Candidate? in
            let settings = state.rules.compatibleSettings(whole)
            let isOwn =
                isLeader && (loaded.isShared || state.members(at: state.sites.home).count <= 1)
            let isAwaited = awaited == state.fileSettings && settings == whole
            // Proposing what is in force drops settings that wait for approval.
            let isChanged = state.latestFileSettings != settings
            // A site that has become home still has the rules that it had beside the former one.
            let isNew =
                isChanged || state.latestSettings.naming.sites[state.sites.home] != nil
            // The cluster has this very file, as a version before 0.5.0 read it.
            let isUpgraded =
                isLeader && isChanged && state.latestFileSettings == settings.withoutZoneChoices
            guard state.cluster != nil, isOwn || isAwaited || isUpgraded else { return nil }
            return Candidate(
                settings: settings, isNew: isNew, isDue: isUpgraded || isNew && settings != proposed
            )
        }
        if let candidate { logWaiting(whole.differences(from: candidate.settings).map(\.key)) }
        return candidate
    }

    private func propose(_ settings: ClusterSettings) async throws {
        let receipt = try await stateStore.submit(
            [.configure(settings)], atSeconds: WallClock.nowSeconds())
        let outcome = receipt.outcomes.first
        state.withLock {
            $0.proposed = settings
            $0.refusal = outcome?.refusal.map { "\($0)" }
            $0.awaited = nil
        }
        log(outcome)
    }

    private func logWaiting(_ keys: [String]) {
        let isChanged = state.withLock { state in
            defer { state.waitingKeys = keys }
            return !keys.isEmpty && state.waitingKeys != keys
        }
        guard isChanged else { return }
        logger.notice(
            "some settings take effect when all members run this version",
            metadata: ["keys": "\(keys.joined(separator: ", "))"])
    }

    private func log(_ outcome: Outcome?) {
        switch outcome {
        case .settings(let version, 0):
            state.withLock { $0.proposed = nil }
            logger.notice("the settings are in force", metadata: ["version": "\(version)"])
        case .settings(let version, let names):
            logger.warning(
                """
                \(Wording.count(Int(names), "published name")) would disappear with the new \
                settings; they wait for approval: see pipamctl plan show, then run pipamctl plan \
                apply
                """, metadata: ["version": "\(version)"])
        case .refused(let refusal): logger.error("the settings were refused: \(refusal)")
        default: break
        }
    }
}

extension ConfigurationFile.Loaded {
    /// All hosts have the same settings file.
    fileprivate var isShared: Bool { sharedPath != nil }

    /// Why the shared file is not in force; `nil` if it is, or if there is none.
    fileprivate var sharedProblem: String? {
        shared?.problem.map { "\(shared?.file.path ?? ""): \($0)" }
    }
}

extension Problem {
    /// The file that counts has a change that is neither in force nor waiting for approval.
    static func settingsNotInForce(path: String, reason: String) -> Problem {
        Problem(
            .settingsNotInForce, .agent, "a change in \(path) is not in force: \(reason)",
            remedies: [
                Remedy("see `pipamctl config diff`", "take that change out of \(path)"),
                "if you want it, run `pipamctl config apply`",
            ])
    }

    /// A file at another site has what counts only in home's.
    static func settingsOfHome(_ unused: [String], in path: String, home: String) -> Problem {
        Problem(
            .settingsNotInForce, .agent,
            """
            \(path) has what counts only in the settings of \(home): \
            \(unused.joined(separator: ", "))
            """,
            remedies: ["move that to the file at \(home), or take it out"])
    }
}
