import AgentStatus
import Inventory

/// Caches the routers in this host's kernel tables. A flood of advertisements can make a read take
/// seconds, so the longer one takes, the longer its result is cached.
struct KernelRouterCache {
    /// The pause after a reading, as a multiple of the time that it took.
    private static let cacheTimeFactor = 50

    private var last: (routers: [IPAddress], until: ContinuousClock.Instant)?

    mutating func current() -> [IPAddress] {
        let start = ContinuousClock.now
        if let last, start < last.until { return last.routers }
        let routers = KernelRoutes.routers()
        last = (routers, start + (.now - start) * Self.cacheTimeFactor)
        return routers
    }
}
