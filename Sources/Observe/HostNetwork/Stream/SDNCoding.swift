import Inventory

extension FrameWriter {
    mutating func put(_ layout: SDNLayout) {
        put(named: layout.vnets) { writer, vnet in
            writer.put(vnet.zone)
            writer.put(UInt32(vnet.vlan?.number ?? 0))
            writer.put(vnet.lacksDHCP)
        }
        put(layout.subnets) { writer, subnet in
            writer.put(subnet.vnet)
            writer.put(subnet.prefix.description)
            writer.put(subnet.gateway?.description ?? "")
            writer.put(subnet.dhcpRanges) { $0.put($1.description) }
        }
        put(layout.exceedsLimit)
    }

    /// Appends an IPAM entry in at most 118 bytes, so that `SDNEntry.limit` entries fit a frame.
    mutating func put(_ entry: SDNEntry) {
        put(entry.key.zone)
        put(entry.key.address)
        put(entry.mac?.bits ?? 0)
        put(entry.guestNumber ?? 0)
        put(entry.hostName ?? "")
    }
}

extension FrameReader {
    mutating func sdnLayout() throws(FrameError) -> SDNLayout {
        let vnets = try dictionary { reader throws(FrameError) in
            SDNLayout.VNet(
                zone: try reader.text(), vlan: VLANID(Int(try reader.u32())),
                lacksDHCP: try reader.flag())
        }
        let subnets = try list { reader throws(FrameError) in try reader.subnet() }
        var layout = SDNLayout(vnets: vnets, subnets: subnets)
        layout.exceedsLimit = try flag()
        return layout
    }

    private mutating func subnet() throws(FrameError) -> SDNLayout.Subnet {
        let vnet = try text()
        guard let prefix = CIDR(try text()) else { throw .malformed }
        let gateway = IPAddress(try text())
        let ranges = try list { reader throws(FrameError) in try reader.text() }
        return SDNLayout.Subnet(
            vnet: vnet, prefix: prefix, gateway: gateway,
            dhcpRanges: ranges.compactMap { AddressRange(text: $0) })
    }

    mutating func sdnEntries() throws(FrameError) -> [SDNEntry.Key: SDNEntry] {
        SDNEntry.keyed(try list { reader throws(FrameError) in try reader.sdnEntry() })
    }

    private mutating func sdnEntry() throws(FrameError) -> SDNEntry {
        let zone = try text()
        let address = try ip()
        let mac = try u64()
        let vmid = try u32()
        let hostName = try optionalText()
        guard
            let entry = SDNEntry(
                address, zone: zone, mac: MACAddress(bits: mac), vmid: vmid, hostName: hostName)
        else { throw .malformed }
        return entry
    }
}
