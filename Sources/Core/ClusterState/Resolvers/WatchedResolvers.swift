package import Inventory
import Zones

/// A resolver that the leader checks.
package struct WatchedResolver: Hashable, Sendable {
    package let endpoint: Endpoint
    /// The zones that the resolver is expected to resolve: those that once passed a check, and
    /// those that their guests have moved to.
    package fileprivate(set) var zones: Set<DomainName>

    package init(_ endpoint: Endpoint, zones: Set<DomainName> = []) {
        self.endpoint = endpoint
        self.zones = zones
    }
}

/// The resolvers that the operator wants to have checked.
package struct WatchedResolvers: Equatable, Sendable {
    /// The most resolvers.
    package static let limit = 8

    /// Sorted by address and port.
    package internal(set) var all: [WatchedResolver] = []
    /// Whether the operator has dismissed the reminder to connect a resolver.
    package internal(set) var isReminderDismissed = false

    /// The resolver at an endpoint; `nil` if it is not watched.
    package subscript(endpoint: Endpoint) -> WatchedResolver? {
        all.first { $0.endpoint == endpoint }
    }

    mutating func apply(_ edit: ResolverEdit) {
        switch edit {
        case .watch(let resolver):
            guard self[resolver.endpoint] == nil else { return }
            all.append(resolver)
            all.sort {
                ($0.endpoint.address, $0.endpoint.port) < ($1.endpoint.address, $1.endpoint.port)
            }
        case .unwatch(let resolver): all.removeAll { $0.endpoint == resolver.endpoint }
        case .dismissStep(let isDismissed): isReminderDismissed = isDismissed
        }
    }

    /// Adds the zones that have passed a check, and forgets those that no longer exist.
    mutating func record(_ passed: WatchedResolver, among zones: ZoneSet) {
        guard let index = all.firstIndex(where: { $0.endpoint == passed.endpoint }) else { return }
        all[index].zones = all[index].zones.union(passed.zones).filter { zones.zones[$0] != nil }
    }

    /// When a guest moves to another domain, adds the new zone to every resolver that was expected
    /// to resolve the old one.
    mutating func trackDomainChange(
        _ former: GuestEntry?, to entry: GuestEntry, under naming: NamingPolicy
    ) {
        guard !all.isEmpty, let former else { return }
        let before = Set(former.nameStamps.keys.compactMap(\.parent))
        let after = Set(entry.nameStamps.keys.compactMap(\.parent))
        let left = before.subtracting(after).flatMap(\.selfAndAncestors)
        let entered = after.subtracting(before).compactMap(naming.zone)
        for index in all.indices where !all[index].zones.isDisjoint(with: left) {
            all[index].zones.formUnion(entered)
        }
    }

    /// Adds to a restored backup what the cluster had before, as far as there is room.
    mutating func merge(_ current: WatchedResolvers) {
        for resolver in current.all where all.count < Self.limit { apply(.watch(resolver)) }
        isReminderDismissed = isReminderDismissed || current.isReminderDismissed
    }
}
