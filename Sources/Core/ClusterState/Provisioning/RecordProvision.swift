package import Inventory
package import Records

/// What a provisioning system such as Foreman asks for: one record, or none of a name and type.
package struct RecordProvision: Hashable, Sendable {
    /// Name and type; one of `ProvisionedRecords.types`.
    package let key: RecordSetKey
    /// The record in wire form; `nil` to remove all that were made for the key.
    package let data: [UInt8]?
    /// Who asks for it; at most `requesterLimitOctets`.
    package let requester: String

    /// The longest `requester` that is accepted, in bytes.
    package static let requesterLimitOctets = 255
    /// The most record sets in all zones together.
    package static let setLimit = 250_000
    /// The most records in one set.
    static let recordLimit = 100
    /// The longest record, in octets: it has room for the longest name.
    static let dataLimitOctets = 300

    package init(_ key: RecordSetKey, data: [UInt8]?, requester: String) {
        self.key = key
        self.data = data
        self.requester = requester
    }
}

/// Who asked for the records of a provisioned host.
package struct ProvisionMetadata: Hashable, Sendable {
    package let requester: String
    /// The host's MAC address, from a claim on its address or a reservation; `nil` if there is
    /// none.
    package internal(set) var mac: MACAddress?
    /// When the records were requested, in seconds since 1970.
    package let sinceSeconds: UInt64
}
