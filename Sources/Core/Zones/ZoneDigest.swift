package import Inventory
package import Records

/// A hash of what a node gives to secondaries of a zone at one serial. If two nodes differ at one
/// serial, one of them is wrong: a secondary that transfers the zone from one and its changes from
/// the other would have a zone that neither has.
package struct ZoneDigest: Hashable, Sendable {
    package let serial: SerialNumber
    /// The hash of what is served at that serial, and the journal that leads there.
    package let sum: Digest128

    package init(serial: SerialNumber, sum: Digest128) {
        self.serial = serial
        self.sum = sum
    }
}

extension ZoneSet {
    /// The digest of a zone as it is served now; `nil` if there is no such zone.
    package func digest(of apex: DomainName) -> ZoneDigest? {
        guard let zone = zones[apex] else { return nil }
        let content = isServedSigned(apex) ? signed[apex]?.contentDigest : nil
        let journal = journals[apex]?.digest ?? Digest128()
        return ZoneDigest(
            serial: zone.serial,
            sum: Digest128(hashing: (content ?? zone.digest).octets + journal.octets))
    }
}
