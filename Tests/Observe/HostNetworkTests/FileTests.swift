import Foundation
import Inventory
import ProxmoxGuests
import Testing

@testable import HostNetwork

/// Proxmox's files: how they are read, when they change, and while they are away.
@Suite final class FileTests {
    private let root: String
    private let files: HostFiles
    private var guests = GuestFiles()

    init() throws {
        let folder = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-host-\(UUID().uuidString)")
        root = folder.path
        files = HostFiles(root: root)
        try write("etc/pve/.members", Self.members)
        try list(version: 1, [("100", "pve1", "qemu", 1), ("200", "pve2", "lxc", 1)])
        try write("etc/pve/nodes/pve1/qemu-server/100.conf", "name: web\nnet0: virtio\n")
    }

    deinit { try? FileManager.default.removeItem(atPath: root) }

    private static let members =
        #"{"nodename": "pve1", "version": 6, "cluster": {"name": "lab", "quorate": 1}}"#

    private func write(_ path: String, _ text: String) throws {
        let url = URL(fileURLWithPath: "\(root)/\(path)")
        try FileManager.default.createDirectory(
            at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: url)
    }

    private func list(
        version: Int, start: Int = 5, _ entries: [(String, String, String, Int)]
    ) throws {
        let ids = entries.map { id, node, type, version in
            #""\#(id)": {"node": "\#(node)", "type": "\#(type)", "version": \#(version)}"#
        }
        let listed = ids.isEmpty ? "" : #", "ids": {\#(ids.joined(separator: ", "))}"#
        try write("etc/pve/.vmlist", #"{"version": \#(version)\#(listed)}"#)
        try write(
            "etc/pve/.version", #"{"starttime": \#(start), "clinfo": 2, "vmlist": \#(version)}"#)
    }

    /// The kernel keeps `.version` and `.vmlist` for a second, each by itself.
    @Test func aRenameIsNotLostWhileTheListIsBehind() throws {
        _ = guests.poll(at: files)
        try write("etc/pve/nodes/pve1/qemu-server/100.conf", "name: shop\n")
        try write("etc/pve/.version", #"{"starttime": 5, "clinfo": 2, "vmlist": 2}"#)
        #expect(guests.poll(at: files).guests == [])
        try list(version: 2, [("100", "pve1", "qemu", 2), ("200", "pve2", "lxc", 1)])
        #expect(guests.poll(at: files).guests == [100])
    }

    @Test func theLockOfAGuestThatStartsIsReadAheadOfTheList() throws {
        _ = guests.poll(at: files)
        try write("etc/pve/nodes/pve1/qemu-server/100.conf", "name: web\nlock: backup\n")
        let hasChanged = guests.readAgain(100, at: files)
        #expect(hasChanged && guests.localGuests[100]?.settings["lock"] == "backup")
    }

    @Test func guestsAndTheirPlacesAreRead() {
        let changes = guests.poll(at: files)
        #expect(changes == GuestFiles.Changes(guests: [100], haveLocationsChanged: true))
        #expect(guests.node == "pve1" && guests.isComplete && guests.problem == nil)
        #expect(guests.localGuests[100]?.settings == ["name": "web", "net0": "virtio"])
        #expect(
            guests.locations == GuestLocations(nodes: [100: "pve1", 200: "pve2"], hasQuorum: true))
        #expect(guests.poll(at: files) == GuestFiles.Changes())
    }

    @Test func aMountThatIsAwayReportsNothing() throws {
        _ = guests.poll(at: files)
        try FileManager.default.removeItem(atPath: "\(root)/etc/pve")
        try FileManager.default.createDirectory(
            atPath: "\(root)/etc/pve", withIntermediateDirectories: true)
        #expect(guests.poll(at: files) == GuestFiles.Changes())
        #expect(guests.problem?.contains("not mounted") == true)
        #expect(guests.localGuests.keys.sorted() == [100] && guests.locations.nodes.count == 2)
    }

    @Test func aGuestIsGoneWhenTwoListsSaySo() throws {
        _ = guests.poll(at: files)
        try list(version: 2, [("200", "pve2", "lxc", 1)])
        #expect(guests.poll(at: files) == GuestFiles.Changes())
        #expect(
            guests.poll(at: files) == GuestFiles.Changes(guests: [100], haveLocationsChanged: true))
        #expect(guests.localGuests.isEmpty && guests.locations.nodes == [200: "pve2"])
    }

    @Test func withoutQuorumNobodyIsGone() throws {
        _ = guests.poll(at: files)
        try write(
            "etc/pve/.members", Self.members.replacing("\"quorate\": 1", with: "\"quorate\": 0"))
        try list(version: 2, [])
        for _ in 1...3 { _ = guests.poll(at: files) }
        #expect(guests.localGuests.keys.sorted() == [100])
        #expect(
            guests.locations == GuestLocations(nodes: [100: "pve1", 200: "pve2"], hasQuorum: false))
    }

