import CNetlink
import Foundation
import Inventory
import Testing

@testable import HostNetwork

/// Addresses from the neighbour table, for guests without a guest agent.
@Suite struct NeighbourTests {
    private typealias NIC = NeighbourAddresses.NIC

    private static let nic = NIC(vmid: 100, key: "net0")
    private let mac = MACAddress("bc:24:11:00:00:01")
    private var hints = NeighbourAddresses()

    /// - Parameter seen: addresses with the hundredths of a second since the last answer for them.
    private mutating func poll(
        _ seen: [(String, UInt32)], on link: Int32 = 2, isBehind: Bool = true,
        nics: [NIC] = [nic]
    ) throws -> [String] {
        let mac = try #require(mac)
        let neighbours = try seen.map { address, age in
            Neighbour(link: link, address: try #require(IPAddress(address)), mac: mac, age: age)
        }
        _ = hints.update(
            neighbours, networks: [2: [try #require(CIDR("10.0.0.0/24"))]],
            nics: Dictionary(uniqueKeysWithValues: nics.map { (mac, $0) })
        ) { _, _ in isBehind }
        return hints.addresses[100]?.values.map(\.description) ?? []
    }

    @Test func aRecordedTableIsUnderstood() throws {
        let octets = try Dump.octets("neighbours")
        let found = NetlinkMessage.all(in: octets[...]).compactMap { Neighbour($0.body) }
        // The other entries were set by hand, or are for multicast.
        #expect(found.map(\.address.description) == ["10.0.100.51"])
        #expect(found.first?.mac.description == "52:54:00:aa:bb:03" && found.first?.age == 0x84)
        for end in octets.indices {
            for message in NetlinkMessage.all(in: octets[end...]) { _ = Neighbour(message.body) }
        }
    }

    @Test mutating func anEntryThatGoesTakesNothingAway() throws {
        #expect(try poll([("10.0.0.5", 10)]) == ["10.0.0.5/24"])
        #expect(try poll([]) == ["10.0.0.5/24"])
        #expect(try poll([], nics: []) == [])
    }

    @Test mutating func anotherAddressTakesItsPlaceWhenTheOldOneIsSilent() throws {
        #expect(try poll([("10.0.0.5", 10)]) == ["10.0.0.5/24"])
        #expect(try poll([("10.0.0.5", 20_000), ("10.0.0.6", 0)]) == ["10.0.0.5/24"])
        #expect(try poll([("10.0.0.5", 40_000), ("10.0.0.6", 0)]) == ["10.0.0.6/24"])
        #expect(try poll([("10.0.0.7", 0)]) == ["10.0.0.7/24"])
    }

    /// Answers in another guest's name come from another port.
    @Test mutating func onlyTheGuestItselfIsBelieved() throws {
        #expect(try poll([("10.0.0.5", 10)], isBehind: false) == [])
        #expect(try poll([("10.0.0.5", 10)], on: 3) == [])
        #expect(try poll([("192.0.2.5", 10)]) == [])
    }

    @Test func requestsAreAsTheKernelWantsThem() throws {
        let request = NetlinkRequest.port(of: try #require(mac), bridge: 5, vlan: 7)
        let message = try #require(
            NetlinkMessage.all(in: request.message(sequence: 1)[...]).first)
        #expect(message.type == Int(RTM_GETNEIGH))
        #expect(message.flags == Int(NLM_F_REQUEST) | Int(NLM_F_ACK))
        let attributes = NetlinkAttributes(message.body, after: 12).map {
            ($0.type, $0.value.count)
        }
        #expect(attributes.map(\.0) == [Int(NDA_MASTER), Int(NDA_LLADDR), Int(NDA_VLAN)])
        #expect(attributes.map(\.1) == [4, 6, 2])
    }
}

/// A change below /etc/pve by this host is noticed at once.
@Suite struct FileEventTests {
    private static func hears(_ events: FileEvents) -> Bool {
        var wait = pollfd(fd: events.descriptor, events: Int16(POLLIN), revents: 0)
        return poll(&wait, 1, 0) == 1
    }

    @Test func aFileThatTakesAnothersPlaceIsHeard() throws {
        let root = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-host-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: root) }
        let folder = root.appendingPathComponent("qemu-server")
        let events = FileEvents()
        events.watch([folder.path])
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        events.watch([folder.path])
        #expect(!Self.hears(events))
        let file = folder.appendingPathComponent("100.conf")
        try Data("name: web\n".utf8).write(to: file, options: .atomic)
        #expect(Self.hears(events))
        events.drain()
        #expect(!Self.hears(events))
        // As after a restart of pve-cluster: the folder of this name is a new one.
        try FileManager.default.removeItem(at: folder)
        events.drain()
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        events.watch([folder.path])
        try Data().write(to: file)
        #expect(Self.hears(events))
    }
}
