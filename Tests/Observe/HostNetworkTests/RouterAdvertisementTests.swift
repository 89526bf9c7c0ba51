import Inventory
import TestSupport
import Testing

@testable import HostNetwork

/// Which router advertisements are read (RFC 4861 sections 4.2, 4.6.2 and 6.1.2).
@Suite struct RouterAdvertisementTests {
    /// 2001:db8:0:1::/64 with the flags L and A, valid for a day and preferred for four hours.
    private static let prefix: [UInt8] =
        [3, 4, 64, 0xC0, 0, 1, 0x51, 0x80, 0, 0, 0x38, 0x40, 0, 0, 0, 0]
        + [0x20, 1, 0x0D, 0xB8, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0]
    private static let mtu: [UInt8] = [5, 1, 0, 0, 0, 0, 5, 0xDC]

    /// A frame from fe80::1. IPv6 begins at octet 14, ICMPv6 at 54, and the options at 70. The
    /// checksum is made after the changes, so that it hides no other rule.
    private func frame(_ changes: [Int: UInt8] = [:], options: [UInt8] = prefix + mtu) -> [UInt8] {
        let parts: [[UInt8]] = [
            [0x33, 0x33, 0, 0, 0, 1], Frames.other, [0x86, 0xDD],
            [0x60, 0, 0, 0, 0, UInt8(16 + options.count), 58, 255],
            [0xFE, 0x80], Frames.zeros(13), [1], [0xFF, 2], Frames.zeros(13), [1],
            [134, 0, 0, 0, 64, 0, 7, 8], Frames.zeros(8), options,
        ]
        var frame = parts.flatMap(\.self)
        for (index, value) in changes { frame[index] = value }
        var sum = Int(frame[19]) + 58
        for index in 22..<min(frame.count, 54 + Int(frame[19])) {
            sum += Int(frame[index]) << (index.isMultiple(of: 2) ? 8 : 0)
        }
        while sum > 0xFFFF { sum = (sum & 0xFFFF) + (sum >> 16) }
        frame[56] = ~UInt8(sum >> 8)
        frame[57] = ~UInt8(sum & 255)
        return frame
    }

    private func read(_ frame: [UInt8]) -> RouterAdvertisement? {
        // A slice that does not begin at 0 shows an offset that is taken for an index.
        RouterAdvertisement(([0] + frame).dropFirst())
    }

    @Test func aValidFrameIsRead() throws {
        let network = try #require(CIDR("2001:db8:0:1::/64"))
        let expected = RouterAdvertisement(
            router: try #require(IPAddress("fe80::1")), isDefault: true,
            prefixes: [.init(network, validSeconds: 86_400, preferredSeconds: 14_400)])
        #expect(read(frame()) == expected)
        #expect(read(frame() + [1, 2, 3, 4]) == expected, "Ethernet trailer")
        #expect(read(frame([73: 0x80]))?.prefixes.map(\.isAutonomous) == [false], "as with DHCPv6")
        #expect(read(frame([101: 1])) == expected, "bits after the prefix")
        #expect(read(frame([102: 200])) == expected, "unknown option")
        #expect(read(frame([60: 0, 61: 0]))?.isDefault == false)
        #expect(read(frame(options: []))?.prefixes == [])
    }

    @Test(arguments: [UInt8.min, .max])
    func lifetimesMayBeZeroOrInfinite(octet: UInt8) throws {
        let changes = Dictionary(uniqueKeysWithValues: (74..<82).map { ($0, octet) })
        let prefix = try #require(read(frame(changes))?.prefixes.first)
        let seconds: UInt32 = octet == 0 ? 0 : .max
        #expect(prefix.validSeconds == seconds && prefix.preferredSeconds == seconds)
    }

    @Test func anInvalidFrameIsDropped() {
        let faults: [String: [Int: UInt8]] = [
            "unicast MAC address": [0: 2], "other EtherType": [12: 8], "IPv4": [14: 0x40],
            "shorter than 16": [19: 8], "longer than the frame": [19: 64], "fragment": [20: 44],
            "forwarded": [21: 254], "global source": [22: 0x20], "unicast": [38: 0xFE, 39: 0x80],
            "to all routers": [53: 2], "solicitation": [54: 133], "code": [55: 1],
            "empty option": [103: 0], "option past the end": [103: 2],
        ]
        for (fault, changes) in faults { #expect(read(frame(changes)) == nil, "\(fault)") }
    }

    @Test func theChecksumCoversAddressesAndMessage() {
        for index in frame().indices.dropFirst(22) {
            var damaged = frame()
            damaged[index] ^= 1
            #expect(read(damaged) == nil, "octet \(index)")
        }
    }

    /// RFC 4862 section 5.5.3 ignores the option, not the frame.
    @Test func anInvalidPrefixLeavesTheOthers() {
        let faults: [String: [Int: UInt8]] = [
            "preferred above valid": [78: 1], "link-local": [86: 0xFE, 87: 0x80],
            "multicast": [86: 0xFF], "length 129": [72: 129], "length 0": [72: 0],
        ]
        for (fault, changes) in faults {
            let found = read(frame(changes, options: Self.prefix + Self.prefix))
            #expect(found?.prefixes.map(\.network.description) == ["2001:db8:0:1::/64"], "\(fault)")
        }
    }

    @Test func aFrameOrAnOptionMayEndAnywhere() {
        for length in frame().indices { #expect(read(Array(frame().prefix(length))) == nil) }
        for length in 1..<Self.prefix.count {
            #expect(read(frame(options: Array(Self.prefix.prefix(length)))) == nil)
        }
    }

    @Test(arguments: UInt64(1)...4)
    func changedOctetsNameNoImpossiblePrefix(seed: UInt64) {
        var random = RandomInventory(seed: seed)
        let accepted = (0..<500).compactMap { _ in
            var changes: [Int: UInt8] = [:]
            for _ in 0..<3 {
                changes[random.number(in: 14...109)] = UInt8(random.number(in: 0...255))
            }
            return read(frame(changes))
        }
        #expect(accepted.count > 50 && accepted.allSatisfy { $0.router.isLinkLocal })
        for prefix in accepted.flatMap(\.prefixes) {
            #expect(prefix.network.network.isUsable && prefix.network.network.isIPv6)
            #expect(prefix.preferredSeconds <= prefix.validSeconds)
        }
    }
}
