import ClusterState
import Inventory

/// Schedules this host's ARP checks of suspected duplicate addresses. It has no clock or I/O.
struct DuplicateSchedule: Sendable {
    /// The last ARP check of an address: who was queried, who answered, when, and the next backoff.
    private struct LastCheck {
        let claimants: [PossibleDuplicateIP.Claimant]
        let responders: [MACAddress]
        let seconds: UInt64
        var backoffSeconds: UInt64
    }

    /// The most addresses checked in one round of ARP requests.
    static let roundLimit = 32
    /// The bounds of the backoff after a check that found no duplicate. It starts short, since a
    /// guest may be booting, and grows fourfold.
    private static let backoffSeconds: ClosedRange<UInt64> = 10...21_600
    /// How soon a confirmed duplicate is rechecked by a host that found it, and by any other host.
    private static let recheckSeconds: (finder: UInt64, others: UInt64) = (300, 540)

    private var duplicates: [PossibleDuplicateIP] = []
    private var lastChecks: [ScopedAddress: LastCheck] = [:]

    /// Replaces the possible duplicates, and forgets the last checks of those that are none any
    /// more.
    mutating func update(_ duplicates: [PossibleDuplicateIP]) {
        let addresses = Set(duplicates.map(\.address))
        self.duplicates = duplicates
        lastChecks = lastChecks.filter { addresses.contains($0.key) }
    }

    /// Resets the backoff for an address if a MAC address that missed its last check is seen again.
    mutating func resetBackoff(_ mac: MACAddress, lastMessageAt address: ScopedAddress) {
        guard let last = lastChecks[address], !last.responders.contains(mac),
            last.claimants.contains(where: { $0.mac == mac })
        else { return }
        lastChecks[address]?.backoffSeconds = Self.backoffSeconds.lowerBound
    }

    /// The possible duplicates for the next round, those that have waited longest first.
    func due(atSeconds now: UInt64) -> [PossibleDuplicateIP] {
        let rank = { (duplicate: PossibleDuplicateIP) in
            (lastChecks[duplicate.address]?.seconds ?? 0, duplicate.address)
        }
        let all = duplicates.filter { isDue($0, now) }.sorted { rank($0) < rank($1) }
        return Array(all.prefix(Self.roundLimit))
    }

    private func isDue(_ duplicate: PossibleDuplicateIP, _ now: UInt64) -> Bool {
        let last = lastChecks[duplicate.address]
        let conflicts = duplicate.conflicts
        let isChanged = last?.claimants != duplicate.claimants
        let asked = last?.seconds ?? 0
        // After the clock was turned back, this wraps around to a long time.
        let waited = now &- asked
        guard let confirmed = conflicts.filter(\.isConfirmed).map(\.seconds).min() else {
            let isScanned = conflicts.contains { $0.seconds >= asked }
            let pause = isScanned ? Self.backoffSeconds.lowerBound : last?.backoffSeconds ?? 0
            return isChanged || waited >= pause
        }
        // A host that has not found it may be on another wire, and would end a true notice.
        let age = min(waited, now - min(now, confirmed))
        return duplicate.askers.count == 1 || (last?.responders.count ?? 0) > 1
            ? isChanged || age >= Self.recheckSeconds.finder : age >= Self.recheckSeconds.others
    }

    /// Records who answered an ARP check, and lengthens the backoff if nothing changed and no
    /// conflict is confirmed.
    mutating func recordOutcome(
        _ answers: Set<Device.Key>, about duplicate: PossibleDuplicateIP, atSeconds now: UInt64
    ) {
        let present = duplicate.activeClaimants(answers).map(\.mac)
        var pause = Self.backoffSeconds.lowerBound
        if let last = lastChecks[duplicate.address], last.claimants == duplicate.claimants,
            last.responders == present, !duplicate.conflicts.contains(where: \.isConfirmed)
        {
            pause = min(4 * last.backoffSeconds, Self.backoffSeconds.upperBound)
        }
        lastChecks[duplicate.address] = LastCheck(
            claimants: duplicate.claimants, responders: present, seconds: now, backoffSeconds: pause
        )
    }
}
