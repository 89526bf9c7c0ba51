import Inventory
import Records
import Signing
import Synchronization
import Zones

/// The signer of one zone, with the version that it was made for. The state store runs it, so that
/// the zone's records are not copied.
final class CachedZoneSigner: Sendable {
    /// The version of policy and keys that the signer was made with.
    let version: UInt64
    private let signer: Mutex<ZoneSigner>
    private let nextRound: Mutex<UInt64>

    init(_ signer: consuming ZoneSigner, version: UInt64, round: UInt64) {
        self.signer = Mutex(signer)
        self.version = version
        nextRound = Mutex(round)
    }

    /// The number of signed batches that the zone must have had for this cached signer to be valid.
    var round: UInt64 { nextRound.withLock { $0 } }

    /// Increments `round`. Call it once the signer's publication was applied.
    func advance() {
        nextRound.withLock { $0 += 1 }
    }

    /// Signs the zone's next batch of changed or expiring record sets; `nil` if nothing is due.
    func publication(
        of apex: DomainName, in zones: ZoneSet, atSeconds seconds: UInt64
    ) -> Result<ZonePublication?, SigningError> {
        guard let zone = zones.zones[apex], let signed = zones.signed[apex] else {
            return .success(nil)
        }
        let content = ZoneSigner.Content(
            plain: { zone.set($0) }, published: { signed.sets[$0] })
        // Below level 8, members may have either serial for the zone. All accept a later one.
        let serial = (zones.serials[apex] ?? zone.serial).next(atSeconds: seconds)
        return signer.withLock { signer in
            do throws(SigningError) {
                return .success(
                    try signer.publication(
                        of: signed.open, in: content, round: signed.round, serial: serial,
                        isServed: signed.isServed, atSeconds: seconds))
            } catch {
                return .failure(error)
            }
        }
    }

    /// When something has to be signed next even without a change, in seconds since 1970.
    var nextDueSeconds: UInt64 { signer.withLock { $0.nextDueSeconds } }

    /// When the first signature expires, in seconds since 1970; `nil` without signatures.
    var firstExpirySeconds: UInt64? { signer.withLock { $0.firstExpirySeconds } }

    /// The facts about the signed zone that decide the timing of key rollovers.
    var facts: ZoneFacts { signer.withLock { $0.facts } }
}
