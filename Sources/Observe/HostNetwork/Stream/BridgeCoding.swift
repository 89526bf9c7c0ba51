import Inventory

extension FrameWriter {
    mutating func put(_ heard: [String: [BridgeSighting]]) {
        put(named: heard) { $0.put($1) { $0.put($1) } }
    }

    mutating func put(_ scan: ScanAnswers) {
        put(scan.number)
        put(scan.answers) { $0.put($1) }
        put(scan.problem)
    }

    mutating func put(_ orders: BridgeOrders) {
        put(orders.bridges.prefix(BridgeOrders.nameLimit)) { $0.put($1) }
        put(orders.hearsRouters)
        put(orders.hearsAllVLANs)
        put([orders.scan].compactMap(\.self)) { writer, scan in
            writer.put(scan.number)
            writer.put(scan.link)
            writer.put(UInt32(truncatingIfNeeded: scan.sender.number))
            writer.put(scan.targets) { writer, target in
                writer.put(UInt32(truncatingIfNeeded: target.address.number))
                writer.put(target.mac?.bits ?? 0)
                writer.put(target.tag?.number ?? 0)
            }
        }
    }

    private mutating func put(_ sighting: BridgeSighting) {
        put(UInt32(truncatingIfNeeded: sighting.address.number))
        put(sighting.mac.bits)
        put(sighting.isReply)
        put(sighting.wasTagged)
        put(sighting.vlan?.number ?? 0)
        put([sighting.nic].compactMap(\.self)) { writer, nic in
            writer.put(nic.vmid)
            writer.put(nic.key)
        }
    }
}

extension FrameReader {
    mutating func bridgeSightings() throws(FrameError) -> [String: [BridgeSighting]] {
        try named { reader throws(FrameError) in try reader.sightings() }
    }

    mutating func scanAnswers() throws(FrameError) -> ScanAnswers {
        ScanAnswers(number: try u64(), answers: try sightings(), problem: try text())
    }

    mutating func bridgeOrders() throws(FrameError) -> BridgeOrders {
        var orders = BridgeOrders()
        orders.bridges = try list { reader throws(FrameError) in try reader.text() }
        orders.hearsRouters = try flag()
        orders.hearsAllVLANs = try flag()
        orders.scan = try list { reader throws(FrameError) in try reader.scan() }.first
        guard orders.bridges.count <= BridgeOrders.nameLimit else { throw .malformed }
        return orders
    }

    private mutating func scan() throws(FrameError) -> BridgeOrders.Scan {
        let number = try u64()
        let link = try text()
        let sender = try ipv4()
        let targets = try list { reader throws(FrameError) in
            let address = try reader.ipv4()
            let bits = try reader.u64()
            guard let mac = MACAddress(bits: bits) else { throw FrameError.malformed }
            return BridgeOrders.Scan.Target(
                address, mac: bits == 0 ? nil : mac, tag: VLANID(Int(try reader.u16())))
        }
        guard targets.count <= BridgeOrders.Scan.targetLimit else { throw .malformed }
        return BridgeOrders.Scan(number: number, link: link, sender: sender, targets: targets)
    }

    private mutating func sightings() throws(FrameError) -> [BridgeSighting] {
        try list { reader throws(FrameError) in
            let address = try reader.ipv4()
            guard let mac = MACAddress(bits: try reader.u64()) else { throw FrameError.malformed }
            return BridgeSighting(
                address, mac: mac, isReply: try reader.flag(), wasTagged: try reader.flag(),
                vlan: VLANID(Int(try reader.u16())), nic: try reader.nic())
        }
    }

    private mutating func nic() throws(FrameError) -> BridgeSighting.NIC? {
        try list { reader throws(FrameError) in
            BridgeSighting.NIC(vmid: try reader.u32(), key: try reader.text())
        }.first
    }

    /// Reads an IPv4 address. Refuses 0.0.0.0 and the like, since root puts it into ARP requests.
    private mutating func ipv4() throws(FrameError) -> IPAddress {
        let address = IPAddress.v4(IPv4Address(bits: try u32()))
        guard AddressClass.rejection(of: address) == nil else { throw .malformed }
        return address
    }
}
