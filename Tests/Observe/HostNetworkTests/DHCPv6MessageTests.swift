import HostNetwork
import Inventory
import Testing

/// What DHCPv6 frames say, and how a guest is asked for an IPv6 address.
@Suite struct DHCPv6MessageTests {
    private static let octets: [UInt8] = [0x20, 1, 0x0D, 0xB8] + Frames.zeros(11) + [5]

    private let mac: MACAddress
    private let address: IPAddress

    init() throws {
        mac = try #require(MACAddress("bc:24:11:00:00:64"))
        address = try #require(IPAddress("2001:db8::5"))
    }

    private func option(_ code: UInt8, _ value: [UInt8]) -> [UInt8] {
        [0, code, UInt8(value.count >> 8), UInt8(value.count & 255)] + value
    }

    /// An IA_NA with one address, or another association.
    private func association(_ code: UInt8 = 3, preferred: UInt8 = 1, count: Int = 1) -> [UInt8] {
        let lease = option(5, Self.octets + [0, 0, preferred, 0, 0, 0, 2, 0])
        return option(code, Frames.zeros(12) + Array(repeating: lease, count: count).joined())
    }

    private func frame(
        _ type: UInt8, _ options: [UInt8], from source: [UInt8]? = nil, to target: [UInt8]? = nil
    ) -> [UInt8] {
        let isReply = type == 7 || type == 2
        let length = 12 + options.count
        let ends = isReply ? [Frames.own, Frames.other] : [[0x33, 0x33, 0, 1, 0, 2], Frames.own]
        let ports: [UInt8] = isReply ? [2, 0x23, 2, 0x22] : [2, 0x22, 2, 0x23]
        let parts: [[UInt8]] = [
            target ?? ends[0], source ?? ends[1], [0x86, 0xDD, 0x60, 0, 0, 0, 0, 0, 17, 1],
            Frames.zeros(32), ports, [UInt8(length >> 8), UInt8(length & 255), 0, 0],
            [type, 1, 2, 3], options,
        ]
        return parts.flatMap(\.self)
    }

    private func read(_ frame: [UInt8], isOutgoing: Bool = false) -> DHCPv6Message? {
        let read = PortFrame(([0] + frame).dropFirst(), isOutgoing: isOutgoing, of: mac)
        if case .dhcpv6(let message)? = read { return message }
        return nil
    }

    @Test(arguments: [
        (UInt8(1), DHCPv6Message.Kind.solicit), (3, .request), (4, .request), (5, .renewal),
        (6, .repeatedRenewal), (7, .reply), (8, .release), (9, .decline),
    ])
    func aMessageIsReadWholeOrNotAtAll(type: UInt8, kind: DHCPv6Message.Kind) {
        let whole = frame(type, option(8, [0, 0]) + association())
        let leased = DHCPv6Message.Address(address, validSeconds: 512)
        #expect(
            read(whole, isOutgoing: type == 7)
                == DHCPv6Message(kind, transaction: 0x010203, addresses: [leased]))
        #expect(read(whole, isOutgoing: type != 7) == nil)
        for length in whole.indices {
            #expect(read(Array(whole.prefix(length)), isOutgoing: type == 7) == nil)
        }
    }

    @Test func whatIsNoLeaseOfThisGuestIsIgnored() {
        #expect(read(frame(3, association(), from: Frames.other)) == nil)
        #expect(read(frame(7, association(), to: Frames.other), isOutgoing: true) == nil)
        #expect(read(frame(7, association(), from: Frames.own)) == nil)
        #expect(read(frame(2, association()), isOutgoing: true) == nil)
        // A delegated prefix, and an option that is longer than the message.
        #expect(read(frame(3, association(25))) == nil)
        #expect(read(frame(3, association() + [0, 1, 0, 9])) == nil)
        #expect(read(frame(7, association(preferred: 3)), isOutgoing: true)?.addresses == [])
    }

    @Test func aRepeatedRenewalIsToldApartAndAddressesAreBounded() {
        let message = read(frame(5, option(8, [3, 232]) + association(count: 40)))
        #expect(message?.kind == .repeatedRenewal)
        #expect(message?.addresses.count == HeardAddress.ipv6Limit)
    }

    @Test func theCheckOfALinkLocalAddressIsTold() {
        var probe = Frames.discovery
        probe.replaceSubrange(62..<66, with: [0xFE, 0x80, 0, 0])
        #expect(PortFrame(probe[...], isOutgoing: false, of: mac) == .linkLocalProbe)
    }

    @Test mutating func aBroadcastHasAVMAskedAgainButNotMoreThanTwiceAMinute() {
        let start = ContinuousClock.now
        var memory = PortAddressTracker(of: mac, at: start)
        memory.setChecks(
            PortChecks(checks: [LivenessCheckRequest(key: "net0", tag: nil, address: address)]))
        let asked = (0..<1_200).filter { second in
            let now = Moment(start + .seconds(second), seconds: 1)
            if second >= 1_100 {
                memory.record(.packetSource(.v4(.init(bits: 1 << 27))), isBroadcast: true, at: now)
            }
            _ = memory.advance(to: now)
            guard !memory.drainSolicitations().isEmpty else { return false }
            memory.record(.neighbourDiscovery(address), at: now)
            return true
        }
        #expect(asked.filter { $0 >= 1_100 } == [1_100, 1_130, 1_160, 1_190] && asked.count < 14)
    }
}
