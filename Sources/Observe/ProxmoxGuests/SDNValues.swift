package import Inventory

// Values of Proxmox's SDN, which its files and its API write alike.

extension AddressRange {
    /// Parses the two ends of an SDN `dhcp-range`; `nil` if they make no range.
    package init?(start: String?, end: String?) {
        guard let first = start.flatMap({ IPAddress($0) }),
            let last = end.flatMap({ IPAddress($0) })
        else { return nil }
        self.init(first: first, last: last)
    }

    /// Reads "start-address=10.0.0.2,end-address=10.0.0.99".
    package init?(dhcpRange text: String) {
        let values = PropertyString(text)
        self.init(start: values["start-address"], end: values["end-address"])
    }
}

extension CIDR {
    /// Parses the prefix in an SDN subnet's ID, such as "zone1-10.0.0.0-24".
    package init?(subnetID id: String) {
        let parts = id.split(separator: "-")
        guard parts.count >= 3 else { return nil }
        self.init(parts.suffix(2).joined(separator: "/"))
    }
}

extension SDNEntry {
    /// Parses an entry of SDN's IPAM; `nil` without an address and a zone.
    ///
    /// - Parameter value: returns the text of a key such as "mac".
    package init?(ip: String?, zone: String?, value: (String) -> String?) {
        guard let address = ip.flatMap({ IPAddress($0) }), let zone else { return nil }
        self.init(
            address, zone: zone, mac: value("mac").flatMap { MACAddress($0) },
            vmid: value("vmid").flatMap { UInt32($0) }, hostName: value("hostname"))
    }
}
