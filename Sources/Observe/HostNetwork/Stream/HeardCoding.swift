import Inventory

extension FrameWriter {
    mutating func put(_ port: HeardPort) {
        put(port.addresses) { writer, heard in
            writer.put(heard.address)
            writer.put(heard.evidence.rawValue)
            writer.put(UInt8(heard.prefixLength ?? 0))
            writer.put(heard.sinceSeconds)
            writer.put(UInt32(heard.tag?.number ?? 0))
            writer.put(heard.otherMAC?.bits ?? .max)
            writer.put(heard.isAnnounced)
        }
        put(port.arpResults) { writer, result in
            writer.put(result.old)
            writer.put(result.new)
            writer.put(result.answer.rawValue)
            writer.put(result.seconds)
        }
        put(port.unconfirmedChanges) { writer, change in
            writer.put(change.old)
            writer.put(change.new)
            writer.put(change.sinceSeconds)
        }
        put(port.missing) { $0.put($1) }
        put(port.filtersMACs)
        put(port.leases) { writer, lease in
            writer.put(lease.address)
            writer.put(lease.lengthSeconds ?? 0)
            for flag in [lease.isGranted, lease.isReleased] { writer.put(flag) }
        }
        put(port.lacksDHCPAnswer)
        put(port.checks) { writer, check in
            writer.put(check.key)
            writer.put(check.value.rawValue)
        }
    }

    mutating func put(_ checks: [UInt32: PortChecks]) {
        put(checks) { writer, guest in
            writer.put(guest.key)
            writer.put(guest.value.changeChecks) { $0.put($1) }
            writer.put(guest.value.livenessChecks) { $0.put($1) }
        }
    }

    private mutating func put(_ check: LivenessCheckRequest) {
        put(check.key)
        put(UInt32(check.tag?.number ?? 0))
        put(check.address)
        put([check.network].compactMap(\.self)) { $0.put(network: $1) }
        put([check.delaySeconds].compactMap(\.self)) { $0.put($1) }
        for flag in [check.isLeased, check.mayProbe] { put(flag) }
    }

    private mutating func put(_ check: AddressChangeCheck) {
        put(check.key)
        put(UInt32(check.tag?.number ?? 0))
        put(check.old)
        put(check.newAddresses) { $0.put($1) }
        put(check.networks) { $0.put(network: $1) }
        put(check.agentSeenSeconds)
        for flag in [check.isShared, check.awaitsDHCPAck, check.mayProbe] {
            put(flag)
        }
    }

    mutating func put(network: CIDR) {
        put(network.network)
        put(UInt8(network.prefixLength))
    }

    mutating func put(_ address: IPAddress?) {
        put(address?.octets ?? []) { $0.put($1) }
    }
}

extension FrameReader {
    mutating func heardPort() throws(FrameError) -> HeardPort {
        var port = HeardPort(
            addresses: try boundedList { reader throws(FrameError) in try reader.heard() })
        port.arpResults = try boundedList { reader throws(FrameError) in
            let old = try reader.optionalIP()
            let new = try reader.ip()
            guard let answer = ARPCheckResult.Answer(rawValue: try reader.u8()) else {
                throw FrameError.malformed
            }
            return ARPCheckResult(old: old, new: new, answer: answer, seconds: try reader.u64())
        }
        port.unconfirmedChanges = try boundedList { reader throws(FrameError) in
            UnconfirmedAddressChange(
                old: try reader.ip(), new: try reader.ip(), sinceSeconds: try reader.u64())
        }
        port.missing = try boundedList { reader throws(FrameError) in try reader.ip() }
        port.filtersMACs = try flag()
        port.leases = try boundedList(families: 2) { reader throws(FrameError) in try reader.lease()
        }
        port.lacksDHCPAnswer = try flag()
        // Those of IPv4, of IPv6, and the ended leases.
        let checks = try boundedList(families: 3) { reader throws(FrameError) in
            (try reader.ip(), try reader.u8())
        }
        port.checks = Dictionary(checks) { $1 }.compactMapValues(LivenessCheckRequest.Progress.init)
        return port
    }

