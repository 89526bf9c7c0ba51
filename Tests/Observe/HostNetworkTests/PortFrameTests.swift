import HostNetwork
import Inventory
import TestSupport
import Testing

/// Frames of a guest, built from their fields.
enum Frames {
    static let own: [UInt8] = [0xBC, 0x24, 0x11, 0, 0, 100]
    static let other: [UInt8] = [0xBC, 0x24, 0x11, 0, 0, 101]
    private static let everybody = [UInt8](repeating: 255, count: 6)

    static func arp(
        _ operation: UInt8, from sender: [UInt8], for target: [UInt8], by source: [UInt8] = own,
        as mac: [UInt8] = own
    ) -> [UInt8] {
        let head: [UInt8] = [8, 6, 0, 1, 8, 0, 6, 4, 0, operation]
        return [everybody, source, head, mac, sender, zeros(6), target].flatMap(\.self)
    }

    static func ipv4(
        from source: [UInt8], life: UInt8 = 64, kind: UInt8 = 6, by mac: [UInt8] = own
    ) -> [UInt8] {
        let head: [UInt8] = [8, 0, 0x45, 0, 0, 0, 0, 0, 0, 0, life, kind, 0, 0]
        return [everybody, mac, head, source, [10, 0, 0, 1]].flatMap(\.self)
    }

    static func dhcp(
        isAnswer: Bool, own address: [UInt8] = zeros(4), given: [UInt8] = zeros(4),
        for mac: [UInt8] = own, options: [UInt8]
    ) -> [UInt8] {
        let ports: [UInt8] = isAnswer ? [0, 67, 0, 68] : [0, 68, 0, 67]
        let head = ipv4(from: zeros(4), kind: 17, by: isAnswer ? other : own)
        return [
            head, ports, zeros(8), [0, 0, 0, 7], zeros(4), address, given, zeros(8), mac,
            zeros(202), [0x63, 0x82, 0x53, 0x63], options, [255],
        ].flatMap(\.self)
    }

    /// Duplicate detection for 2001:db8::1.
    static let discovery: [UInt8] = [
        everybody, own, [0x86, 0xDD, 0x60, 0, 0, 0, 0, 24, 58, 255], zeros(32), [135], zeros(7),
        [0x20, 1, 0x0D, 0xB8], zeros(11), [1],
    ].flatMap(\.self)

    static func zeros(_ count: Int) -> [UInt8] { Array(repeating: 0, count: count) }
}

/// What a frame says of its sender.
@Suite struct PortFrameTests {
    private let mac: MACAddress
    private let address: IPAddress
    private let octets: [UInt8] = [10, 0, 0, 5]

    init() throws {
        mac = try #require(MACAddress("bc:24:11:00:00:64"))
        address = try #require(IPAddress("10.0.0.5"))
    }

    private func read(_ frame: [UInt8], isOutgoing: Bool = false) -> PortFrame? {
        // A slice that does not begin at 0 shows an offset that is taken for an index.
        PortFrame(([0] + frame).dropFirst(), isOutgoing: isOutgoing, of: mac)
    }

    private var samples: [(frame: [UInt8], isOutgoing: Bool, meaning: PortFrame?)] {
        let requested: [UInt8] = [53, 1, 3, 50, 4] + octets
        let grant: [UInt8] = [0, 53, 1, 5, 1, 4, 255, 255, 252, 0, 51, 4, 0, 1, 0x51, 0x80]
        let asked = {
            PortFrame.dhcpRequest(address, transaction: 7, isRenewal: $0, isFirmware: $1)
        }
        return [
            (Frames.arp(1, from: octets, for: [10, 0, 0, 1]), false, .arpRequest(sender: address)),
            (
                Frames.arp(2, from: octets, for: [10, 0, 0, 1]), false,
                IPAddress("10.0.0.1").map { .arpReply(sender: address, to: $0) }
            ),
            (Frames.arp(1, from: [0, 0, 0, 0], for: octets), false, .arpProbe(address)),
            (
                Frames.arp(
                    1, from: octets, for: [10, 0, 0, 1], by: Frames.other, as: Frames.other),
                false,
                MACAddress("bc:24:11:00:00:65").map { .arpRequestFromOtherMAC(sender: address, $0) }
            ),
            (
                Frames.dhcp(isAnswer: false, options: [53, 1, 1, 80, 0]), false,
                .dhcpRapidCommitDiscover(transaction: 7)
            ),
            (
                Frames.dhcp(isAnswer: false, own: octets, options: [53, 1, 7]), false,
                .dhcpRelease(address)
            ),
            (
                Frames.dhcp(isAnswer: false, options: [53, 1, 4, 50, 4] + octets), false,
                .dhcpDecline(address)
            ),
            (
                Frames.dhcp(isAnswer: true, options: [53, 1, 6, 54, 4, 0, 0, 0, 9]), true,
                .dhcpNak(transaction: 7, server: 9)
            ),
            (Frames.arp(1, from: octets, for: octets), false, .gratuitousARP(address)),
            (Frames.ipv4(from: octets), false, .packetSource(address)),
            (Frames.discovery, false, IPAddress("2001:db8::1").map(PortFrame.neighbourDiscovery)),
            (Frames.dhcp(isAnswer: false, options: [53, 1, 1]), false, .dhcpDiscover),
            (Frames.dhcp(isAnswer: false, options: requested), false, asked(false, false)),
            (
                Frames.dhcp(isAnswer: false, own: octets, options: [53, 1, 3]), false,
                asked(true, false)
            ),
            (
                Frames.dhcp(isAnswer: false, options: requested + [60, 9] + "PXEClient".utf8),
                false,
                asked(false, true)
            ),
            (
                Frames.dhcp(isAnswer: true, given: octets, options: grant), true,
                .dhcpAck(address, transaction: 7, prefixLength: 22, seconds: 86_400)
            ),
        ]
    }

