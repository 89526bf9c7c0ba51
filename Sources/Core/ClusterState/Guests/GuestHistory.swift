import Inventory

/// What a guest had and was recently. It is remembered so that the guest loses nothing to a
/// restart, a change of its name or an incomplete report.
struct GuestHistory: Hashable, Sendable {
    /// A lost name's or address's stamp, which the guest regains if it gets that back in time.
    struct RetainedStamp: Hashable, Sendable {
        var stamp: GuestEntry.Stamp
        var untilSeconds: UInt64
    }

    /// The guest's former name in Proxmox, and until when it stays in effect.
    struct FormerName: Hashable, Sendable {
        var text: String
        var untilSeconds: UInt64
    }

    /// How long a guest that was stopped counts as restarting, in seconds. Until then nobody else
    /// gets its name or its address.
    static let restartSeconds: UInt64 = 120
    /// How long a guest keeps its name when it is reported without one, in seconds.
    static let renameSeconds: UInt64 = 60
    /// How long what a guest claimed is remembered, in seconds.
    static let retentionSeconds: UInt64 = 3_600
    /// How long an address that moved is taken for a floating one, in seconds: 30 days.
    static let floatingSeconds: UInt64 = 30 * 86_400
    /// The most names or addresses that each of the collections here remembers.
    static let countLimit = 64
    /// The locks that Proxmox sets while it works on a guest that then runs on as before.
    private static let transientLocks: Set<String> = [
        "backup", "disk", "migrate", "snapshot", "snapshot-delete",
    ]

    /// Until when a guest that was stopped counts as running; `nil` if it runs or the time is over.
    var restartDeadlineSeconds: UInt64?
    /// The name that it had in Proxmox before it was reported without one.
    var formerName: FormerName?
    /// The DNS names that the guest recently lost.
    var lostNames: [DomainName: RetainedStamp] = [:]
    /// The addresses that the guest recently lost from its NICs.
    var lostAddresses: [ScopedAddress: RetainedStamp] = [:]
    /// Addresses that this guest got from another one, which still runs without them, and until
    /// when they count as floating ones. The guest may still have them.
    var floating: [ScopedAddress: UInt64] = [:]
    /// Addresses that it lost, and until when they stay at IPAM servers.
    var keptAtIPAM: [ScopedAddress: UInt64] = [:]
    var ipv4Losses = IPv4Losses()
    /// When it last started, or was renumbered while running. `nil` before level 8.
    var startedSeconds: UInt64?

    /// The next expiry that affects the guest's records, what IPAM servers show, or a notice.
    var nextExpirySeconds: UInt64? {
        [
            restartDeadlineSeconds, formerName?.untilSeconds, keptAtIPAM.values.min(),
            ipv4Losses.last?.untilSeconds,
        ]
        .compactMap(\.self).min()
    }

    /// When the guest stopped; `nil` if it runs, or if that was more than a restart's time ago.
    var stoppedSeconds: UInt64? { restartDeadlineSeconds.map { $0 - min($0, Self.restartSeconds) } }

    var rememberedAddresses: Set<ScopedAddress> { Set(lostAddresses.keys).union(floating.keys) }

    /// Whether the guest has recently lost no IPv6 address other than this one. If it has, a new
    /// address is a new DHCPv6 lease and not a floating address.
    func hasLostNoIPv6(besides address: ScopedAddress) -> Bool {
        !lostAddresses.keys.contains { $0 != address && $0.address.isIPv6 }
    }
}

// MARK: - Changes

extension GuestHistory {
    /// Records how a guest has changed.
    mutating func recordChange(_ guest: Guest, after former: Guest, atSeconds now: UInt64) {
        if guest.runState == .running {
            restartDeadlineSeconds = nil
        } else if former.runState == .running {
            restartDeadlineSeconds = now.adding(Self.restartSeconds)
        }
        if guest.name != nil {
            formerName = nil
        } else if let text = former.name {
            formerName = FormerName(text: text, untilSeconds: now.adding(Self.renameSeconds))
        }
    }

    /// Records the time if the guest has started, or has been renumbered after its start is over.
    mutating func recordStart(of guest: Guest, after former: Guest, atSeconds now: UInt64) {
        guard guest.runState == .running else { return }
        guard former.runState == .running else { return startedSeconds = now }
        let isStarting = now <= (startedSeconds ?? 0).adding(SightingBehindGuest.bootSeconds)
        if !isStarting, guest.isRenumbered(since: former) { startedSeconds = now }
    }

