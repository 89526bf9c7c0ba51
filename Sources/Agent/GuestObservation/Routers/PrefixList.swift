import HostNetwork
import Inventory

/// The IPv6 prefixes of one link, and which of them have ended. It has no clock.
///
///     expired <── valid time over ── preferred ── preferred time 0 ──> deprecated ──> withdrawn
///        └── left out, or past its time ─┴─ and there is a successor ──> ended <──┴───────┘
///
/// A successor is a prefix of the same kind and with the same A flag, which a default router
/// advertises as preferred. Any prefix that is advertised so is back.
struct PrefixList: Sendable {
    private typealias Instant = ContinuousClock.Instant

    private struct Entry {
        var advertised: LinkPrefix
        var preferredUntil: Instant
        var validUntil: Instant
        /// When it was first and last heard as preferred; `nil` if it is not, or comes from the
        /// state.
        var heard: ClosedRange<Instant>?
        var isFromDefaultRouter = false
        /// Whether guests make addresses in it; `nil` if it comes from the state.
        var isAutonomous: Bool?
        /// Whether its router advertises it along with other prefixes of the same kind. Some
        /// routers send each prefix separately.
        var isAdvertisedWithOthers = false
        /// Since when its router has advertised a replacement without this prefix.
        var omittedSince: Instant?
        /// How often in a row it was back soon after it had been left out.
        var reappearances = 0

        var kind: AddressKind { AddressKind(of: advertised.prefix.network) }

        /// Whether it can take another's place. A prefix without the A flag makes no addresses, and
        /// one with it replaces none from DHCPv6.
        func mayReplace(_ other: Entry) -> Bool {
            kind == other.kind && advertised.prefix != other.advertised.prefix
                && (other.isAutonomous ?? isAutonomous) == isAutonomous
        }

        /// The valid lifetime to assume if the prefix had been advertised just now.
        var fullValidLifetime: Duration {
            advertised.validSeconds.map { .seconds($0) }
                ?? (advertised.status == .preferred ? defaultValidLifetime : minimumValidLifetime)
        }

        /// Applies an advertised valid lifetime with the two-hour rule (RFC 4862 section 5.5.3).
        mutating func applyValidLifetime(validSeconds: UInt32, isNewStatus: Bool, at now: Instant) {
            validUntil = max(
                now + .seconds(validSeconds), min(validUntil, now + minimumValidLifetime))
            let left = UInt32(clamping: (validUntil - now).components.seconds)
            advertised.validSeconds = max(left, isNewStatus ? 0 : advertised.validSeconds ?? 0)
        }
    }

    /// The most prefixes of a link.
    static let limit = 16
    /// How often a prefix may reappear and count as new. Beyond that, it is assumed to alternate
    /// with another.
    private static let reappearanceLimit = 2
    /// How long a router must omit a prefix from its advertisements before the prefix ends.
    private static let omissionTimeout = Duration.seconds(10)
    /// Advertisements that were sent together arrive within this time.
    private static let burstWindow = Duration.seconds(3)
    /// No advertisement shortens a valid time below this (RFC 4862 section 5.5.3).
    private static let minimumValidLifetime = Duration.seconds(7_200)
    /// The valid lifetime assumed for a prefix stored without one (RFC 4861 section 6.2.1).
    private static let defaultValidLifetime = Duration.seconds(30 * 86_400)
    /// The silence after which a prefix is stale: twice the longest interval between advertisements
    /// (RFC 4861 section 6.2.1).
    private static let staleTimeout = Duration.seconds(3_600)

    /// The link's prefixes, in the order in which they appeared.
    private var entries: [Entry] = []
    /// Guests' static addresses. Their prefixes are kept even after they end, to warn about them.
    var staticAddresses: [IPAddress] = []

    /// Begins with the prefixes that the state has. Their deadlines are not stored, since each
    /// advertisement changes them.
    init(_ stored: [LinkPrefix] = [], at now: ContinuousClock.Instant) {
        mergeStored(stored, at: now)
    }

    /// Adds the stored prefixes that it lacks, as far as there is room, the ended ones last.
    mutating func mergeStored(_ stored: [LinkPrefix], at now: ContinuousClock.Instant) {
        let new = stored.filter { !entries.map(\.advertised.prefix).contains($0.prefix) }
        let kept = new.sorted { $0.status.rawValue < $1.status.rawValue }.prefix(
            Self.limit - entries.count)
        entries =
            new.filter(kept.contains).map { known in
                var entry = Entry(
                    advertised: known,
                    preferredUntil: known.status == .preferred ? now + Self.staleTimeout : now,
                    validUntil: now)
                if !known.status.hasRunOut { entry.validUntil += entry.fullValidLifetime }
                return entry
            } + entries
    }

    /// Gives each valid prefix its whole valid time again.
    mutating func restartLifetimes(at now: ContinuousClock.Instant) {
        for (index, entry) in entries.enumerated() where entry.advertised.status.isValid {
            entries[index].validUntil = max(entry.validUntil, now + entry.fullValidLifetime)
        }
    }

    var prefixes: [LinkPrefix] { entries.map(\.advertised).sorted { $0.prefix < $1.prefix } }

