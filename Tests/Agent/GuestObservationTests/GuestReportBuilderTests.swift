import HostNetwork
import Inventory
import ProxmoxGuests
import Testing

@testable import GuestObservation

/// Whether the host or the API decides about a part of a guest.
@Suite struct GuestReportBuilderTests {
    private static let cluster = ClusterID(high: 1, low: 2)
    private static let mac = "BC:24:11:AA:BB:01"
    private static let builder = GuestReportBuilder(
        site: .lone, node: "pve1",
        routingDomains: RoutingDomain("blue").map { ["vnet1": $0, "tenants": $0] } ?? [:],
        zones: ["vnet2": "tenants"])

    static func container(
        inside: [String]?, isRunning: Bool = true, bridge: String = "vmbr0"
    ) -> HostGuest {
        let interface = inside.map { addresses in
            ObservedInterface(
                name: "eth0", mac: MACAddress(mac),
                addresses: addresses.compactMap { InterfaceAddress($0) })
        }
        return HostGuest(
            vmid: 200, kind: .lxc,
            settings: ["hostname": "db", "net0": "name=eth0,hwaddr=\(mac),bridge=\(bridge),tag=5"],
            isRunning: isRunning, inside: interface.map { [$0] },
            attachments: [
                "net0": Attachment(
                    bridge: bridge, vlan: VLANID(7), uplinks: ["eno1"], path: ["veth200i0"])
            ])
    }

    private static let vm = HostGuest(
        vmid: 100, kind: .qemu,
        settings: [
            "name": "web", "agent": "1", "net0": "virtio=\(mac),bridge=vmbr0", "scsi0": "/dev/sdb",
        ],
        isRunning: true)

    static func report(
        _ host: HostGuest, beside reported: GuestReport? = nil, known: Guest? = nil,
        by builder: GuestReportBuilder = builder
    ) -> GuestReport {
        let configuration = builder.configuration(of: host)
        return builder.report(
            of: host, as: builder.id(of: host, configuration), configuration, beside: reported,
            known: known)
    }

    /// The API's report on the machine.
    private static func reported(
        _ state: Guest.RunState, _ knowledge: GuestReport.AddressKnowledge = .observed
    ) -> GuestReport {
        var guest = report(vm).guest
        guest.runState = state
        guest.diskBytes = 7
        guest.hostName = "web.example"
        guest.name = "old"
        guest.interfaces[0].addresses = [
            InterfaceAddress("10.0.0.9/24").map {
                GuestAddress($0, origin: .agent, device: "ens18")
            }
        ].compactMap(\.self)
        return GuestReport(guest: guest, addresses: knowledge)
    }

