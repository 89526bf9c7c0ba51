import Inventory
package import Records

/// Something of a joining site's that cannot be merged with what the other sites have.
package struct SiteCollision: Hashable, Sendable {
    /// A thing as its own site knows it, where its owner can change it.
    package enum Thing: Hashable, Sendable {
        case claim(Claim)
        case entry(ManualEntry)
        case record(RecordSetKey)
        /// A record set that a client has written with the key of this name.
        case dynamicRecord(RecordSetKey, key: String)
        /// A name or an alias that the operator has set for a guest, as it was typed.
        case guestName(UInt32, String, isAlias: Bool)
        case key(String)
    }

    package let own: Thing
    /// What is in its way, as a clause: "10.0.0.5 is claimed for db1".
    package let obstacle: String
}