    mutating func record(_ advertisement: RouterAdvertisement, at now: ContinuousClock.Instant) {
        for prefix in advertisement.prefixes where !isOverruled(prefix, in: advertisement) {
            let index = findOrAddEntry(of: prefix, from: advertisement.router, now)
            var entry = entries[index]
            if prefix.preferredSeconds > 0 {
                let isBack = entry.advertised.status != .preferred
                if isBack {
                    let wasJustHeard = entry.heard.map { now < $0.upperBound + Self.staleTimeout }
                    entry.reappearances = wasJustHeard == true ? entry.reappearances + 1 : 0
                }
                let first =
                    isBack && entry.reappearances <= Self.reappearanceLimit
                    ? nil : entry.heard?.lowerBound
                entry.advertised.status = .preferred
                entry.heard = (first ?? now)...now
            } else if entry.advertised.status == .preferred
                || now >= entry.validUntil && prefix.validSeconds > 0
            {
                entry.advertised.status = .deprecated
                entry.heard = nil
            }
            entry.applyValidLifetime(
                validSeconds: prefix.validSeconds,
                isNewStatus: entry.advertised.status != entries[index].advertised.status, at: now)
            entry.preferredUntil = now + .seconds(prefix.preferredSeconds)
            entry.advertised.router = advertisement.router
            entry.isFromDefaultRouter = advertisement.isDefault
            entry.isAutonomous = prefix.isAutonomous
            entry.omittedSince = nil
            entries[index] = entry
        }
        let burst = entries.indices.filter {
            entries[$0].advertised.router == advertisement.router
                && entries[$0].heard.map { now < $0.upperBound + Self.burstWindow } == true
        }
        for index in burst where burst.count(where: { entries[$0].kind == entries[index].kind }) > 1
        {
            entries[index].isAdvertisedWithOthers = true
        }
    }

    /// Whether an option lacks the A flag, and another option or router gives the prefix with it.
    /// Guests' addresses follow only the times of that one (RFC 4862 section 5.5.3).
    private func isOverruled(
        _ prefix: RouterAdvertisement.Prefix, in advertisement: RouterAdvertisement
    ) -> Bool {
        guard !prefix.isAutonomous else { return false }
        return advertisement.prefixes.contains { $0.network == prefix.network && $0.isAutonomous }
            || entries.contains {
                $0.advertised.prefix == prefix.network && $0.isAutonomous == true
                    && $0.advertised.status.isValid && $0.advertised.router != advertisement.router
            }
    }

    /// Ends the prefixes that are replaced or have run out. Call it after advertisements, and every
    /// few seconds.
    mutating func expirePrefixes(at now: ContinuousClock.Instant) {
        for (index, entry) in entries.enumerated() where entry.advertised.status != .ended {
            let successors = entries.filter {
                $0.mayReplace(entry) && $0.isFromDefaultRouter
                    && $0.advertised.status == .preferred && now < $0.preferredUntil
            }
            let omittedSince =
                successors.contains { Self.isOmitted(entry, for: $0) }
                ? entry.omittedSince ?? now : nil
            let isOutlived =
                now >= entry.preferredUntil
                && successors.compactMap(\.heard).contains {
                    $0.upperBound + Self.omissionTimeout >= entry.preferredUntil
                }
            entries[index].omittedSince = omittedSince
            if isOutlived || now >= (omittedSince ?? now) + Self.omissionTimeout {
                entries[index].advertised.status = .ended
            } else if entry.advertised.status.isValid, now >= entry.validUntil {
                entries[index].advertised.status =
                    entry.advertised.status == .preferred ? .expired : .withdrawn
            }
        }
    }

    /// Whether the entry's router has stopped advertising it, and advertises `successor` instead.
    private static func isOmitted(_ entry: Entry, for successor: Entry) -> Bool {
        guard successor.advertised.router == entry.advertised.router, let new = successor.heard
        else {
            return false
        }
        guard let last = entry.heard?.upperBound else { return true }
        return new.upperBound > last + burstWindow
            && (entry.isAdvertisedWithOthers || new.lowerBound >= last)
    }

    private mutating func findOrAddEntry(
        of prefix: RouterAdvertisement.Prefix, from router: IPAddress, _ now: Instant
    ) -> Int {
        let network = prefix.network
        if let index = entries.firstIndex(where: { $0.advertised.prefix == network }) {
            return index
        }
        if entries.count >= Self.limit {
            entries.remove(at: indexToEvict(now))
        }
        let known = LinkPrefix(network, router: router, status: .preferred)
        // Guests may have addresses in a deprecated prefix from before anybody listened.
        let validUntil = prefix.preferredSeconds == 0 ? now + Self.minimumValidLifetime : now
        entries.append(Entry(advertised: known, preferredUntil: now, validUntil: validUntil))
        return entries.count - 1
    }

    /// The index of the entry to evict from a full list, preferably an old one that is no longer
    /// valid. In a flood of new prefixes none is stale, and the newest is evicted.
    private func indexToEvict(_ now: Instant) -> Int {
        let free = entries.indices.filter {
            !staticAddresses.contains(where: entries[$0].advertised.prefix.contains)
        }
        let stale = free.filter {
            now > (entries[$0].heard?.upperBound ?? entries[$0].preferredUntil) + Self.staleTimeout
        }
        let isEnded = { (index: Int) in !entries[index].advertised.status.isValid }
        return stale.first(where: isEnded) ?? free.dropFirst(Self.limit / 4).first(where: isEnded)
            ?? stale.last ?? entries.count - 1
    }
}
