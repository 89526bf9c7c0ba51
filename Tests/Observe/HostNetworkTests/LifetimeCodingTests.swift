import Inventory
import Testing

@testable import HostNetwork

/// Advertisements, leases and checks pass between observer and agent whole, or not at all.
@Suite struct LifetimeCodingTests {
    private func ip(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

    private func content(_ write: (inout FrameWriter) -> Void) -> ArraySlice<UInt8> {
        var writer = FrameWriter(kind: 0, number: 0)
        write(&writer)
        return writer.finished.dropFirst(HostFrame.headerOctets)
    }

    private func expect<Value: Equatable>(
        _ value: Value, from octets: ArraySlice<UInt8>, read: (inout FrameReader) throws -> Value
    ) {
        for length in 0...octets.count {
            var reader = FrameReader(octets.prefix(length))
            let found = try? read(&reader)
            #expect(found == (length == octets.count ? value : nil), "\(length) octets")
        }
    }

    private func expectInStream(_ frame: HostFrame) throws {
        var decoder = FrameDecoder()
        decoder.append(frame.encoded(number: 0))
        #expect(try decoder.next() == frame)
    }

    @Test func advertisements() throws {
        let prefixes = ["2001:db8::/64", "fd00::/56"].compactMap { CIDR($0) }.map {
            RouterAdvertisement.Prefix(
                $0, validSeconds: .max, preferredSeconds: 7, isAutonomous: $0.prefixLength == 64)
        }
        let sent = try [true, false].map {
            RouterAdvertisement(router: try ip("fe80::1"), isDefault: $0, prefixes: prefixes)
        }
        let heard: [LinkPrefix.Link: [RouterAdvertisement]] = [
            .init(bridge: "vmbr0"): sent, .init(bridge: "vmbr0", vlan: VLANID(4094)): [sent[1]],
        ]
        try expectInStream(.routerAdvertisements(heard))
        try expectInStream(.routerLinks(Set(heard.keys)))
        expect(heard, from: content { $0.put(heard) }) { try $0.advertisements() }
    }

    @Test func leasesAndTheProgressOfChecks() throws {
        var port = HeardPort()
        var guest = FrameTests.guest
        let first = try ip("10.0.0.5")
        let second = try ip("10.0.0.6")
        port.leases = [
            Lease(first, lengthSeconds: 600, isGranted: true), Lease(second, isGranted: false),
        ]
        port.leases[1].isReleased = true
        port.lacksDHCPAnswer = true
        port.checks = [first: .probing, second: .answered, try ip("10.0.0.7"): .silent]
        guest.heard = ["net0": port]
        try expectInStream(.guest(guest))
        expect(port, from: content { $0.put(port) }) { try $0.heardPort() }
    }

    @Test(arguments: [nil, 0, UInt32.max])
    func portOrders(delay: UInt32?) throws {
        let plain = LivenessCheckRequest(key: "net0", tag: nil, address: try ip("10.0.0.5"))
        var full = LivenessCheckRequest(key: "net1", tag: VLANID(5), address: try ip("10.0.0.6"))
        full.network = CIDR("10.0.0.0/24")
        full.delaySeconds = delay
        full.isLeased = true
        var ipv6 = LivenessCheckRequest(key: "net0", tag: nil, address: try ip("2001:db8::5"))
        ipv6.mayProbe = false
        let contest = AddressChangeCheck(
            key: "net0", tag: nil, old: plain.address, newAddresses: [full.address])
        let orders: [UInt32: PortChecks] = [
            100: PortChecks(changeChecks: [contest], checks: [plain, full, ipv6]),
            101: PortChecks(),
        ]
        expect(orders, from: content { $0.put(orders) }) { try $0.portChecks() }
    }

    @Test(arguments: ["ff02::/64", "::/64", "0.0.0.0/8", "127.0.0.0/8", "224.0.0.0/24"])
    func aCheckOfWhatNoGuestCanHaveIsRefused(text: String) throws {
        let network = try #require(CIDR(text))
        var inNetwork = LivenessCheckRequest(key: "net0", tag: nil, address: try ip("10.0.0.5"))
        inNetwork.network = network
        for check in [
            inNetwork, LivenessCheckRequest(key: "net0", tag: nil, address: network.network),
        ] {
            var reader = FrameReader(content { $0.put([100: PortChecks(checks: [check])]) })
            #expect(throws: FrameError.malformed) { try reader.portChecks() }
        }
    }

    @Test(arguments: [false, true])
    func bridgeOrders(capturesRouterAdvertisements: Bool) {
        var orders = BridgeRequest()
        orders.capturesAllVLANs = !capturesRouterAdvertisements
        orders.bridges = ["vmbr0"]
        orders.capturesRouterAdvertisements = capturesRouterAdvertisements
        expect(orders, from: content { $0.put(orders) }) { try $0.bridgeRequest() }
    }
}
