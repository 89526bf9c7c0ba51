import HostNetwork
import Inventory

/// The IPv6 prefixes of one link, and which of them have ended. It has no clock.
///
///     preferred ── preferred time 0 ──> deprecated ── valid time over ──> ended
///         └── left out, or past its time ──┴── and there is a successor ────^
///
/// A successor is a prefix of the same kind that a default router advertises as preferred. Any
/// prefix that is advertised so is back. Silence ends none.
struct PrefixList: Sendable {
    private typealias Instant = ContinuousClock.Instant

    private struct Entry {
        var known: LinkPrefix
        var preferredUntil: Instant
        var validUntil: Instant
        /// When it was first and last heard as preferred; `nil` if it is not, or comes from the
        /// state.
        var heard: ClosedRange<Instant>?
        var isFromDefaultRouter = false
        /// Its router sends it together with others of its kind. Some send each prefix apart.
        var hasCompany = false
        var leftOutSince: Instant?
        /// How often in a row it was back soon after it had been left out.
        var returns = 0

        var kind: AddressKind { AddressKind(of: known.prefix.network) }
    }

    /// The most prefixes of a link.
    static let limit = 16
    /// A prefix that returns more often takes turns with another, and is not new.
    private static let returnLimit = 2
    /// How long a router has to leave a prefix out.
    private static let omissionLength = Duration.seconds(10)
    /// Advertisements that were sent together arrive within this time.
    private static let burstLength = Duration.seconds(3)
    /// Guests keep a deprecated address at least so long (RFC 4862 section 5.5.3).
    private static let shortestValidTime = Duration.seconds(7_200)
    /// Twice the longest pause between advertisements (RFC 4861 section 6.2.1).
    private static let staleLength = Duration.seconds(3_600)

    /// In the order in which they appeared.
    private var entries: [Entry] = []
    /// Configured and set addresses, whose ended prefixes are remembered for the notice about them.
    var fixedAddresses: [IPAddress] = []

    /// Begins with the prefixes that the state has. Their times are not stored, since each
    /// advertisement changes them.
    init(_ stored: [LinkPrefix] = [], at now: ContinuousClock.Instant) {
        adopt(stored, at: now)
    }

    /// Adds the stored prefixes that it lacks, as far as there is room, the ended ones last.
    mutating func adopt(_ stored: [LinkPrefix], at now: ContinuousClock.Instant) {
        let new = stored.filter { !entries.map(\.known.prefix).contains($0.prefix) }
        let kept = new.sorted { $0.status.rawValue < $1.status.rawValue }.prefix(
            Self.limit - entries.count)
        entries =
            new.filter(kept.contains).map {
                Entry(
                    known: $0,
                    preferredUntil: $0.status == .preferred ? now + Self.staleLength : now,
                    validUntil: now + Self.shortestValidTime)
            } + entries
    }

    var prefixes: [LinkPrefix] { entries.map(\.known).sorted { $0.prefix < $1.prefix } }

    mutating func record(_ advertisement: RouterAdvertisement, at now: ContinuousClock.Instant) {
        for prefix in advertisement.prefixes {
            let index = place(of: prefix.network, from: advertisement.router, now)
            var entry = entries[index]
            let valid = now + .seconds(prefix.validSeconds)
            if prefix.preferredSeconds > 0 {
                let isBack = entry.known.status != .preferred
                if isBack {
                    let wasJustHeard = entry.heard.map { now < $0.upperBound + Self.staleLength }
                    entry.returns = wasJustHeard == true ? entry.returns + 1 : 0
                }
                let first =
                    isBack && entry.returns <= Self.returnLimit ? nil : entry.heard?.lowerBound
                (entry.known.status, entry.heard) = (.preferred, (first ?? now)...now)
            } else if entry.known.status == .preferred || now >= entry.validUntil && valid > now {
                (entry.known.status, entry.heard) = (.deprecated, nil)
                entry.validUntil = now + Self.shortestValidTime
            }
            entry.validUntil = max(entry.validUntil, valid)
            entry.preferredUntil = now + .seconds(prefix.preferredSeconds)
            (entry.known.router, entry.isFromDefaultRouter) = (
                advertisement.router, advertisement.isDefault
            )
            entry.leftOutSince = nil
            entries[index] = entry
        }
        let burst = entries.indices.filter {
            entries[$0].known.router == advertisement.router
                && entries[$0].heard.map { now < $0.upperBound + Self.burstLength } == true
        }
        for index in burst where burst.count(where: { entries[$0].kind == entries[index].kind }) > 1
        {
            entries[index].hasCompany = true
        }
    }

    /// Ends the prefixes that are replaced or have run out. Call it after advertisements, and every
    /// few seconds.
    mutating func review(at now: ContinuousClock.Instant) {
        for (index, entry) in entries.enumerated() where entry.known.status != .ended {
            let successors = entries.filter {
                $0.kind == entry.kind && $0.known.prefix != entry.known.prefix
                    && $0.isFromDefaultRouter
                    && $0.known.status == .preferred && now < $0.preferredUntil
            }
            let leftOutSince =
                successors.contains { Self.isLeftOut(entry, for: $0) }
                ? entry.leftOutSince ?? now : nil
            let isOutlived =
                now >= entry.preferredUntil
                && successors.compactMap(\.heard).contains {
                    $0.upperBound + Self.omissionLength >= entry.preferredUntil
                }
            let hasRunOut = entry.known.status == .deprecated && now >= entry.validUntil
            entries[index].leftOutSince = leftOutSince
            if isOutlived || hasRunOut || now >= (leftOutSince ?? now) + Self.omissionLength {
                entries[index].known.status = .ended
            }
        }
    }

    private static func isLeftOut(_ entry: Entry, for successor: Entry) -> Bool {
        guard successor.known.router == entry.known.router, let new = successor.heard else {
            return false
        }
        guard let last = entry.heard?.upperBound else { return true }
        return new.upperBound > last + burstLength && (entry.hasCompany || new.lowerBound >= last)
    }

    /// Finds or makes the entry of a prefix.
    private mutating func place(of prefix: CIDR, from router: IPAddress, _ now: Instant) -> Int {
        if let index = entries.firstIndex(where: { $0.known.prefix == prefix }) { return index }
        if entries.count >= Self.limit {
            entries.remove(at: leastNeeded(now))
        }
        let known = LinkPrefix(prefix, router: router, status: .preferred)
        entries.append(Entry(known: known, preferredUntil: now, validUntil: now))
        return entries.count - 1
    }

    /// The entry that makes room: the oldest stale one. In a flood there is none, and the latest
    /// go.
    private func leastNeeded(_ now: Instant) -> Int {
        let free = entries.indices.filter {
            !fixedAddresses.contains(where: entries[$0].known.prefix.contains)
        }
        let stale = free.filter {
            now > (entries[$0].heard?.upperBound ?? entries[$0].preferredUntil) + Self.staleLength
        }
        let isEnded = { (index: Int) in entries[index].known.status == .ended }
        return stale.first(where: isEnded) ?? free.dropFirst(Self.limit / 4).first(where: isEnded)
            ?? stale.last ?? entries.count - 1
    }
}
