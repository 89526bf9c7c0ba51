import Inventory
import ProxmoxGuests
import Testing

@testable import HostNetwork

/// Frames of the observer arrive unchanged, or not at all.
@Suite struct FrameTests {
    static let guest = HostGuest(
        vmid: 200, kind: .lxc, settings: ["hostname": "db", "net0": "name=eth0"], pool: "prod",
        isRunning: true,
        inside: [
            ObservedInterface(
                name: "eth0", mac: MACAddress("bc:24:11:aa:bb:01"),
                addresses: ["10.0.0.5/24", "fd00::5/64"].compactMap { InterfaceAddress($0) }),
            ObservedInterface(name: "lo", mac: nil, addresses: []),
        ],
        attachments: [
            "net0": Attachment(
                bridge: "vmbr0", vlan: VLANID(5), trunks: [7...9], uplinks: ["eno1"],
                path: ["veth200i0", "vmbr0", "eno1"])
        ],
        assigned: ["net0": ["10.1.0.5/24", "fd01::5/64"].compactMap { InterfaceAddress($0) }],
        neighbours: InterfaceAddress("10.1.0.6/24").map { ["net0": $0] } ?? [:])

    private static let links = HostLinks(
        node: "pve1",
        links: [
            HostLink(name: "vmbr0", kind: .bridge(hasVLANs: true)),
            HostLink(name: "bond0", kind: .bond, master: "vmbr0"),
            HostLink(name: "eno1", kind: .nic, master: "bond0"),
        ]
            + (VLANID(7).map { [HostLink(name: "eno2.7", kind: .vlan($0), below: "eno2")] } ?? [])
            + [
                HostLink(name: "vx", kind: .vxlan(network: 1 << 20)),
                HostLink(name: "x", kind: .other),
            ], hasPendingChanges: true)

    private static let frames: [HostFrame] = [
        .begin(node: "pve1"), .heartbeat(problem: ""),
        .locations(GuestLocations(nodes: [200: "pve1", 100: "pve2"], hasQuorum: true)),
        .zones(["vnet1": "blue"]), .guest(guest),
        .complete, .departed(vmid: 200), .heartbeat(problem: "away"), .links(links),
    ]

    private static var stream: [UInt8] {
        frames.enumerated().flatMap { $0.element.encoded(number: UInt32($0.offset)) }
    }

    @Test(arguments: [1, 7, 64, 4096])
    func aStreamIsReadInWhateverPiecesItComes(size: Int) throws {
        var decoder = FrameDecoder()
        var read: [HostFrame] = []
        let stream = Self.stream
        for start in stride(from: 0, to: stream.count, by: size) {
            decoder.append(stream[start..<min(start + size, stream.count)])
            while let frame = try decoder.next() { read.append(frame) }
        }
        #expect(read == Self.frames)
    }

    @Test func aMissingFrameEndsTheStream() throws {
        var decoder = FrameDecoder()
        decoder.append(Self.frames[0].encoded(number: 0) + Self.frames[5].encoded(number: 2))
        _ = try decoder.next()
        #expect(throws: FrameError.sequenceGap) { try decoder.next() }
    }

    /// Frames have no checksum, so other content may be read from a changed one. Its length and
    /// number, the first eight octets, are checked.
    @Test func aDamagedHeaderGivesNoFrame() {
        let octets = Self.frames[4].encoded(number: 0)
        var refusedContents = 0
        for index in octets.indices {
            for value: UInt8 in [0, 0x7F, 0xFF] where value != octets[index] {
                var damaged = octets
                damaged[index] = value
                var decoder = FrameDecoder()
                decoder.append(damaged)
                let frame = try? decoder.next()
                if index < 8 { #expect(frame == nil, "octet \(index) is \(value)") }
                if index >= 8, frame == nil { refusedContents += 1 }
            }
        }
        #expect(refusedContents > 0)
    }

    @Test(arguments: [false, true])
    func anExcessOfAddressesReachesTheAgent(isExcess: Bool) throws {
        var model = HostModel()
        let numbers = 0..<HostLinks.maximumFurtherAddresses + (isExcess ? 1 : 0)
        model.allAddresses = Set(numbers.compactMap { IPAddress("10.0.\($0 / 256).\($0 % 256)") })
        #expect(model.hostLinks.exceedsLimit == isExcess)
        var decoder = FrameDecoder()
        decoder.append(HostFrame.links(model.hostLinks).encoded(number: 0))
        #expect(try decoder.next() == .links(model.hostLinks))
    }

    @Test func aPictureIsWholeAtItsEnd() {
        var picture = ObservedHost()
        for frame in Self.frames[..<5] { _ = picture.apply(frame) }
        #expect(!picture.isComplete)
        _ = picture.apply(.complete)
        #expect(picture.isComplete && picture.guests == [200: Self.guest] && picture.node == "pve1")
        #expect(picture.apply(.departed(vmid: 200)) == 200)
        #expect(picture.guests.isEmpty && picture.locations.nodes[200] == "pve1")
        #expect(picture.zones == ["vnet1": "blue"])
    }
}
