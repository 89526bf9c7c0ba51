import Inventory

/// Proxmox's own proof that a guest comes from another site. A remote migration goes like this:
///
///     source:  lock migrate ──────────────────────────────> stopped ──────> destroyed, if asked
///     target:       lock create ─> none ─> lock migrate ─> running ──> no lock
///
/// The source keeps its lock. Only a failed migration takes it off.
struct Arrival: Hashable, Sendable {
    static let lock = "migrate"
    /// How long a new guest may be without a lock, while Proxmox writes its configuration.
    private static let gapSeconds: UInt64 = 60

    /// Until when a lock for migration shows that the guest comes from elsewhere.
    var newUntilSeconds: UInt64?
    /// Whether the guest has been locked for migration since it was new.
    var isUnderWay = false
    /// The guest that it comes from. It claims nothing while there is one.
    var source: GuestID?

    /// - Parameter former: the guest before the report; `nil` if it is new.
    mutating func follow(_ guest: Guest, after former: Guest?, atSeconds now: UInt64) {
        if former == nil { self = Arrival() }
        if former == nil || former?.lock == "create" && newUntilSeconds != nil {
            newUntilSeconds = now.adding(Self.gapSeconds)
        }
        let isNew = newUntilSeconds.map { now <= $0 } ?? false
        isUnderWay =
            guest.lock == Self.lock
            && (isUnderWay || isNew && guest.node == former?.node ?? guest.node)
        if !isNew || isUnderWay || guest.runState == .running { newUntilSeconds = nil }
    }
}

extension ReplicatedState {
    /// The migrations between sites that are over, and have yet to be followed; sorted.
    package var finishedMigrations: [GuestMove] {
        guestIndex.arrivals.sorted { $0.key < $1.key }.compactMap { id, sourceID in
            guard let target = guests[id], let source = guests[sourceID],
                target.goneAtSeconds == nil, target.guest.lock != Arrival.lock,
                !target.guest.isInTransition,
                source.goneAtSeconds != nil || source.guest.runState == .stopped
            else { return nil }
            return GuestMove(from: sourceID, to: id)
        }
    }

    /// Pairs a guest that was just reported with the other end of its migration, if that is the
    /// only one, or parts them if the migration has failed.
    mutating func matchArrivals(with id: GuestID) {
        guard !sites.others.isEmpty, let entry = guests[id] else { return }
        guard entry.guest.lock == Arrival.lock else {
            return entry.guest.lock == "destroyed" ? () : endArrivals(from: id)
        }
        let locked = guests(resembling: GuestRemains(entry)).filter {
            $0.guest.lock == Arrival.lock && $0.goneAtSeconds == nil && $0.movedTo == nil
        }
        let targets = locked.filter(\.arrival.isUnderWay).map(\.guest.id)
        let sources = locked.filter { !$0.arrival.isUnderWay }.map(\.guest.id)
        let isClear = targets.count == 1 && sources.count == 1 && targets[0].site != sources[0].site
        for target in targets where !isClear || guests[target]?.arrival.source != sources[0] {
            if isClear || !sources.isEmpty { setSource(isClear ? sources[0] : nil, of: target) }
        }
    }

    /// Lets the guests that were to come from this one be guests of their own.
    mutating func endArrivals(from id: GuestID) {
        guard !guestIndex.arrivals.isEmpty else { return }
        for target in guestIndex.arrivals.filter({ $0.value == id }).keys.sorted() {
            setSource(nil, of: target)
        }
    }

    private mutating func setSource(_ source: GuestID?, of id: GuestID) {
        guard var entry = guests[id], entry.arrival.source != source else { return }
        entry.arrival.source = source
        deriveClaims(entry, atSeconds: clockSeconds)
        markPendingForIPAM([id])
    }
}
