/// An address in the IPAM of Proxmox's SDN.
package struct SDNEntry: Hashable, Sendable {
    /// An address is in a zone once.
    package struct Key: Hashable, Sendable, Comparable {
        package let zone: String
        package let address: IPAddress

        package static func < (left: Self, right: Self) -> Bool {
            (left.zone, left.address) < (right.zone, right.address)
        }
    }

    package let key: Key
    package let mac: MACAddress?
    /// The guest that Proxmox gave it to; `nil` if a person entered it, or for a gateway.
    package let vmid: UInt32?
    /// A legal host name of at most 63 bytes.
    package let hostName: String?

    /// The most entries that are kept.
    package static let limit = 32_768

    /// `nil` if the zone has no legal name.
    package init?(
        _ address: IPAddress, zone: String, mac: MACAddress? = nil, vmid: UInt32? = nil,
        hostName: String? = nil
    ) {
        guard SDNLayout.isName(zone) else { return nil }
        key = Key(zone: zone, address: address)
        self.mac = mac?.bits == 0 ? nil : mac
        self.vmid = vmid == 0 ? nil : vmid
        self.hostName = hostName.flatMap {
            $0.utf8.count < 64 && HostLabel.isHostName($0) ? $0 : nil
        }
    }

    /// Whom it is for, in words; `nil` if it does not say.
    package var owner: String? { vmid.map { "guest \($0)" } ?? mac?.description ?? hostName }

    /// It names neither another guest nor another MAC address.
    package func fits(_ guest: GuestID, mac other: MACAddress?) -> Bool {
        vmid == nil && mac == nil || vmid == guest.vmid || mac != nil && mac == other
    }

    /// At most `limit` entries, by key. Those of guests are left out first, since the guests
    /// themselves show their addresses.
    package static func keyed(_ entries: [SDNEntry]) -> [Key: SDNEntry] {
        let order = { (entry: SDNEntry) in (entry.vmid == nil ? 0 : 1, entry.key) }
        let kept = entries.count > limit ? entries.sorted { order($0) < order($1) } : entries
        return Dictionary(kept.prefix(limit).map { ($0.key, $0) }) { first, _ in first }
    }
}

/// What a source could read of Proxmox's SDN. What it could not read stays as it was known.
package struct SDNReport: Hashable, Sendable {
    /// `nil` if it could not be read.
    package var layout: SDNLayout?
    /// There may be further vnets and subnets.
    package var isLayoutPartial = false
    /// `nil` if they could not be read.
    package var entries: [SDNEntry.Key: SDNEntry]?
    /// The zones that have no further entries; `nil` for all zones.
    package var listedZones: Set<String>?

    package init(layout: SDNLayout? = nil, entries: [SDNEntry.Key: SDNEntry]? = nil) {
        self.layout = layout
        self.entries = entries
    }
}
