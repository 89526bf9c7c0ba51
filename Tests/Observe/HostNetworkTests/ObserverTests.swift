import Glibc
import HostNetwork
import Inventory
import ProxmoxGuests
import TestServers
import Testing

/// The program as it runs on a host, with the kernel's own namespaces and links.
@Suite(.serialized, .timeLimit(.minutes(1))) struct ObserverTests {
    private static let mac = "bc:24:11:aa:bb:01"
    private static let settings = "hostname: db\nnet0: name=eth0,hwaddr=BC:24:11:AA:BB:01\n"

    init() throws { try Needs.networkNamespaces() }

    private static func addresses(_ picture: ObservedHost, _ vmid: UInt32) -> [String]? {
        picture.guests[vmid]?.containerInterfaces?.first { $0.name == "eth0" }?.addresses.map(
            \.description
        )
        .filter { !$0.hasPrefix("fe80") }
    }

    @Test(arguments: [true, false])
    func aContainersAddressesAreSeenFromOutside(isPrivileged: Bool) async throws {
        let host = try TestHost()
        defer { host.end() }
        try host.configure(200, Self.settings)
        let listener = try host.observe()
        let stopped = try await listener.wait { $0.guests[200] != nil }
        #expect(stopped.node == "pve1" && stopped.locations.hasQuorum)
        #expect(
            stopped.guests[200]?.isRunning == false
                && stopped.guests[200]?.containerInterfaces == nil)

        try host.start(200, mac: Self.mac, isPrivileged: isPrivileged)
        let started = try await listener.wait { Self.addresses($0, 200) == [] }
        #expect(started.guests[200]?.isRunning == true)
        #expect(
            started.guests[200]?.containerInterfaces?.first { $0.name == "eth0" }?.mac?.description
                == Self.mac)

        try host.run("ip address add 192.0.2.5/24 dev eth0", in: 200)
        _ = try await listener.wait { Self.addresses($0, 200) == ["192.0.2.5/24"] }
        try host.run("ip address add 198.51.100.6/24 dev eth0", in: 200)
        try host.run("ip address del 192.0.2.5/24 dev eth0", in: 200)
        _ = try await listener.wait { Self.addresses($0, 200) == ["198.51.100.6/24"] }

        try host.stop(200)
        let ended = try await listener.wait { $0.guests[200]?.isRunning == false }
        #expect(ended.guests[200]?.containerInterfaces == nil)
    }

    /// The kernel gives the number of a namespace that is gone to another one.
    @Test func aNumberThatIsUsedAgainIsAnothersNamespace() async throws {
        let host = try TestHost()
        defer { host.end() }
        for vmid: UInt32 in [200, 201] { try host.configure(vmid, Self.settings) }
        let listener = try host.observe()
        for round in 1...5 {
            for vmid: UInt32 in [200, 201] {
                try host.start(vmid, mac: Self.mac)
                let address = "192.0.2.\(Int(vmid) - 190 + round)/24"
                try host.run("ip address add \(address) dev eth0", in: vmid)
                let picture = try await listener.wait { Self.addresses($0, vmid) == [address] }
                #expect(Self.addresses(picture, 401 - vmid) == nil)
                try host.stop(vmid)
            }
        }
    }

    /// Only a client that asks for them gets the guests of other hosts, and it gets no others.
    @Test func whoeverAsksHearsOfOtherHostsGuests() async throws {
        let host = try TestHost()
        defer { host.end() }
        try host.configure(200, Self.settings)
        try host.configure(300, "hostname: far\n", on: "pve2")
        _ = try host.observe()
        let (reported, reporter) = AsyncStream.makeStream(of: String.self)
        let connection = try ObserverConnection(path: host.socket, requests: [.remoteGuests]) {
            event in
            guard case .frames(let frames) = event else { return }
            for case .remoteGuest(let node, let guest) in frames {
                reporter.yield("\(guest.vmid) \(node) \(guest.settings["hostname"] ?? "-")")
            }
        }
        var next = reported.makeAsyncIterator()
        #expect(await next.next() == "300 pve2 far")
        try host.configure(300, "hostname: further\n", on: "pve2")
        #expect(await next.next() == "300 pve2 further")
        try host.configure(200, "hostname: left\n", on: "pve3")
        // The list of guests may report the move before the file is seen in its new place.
        var reported200: [String] = []
        while reported200.count < 5, reported200.last != "200 pve3 left",
            let said = await next.next()
        {
            reported200.append(said)
        }
        #expect(reported200.last == "200 pve3 left", "\(reported200)")
        withExtendedLifetime(connection) {}
    }

    @Test func aNewObserverReportsAWholePicture() async throws {
        let host = try TestHost()
        defer { host.end() }
        try host.configure(200, Self.settings)
        let listener = try host.observe()
        _ = try await listener.wait { $0.guests.count == 1 }
        try host.kill()
        try host.configure(201, Self.settings)
        try host.configure(200, nil)
        _ = try host.observe()
        let picture = try await listener.wait { $0.guests[201] != nil }
        #expect(picture.guests.keys.sorted() == [201])
        try host.configure(201, nil)
        let empty = try await listener.wait { $0.guests.isEmpty && $0.locations.nodes.isEmpty }
        #expect(empty.locations.hasQuorum)
    }
}
