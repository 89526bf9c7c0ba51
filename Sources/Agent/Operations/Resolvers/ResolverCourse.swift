import ClusterState
import Control
import Inventory
import Monitor
import Problems
import ResolverSetup

/// What the leader remembers of its checks of one resolver. Times are seconds since 1970.
struct ResolverCourse: Sendable {
    private static let intervalSeconds: UInt64 = 300
    /// The shorter interval after a failed check, to confirm the failure or its end soon.
    private static let retrySeconds: UInt64 = 60
    /// How many quick retries a zone gets that has never passed, while the user sets up forwarding.
    private static let firstRetries = 5

    private var windows: [DomainName: CheckWindow] = [:]
    private var checkedSeconds: UInt64?
    /// The forward zones that existed at the last check.
    private var zones: Set<DomainName> = []

    /// The zones that passed the last check.
    var passed: Set<DomainName> { Set(windows.filter(\.value.hasPassed).keys) }

    func isDue(_ resolver: WatchedResolver, zones: Set<DomainName>, atSeconds now: UInt64) -> Bool {
        guard let checkedSeconds, checkedSeconds <= now, zones == self.zones else { return true }
        let isUnsettled = windows.contains { zone, window in
            !window.hasPassed
                && (resolver.zones.contains(zone) || window.steps.count <= Self.firstRetries)
        }
        return now - checkedSeconds >= (isUnsettled ? Self.retrySeconds : Self.intervalSeconds)
    }

    mutating func record(
        _ steps: [ResolverCheck.Step], zones: Set<DomainName>, atSeconds now: UInt64
    ) {
        let former = windows
        windows = [:]
        checkedSeconds = now
        self.zones = zones
        for step in steps {
            guard let zone = step.zone.flatMap({ DomainName($0) }) else { continue }
            windows[zone, default: former[zone] ?? CheckWindow()].record(step)
        }
    }

    func status(of resolver: WatchedResolver) -> ResolverStatus {
        let zones = windows.sorted { $0.key < $1.key }.map { zone, window in
            let failure: ResolverZone.State =
                resolver.zones.contains(zone) ? .failing : .notForwarded
            return ResolverZone(
                name: "\(zone)", state: window.hasPassed ? .answers : failure,
                message: (window.alarm ?? window.steps.last)?.message)
        }
        return .init(address: resolver.server.shortText, checkedAt: checkedSeconds, zones: zones)
    }

    /// A notice for each cause, with all zones that fail for it.
    func problems(of resolver: WatchedResolver, mutes: Mutes) -> [Problem] {
        let address = resolver.server.shortText
        let alarms = resolver.zones.sorted().compactMap { zone in
            windows[zone]?.alarm.map { (zone: zone.undotted, step: $0) }
        }
        let causes = Dictionary(grouping: alarms, by: \.step.state).values.flatMap { alike in
            mutes.split(alike, .resolverFailing) { ["\(address) \($0.zone)"] }
        }
        return causes.map { alike -> Problem in
            let step = alike[0].step
            return .resolverFailing(
                address, zones: alike.map(\.zone), cause: step.message ?? "",
                remedies: step.remedies)
        }.sorted()
    }
}
