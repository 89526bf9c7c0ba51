import AgentStatus
import ServiceLifecycle
import Threads

/// Notifies systemd that the agent is ready, once it answers DNS, with or without a quorum. Later
/// it reports that the agent is alive, and its status in one line.
struct ReadinessService: Service {
    /// The time between two reports without a watchdog.
    private static let usualInterval = Duration.seconds(10)

    let manager: ServiceManager
    let parts: PartStatus
    /// The liveness check before each watchdog ping: it blocks while a main part of the agent
    /// hangs.
    let turn: @Sendable () async -> Void
    /// The agent's status in one line.
    let statusLine: @Sendable () async -> String
    /// How long to wait for a name server that cannot listen, for example because its port is
    /// taken. The other parts work without it, so systemd must not stop the agent for that.
    var timeout = Duration.seconds(20)

    func run() async {
        await cancelWhenGracefulShutdown {
            await waitForNameServer()
            guard !Task.isCancelled else { return }
            var reported = await statusLine()
            manager.notify("READY=1", "STATUS=\(reported)")
            // Twice within the watchdog's time, as sd_watchdog_enabled(3) recommends.
            let interval = manager.watchdogInterval.map { $0 / 2 } ?? Self.usualInterval
            while !Task.isCancelled {
                // If a part hangs, this does not return, and systemd ends the process.
                await turn()
                manager.notify("WATCHDOG=1")
                let now = await statusLine()
                if now != reported { manager.notify("STATUS=\(now)") }
                reported = now
                await Task.pause(untilBeat: min(interval, Self.usualInterval))
            }
        }
        manager.notify("STOPPING=1")
    }

    private func waitForNameServer() async {
        let deadline = ContinuousClock.now + timeout
        while !Task.isCancelled, .now < deadline,
            let nameserver = parts.current.nameserver, nameserver.endpoints.isEmpty,
            !nameserver.hasYielded
        {
            await parts.changed.wait(until: deadline)
        }
    }
}
