import HostNetwork
import Inventory
import Proxmox
import ProxmoxGuests
import Testing

@testable import GuestObservation

/// When the host's view of its guests counts, and when that of the API.
@Suite struct HostViewTests {
    private static let start = ContinuousClock.now
    private static let guest = GuestReportBuilderTests.container(inside: ["10.0.0.5/24"])
    private static let picture: [HostFrame] = [
        .begin(node: "pve1"), .locations(GuestLocations(nodes: [200: "pve1"], hasQuorum: true)),
        .guest(guest), .complete,
    ]

    @Test func halfAPictureCountsForNothing() {
        var values = HostView.Values()
        values.apply(.frames(Array(Self.picture.dropLast())), at: Self.start)
        #expect(!values.isAuthoritative(at: Self.start) && values.changed.isEmpty)
        values.apply(.frames([.complete]), at: Self.start)
        #expect(values.isAuthoritative(at: Self.start) && values.changed == [200])
    }

    @Test func theAPIStepsInAfterThirtySeconds() {
        var values = HostView.Values()
        values.apply(.frames(Self.picture), at: Self.start)
        values.apply(.ended(reason: "gone"), at: Self.start + .seconds(1))
        // Until then the view stays as it was.
        #expect(values.isAuthoritative(at: Self.start + .seconds(29)))
        #expect(values.observed.guests == [200: Self.guest])
        #expect(!values.isAuthoritative(at: Self.start + .seconds(30)))
        #expect(values.disconnectReason == "gone")
    }

    @Test func aNewPictureReplacesTheOldOneAtItsEnd() {
        var values = HostView.Values()
        values.apply(.frames(Self.picture), at: Self.start)
        values.changed = []
        values.apply(.ended(reason: "gone"), at: Self.start)
        values.apply(.frames([.begin(node: "pve1")]), at: Self.start)
        #expect(values.observed.guests.count == 1)
        values.apply(.frames([.complete]), at: Self.start)
        #expect(values.observed.guests.isEmpty && values.changed == [200])
    }

    /// Each step has the guest's tags, after "+" if it runs. Its snapshot has the tag "a".
    @Test(arguments: [
        ("+a;ip -a;ip -a +a", true), ("+a;ip -a;ip +a", true), ("-a", true),
        ("+a;ip +a -a +a", false), ("+a;ip -a +a", false), ("-a;ip +a;ip +a", false),
        ("+a;ip -a;ip -b", false), ("+a", false),
    ])
    func aRollbackRestoresTheParentsTagsAfterAStop(steps: String, isRollback: Bool) {
        for parent in ["parent: old\n", "parent: older\n", ""] {
            var values = HostView.Values()
            for step in steps.split(separator: " ") {
                let file = "\(parent)tags: \(step.dropFirst())\n\n[older]\n\n[old]\ntags: a\n"
                var guest = Self.guest
                guest.settings = GuestConfigurationFile.values(in: Array(file.utf8))
                guest.isRunning = step.first == "+"
                values.apply(.frames([.guest(guest)]), at: Self.start)
            }
            #expect(values.rolledBack == (isRollback && parent == "parent: old\n" ? [200] : []))
        }
    }

    @Test func theAPIIsLeftAloneWhileNothingHappens() {
        var values = HostView.Values()
        values.apply(.frames(Self.picture), at: Self.start)
        let mine = CollectionScope.only(["pve1"])
        #expect(!values.isQuiet(in: mine, at: Self.start))
        let later = Self.start + .seconds(40)
        values.apply(.frames([.heartbeat(problem: ""), .guest(Self.guest)]), at: later)
        #expect(values.isQuiet(in: mine, at: later))
        let places = GuestLocations(nodes: [200: "pve1", 201: "pve2"], hasQuorum: true)
        values.apply(.frames([.locations(places)]), at: later)
        #expect(!values.isQuiet(in: mine, at: later))
        let last = later + .seconds(30)
        values.apply(.frames([.heartbeat(problem: "")]), at: last)
        // This host reports nothing on the guests of pve2.
        #expect(values.isQuiet(in: mine, at: last))
        #expect(!values.isQuiet(in: .cluster, at: last))
    }

    @Test func containersThatTheHostSeesAreNotAsked() {
        let view = HostView()
        #expect(view.containersWithAddresses(at: .now) == [])
        view.apply(.frames(Self.picture))
        #expect(view.containersWithAddresses(at: .now) == [200])
        #expect(view.containersWithAddresses(at: .now + .seconds(31)) == [])
        view.apply(.frames([.guest(GuestReportBuilderTests.container(inside: nil))]))
        #expect(view.containersWithAddresses(at: .now) == [])
    }

    /// The API's lists lack the new interface, and the guest agent knows its address.
    @Test func aPluggedInterfaceIsAReasonToAsk() {
        var vm = HostGuest(vmid: 100, kind: .qemu, settings: [:], isRunning: true)
        let view = HostView()
        view.apply(.frames(Self.picture))
        view.apply(.frames([.guest(vm), .guest(Self.guest)]))
        #expect(view.drainVMsToPoll() == [])
        vm.attachments["net1"] = Attachment(bridge: "vmbr0", vlan: nil, uplinks: [], path: [])
        view.apply(.frames([.guest(vm)]))
        #expect(view.drainVMsToPoll() == [100])
        view.apply(.frames([.guest(vm)]))
        #expect(view.drainVMsToPoll() == [])
        // Proxmox writes the configuration after it has made the interface.
        vm.settings["net1"] = "virtio=BC:24:11:00:00:02,bridge=vmbr0"
        view.apply(.frames([.guest(vm)]))
        #expect(view.drainVMsToPoll() == [100])
    }

    @Test func findingsAreAcceptedOnceAndNotFromASilentHost() {
        var values = HostView.Values()
        values.apply(.frames(Self.picture), at: Self.start)
        #expect(values.drainObservations(besides: [], at: Self.start)?.facts.map(\.vmid) == [200])
        #expect(values.drainObservations(besides: [], at: Self.start)?.facts.count == 0)
        #expect(values.drainObservations(besides: [200], at: Self.start + .seconds(31)) == nil)
    }
}