    mutating func portChecks() throws(FrameError) -> [UInt32: PortChecks] {
        let guests = try list { reader throws(FrameError) in
            let vmid = try reader.u32()
            let changeChecks = try reader.list { reader throws(FrameError) in
                try reader.changeCheck()
            }
            let checks = try reader.list { reader throws(FrameError) in try reader.check() }
            return (vmid, PortChecks(changeChecks: changeChecks, checks: checks))
        }
        return Dictionary(guests) { $1 }
    }

    private mutating func lease() throws(FrameError) -> Lease {
        let address = try ip()
        let length = try u32()
        var lease = Lease(
            address, lengthSeconds: length == 0 ? nil : length, isGranted: try flag())
        lease.isReleased = try flag()
        return lease
    }

    private mutating func check() throws(FrameError) -> LivenessCheckRequest {
        var check = LivenessCheckRequest(
            key: try text(), tag: VLANID(Int(try u32())), address: try ip())
        check.network = try boundedList { reader throws(FrameError) in try reader.network() }.first
        check.delaySeconds = try boundedList { reader throws(FrameError) in try reader.u32() }.first
        check.isLeased = try flag()
        check.mayProbe = try flag()
        guard check.address.isUsable else { throw .malformed }
        try Self.requireIPv4([check.network?.network])
        return check
    }

    private mutating func heard() throws(FrameError) -> HeardAddress {
        let address = try ip()
        guard let evidence = HeardAddress.Evidence(rawValue: try u8()),
            case let length = Int(try u8()), length <= address.bitWidth
        else { throw .malformed }
        var heard = HeardAddress(
            address, evidence: evidence, prefixLength: length == 0 ? nil : length,
            sinceSeconds: try u64(), tag: VLANID(Int(try u32())),
            otherMAC: MACAddress(bits: try u64()))
        heard.isAnnounced = try flag()
        return heard
    }

    private mutating func changeCheck() throws(FrameError) -> AddressChangeCheck {
        var check = AddressChangeCheck(
            key: try text(), tag: VLANID(Int(try u32())), old: try optionalIP(),
            newAddresses: try boundedList { reader throws(FrameError) in try reader.ip() })
        check.networks = try boundedList { reader throws(FrameError) in
            try reader.network()
        }
        check.agentSeenSeconds = try u64()
        check.isShared = try flag()
        check.awaitsDHCPAck = try flag()
        check.mayProbe = try flag()
        try Self.requireIPv4([check.old] + check.newAddresses + check.networks.map(\.network))
        return check
    }

    /// Throws unless all addresses are usable IPv4 addresses. The observer runs as root, and builds
    /// ARP requests from them.
    private static func requireIPv4(_ addresses: [IPAddress?]) throws(FrameError) {
        guard addresses.compactMap(\.self).allSatisfy({ $0.isIPv4 && $0.isUsable }) else {
            throw .malformed
        }
    }

    /// Reads a list, and throws if it has more than `HeardAddress.limit` elements for each of
    /// `families` address families.
    private mutating func boundedList<Element>(
        families: Int = 1, _ read: (inout Self) throws(FrameError) -> Element
    ) throws(FrameError) -> [Element] {
        let elements = try list(read)
        guard elements.count <= families * HeardAddress.limit else { throw .malformed }
        return elements
    }

    mutating func network() throws(FrameError) -> CIDR {
        guard let network = CIDR(try ip(), prefixLength: Int(try u8())) else { throw .malformed }
        return network
    }

    mutating func ip() throws(FrameError) -> IPAddress {
        guard let address = try optionalIP() else { throw .malformed }
        return address
    }

    private mutating func optionalIP() throws(FrameError) -> IPAddress? {
        IPAddress(octets: try list { reader throws(FrameError) in try reader.u8() })
    }
}
