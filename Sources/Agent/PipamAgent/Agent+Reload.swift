import AddressAllocation
import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Logging
import Monitor
import Problems
import ServiceLifecycle
import StateStorage
import Threads

/// How the agent reads its configuration again.
extension Agent {
    /// Reloads on SIGHUP, when this host gets access to the cluster, and after a restore.
    var reloadServices: [any Service] {
        let access = ClusterAccessWatch(
            dataDirectory: loaded.configuration.dataDirectory, logger: logger
        ) { await readAgain() }
        return [
            ReloadService(
                path: loaded.path, parts: parts, manager: manager, logger: logger,
                reload: { try await reload(isAskedFor: true) }),
            BackgroundService { await access.run() },
            BackgroundService { await renewOutdatedActivity() },
            BackgroundService { await retryReading() },
        ]
    }

    /// Reloads the configuration after each restore of a backup, so that all providers are compared
    /// again: entries with the lost cluster's ownership marks are now ours. The same follows a
    /// change of this node's site, so that its guests are reported as that site's.
    private func renewOutdatedActivity() async {
        while !Task.isCancelled {
            await activityOutdated.wait(until: .now + .seconds(86_400))
            guard !Task.isCancelled else { return }
            await readAgain()
            // A mistake in the files must not hold the marks back.
            if await isActivityOutdated() { try? await adopt(files.loaded) }
        }
    }

    /// Waits until this host's providers take the marks of a restored backup for ours.
    func awaitRestoredMarks() async {
        let deadline = ContinuousClock.now + .seconds(20)
        try? await stateStore.catchUp()
        while await !usesPresentMarks(), .now < deadline, !Task.isCancelled {
            await Task.pause(for: .milliseconds(50))
        }
    }

    /// Has the activity made again if marks or site have changed while it was being made.
    func checkActivity() async {
        if await isActivityOutdated() { activityOutdated.send() }
    }

    private func isActivityOutdated() async -> Bool {
        await !usesPresentMarks() || observedSite.differs(from: stateStore.site)
    }

    private func usesPresentMarks() async -> Bool {
        addressServers.use(marksOf: await stateStore.read(\.markingCluster))
    }

    private func readAgain() async {
        do {
            try await reload(isAskedFor: false)
        } catch {
            // Nobody asked, so a person may still be writing the file.
            let problem = Problem(.configurationUnusable, .file(files.path), error: error)
            guard stateStore.failures.set([problem], of: .usingConfiguration) else { return }
            logger.error("cannot use the configuration, keeping the old one: \(error)")
        }
    }

    /// Repeats a reload that nobody had asked for, until it succeeds.
    private func retryReading() async {
        while true {
            await Task.pause(untilBeat: .seconds(10))
            guard !Task.isCancelled else { return }
            if stateStore.failures.isFailing(.usingConfiguration) { await readAgain() }
        }
    }

    private func reload(isAskedFor: Bool) async throws {
        await FileCopies.awaitSharedSettings(at: files.loaded.shared?.file.path)
        let new = try ConfigurationFile.load(path: path, environment: environment)
        try await adopt(new, isAskedFor: isAskedFor)
    }

    /// Puts a new configuration into force. Throws, and keeps the old one, if it cannot be used.
    ///
    /// - Parameter isAskedFor: by a person. Otherwise the restart that a change needs may be on its
    ///   way, as it is during `pipamctl setup`.
    func adopt(_ new: ConfigurationFile.Loaded, isAskedFor: Bool = false) async throws {
        try ClusterChangeWatch(cluster: cluster, parts: parts).check()
        _ = try ClusterSettings(new.configuration).resolvedZones()
        Self.log(new, to: logger)
        if cluster.current != nil, loaded.configuration.cluster.role == .full {
            let activity = try await activity(for: new)
            do {
                try await files.replace(with: new)
            } catch {
                // The new activity proposes the settings again.
                logger.warning("cannot pass the settings to the cluster: \(error), trying again")
            }
            show(activity, under: new)
            replacements.continuation.yield(activity)
            await checkActivity()
        } else if loaded.configuration.cluster.role == .full {
            // The settings are proposed once there is a cluster.
            try await files.replace(with: new)
        }
        // The page is turned on and off at once. Its other settings wait for a restart.
        let web = new.configuration.web
        parts.update { $0.page = web == nil ? nil : $0.page ?? web }
        pageSwitched.send()
        reportPendingRestart(for: new.configuration, isAskedFor: isAskedFor)
        parts.set(new.problems, of: .configuration)
        stateStore.failures.clear(.usingConfiguration)
        threshold.level = new.configuration.loggerLevel
        logger.notice("configuration read again", metadata: ["configuration": "\(new.path)"])
    }

    /// Reports the changes of a new configuration that wait for a restart.
    private func reportPendingRestart(for new: Configuration, isAskedFor: Bool) {
        var inUse = loaded.configuration
        inUse.web = parts.current.page
        let keys = new.changesNeedingRestart(since: inUse).joined(separator: ", ")
        guard !keys.isEmpty else { return stateStore.failures.clear(.awaitingRestart) }
        stateStore.failures.set([.restartNeeded(for: keys)], of: .awaitingRestart)
        if isAskedFor {
            stateStore.failures.reportAtOnce(.awaitingRestart)
            logger.warning("\(keys): these change with a restart, ignoring until then")
        } else {
            logger.notice("\(keys): these change with the next restart")
        }
    }

    static func log(_ loaded: ConfigurationFile.Loaded, to logger: Logger) {
        for warning in loaded.warnings {
            if warning.key == "mapping", loaded.awaitsSetup {
                logger.notice("no domain is set yet; run pipamctl setup")
            } else {
                logger.warning("\(warning)")
            }
        }
    }
}

extension Configuration {
    var loggerLevel: Logger.Level { Logger.Level(rawValue: logLevel.rawValue) ?? .info }

    /// The keys and sections that differ, and change only with a restart.
    fileprivate func changesNeedingRestart(since old: Configuration) -> [String] {
        [
            ("[cluster]", cluster == old.cluster),
            ("[nameserver]", nameserver == old.nameserver || servedSettings == old.servedSettings),
            ("[control]", control == old.control), ("[metrics]", metrics == old.metrics),
            ("[smart_proxy]", smartProxy == old.smartProxy), ("[web]", web == old.web),
            ("data_dir", dataDirectory == old.dataDirectory),
            ("history_days", historyDays == old.historyDays),
            ("observer_socket", observerSocket == old.observerSocket),
        ].filter { !$0.1 }.map(\.0)
    }
}

extension ConfigurationFile.Loaded {
    /// The host is as the package leaves it: nobody has written settings for it yet.
    fileprivate var awaitsSetup: Bool {
        configuration.mappings.isEmpty && (shared?.sight == .absent || sourceProblem != nil)
    }

    /// What is wrong with a configuration that can be used.
    var problems: [Problem] {
        let api: Problem? = sourceProblem == nil ? nil : .apiNotConfigured(path: path)
        let unused = (configuration.cluster.role == .full ? unusedProviders : []).map {
            Problem.providerUnused($0.kind, path: $0.warning.path, warning: "\($0.warning)")
        }
        let proxy = smartProxyGap.map { Problem.smartProxyUntrusted(place: $0.place) }
        return ([api] + unused + [proxy]).compactMap(\.self)
    }
}
