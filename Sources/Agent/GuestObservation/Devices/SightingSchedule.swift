import ClusterState
import HostNetwork
import Inventory

/// When a host asks its guests for the sightings behind them. It has no clock.
///
///     a start    ten minutes later, until the guest answers anywhere
///     a new user at once, and again after growing pauses, since the guest may be about to let go
///     a scan     at once, if the scan could not decide
struct SightingSchedule: Sendable {
    private struct Key: Hashable {
        let vmid: VMID
        let sighting: Device.Key

        init(_ sighting: SightingBehindGuest) {
            vmid = sighting.guest.id.vmid
            self.sighting = sighting.device.key
        }
    }

    private struct Entry {
        let cause: SightingBehindGuest.RecheckReason?
        /// `nil` if nothing is left to ask.
        var dueSeconds: UInt64?
        var backoff = ProbeBackoff()
    }

    /// Whether starts and new users are causes; otherwise only scans are.
    private let checksWithoutScan: Bool
    private var sightings: [SightingBehindGuest] = []
    private var entries: [Key: Entry] = [:]

    init(asks: Bool) { self.checksWithoutScan = asks }

    /// When the next check is due; `nil` if none is.
    var nextDueSeconds: UInt64? { entries.values.compactMap(\.dueSeconds).min() }

    /// Takes over the sightings behind this host's guests.
    mutating func update(_ sightings: [SightingBehindGuest]) {
        self.sightings = sightings
        let pairs = sightings.map { sighting in
            let key = Key(sighting)
            let cause = checksWithoutScan ? sighting.recheckReason : nil
            if let known = entries[key], known.cause == cause { return (key, known) }
            let due: UInt64? =
                switch cause {
                case .guestStart(let seconds): seconds + SightingBehindGuest.bootSeconds
                case .usedByOther: 0
                case nil: nil
                }
            return (key, Entry(cause: cause, dueSeconds: due))
        }
        entries = Dictionary(pairs) { $1 }
    }

    /// Makes the sightings due that a scan could not decide.
    mutating func makeDueNow(_ sightings: [SightingBehindGuest]) {
        for sighting in sightings { entries[Key(sighting)]?.dueSeconds = 0 }
    }

    /// The checks to make now.
    func due(atSeconds now: UInt64) -> [SightingCheck] {
        guard (nextDueSeconds ?? .max) <= now else { return [] }
        return SightingCheck.all(among: sightings) { (entries[Key($0)]?.dueSeconds ?? .max) <= now }
    }

    /// Records a check that is over.
    ///
    /// - Parameter isReported: The cluster has its outcome.
    mutating func recordOutcome(_ check: SightingCheck, isReported: Bool, atSeconds now: UInt64) {
        for key in check.sightings.map(Key.init) {
            guard var entry = entries[key] else { continue }
            let repeated = now + UInt64(entry.backoff.next().components.seconds)
            entry.dueSeconds =
                switch entry.cause {
                case .usedByOther: repeated
                case .guestStart(let seconds) where now < seconds + SightingBehindGuest.bootSeconds:
                    seconds + SightingBehindGuest.bootSeconds
                case .guestStart: check.isInconclusive || !isReported ? repeated : nil
                case nil: nil
                }
            entries[key] = entry
        }
    }
}
