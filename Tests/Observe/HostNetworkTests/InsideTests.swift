import CNetlink
import Inventory
import ProxmoxGuests
import Testing

@testable import HostNetwork

/// Which addresses of a container are reported.
@Suite struct InsideTests {
    /// Answers as the kernel does for a container with one interface.
    private final class Kernel: NetlinkClient {
        let addresses: [(text: String, flags: Int)]
        /// What made the addresses, as in IFA_PROTO.
        let maker: UInt8
        /// The addresses are on a bridge, which has the interface as its port.
        let hasBridge: Bool

        init(
            _ addresses: [(text: String, flags: Int)], maker: UInt8 = 0, hasBridge: Bool = false
        ) {
            self.addresses = addresses
            self.maker = maker
            self.hasBridge = hasBridge
        }

        func list<Value>(
            _ request: NetlinkRequest, _ parse: (ArraySlice<UInt8>) -> Value?
        ) throws(HostNetworkError) -> [Value] {
            let isLinks = request == .linksInNamespace(namespace: 7)
            return (isLinks ? links : addresses.map(body)).compactMap { parse($0[...]) }
        }

        private var links: [[UInt8]] {
            let port =
                Self.link(2, "eth0", mac: 1) + Self.attribute(IFLA_LINK, Self.octets(UInt32(9)))
            guard hasBridge else { return [port] }
            let master = Self.attribute(IFLA_MASTER, Self.octets(UInt32(3)))
            return [port + master, Self.link(3, "br0", mac: 2)]
        }

        private static func link(_ index: UInt32, _ name: String, mac: UInt8) -> [UInt8] {
            octets(UInt32(0)) + octets(index) + octets(UInt64(0))
                + attribute(IFLA_IFNAME, Array("\(name)\0".utf8))
                + attribute(IFLA_ADDRESS, [2, 0, 0, 0, 0, mac])
        }

        private func body(_ address: (text: String, flags: Int)) -> [UInt8] {
            guard let found = InterfaceAddress(address.text) else { return [] }
            let link = UInt32(hasBridge ? 3 : 2)
            var body = [10, UInt8(found.prefixLength), 0, 0] + Self.octets(link)
            body += Self.attribute(Int(IFA_ADDRESS), found.address.octets)
            body += Self.attribute(Int(IFA_FLAGS), Self.octets(UInt32(address.flags)))
            body += Self.attribute(Int(IFA_PROTO), [maker])
            return body + Self.attribute(Int(IFA_TARGET_NETNSID), Self.octets(UInt32(7)))
        }

        private static func octets(_ value: some FixedWidthInteger) -> [UInt8] {
            withUnsafeBytes(of: value) { Array($0) }
        }

        private static func attribute(_ type: Int, _ value: [UInt8]) -> [UInt8] {
            octets(UInt16(4 + value.count)) + octets(UInt16(type)) + value
                + [UInt8](repeating: 0, count: value.count.aligned - value.count)
        }
    }

    private func seen(_ addresses: [(String, Int)], maker: UInt8 = 0) throws -> [String] {
        let pair = ContainerNamespace.Pair(outside: 9, inside: 2)
        let container = ContainerNamespace(vmid: 200, id: 7, pairs: [pair])
        let found = try #require(try container.poll(with: Kernel(addresses, maker: maker)))
        return found.flatMap(\.addresses).map(\.description)
    }

    /// systemd gives a bridge a MAC address of its own, which is in no configuration.
    @Test func aBridgeInsideHasTheMACOfItsPort() throws {
        let pair = ContainerNamespace.Pair(outside: 9, inside: 2)
        let container = ContainerNamespace(vmid: 200, id: 7, pairs: [pair])
        let kernel = Kernel([("10.0.0.5/24", 0)], hasBridge: true)
        let found = try #require(try container.poll(with: kernel))
        #expect(found.map(\.name) == ["br0", "eth0"])
        #expect(found[0].mac == found[1].mac && found[0].mac != nil)
        #expect(found[0].addresses.map(\.description) == ["10.0.0.5/24"])
    }

    /// Further IPv4 addresses have the same flag as temporary ones of IPv6.
    @Test func whatHidesWhoCallsIsNobodysAddress() throws {
        let found = try seen([
            ("10.0.0.5/24", 0), ("10.0.0.6/24", Int(IFA_F_SECONDARY)), ("2001:db8::5/64", 0),
            ("2001:db8::abcd:1:2:3/64", Int(IFA_F_TEMPORARY)),
        ])
        #expect(found == ["10.0.0.5/24", "10.0.0.6/24", "2001:db8::5/64"])
    }

    /// As after a night in which the internet provider changed the prefix.
    @Test func anAddressOnItsWayOutCountsWhileThereIsNoOther() throws {
        let old = ("2001:db8:1::5/64", Int(IFA_F_DEPRECATED))
        #expect(try seen([old, ("fe80::5/64", 0)]) == ["2001:db8:1::5/64", "fe80::5/64"])
        #expect(try seen([old, ("2001:db8:2::5/64", 0)]) == ["2001:db8:2::5/64"])
    }

    /// As while the router reboots.
    @Test(arguments: ["2001:db8:1::5/64": "fd00::5/64", "fd00::5/64": "2001:db8:1::5/64"])
    func globalAndUniqueLocalDoNotReplaceEachOther(deprecated: String, preferred: String) throws {
        let found = try seen([(deprecated, Int(IFA_F_DEPRECATED)), (preferred, 0)])
        #expect(Set(found) == [deprecated, preferred])
    }

    /// keepalived marks the addresses that it moves, and people give them the network's prefix.
    @Test(arguments: [0: "10.0.0.9/24", 2: "10.0.0.9/24", 18: "10.0.0.9/32"])
    func whatKeepalivedCarriesIsSingle(maker: UInt8, expected: String) throws {
        #expect(try seen([("10.0.0.9/24", 0)], maker: maker) == [expected])
    }
}