    @Test func framesAreRead() {
        for sample in samples {
            #expect(read(sample.frame, isOutgoing: sample.isOutgoing) == sample.meaning)
            #expect(read(sample.frame, isOutgoing: !sample.isOutgoing) == nil)
        }
    }

    /// The time is missing, infinite (RFC 2131 section 3.3), or too short to be one.
    @Test(arguments: [[UInt8](), [51, 4, 255, 255, 255, 255], [51, 2, 1, 1]])
    func aLeaseMayHaveNoLength(option: [UInt8]) {
        let frame = Frames.dhcp(isAnswer: true, given: octets, options: [53, 1, 5] + option)
        #expect(
            read(frame, isOutgoing: true)
                == .dhcpAck(address, transaction: 7, prefixLength: nil, seconds: nil))
    }

    /// The message begins at octet 42 of the frame.
    @Test(arguments: UInt8(0)...4)
    func optionsGoOnInFileAndServerName(overload: UInt8) {
        var frame = Frames.dhcp(
            isAnswer: true, given: octets, options: [53, 1, 5, 52, 1, overload])
        frame.replaceSubrange(150..<157, with: [51, 4, 0, 0, 1, 0, 255])
        frame.replaceSubrange(86..<93, with: [1, 4, 255, 255, 255, 0, 255])
        let grant = PortFrame.dhcpAck(
            address, transaction: 7, prefixLength: [2, 3].contains(overload) ? 24 : nil,
            seconds: [1, 3].contains(overload) ? 256 : nil)
        #expect(read(frame, isOutgoing: true) == grant)
        for length in 0..<285 { #expect(read(Array(frame[..<length]), isOutgoing: true) == nil) }
    }

    @Test func informAndFirmwareAreNoSearchOfTheSystem() {
        let firmware: [UInt8] = [53, 1, 1, 60, 9] + "PXEClient".utf8
        #expect(read(Frames.dhcp(isAnswer: false, options: firmware)) == .dhcpOther)
        #expect(
            read(Frames.dhcp(isAnswer: false, own: octets, options: [53, 1, 8])) == .dhcpOther)
        let answer = Frames.dhcp(isAnswer: true, own: octets, options: [53, 1, 5])
        #expect(read(answer, isOutgoing: true) == nil)
    }

    @Test func whatMisleadsSaysNothing() {
        let tagged = Frames.arp(1, from: octets, for: [10, 0, 0, 1])
        for frame in [
            Frames.arp(1, from: [169, 254, 1, 1], for: octets),
            Frames.arp(1, from: [127, 0, 0, 1], for: octets),
            Frames.arp(1, from: [224, 0, 0, 1], for: octets),
            Frames.arp(1, from: octets, for: [10, 0, 0, 1], as: Frames.other),
            Frames.ipv4(from: octets, life: 63), Frames.ipv4(from: octets, by: Frames.other),
            Array(tagged[..<12]) + [0x81, 0, 0, 60] + tagged[12...],
        ] {
            #expect(read(frame) == nil)
        }
        let offer = Frames.dhcp(isAnswer: true, given: octets, options: [53, 1, 2])
        let foreign = Frames.dhcp(
            isAnswer: true, given: octets, for: Frames.other, options: [53, 1, 5])
        #expect(read(offer, isOutgoing: true) == nil && read(foreign, isOutgoing: true) == nil)
    }

    @Test func aFrameMayEndAnywhere() {
        for sample in samples {
            for length in 0..<sample.frame.count {
                let cut = read(Array(sample.frame.prefix(length)), isOutgoing: sample.isOutgoing)
                if length < 34 { #expect(cut == nil) }
                // It never names another address than the whole frame does.
                #expect(cut?.address == nil || cut?.address == sample.meaning?.address)
            }
        }
    }

    @Test(arguments: UInt64(1)...4)
    func changedOctetsNameNoImpossibleAddress(seed: UInt64) {
        var random = RandomInventory(seed: seed)
        for sample in samples {
            for _ in 0..<300 {
                var frame = sample.frame
                for _ in 0..<3 {
                    frame[random.number(in: 12...frame.count - 1)] = UInt8(
                        random.number(in: 0...255))
                }
                let named = read(frame, isOutgoing: sample.isOutgoing)?.address
                #expect(named.flatMap(AddressClass.rejection) == nil)
            }
        }
    }
}

extension PortFrame {
    fileprivate var address: IPAddress? {
        switch self {
        case .arpRequest(let address), .arpRequestFromOtherMAC(let address, _),
            .arpReply(let address, _, _),
            .arpProbe(let address), .gratuitousARP(let address), .packetSource(let address),
            .neighbourDiscovery(let address), .dhcpRequest(let address, _, _, _, _),
            .dhcpDecline(let address),
            .dhcpAck(let address, _, _, _), .dhcpRelease(let address):
            address
        case .dhcpv6(let message): message.addresses.first?.address
        case .dhcpOther, .dhcpDiscover, .dhcpRapidCommitDiscover, .linkLocalProbe, .dhcpNak: nil
        }
    }
}
