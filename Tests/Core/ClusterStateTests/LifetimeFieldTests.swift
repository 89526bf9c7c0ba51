import ClusterState
import Inventory
import Testing

/// Leases, ended addresses and advertised prefixes are stored from level 5 on, moves from level 6.
@Suite struct LifetimeFieldTests {
    private let plainLinks = HostLinks(
        node: "pve1", links: [HostLink(name: "vmbr0", kind: .bridge(hasVLANs: true))],
        hasPendingChanges: false)

    private func links() throws -> HostLinks {
        let prefixes = try [LinkPrefix.Status.preferred, .deprecated, .ended].map { status in
            LinkPrefix(
                try #require(CIDR("2001:db8:\(status.rawValue)::/64")),
                router: try #require(IPAddress("fe80::1")), status: status)
        }
        var links = plainLinks
        links.hearing = .allVLANs
        links.links[0].vlans = [1...1, 30...50]
        for vlan in 0..<8 { links.prefixes[.init(bridge: "vmbr0", vlan: VLANID(vlan))] = prefixes }
        return links
    }

    private func report(in lab: StateUnderTest) throws -> GuestReport {
        var report = try lab.report(100)
        var nic = report.guest.interfaces[0]
        let own = nic.addresses[0].address.address
        let other = try #require(IPAddress("10.0.9.9"))
        nic.leases = [
            Lease(own, lengthSeconds: 600, isGranted: true), Lease(other, isGranted: false),
        ]
        nic.ended = try [EndedAddress.Cause.prefixEnded, .leaseOver, .leasedToOther].map { cause in
            let address = try #require(InterfaceAddress("2001:db8::\(cause.rawValue)/64"))
            return EndedAddress(GuestAddress(address, origin: .agent, device: "eth0"), cause)
        }
        nic.leases[1].isReleased = true
        nic.addresses[0].isListedLast = true
        nic.silent = [own]
        nic.lacksDHCPAnswer = true
        nic.inheritsVLAN = true
        report.guest.isBooting = true
        report.guest.stoppedAtSeconds = 1_700_000_000
        report.guest.interfaces = [nic]
        return report
    }

    @Test func theySurviveLogAndSnapshot() throws {
        var lab = try StateUnderTest()
        let report = try report(in: lab)
        let links = try links()
        for body in [Command.Body.reportGuests([report]), .reportLinks(links)] {
            let command = Command(body, atSeconds: 1)
            #expect(try Command(decoding: command.encoded()) == command)
            try lab.apply(body)
        }
        let digest = lab.state.digest
        try lab.restart()
        let guest = try #require(lab.state.guest(numbered: 100)).guest
        #expect(guest.interfaces == report.guest.interfaces)
        #expect(guest.isBooting && guest.stoppedAtSeconds == 1_700_000_000)
        #expect(lab.state.links["pve1"] == links && lab.state.digest == digest)
        #expect(!lab.state.isChange(report) && !lab.state.isChange(links, at: .lone))
    }

    @Test func movesAndValidTimesSurviveToo() throws {
        var lab = try StateUnderTest()
        var report = try report(in: lab)
        var links = try links()
        var nic = report.guest.interfaces[0]
        nic.usesDHCP = true
        nic.addresses[0].outlivesPrefix = true
        nic.addressesBeforeMove = nic.ended.map(\.found.address.address)
        nic.ended += zip(nic.ended, [.moved, .notAnswering, .leaseRunOut]).map {
            EndedAddress($0.found, $1)
        }
        report.guest.interfaces = [nic]
        links.prefixes = links.prefixes.mapValues { prefixes in
            var prefixes = prefixes
            prefixes[0].status = .expired
            prefixes[2].status = .withdrawn
            prefixes[1].validSeconds = 7_200
            return prefixes
        }
        try lab.apply(.reportGuests([report]))
        try lab.apply(.reportLinks(links))
        try lab.restart()
        #expect(lab.state.guest(numbered: 100)?.guest.interfaces == [nic])
        #expect(lab.state.links["pve1"] == links)
    }
}
