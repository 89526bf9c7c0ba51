import HostNetwork
import Inventory
import Threads

/// The IPv6 prefixes on the links of this host, as the cluster should know them. It has no clock.
struct HostPrefixes: Sendable {
    /// The advertisements on each link, in the order of arrival.
    typealias Advertisements = [LinkPrefix.Link: [RouterAdvertisement]]

    private static let linkLimit = 256
    /// The most changes reported in a burst before rate limiting begins.
    private static let reportBurstLimit = 10

    private var lists: [LinkPrefix.Link: PrefixList]
    private var budget: ReportBudget
    /// The statically configured IPv6 addresses of this host's guests.
    var staticAddresses: [IPAddress] = []
    /// The prefixes to report to the cluster, keyed by link. Changes to them are rate-limited.
    private(set) var reported: [LinkPrefix.Link: [LinkPrefix]]

    init(_ stored: [LinkPrefix.Link: [LinkPrefix]], at now: ContinuousClock.Instant) {
        reported = stored
        lists = stored.mapValues { PrefixList($0, at: now) }
        budget = ReportBudget(burst: Self.reportBurstLimit, at: now)
    }

    /// Follows the prefixes that a restore has added to the state.
    mutating func mergeStored(
        _ stored: [LinkPrefix.Link: [LinkPrefix]], at now: ContinuousClock.Instant
    ) {
        for (link, prefixes) in stored
        where prefixes != reported[link] && (lists[link] != nil || lists.count < Self.linkLimit) {
            lists[link, default: PrefixList(at: now)].mergeStored(prefixes, at: now)
        }
    }

    /// Restarts the prefixes' valid lifetimes on links where the host was not listening, since it
    /// may have missed router advertisements there.
    mutating func restartLifetimes(
        outside listened: Set<LinkPrefix.Link>, at now: ContinuousClock.Instant
    ) {
        for link in lists.keys where !listened.contains(link) {
            lists[link]?.restartLifetimes(at: now)
        }
    }

    /// Records advertisements and the passing of time. Returns whether `reported` has changed.
    mutating func record(
        _ heard: Advertisements, on host: HostLinks, at now: ContinuousClock.Instant
    ) -> Bool {
        // A bridge that Proxmox makes for a VLAN is missing until a guest needs it.
        if lists.count >= Self.linkLimit { lists = lists.filter { host[$0.key.bridge] != nil } }
        for (link, advertisements) in heard where lists[link] != nil || lists.count < Self.linkLimit
        {
            lists[link, default: PrefixList(at: now)].staticAddresses = staticAddresses
            for advertisement in advertisements {
                lists[link]?.record(advertisement, at: now)
            }
        }
        for link in lists.keys { lists[link]?.expirePrefixes(at: now) }
        let present = lists.mapValues(\.prefixes).filter { !$0.value.isEmpty }
        // Two routers that take turns with one prefix are no change.
        let facts = { (prefixes: [LinkPrefix]) in
            prefixes.map { [$0.prefix: [$0.status: $0.validSeconds]] }
        }
        guard now >= budget.next, present.mapValues(facts) != reported.mapValues(facts) else {
            return false
        }
        reported = present
        budget.spend(at: now)
        return true
    }
}
