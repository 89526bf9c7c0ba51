import Inventory

extension FrameWriter {
    mutating func put(_ heard: [String: [BridgeSighting]]) {
        put(named: heard) { $0.put($1) { $0.put($1) } }
    }

    mutating func put(_ scan: ARPScanResult) {
        put(scan.id)
        put(scan.answers) { $0.put($1) }
        put(scan.problem)
    }

    mutating func put(_ request: BridgeRequest) {
        put(request.bridges.prefix(BridgeRequest.nameLimit)) { $0.put($1) }
        put(request.capturesRouterAdvertisements)
        put(request.capturesAllVLANs)
        put([request.scan].compactMap(\.self)) { writer, scan in
            writer.put(scan.id)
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
        try dictionary { reader throws(FrameError) in try reader.sightings() }
    }

    mutating func scanResult() throws(FrameError) -> ARPScanResult {
        ARPScanResult(id: try u64(), answers: try sightings(), problem: try text())
    }

    mutating func bridgeRequest() throws(FrameError) -> BridgeRequest {
        var request = BridgeRequest()
        request.bridges = try list { reader throws(FrameError) in try reader.text() }
        request.capturesRouterAdvertisements = try flag()
        request.capturesAllVLANs = try flag()
        request.scan = try list { reader throws(FrameError) in try reader.scan() }.first
        guard request.bridges.count <= BridgeRequest.nameLimit else { throw .malformed }
        return request
    }

    private mutating func scan() throws(FrameError) -> BridgeRequest.Scan {
        let number = try u64()
        let link = try text()
        let sender = try ipv4()
        let targets = try list { reader throws(FrameError) in
            let address = try reader.ipv4()
            let bits = try reader.u64()
            guard let mac = MACAddress(bits: bits) else { throw FrameError.malformed }
            return BridgeRequest.Scan.Target(
                address, mac: bits == 0 ? nil : mac, tag: VLANID(Int(try reader.u16())))
        }
        guard targets.count <= BridgeRequest.Scan.targetLimit else { throw .malformed }
        return BridgeRequest.Scan(number: number, link: link, sender: sender, targets: targets)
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
