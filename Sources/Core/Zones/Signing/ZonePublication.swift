package import Inventory
package import Records

/// A change of a signed zone, with the leader's signatures. The other nodes cannot make these, so
/// that they get them through the log.
package struct ZonePublication: Hashable, Sendable {
    package let apex: DomainName
    /// How many publications came before; with any other number this one is refused as stale.
    package let round: UInt64
    /// The zone's serial after this change, which the SOA set among `changed` has.
    package let serial: SerialNumber
    /// Sets that are new or changed, or have other signatures: complete.
    package let changed: [RecordSet]
    /// Sets that no longer exist.
    package let removed: [RecordSetKey]
    /// Whether this change leaves everything signed, so that the zone may be served signed.
    package let isComplete: Bool
    /// What resolvers may still have after this change; `nil` below level 8.
    package var caches: CacheHorizon?

    package init(
        apex: DomainName, round: UInt64, serial: SerialNumber, changed: [RecordSet],
        removed: [RecordSetKey], isComplete: Bool, caches: CacheHorizon? = nil
    ) {
        self.apex = apex
        self.round = round
        self.serial = serial
        self.changed = changed
        self.removed = removed
        self.isComplete = isComplete
        self.caches = caches
    }
}
