import ClusterMessages
import Inventory
package import Records
import Zones

extension ReplicatedState {
    /// A hash of everything that must be equal on every node at one index. Claims and zones are
    /// hashed as they change, the rest at each call, so call it on a copy and not in the state
    /// store.
    ///
    /// Two versions of the program give the same digest only if they encode the same messages, as
    /// they do at one level.
    package var digest: Digest128 {
        var octets = guestsDigest.octets + claimStore.active.digest.octets
        octets += staticIndex.digest(of: zones.statics).octets + claimStore.ended.digest.octets
        let records =
            headRecords + serialRecords + brakeRecords + formerProviderRecords
            + staticZoneRecords + stageRecords + signedZoneRecords + ipamLedgerRecords
        let provisioning = provisionedRecords + reservationRecords + allocationRecords + keyRecords
        let others = zoneChangeRecords + linkRecords + markRecords + backupPartRecords
        for record in records + others + provisioning + deviceStore.records + editRecords {
            octets += Digest128(hashing: Wire.encode(record)).octets
        }
        for (name, ledger) in providers.sorted(by: { $0.key < $1.key }) {
            octets += Digest128(hashing: Wire.encode(ledger.message(for: name))).octets
            octets += ledger.pendingDigest.octets
        }
        for zone in zones.zones.values.sorted(by: { $0.apex < $1.apex }) {
            octets += zone.apex.wire + zone.digest.octets
            octets += zones.journals[zone.apex]?.digest.octets ?? []
            octets += zones.signed[zone.apex]?.contentDigest.octets ?? []
        }
        return Digest128(hashing: octets)
    }
}

extension ReplicatedState {
    /// The sum of the hashes of all guests, which does not depend on their order.
    private var guestsDigest: Digest128 {
        guests.values.reduce(into: Digest128()) { $0.add($1.digest) }
    }
}

extension ProviderLedger {
    /// The sum of the hashes of what is pending, which does not depend on the order.
    fileprivate var pendingDigest: Digest128 {
        pending.keys.reduce(into: Digest128()) { digest, key in
            digest.add(Digest128(hashing: Wire.encode(message(of: key))))
        }
    }
}