    @Test func aContainersAddressesAreTheHosts() {
        let report = Self.report(Self.container(inside: ["10.0.0.5/24", "fe80::1/64"]))
        #expect(report.addresses == .observed)
        #expect(report.guest.runState == .running && report.guest.node == "pve1")
        let interface = report.guest.interfaces[0]
        #expect(interface.addresses.map(\.origin) == [.host, .host])
        // The VLAN is the one in the kernel, not the configured one.
        #expect(interface.vlan == VLANID(7))
        #expect(interface.attachment?.tag == VLANID(5))
        #expect(
            report.guest.networkDrift(on: nil).map(\.drift)
                == VLANID(5).map { [.vlan(tag: $0, live: VLANID(7))] })
    }

    /// `vmbr0v7` may be the operator's own bridge or the one for a tag on `vmbr0`.
    @Test(arguments: ["vmbr0", "vmbr0v7"])
    func aBridgeForAVLANIsNoDrift(bridge: String) {
        var host = Self.container(inside: [])
        host.settings["net0"] = "name=eth0,hwaddr=\(Self.mac),bridge=\(bridge)"
        let guest = Self.report(host).guest
        #expect(guest.interfaces[0].attachment?.bridge == bridge)
        #expect(guest.networkDrift(on: nil).isEmpty)
    }

    /// A machine without a guest agent has the address that Proxmox's DHCP server gives it.
    @Test func withoutAnAgentTheAssignedAddressCounts() {
        var host = Self.vm
        host.assigned = ["net0": [InterfaceAddress("10.1.0.5/24")].compactMap(\.self)]
        let address = Self.report(host).guest.interfaces[0].addresses
        #expect(address.map(\.address.description) == ["10.1.0.5/24"])
        #expect(address.map(\.origin) == [.configured])
    }

    @Test func whatTheHostCannotSeeIsUnknown() {
        let hidden = Self.report(Self.container(inside: nil))
        #expect(hidden.addresses != .observed && hidden.guest.runState == .running)
        let reported = Self.report(Self.container(inside: ["10.0.0.5/24"]))
        let seen = Self.report(Self.container(inside: nil), beside: reported)
        #expect(seen.addresses == .observed)
        #expect(seen.guest.interfaces[0].addresses.map(\.address.description) == ["10.0.0.5/24"])
        let stopped = Self.report(Self.container(inside: nil, isRunning: false))
        #expect(stopped.addresses == .unknown(reason: "stopped"))
        #expect(stopped.guest.runState == .stopped)
    }

    @Test func aVMWithoutDisksLosesItsSize() {
        var vm = Self.vm
        vm.settings["scsi0"] = "none,media=cdrom"
        #expect(Self.report(vm, beside: Self.reported(.running)).guest.diskBytes == 0)
        vm.settings["lock"] = "create"
        #expect(Self.report(vm, beside: Self.reported(.running)).guest.diskBytes == 7)
    }

    @Test func theAPIReportsOnVMsWhatTheHostCannot() {
        let report = Self.report(Self.vm, beside: Self.reported(.running))
        #expect(report.addresses == .observed)
        #expect(report.guest.interfaces[0].addresses.map(\.address.description) == ["10.0.0.9/24"])
        #expect(report.guest.diskBytes == 7 && report.guest.hostName == "web.example")
        // The name comes from the guest's configuration.
        #expect(report.guest.name == "web")
    }

    @Test func whetherItRunsIsTheHostsToReport() {
        var stopped = Self.vm
        stopped.isRunning = false
        let report = Self.report(stopped, beside: Self.reported(.running))
        #expect(report.guest.runState == .stopped)
        #expect(report.addresses == .unknown(reason: "stopped"))
        #expect(Self.report(Self.vm, beside: Self.reported(.stopped)).guest.runState == .running)
        #expect(Self.report(Self.vm, beside: Self.reported(.paused)).guest.runState == .paused)
    }

    /// A report without changes must equal what is known, or it would be proposed again for ever.
    @Test(arguments: [GuestReport.AddressKnowledge.observed, .unknown(reason: "silent")])
    func reportingAgainIsNoChange(knowledge: GuestReport.AddressKnowledge) {
        let empty = Guest(id: Self.reported(.running).guest.id, kind: .qemu, node: "pve1")
        let known = empty.updated(
            by: Self.report(Self.vm, beside: Self.reported(.running, knowledge)))
        #expect(known.updated(by: Self.report(Self.vm, known: known)) == known)
        var bare = Self.reported(.running, knowledge)
        bare.guest.interfaces[0].addresses = []
        let silent = empty.updated(by: Self.report(Self.vm, beside: bare))
        #expect(silent.updated(by: Self.report(Self.vm, known: silent)) == silent)
    }

    @Test func anEarlierGuestOfTheNumberReportsNothing() {
        var other = Self.vm
        other.settings["smbios1"] = "uuid=0b7f0f2a-6b5c-4e1c-9a67-0123456789ab"
        let report = Self.report(other, beside: Self.reported(.running))
        #expect(report.guest.diskBytes == 0 && report.guest.interfaces[0].addresses.isEmpty)
        #expect(report.addresses == .unknown(reason: "not asked yet"))
    }

    @Test(arguments: ["vnet1": "blue", "vnet2": "blue", "vmbr0": "global"])
    func theRoutingDomainIsTheOperators(bridge: String, domain: String) {
        let report = Self.report(Self.container(inside: [], bridge: bridge))
        #expect(report.guest.interfaces[0].routingDomain == RoutingDomain(domain))
    }

    /// The addresses belong to the interface's new network, also while the guest is stopped.
    @Test func anInterfaceThatWasMovedIsInTheOtherDomain() {
        var moved = Self.container(inside: [])
        moved.attachments["net0"]?.bridge = "vnet1"
        let guest = Self.report(moved).guest
        #expect(guest.interfaces[0].routingDomain == RoutingDomain("blue"))
        moved.attachments = [:]
        moved.isRunning = false
        let stopped = Self.report(moved, known: guest).guest
        #expect(stopped.interfaces[0].routingDomain == RoutingDomain("blue"))
    }
}