    /// Forgets what has expired. A guest that Proxmox is still working on counts as restarting for
    /// longer.
    ///
    /// - Parameter keepsNames: the lost names stay, however old they are.
    mutating func expire(for guest: Guest, keepsNames: Bool, atSeconds now: UInt64) {
        if let until = restartDeadlineSeconds, until <= now {
            let isTransient = guest.lock.map(Self.transientLocks.contains) ?? false
            restartDeadlineSeconds = isTransient ? now.adding(Self.restartSeconds) : nil
        }
        if let until = formerName?.untilSeconds, until <= now { formerName = nil }
        if !lostNames.isEmpty, !keepsNames {
            lostNames = lostNames.filter { $0.value.untilSeconds > now }
        }
        if !lostAddresses.isEmpty {
            lostAddresses = lostAddresses.filter { $0.value.untilSeconds > now }
        }
        if !floating.isEmpty { floating = floating.filter { $0.value > now } }
        if !keptAtIPAM.isEmpty { keptAtIPAM = keptAtIPAM.filter { $0.value > now } }
        ipv4Losses.expire(atSeconds: now)
    }

    /// Records which addresses the guest lost, and which it has again.
    mutating func recordAddresses(
        _ present: Set<ScopedAddress>, after former: Set<ScopedAddress>, untilSeconds: UInt64
    ) {
        if !keptAtIPAM.isEmpty { keptAtIPAM = keptAtIPAM.filter { !present.contains($0.key) } }
        let lost = former.subtracting(present).filter { !$0.address.isLinkLocal }.sorted()
        for address in lost.prefix(max(0, Self.countLimit - keptAtIPAM.count)) {
            keptAtIPAM[address] = untilSeconds
        }
    }

    /// Shortens every expiry to at most its full duration from `now`, after the clock is set back.
    mutating func turnClockBack(to now: UInt64, graceSeconds: UInt64) {
        restartDeadlineSeconds = restartDeadlineSeconds.map {
            min($0, now.adding(Self.restartSeconds))
        }
        if let until = formerName?.untilSeconds {
            formerName?.untilSeconds = min(until, now.adding(Self.renameSeconds))
        }
        let shortened = { (held: RetainedStamp) in
            RetainedStamp(
                stamp: held.stamp.notLater(than: now),
                untilSeconds: min(held.untilSeconds, now.adding(Self.retentionSeconds)))
        }
        lostNames = lostNames.mapValues(shortened)
        lostAddresses = lostAddresses.mapValues(shortened)
        floating = floating.mapValues { min($0, now.adding(Self.floatingSeconds)) }
        keptAtIPAM = keptAtIPAM.mapValues { min($0, now.adding(graceSeconds)) }
        ipv4Losses.turnClockBack(to: now)
        startedSeconds = startedSeconds.map { min($0, now) }
    }

    /// Marks an address as floating, since it came from another guest that is still running.
    mutating func markFloating(of address: ScopedAddress, atSeconds now: UInt64) {
        floating[address] = now.adding(Self.floatingSeconds)
        guard floating.count > Self.countLimit else { return }
        let oldest = floating.min { ($0.value, $0.key) < ($1.value, $1.key) }
        if let oldest { floating[oldest.key] = nil }
    }

    /// The stamps of what a guest has now: the present ones, remembered ones, or `new`.
    ///
    /// What the guest lost is remembered, unless it got something else of the same kind: then it
    /// has given up the former one.
    static func updatedStamps<Key: Hashable & Comparable>(
        of keys: Set<Key>, before: [Key: GuestEntry.Stamp], past: inout [Key: RetainedStamp],
        new: GuestEntry.Stamp, kind: (Key) -> Int
    ) -> [Key: GuestEntry.Stamp] {
        var stamps: [Key: GuestEntry.Stamp] = [:]
        var gained: Set<Int> = []
        for key in keys {
            let known = before[key] ?? past.removeValue(forKey: key)?.stamp
            stamps[key] = known ?? new
            if known == nil { gained.insert(kind(key)) }
        }
        for (key, stamp) in before where !keys.contains(key) {
            past[key] = RetainedStamp(
                stamp: stamp, untilSeconds: new.seconds.adding(retentionSeconds))
        }
        if !gained.isEmpty { past = past.filter { !gained.contains(kind($0.key)) } }
        if past.count > countLimit {
            let kept = past.sorted { $0.key < $1.key }.prefix(countLimit)
            past = Dictionary(uniqueKeysWithValues: kept.map { ($0.key, $0.value) })
        }
        return stamps
    }
}

extension Guest {
    /// Whether it has its first IPv4 address, or a new one in place of another.
    fileprivate func isRenumbered(since former: Guest) -> Bool {
        let before = Set(former.nicsByIPv4Address.keys)
        let after = Set(nicsByIPv4Address.keys)
        return !after.isSubset(of: before) && (before.isEmpty || !before.isSubset(of: after))
    }
}
