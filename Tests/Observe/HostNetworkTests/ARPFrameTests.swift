import Inventory
import Testing

@testable import HostNetwork

/// What a frame on a bridge says of its sender, and what the observer takes orders for.
@Suite struct ARPFrameTests {
    private let sender: [UInt8] = [10, 0, 0, 5]
    private let router: [UInt8] = [10, 0, 0, 1]

    private func read(_ frame: some Collection<UInt8>) -> ARPFrame? {
        // A slice that does not begin at 0 shows an offset that is taken for an index.
        ARPFrame(([0] + Array(frame)).dropFirst())
    }

    @Test func onlyAReplyHasAnAsker() throws {
        let request = try #require(read(Frames.arp(1, from: sender, for: router)))
        #expect("\(request.sender) \(request.mac)" == "10.0.0.5 bc:24:11:00:00:64")
        #expect(request.replyTarget == nil)
        #expect(
            read(Frames.arp(2, from: sender, for: router))?.replyTarget == IPAddress("10.0.0.1"))
        #expect(read(Frames.arp(2, from: sender, for: sender)) == request)
    }

    @Test(arguments: [1, 2] as [UInt8]) func aFrameCutAtAnyLengthSaysNothing(operation: UInt8) {
        let frame = Frames.arp(operation, from: sender, for: router)
        for length in 0..<frame.count { #expect(read(frame.prefix(length)) == nil, "\(length)") }
        #expect(read(frame + Frames.zeros(18)) != nil)
    }

    @Test func sendersThatNoDeviceCanBeAreDropped() {
        let frames = [
            Frames.arp(1, from: [0, 0, 0, 0], for: sender),
            Frames.arp(1, from: [169, 254, 1, 1], for: router),
            Frames.arp(1, from: [255, 255, 255, 255], for: router),
            Frames.arp(3, from: sender, for: router),
            Frames.arp(1, from: sender, for: router, as: Frames.zeros(6)),
            Frames.arp(1, from: sender, for: router, as: [1, 0, 0x5E, 0, 0, 1]),
            Frames.ipv4(from: sender) + Frames.zeros(20),
        ]
        for frame in frames { #expect(read(frame) == nil, "\(frame)") }
    }

    @Test(arguments: [
        ("10.0.0.2", 4, true), ("0.0.0.0", 4, false), ("10.0.0.2", 257, false),
    ])
    func aScanHasASenderAndFewTargets(sender: String, targets: Int, isTaken: Bool) throws {
        let target = try #require(IPAddress("10.0.0.5"))
        let mac = MACAddress(bits: 2 << 40)
        var orders = BridgeRequest()
        orders.bridges = ["vmbr0"]
        orders.scan = BridgeRequest.Scan(
            number: 7, link: "vmbr0", sender: try #require(IPAddress(sender)),
            targets: (0..<targets).map { .init(target, mac: $0 == 1 ? mac : nil) })
        var writer = FrameWriter(kind: 0, number: 0)
        writer.put(orders)
        let octets = writer.finished.dropFirst(HostFrame.headerOctets)
        for length in 0...octets.count {
            var reader = FrameReader(octets.prefix(length))
            let read = try? reader.bridgeRequest()
            #expect(read == (isTaken && length == octets.count ? orders : nil))
        }
    }
}
