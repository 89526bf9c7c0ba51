/// Which guests are published, by the tags and pools that they have in Proxmox. What their notes
/// say does not count.
package struct GuestFilter: Hashable, Sendable {
    /// Why a guest is left out.
    package enum Reason: Hashable, Sendable {
        /// The guest has one of `skippedTags`.
        case skippedTag(String)
        /// The guest is in one of `skippedPools`.
        case skippedPool(String)
        /// The guest has none of `onlyTags`.
        case noWantedTag
        /// The guest is in none of `onlyPools`.
        case noWantedPool
    }

    /// If not empty, only guests with one of these tags are published. In lower case.
    package private(set) var onlyTags: Set<String>
    /// If not empty, only guests in one of these pools are published.
    package private(set) var onlyPools: Set<String>
    /// Guests with one of these tags are left out. In lower case.
    package private(set) var skippedTags: Set<String>
    /// Guests in one of these pools are left out.
    package private(set) var skippedPools: Set<String>

    package init(
        onlyTags: [String] = [], onlyPools: [String] = [], skippedTags: [String] = [],
        skippedPools: [String] = []
    ) {
        self.onlyTags = Set(onlyTags.map(\.asciiLowercased))
        self.onlyPools = Set(onlyPools)
        self.skippedTags = Set(skippedTags.map(\.asciiLowercased))
        self.skippedPools = Set(skippedPools)
    }

    /// No guest is left out.
    package var isEmpty: Bool { self == GuestFilter() }

    /// Why a guest is left out; `nil` if it is not.
    ///
    /// - Parameter isForeign: the guest is at another site than the filter's file. It is then
    ///   wanted only by a tag or pool with its site before it, such as "lab:public".
    package func objection(to guest: Guest, isForeign: Bool = false) -> Reason? {
        guard !isEmpty else { return nil }
        let site = isForeign ? guest.id.site : .lone
        let tags = guest.tags.map(\.asciiLowercased)
        let ownTags = tags.map(site.qualifying)
        let ownPool = guest.pool.map(site.qualifying)
        if let tag = (tags + ownTags).first(where: skippedTags.contains) { return .skippedTag(tag) }
        for case let pool? in [guest.pool, ownPool] where Self.holds(skippedPools, pool) {
            return .skippedPool(pool)
        }
        if !onlyTags.isEmpty, onlyTags.isDisjoint(with: ownTags) { return .noWantedTag }
        let isWanted = onlyPools.isEmpty || ownPool.map { Self.holds(onlyPools, $0) } ?? false
        return isWanted ? nil : .noWantedPool
    }

    /// Whether `pools` contains the Proxmox pool or a parent of it: "infra" covers "infra/web".
    private static func holds(_ pools: Set<String>, _ pool: String) -> Bool {
        pools.contains(pool)
            || pools.contains { pool.utf8.starts(with: Array($0.utf8) + [UInt8(ascii: "/")]) }
    }
}

extension GuestFilter.Reason: CustomStringConvertible {
    /// The reason in words, naming the setting that causes it.
    package var description: String {
        switch self {
        case .skippedTag(let tag): "its tag \(tag) is among skip_tags"
        case .skippedPool(let pool): "its pool \(pool) is among skip_pools"
        case .noWantedTag: "it has none of only_tags"
        case .noWantedPool: "it is in none of only_pools"
        }
    }
}
