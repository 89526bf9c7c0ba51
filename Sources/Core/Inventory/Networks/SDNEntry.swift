/// An address in the IPAM of Proxmox's SDN.
package struct SDNEntry: Hashable, Sendable {
    /// Identifies an entry by SDN zone and address; an address is unique within its zone.
    package struct Key: Hashable, Sendable, Comparable {
        package let zone: String
        package let address: IPAddress

        package static func < (left: Self, right: Self) -> Bool {
            (left.zone, left.address) < (right.zone, right.address)
        }
    }

    package let key: Key
    package let mac: MACAddress?
    /// The guest that Proxmox gave the address to; `nil` if a person entered it, or for a gateway.
    package let guestNumber: UInt32?
    /// The site whose SDN has the entry. Set by the replicated state, never by a report.
    package var site = SiteID.lone
    /// A legal host name of at most 63 bytes.
    package let hostName: String?

    /// The most entries that are kept.
    package static let limit = 32_768

    /// Makes an entry, dropping an invalid host name; `nil` if the zone's name is not legal.
    package init?(
        _ address: IPAddress, zone: String, mac: MACAddress? = nil, vmid: UInt32? = nil,
        hostName: String? = nil
    ) {
        guard SDNLayout.isName(zone) else { return nil }
        key = Key(zone: zone, address: address)
        self.mac = mac?.bits == 0 ? nil : mac
        guestNumber = vmid == 0 ? nil : vmid
        self.hostName = hostName.flatMap {
            $0.utf8.count < 64 && HostLabel.isHostName($0) ? $0 : nil
        }
    }

    package var vmid: VMID? { guestNumber.map { VMID($0, at: site) } }

    /// The address's owner for display: guest, MAC address or host name; `nil` if there is none.
    package var owner: String? { vmid.map { "guest \($0)" } ?? mac?.description ?? hostName }

    /// Whether the entry can be this guest's: the VMID or MAC address matches, or it has neither.
    package func fits(_ guest: GuestID, mac other: MACAddress?) -> Bool {
        vmid == nil && mac == nil || vmid == guest.vmid || mac != nil && mac == other
    }

    /// Indexes at most `limit` entries by key. Guests' entries are dropped first, since the guests
    /// themselves show their addresses.
    package static func keyed(_ entries: [SDNEntry]) -> [Key: SDNEntry] {
        let order = { (entry: SDNEntry) in (entry.vmid == nil ? 0 : 1, entry.key) }
        let kept = entries.count > limit ? entries.sorted { order($0) < order($1) } : entries
        return Dictionary(kept.prefix(limit).map { ($0.key, $0) }) { first, _ in first }
    }
}

/// What a source could read of Proxmox's SDN. What it could not read stays as it was known.
package struct SDNReport: Hashable, Sendable {
    /// The vnets and subnets; `nil` if they could not be read.
    package var layout: SDNLayout?
    /// Whether `layout` may lack some vnets and subnets.
    package var isLayoutPartial = false
    /// The entries of SDN's IPAM; `nil` if they could not be read.
    package var entries: [SDNEntry.Key: SDNEntry]?
    /// The SDN zones for which `entries` is complete; `nil` for all zones.
    package var listedZones: Set<String>?

    package init(layout: SDNLayout? = nil, entries: [SDNEntry.Key: SDNEntry]? = nil) {
        self.layout = layout
        self.entries = entries
    }
}