    @Test func aQuorumThatReturnsIsSeenWithoutAnyOtherChange() throws {
        try write(
            "etc/pve/.members", Self.members.replacing("\"quorate\": 1", with: "\"quorate\": 0"))
        _ = guests.poll(at: files)
        #expect(!guests.locations.hasQuorum)
        try write("etc/pve/.members", Self.members)
        #expect(guests.poll(at: files) == GuestFiles.Changes(haveLocationsChanged: true))
        #expect(guests.locations.hasQuorum)
    }

    @Test func aHostThatHasNotFoundItsClusterIsNotAlone() throws {
        try write("etc/pve/.members", #"{"nodename": "pve1", "version": 0}"#)
        _ = guests.poll(at: files)
        #expect(guests.locations.hasQuorum)
        try write("etc/pve/corosync.conf", "totem {}")
        try list(version: 2, [])
        _ = guests.poll(at: files)
        #expect(!guests.locations.hasQuorum)
    }

    @Test func aMovedGuestIsAnothersAtOnce() throws {
        _ = guests.poll(at: files)
        try list(version: 2, [("100", "pve2", "qemu", 2), ("200", "pve2", "lxc", 1)])
        #expect(guests.poll(at: files).guests == [100])
        #expect(guests.localGuests.isEmpty && guests.locations.nodes[100] == "pve2")
    }

    @Test func countersThatBeginAnewAreNotBelieved() throws {
        _ = guests.poll(at: files)
        try write("etc/pve/nodes/pve1/qemu-server/100.conf", "name: other\n")
        #expect(guests.poll(at: files) == GuestFiles.Changes())
        try list(version: 1, start: 6, [("100", "pve1", "qemu", 1), ("200", "pve2", "lxc", 1)])
        #expect(guests.poll(at: files).guests == [100])
        #expect(guests.localGuests[100]?.settings == ["name": "other"])
    }

    @Test func aFileThatAnEditorHasEmptiedChangesNothing() throws {
        _ = guests.poll(at: files)
        try write("etc/pve/nodes/pve1/qemu-server/100.conf", "")
        try list(version: 2, [("100", "pve1", "qemu", 2), ("200", "pve2", "lxc", 1)])
        #expect(guests.poll(at: files) == GuestFiles.Changes())
        #expect(guests.localGuests[100]?.settings["name"] == "web")
        try write("etc/pve/nodes/pve1/qemu-server/100.conf", "name: other\n")
        try list(version: 3, [("100", "pve1", "qemu", 3), ("200", "pve2", "lxc", 1)])
        #expect(guests.poll(at: files).guests == [100])
        #expect(guests.localGuests[100]?.settings == ["name": "other"])
    }

    @Test func poolsAndZonesAreRead() throws {
        try write(
            "etc/pve/user.cfg", "user:root@pam:1:0:::\npool:prod:a%3Ab:100,200:local:\npool:x:::\n")
        try write(
            "etc/pve/sdn/.running-config",
            #"{"version": 3, "vnets": {"ids": {"vnet1": {"type": "vnet", "zone": "blue"}}}}"#)
        #expect(guests.poll(at: files).haveZonesChanged)
        #expect(guests.groups.pools == [100: "prod", 200: "prod"])
        #expect(guests.groups.zones == ["vnet1": "blue"])
    }

    /// The list also has gateways, addresses without a guest and those of other zones.
    @Test(arguments: ["sdn/pve-ipam-state.json", "priv/ipam.db"])
    func addressesFromProxmoxIPAMAreRead(file: String) throws {
        try write(
            "etc/pve/nodes/pve1/qemu-server/100.conf",
            "net0: virtio=BC:24:11:AA:BB:01,bridge=vnet1\n"
                + "net1: virtio=BC:24:11:AA:BB:02,bridge=vmbr0\n")
        try list(version: 2, [("100", "pve1", "qemu", 2), ("200", "pve2", "lxc", 1)])
        try write(
            "etc/pve/sdn/.running-config", #"{"vnets": {"ids": {"vnet1": {"zone": "blue"}}}}"#)
        try write(
            "etc/pve/\(file)",
            #"""
            {"zones": {"blue": {"subnets": {
              "10.1.0.0/24": {"ips": {
                "10.1.0.1": {"gateway": 1}, "10.1.0.7": {},
                "10.1.0.5": {"vmid": "100", "hostname": "web", "mac": "BC:24:11:AA:BB:01"},
                "10.1.0.6": {"vmid": 100, "mac": "bc:24:11:aa:bb:02"}}},
              "fd01::/64": {"ips": {"fd01::5": {"mac": "BC:24:11:AA:BB:01"}}}}},
             "red": {"subnets": {"10.1.0.0/24": {"ips": {
                "10.1.0.9": {"mac": "BC:24:11:AA:BB:01"}}}}}}}
            """#)
        #expect(guests.poll(at: files).guests == [100])
        #expect(
            guests.localGuests[100]?.assigned.mapValues { $0.map(\.description) }
                == ["net0": ["10.1.0.5/24", "fd01::5/64"]])
        // Proxmox writes the guest's file anew, with the same content.
        try list(version: 3, [("100", "pve1", "qemu", 3), ("200", "pve2", "lxc", 1)])
        #expect(guests.poll(at: files).guests.isEmpty)
        #expect(guests.localGuests[100]?.assigned.count == 1)
        // A guest that leaves the list keeps its addresses until it is back or gone.
        try write("etc/pve/\(file)", #"{"zones": {}}"#)
        try list(version: 4, [("200", "pve2", "lxc", 1)])
        #expect(guests.poll(at: files).guests.isEmpty)
        try list(version: 5, [("100", "pve1", "qemu", 3), ("200", "pve2", "lxc", 1)])
        #expect(guests.poll(at: files).guests.isEmpty)
        #expect(guests.poll(at: files, now: .now + .seconds(3)).guests == [100])
        #expect(guests.localGuests[100]?.assigned == [:])
    }

    @Test(arguments: ["sdn/mac-cache.json", "priv/macs.db"])
    func aNICGetsTheEntriesThatProxmoxServes(file: String) throws {
        let mac = "BC:24:11:AA:BB:01"
        try write("etc/pve/nodes/pve1/qemu-server/100.conf", "net0: virtio=\(mac),bridge=vnet1\n")
        try write(
            "etc/pve/sdn/.running-config", #"{"vnets": {"ids": {"vnet1": {"zone": "blue"}}}}"#)
        try write(
            "etc/pve/sdn/pve-ipam-state.json",
            """
            {"zones": {"blue": {"subnets": {
              "10.1.0.0/24": {"ips": {
                "10.1.0.5": {"vmid": "100", "mac": "\(mac)"}, "10.1.0.9": {"mac": "\(mac)"}}},
              "fd01::/64": {"ips": {"fd01::5": {"mac": "\(mac)"}, "fd01::9": {"mac": "\(mac)"}}}}}}}
            """)
        let cache = #"{"macs": {"\#(mac)": {"ip4": "10.1.0.5", "ip6": "fd01::9"}}}"#
        for length in 0...cache.count {
            try write("etc/pve/\(file)", String(cache.prefix(length)))
            try write("etc/pve/.version", #"{"starttime": 5, "vmlist": 1, "\#(file)": \#(length)}"#)
            _ = guests.poll(at: files)
            let wanted =
                length < cache.count
                ? ["10.1.0.9/24", "fd01::5/64"] : ["10.1.0.5/24", "fd01::9/64"]
            #expect(guests.localGuests[100]?.assigned["net0"]?.map(\.description) == wanted)
        }
    }

    /// Proxmox first releases the addresses of a guest that it destroys, then removes its file.
    @Test func aDestroyedGuestEndsWithItsAssignedAddress() throws {
        let state = "etc/pve/sdn/pve-ipam-state.json"
        let start = ContinuousClock.now
        try write(
            "etc/pve/nodes/pve1/qemu-server/100.conf",
            "net0: virtio=BC:24:11:AA:BB:01,bridge=vnet1\n")
        try write(
            "etc/pve/sdn/.running-config", #"{"vnets": {"ids": {"vnet1": {"zone": "blue"}}}}"#)
        try write(
            state,
            #"""
            {"zones": {"blue": {"subnets": {"10.1.0.0/24": {"ips": {
              "10.1.0.5": {"mac": "BC:24:11:AA:BB:01"}}}}}}}
            """#)
        try list(version: 2, [("100", "pve1", "qemu", 2)])
        #expect(guests.poll(at: files, now: start).guests == [100])
        try write(state, #"{"zones": {}}"#)
        try list(version: 3, [("100", "pve1", "qemu", 2)])
        #expect(guests.poll(at: files, now: start).guests.isEmpty)
        try list(version: 4, [])
        #expect(guests.poll(at: files, now: start + .seconds(5)).guests.isEmpty)
        #expect(guests.localGuests[100]?.assigned["net0"]?.map(\.description) == ["10.1.0.5/24"])
        #expect(guests.poll(at: files, now: start + .seconds(6)).guests == [100])
        #expect(guests.localGuests[100] == nil)
    }

    @Test func runningIsSeenByProcesses() throws {
        #expect(!files.hasProcesses(200, .lxc) && !files.hasProcesses(100, .qemu))
        try write("sys/fs/cgroup/lxc/200/cgroup.events", "populated 1\nfrozen 0\n")
        try write("run/qemu-server/100.pid", "4711\n")
        try write("proc/4711/cmdline", "/usr/bin/kvm\0-id\0100\0-name\0web\0")
        #expect(files.hasProcesses(200, .lxc) && files.hasProcesses(100, .qemu))
        try write("sys/fs/cgroup/lxc/200/cgroup.events", "populated 0\nfrozen 0\n")
        try write("proc/4711/cmdline", "/usr/bin/kvm\0-id\01001\0")
        #expect(!files.hasProcesses(200, .lxc) && !files.hasProcesses(100, .qemu))
    }
}

@Suite struct JSONTextTests {
    @Test func whatPmxcfsWritesIsRead() throws {
        let text = #" {"a": {"b": [1, "two\n\u00fc\"", true], "c": {}}, "d": []} "#
        let value = try #require(JSONText(Array(text.utf8)))
        #expect(value["a"]?["b"] == .list([.scalar("1"), .scalar("two\nü\""), .scalar("true")]))
        #expect(value["a"]?["c"] == .object([:]) && value["d"] == .list([]))
    }

    @Test(arguments: [
        "", "{", "{}}", "{\"a\"}", "{\"a\":}", "[1,]", "\"a", "\"\\", "\"\\u12",
        "{\"a\":1 \"b\":2}",
    ])
    func anythingElseIsNot(text: String) { #expect(JSONText(Array(text.utf8)) == nil) }

    @Test func deepNestingIsRefused() {
        #expect(JSONText([UInt8](repeating: UInt8(ascii: "["), count: 100_000)) == nil)
    }

    @Test func aListThatIsNotUnderstoodIsUnknown() {
        let read = { (text: String) in GuestList(Array(text.utf8)) }
        #expect(read(#"{"version": 1}"#)?.entries.isEmpty == true)
        #expect(read(#"{"version": 1, "ids": {"100": {"node": "a", "type": "new"}}}"#) == nil)
        #expect(read("{}") == nil && read("") == nil)
    }

    @Test func whatIsLeftOfOpenVZHidesNoGuest() {
        let text = #"""
            {"version": 1, "ids": {"100": {"node": "a", "type": "qemu", "version": 1},
             "101": {"node": "a", "type": "openvz", "version": 2}}}
            """#
        #expect(GuestList(Array(text.utf8))?.entries.keys.sorted() == [100])
    }
}

@Suite struct GuestConfigurationFileTests {
    private static let text = """
        # web%3A 100%25
        #%C3%BC
        cipassword: secret
        cores: 2
        ide2: local:vm-100-cloudinit,media=cdrom
        ipconfig0: ip=10.0.0.5/24,gw=10.0.0.1
        name: web
        net0: virtio=BC:24:11:AA:BB:01,bridge=vmbr0,tag=5
        scsi0: local:vm-100-disk-0
        smbios1: uuid=0B7F0F2A-6b5c-4e1c-9a67-0123456789ab
        sshkeys: ssh-rsa%20AAAA

        [PENDING]
        name: later

        [special:cloudinit]
        ipconfig0: ip=10.9.9.9/24

        [snapshot]
        net0: virtio=BC:24:11:AA:BB:99,bridge=vmbr9
        """

    @Test(
        arguments: [
            (
                "scsi0: a:vm-1-disk-0,size=32G\nvirtio1: a:b,size=1.5T"
                    + "\nide2: a:x.iso,media=cdrom,size=4G"
                    + "\nscsihw: lsi\nunused0: a:c\n[old]\nscsi5: a:d,size=9G", 1_568 << 30
            ),
            ("rootfs: a:b,size=8G\nmp0: a:c,mp=/srv,size=512M\nmp1: /tank,mp=/tank", 8_704 << 20),
            ("scsi0: a:b,size=1e30G\nsata0: a:c,size=-1G\nide0: a:d,size=nan", 0),
        ] as [(String, UInt64)])
    func theDiskIsAllDisksAndMountPoints(text: String, bytes: UInt64) {
        let values = GuestConfigurationFile.values(in: Array(text.utf8))
        #expect(GuestConfiguration(values, kind: .qemu).diskBytes == bytes)
    }

    @Test func onlyWhatCountsNowIsRead() throws {
        let values = GuestConfigurationFile.values(in: Array(Self.text.utf8))
        #expect(
            values.keys.sorted()
                == [
                    "cores", "description", "ide2", "ipconfig0", "name", "net0", "next.ipconfig0",
                    "scsi0", "smbios1",
                ])
        let guest = GuestConfiguration(values, kind: .qemu)
        #expect(guest.name == "web" && guest.virtualCPUs == 2)
        #expect(guest.comment == " web: 100%\nü")
        #expect(guest.incarnation == "0b7f0f2a-6b5c-4e1c-9a67-0123456789ab")
        #expect(guest.interfaces.map(\.vlan?.number) == [5])
        #expect(guest.interfaces[0].addresses.map(\.address.description) == ["10.9.9.9/24"])
    }

    @Test(arguments: [
        ("ipconfig0: ip=10.0.0.2/24\n[special:cloudinit]\nipconfig0: ip=10.0.0.1/24", ["10.0.0.2"]),
        ("ipconfig0: ip6=fd00::2/64\n[special:cloudinit]\nadded: ipconfig0", ["fd00::2"]),
        ("ipconfig0: ip=10.0.0.2/24\n[special:cloudinit]\ncicustom: network=a:b", ["10.0.0.2"]),
        ("ipconfig0: ip=10.0.0.1/24\n[PENDING]\nipconfig0: ip=10.0.0.2/24", ["10.0.0.2"]),
        ("ipconfig1: ip=10.0.0.2/24\n[PENDING]\nnet1: virtio=BC:24:11:AA:BB:02", ["10.0.0.2"]),
        ("ipconfig0: ip=10.0.0.2/24\nide2: none\n[PENDING]\nide2: a:cloudinit", ["10.0.0.2"]),
        ("ipconfig0: ip=dhcp\n[special:cloudinit]\nipconfig0: ip=10.0.0.1/24", []),
        ("ipconfig0: ip=10.0.0.1/24\n[snapshot]\nipconfig0: ip=10.0.0.2/24", []),
    ])
    func whatCloudInitSetsAtTheNextStartIsReadApart(lines: String, next: [String]) {
        let text = "ide2: local:cloudinit\nnet0: virtio=BC:24:11:AA:BB:01\n" + lines
        let values = GuestConfigurationFile.values(in: Array(text.utf8))
        let nics = GuestConfiguration(values, kind: .qemu).interfaces
        #expect(nics.flatMap(\.nextAddresses).map(\.description) == next)
    }

    @Test func rawLinesOfContainersAreNoSettings() {
        let text =
            "hostname: db\nlxc.apparmor.profile: unconfined\nlxc.mount = x\nnet0: name=eth0\n"
        let values = GuestConfigurationFile.values(in: Array(text.utf8))
        #expect(values == ["hostname": "db", "net0": "name=eth0"])
    }

    @Test(arguments: [
        ("Zeta;ip-10.0.5.1;Prod", "ip-10.0.5.9", "Zeta;ip-10.0.5.9;Prod"),
        ("ip-10.0.5.2;a;ip-10.0.5.3;b", "ip-10.0.5.1;ip-10.0.5.2", "ip-10.0.5.2;a;ip-10.0.5.1;b"),
        ("ip-10.0.5.2;a", "ip-10.0.5.1;ip-10.0.5.2", "ip-10.0.5.2;a;ip-10.0.5.1"),
        ("b;ip-10.0.5.2;a", "", "b;a"),
    ])
    func aChangedTagKeepsItsPlace(before: String, wanted: String, after: String) {
        let file = TaggedFile(Array("tags: \(before)\n".utf8))
        #expect(file.tags(with: AddressTag.all(in: wanted)).joined(separator: ";") == after)
    }

    @Test func aFileMayBeCutAnywhere() {
        let octets = Array(Self.text.utf8)
        for end in octets.indices {
            _ = GuestConfiguration(
                GuestConfigurationFile.values(in: Array(octets[..<end])), kind: .qemu)
        }
    }
}

@Suite struct RunStateTests {
    private static let start = ContinuousClock.now

    @Test func interfacesReportUntilProcessesDo() {
        var states = RunStates()
        let polls = [(false, true), (true, true), (false, true), (false, false)].map {
            states.record(200, hasProcesses: $0, hasInterfaces: $1, at: Self.start)
        }
        // The interfaces of a container that has ended may stay for a moment.
        #expect(polls == [true, false, true, false])
        #expect(!states.isRunning(200))
    }

    @Test func aChangeIsPolledAgain() throws {
        var states = RunStates()
        states.scheduleRechecks(100, from: Self.start)
        var now = Self.start
        var polls = 0
        while let next = states.nextPoll {
            now = max(now, next)
            #expect(states.due(at: now) == [100])
            _ = states.record(100, hasProcesses: false, hasInterfaces: false, at: now)
            polls += 1
            try #require(polls < 10)
        }
        #expect(polls == 5 && now - Self.start > .seconds(4))
    }
}
