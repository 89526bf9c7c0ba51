import ClusterState
import HostNetwork
import Inventory
import Problems
import Testing

@testable import AgentTestSupport

/// A suite that plays VMs on the ports of `ListeningHosts`.
protocol WireTests {
    var hosts: ListeningHosts { get set }
    /// The addresses that the VMs answer for.
    var alive: [String] { get set }
}

extension WireTests {
    static var cloudInit: [String] { ["ipconfig0: ip=10.0.0.9/24"] }

    mutating func start(_ lines: [String] = [], _ vmid: UInt32 = 100) throws {
        if !hosts.isListening { try hosts.start() }
        try hosts.write(vmid, lines)
        try hosts.run(vmid)
    }

    /// Gives the addresses in 2001:db8:1::/64 names of their own.
    mutating func mapIPv6() throws {
        var settings = try SampleCluster().settings()
        settings.naming.mappings[0].networks.append(try #require(CIDR("2001:db8:1::/64")))
        try hosts.apply(.configure(settings))
    }

    func ip(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

    mutating func lease(
        _ text: String, _ vmid: UInt32 = 100, isHeard: Bool = true, seconds: UInt32? = nil
    ) throws {
        let address = try ip(text)
        let frames: [PortFrame] = [
            .dhcpRequest(address, transaction: 7, isRenewal: false, isFirmware: false),
            isHeard
                ? .dhcpAck(address, transaction: 7, prefixLength: 24, seconds: seconds)
                : .arpRequest(sender: address),
        ]
        try hosts.send(frames, from: vmid)
    }

    mutating func renew(_ text: String, seconds: UInt32? = nil) throws {
        let address = try ip(text)
        let frames: [PortFrame] = [
            .dhcpRequest(address, transaction: 8, isRenewal: true, isFirmware: false),
            .dhcpAck(address, transaction: 8, prefixLength: 24, seconds: seconds),
        ]
        try hosts.send(frames, from: 100)
    }

    mutating func speak(_ text: String, _ vmid: UInt32 = 100, tag: Int = 0) throws {
        try hosts.send([.arpRequest(sender: try ip(text))], tag: VLANID(tag), from: vmid)
    }

    mutating func wait(_ seconds: Int) throws {
        for _ in 0..<seconds {
            try hosts.tick { [alive] _, target in alive.contains("\(target)") || alive == ["any"] }
        }
    }

    var codes: [String] { hosts.notices.map(\.code.name) }
}
