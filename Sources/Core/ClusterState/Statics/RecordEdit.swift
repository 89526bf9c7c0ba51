package import Inventory
package import Records
package import Zones

/// Static record sets to be put or removed, all of them or none.
package struct RecordEdit: Hashable, Sendable {
    /// The condition for a change; if it is not met, the whole edit is refused.
    package enum Expectation: Hashable, Sendable {
        /// There is no condition.
        case any
        /// There is no such static set yet.
        case absent
        /// The static set has this version.
        case version(UInt64)
    }

    /// The change of one set.
    package struct Change: Hashable, Sendable {
        package let key: RecordSetKey
        /// The new set; `nil` removes the present one.
        package let set: RecordSet?
        /// The operator's comment; at most `StaticNote.commentLimitOctets`.
        package let comment: String
        package let expectation: Expectation

        package init(
            _ key: RecordSetKey, _ set: RecordSet?, comment: String = "",
            expecting expectation: Expectation = .any
        ) {
            self.key = key
            self.set = set
            self.comment = comment
            self.expectation = expectation
        }
    }

    /// The changes, no key twice.
    package let changes: [Change]
    /// Whether to take the names from guests that have them, instead of refusing the edit.
    package var takesNames: Bool
    /// The zone that all sets are given in; `nil` for the zone that each name belongs to.
    package let zone: DomainName?
    /// The changes are from a zone file, and can be undone together.
    package let isImport: Bool
    /// Records written with update keys that are removed too, one item per key.
    package var keyed: [DynamicRecordRemoval] = []

    /// Creates an edit. `isImport` requires a `zone`.
    package init(
        _ changes: [Change], takesNames: Bool = false, in zone: DomainName? = nil,
        isImport: Bool = false
    ) {
        self.changes = changes
        self.takesNames = takesNames
        self.zone = zone
        self.isImport = isImport
    }
}

/// All static record sets that a zone is to have. Those that differ are changed in one step.
package struct ZoneImport: Hashable, Sendable {
    package let apex: DomainName
    /// The record sets, in addition to those that were staged before.
    package let sets: [RecordSet]
    /// The number under which sets were staged; `nil` if none were.
    package let stage: UInt64?
    /// The values of a static zone; `nil` leaves them as they are. A new zone needs them.
    package let zone: StaticZone?
    /// The serial that the zone continues from; counts only for a zone that never was here.
    package let serial: SerialNumber?
    /// The version of the static records that the difference was shown for; `nil` if that does not
    /// matter.
    package let base: UInt64?
    /// Whether to take the names from guests that have them, instead of refusing the import.
    package var takesNames: Bool
    /// The name of the update key that gets the DHCP leases among the sets.
    package var leaseKey: String?

    package init(
        _ apex: DomainName, sets: [RecordSet] = [], stage: UInt64? = nil, zone: StaticZone? = nil,
        serial: SerialNumber? = nil, base: UInt64? = nil, takesNames: Bool = false
    ) {
        self.apex = apex
        self.sets = sets
        self.stage = stage
        self.zone = zone
        self.serial = serial
        self.base = base
        self.takesNames = takesNames
    }
}

/// Undoes what the last import, addition or removal of a zone changed.
package struct ZoneUndo: Hashable, Sendable {
    package let apex: DomainName
    /// The version of the change that was shown; `nil` if that does not matter.
    package let version: UInt64?
    /// Whether restored records take their names back from guests that have them by now.
    package var takesNames: Bool

    package init(_ apex: DomainName, version: UInt64? = nil, takesNames: Bool = false) {
        self.apex = apex
        self.version = version
        self.takesNames = takesNames
    }
}

/// Removes the static record sets of a zone, and the zone itself if it is static.
package struct ZoneRemoval: Hashable, Sendable {
    package let apex: DomainName
    /// Removes the records too; otherwise the command is refused if there are any.
    package let withRecords: Bool
    /// The version of the static records that was shown; `nil` if that does not matter.
    package let base: UInt64?

    package init(_ apex: DomainName, withRecords: Bool, base: UInt64? = nil) {
        self.apex = apex
        self.withRecords = withRecords
        self.base = base
    }
}
