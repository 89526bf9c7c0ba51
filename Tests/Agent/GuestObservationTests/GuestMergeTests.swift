import ClusterState
import Inventory
import ProxmoxGuests
import Testing

/// What Proxmox does to guests, and what DNS answers meanwhile. Tests/Recordings has the same from
/// real hosts.
@Suite struct GuestMergeTests {
    private var lab: Transcript
    private static let web = Transcript.vm("web", "agent: 1")

    init() throws { lab = try Transcript() }

    private mutating func startWeb() throws {
        try lab.write(Self.web)
        try lab.run()
        try lab.agentSays("10.0.0.5/24")
    }

    // MARK: Restore, backup, migration

    @Test(arguments: ["memory: 128", "lock: create", "lock: create\nmemory: 128"])
    mutating func aRestoredVMStaysTheSameGuest(stub: String) throws {
        try startWeb()
        let id = try lab.guest().id
        try lab.stop()
        try lab.write(stub)
        try lab.wait(900)
        #expect(try lab.answer("web") == ["10.0.0.5"] && lab.guest().id == id)
        try lab.write(Self.web)
        #expect(try lab.answer("web") == ["10.0.0.5"] && lab.guest().lock == nil)
    }

    @Test mutating func aStubDoesNotReviveADestroyedGuest() throws {
        try lab.write(Transcript.container("db", ip: "10.0.0.7/24"), of: 200)
        try lab.apply(.reportGone([try lab.guest(200).id]))
        try lab.write("lock: create", of: 200)
        #expect(lab.state.guest(numbered: 200)?.goneAtSeconds != nil)
    }

    @Test mutating func aVMWithAnotherIdentityIsAnotherGuest() throws {
        try startWeb()
        try lab.stop()
        try lab.write(Transcript.vm("shop", "smbios1: uuid=0002"))
        #expect(try lab.answer("web") == [] && lab.guest().id.incarnation == "0002")
    }

    @Test mutating func theBackupOfARetiredVMDoesNotTakeItsSuccessorsName() throws {
        try lab.write(Transcript.vm("web", "ipconfig0: ip=10.0.0.1/24"))
        try lab.write(Transcript.vm("web", "ipconfig0: ip=10.0.0.2/24"), of: 101)
        try lab.run(101)
        try lab.write(Transcript.vm("web", "ipconfig0: ip=10.0.0.1/24", "lock: backup"))
        try lab.run()
        #expect(try lab.answer("web") == ["10.0.0.2"] && lab.guest().runState == .stopped)
    }

    @Test mutating func aVMRunsAgainDuringABackupInTheModeStop() throws {
        try startWeb()
        try lab.write(Self.web + "\nlock: backup")
        try lab.stop()
        try lab.run()
        #expect(try lab.guest().runState == .running)
    }

    @Test mutating func aVMUnderALeftBackupLockRunsOnceItsAgentAnswers() throws {
        try lab.write(Self.web + "\nlock: backup")
        try lab.run()
        try lab.agentSays("10.0.0.5/24")
        #expect(try lab.guest().runState == .running && lab.answer("web") == ["10.0.0.5"])
    }

    @Test mutating func theSourceOfAMigrationDoesNotReportAStop() throws {
        lab = try Transcript(withdrawsStopped: true)
        try startWeb()
        try lab.write(Self.web + "\nlock: migrate")
        try lab.stop()
        #expect(try lab.answer("web") == ["10.0.0.5"])
        // The file has not moved, so the machine has stopped after all.
        try lab.wait(30)
        #expect(try lab.answer("web") == [])
    }

    @Test mutating func theSourceOfAMigrationDoesNotClaimTheVMBack() throws {
        try startWeb()
        try lab.write(Self.web + "\nlock: migrate")
        var arrived = try lab.guest()
        arrived.node = "pve2"
        try lab.apply(.reportGuests([GuestReport(guest: arrived, addresses: .observed)]))
        try lab.stop()
        try lab.move(to: "pve2")
        try lab.agentSays("10.0.0.5/24", on: "pve1")
        #expect(try lab.guest().node == "pve2" && lab.guest().runState == .running)
    }

    @Test(arguments: [true, false])
    mutating func aVMMovesToAHostWithoutAnAgent(isFileFirst: Bool) throws {
        try startWeb()
        if isFileFirst { try lab.readFile(at: "pve2") }
        try lab.move(to: "pve2")
        if !isFileFirst { try lab.readFile(at: "pve2") }
        #expect(try lab.guest().node == "pve2" && lab.answer("web") == ["10.0.0.5"])
    }

    @Test mutating func theAPICountsOnceTheHostIsSilent() throws {
        try startWeb()
        try lab.stop()
        try lab.agentSays("10.0.0.6/24")
        #expect(try lab.answer("web") == ["10.0.0.5"])
        try lab.silenceHost()
        #expect(try lab.answer("web") == ["10.0.0.6"])
    }

    // MARK: Addresses in force

    @Test mutating func aCloudInitAddressCountsOnceItIsApplied() throws {
        let new = Transcript.vm("web", "ipconfig0: ip=10.0.0.2/24")
        try lab.write(new + "\n\n[special:cloudinit]\nipconfig0: ip=10.0.0.1/24")
        #expect(try lab.answer("web") == ["10.0.0.1"])
        try lab.write(new + "\n\n[special:cloudinit]\nadded: net1,ipconfig0")
        #expect(try lab.answer("web") == [])
        try lab.write(new + "\n\n[special:cloudinit]\n\n[before]\nipconfig0: ip=10.0.0.9/24")
        #expect(try lab.answer("web") == ["10.0.0.2"])
    }

    @Test(arguments: [
        "network=local:snippets/n.yaml": [], "user=local:snippets/u.yaml": ["10.0.0.2"],
    ])
    mutating func aNetworkSnippetOverridesTheCloudInitAddress(custom: String, answer: [String])
        throws
    {
        try lab.write(Transcript.vm("web", "ipconfig0: ip=10.0.0.2/24", "cicustom: \(custom)"))
        #expect(try lab.answer("web") == answer)
    }

    @Test func aReservationBesideAFixedAddressIsNotUsed() {
        let file = Transcript.container("db", ip: "10.0.0.7/24")
        let values = GuestConfigurationFile.values(in: Array(file.utf8))
        let given = ["10.0.0.100/24", "fd00::100/64"].compactMap { InterfaceAddress($0) }
        let interface = GuestConfiguration(values, kind: .lxc).interfaces[0].assigned(given)
        #expect(interface.addresses.map(\.address.description) == ["10.0.0.7/24", "fd00::100/64"])
    }

    @Test(arguments: [
        ("ip=dhcp", ["10.0.0.100/24"]), ("ip=manual,ip6=auto", []),
        ("ip=10.0.0.7/24,ip6=dhcp", ["fd00::100/64"]),
    ])
    func aContainerIsAssignedOnlyWhatItAsksFor(options: String, wanted: [String]) {
        let mac = "BC:24:11:00:00:07"
        var list = AssignedAddresses()
        list.add("10.0.0.100", in: "10.0.0.0/24", of: "lab", mac: mac)
        list.add("fd00::100", in: "fd00::/64", of: "lab", mac: mac)
        let values = ["net0": "name=eth0,bridge=vnet1,hwaddr=\(mac),\(options)"]
        let found = list.addresses(of: GuestConfiguration(values, kind: .lxc)) { _ in "lab" }
        #expect((found["net0"] ?? []).map(\.description) == wanted)
    }

    @Test mutating func aVMIsRenumberedAfterItsAgentWasSwitchedOff() throws {
        try startWeb()
        try lab.write(Transcript.vm("web"))
        #expect(try lab.answer("web") == ["10.0.0.5"])
        try lab.write(Transcript.vm("web", "ipconfig0: ip=10.0.0.61/24"))
        #expect(try lab.answer("web") == ["10.0.0.61"])
    }

    @Test mutating func anAddressThatWasChangedInsideOutlastsAStop() throws {
        try lab.write(Self.web + "\nipconfig0: ip=10.0.0.1/24")
        try lab.run()
        try lab.agentSays("10.0.0.5/24")
        try lab.stop()
        try lab.run()
        #expect(try lab.answer("web") == ["10.0.0.5"])
    }

    @Test mutating func whatTheAgentSaidBeforeARestartDoesNotComeBack() throws {
        try startWeb()
        try lab.stop()
        try lab.write(Self.web + "\nipconfig0: ip=10.0.0.61/24")
        try lab.run()
        try lab.agentSays("10.0.0.5/24", ago: 10)
        #expect(try lab.answer("web") == ["10.0.0.61"])
    }

    // MARK: Starts

    @Test mutating func aVMHasIPv6BeforeItsLease() throws {
        try startWeb()
        try lab.agentSays("2001:db8::5/64")
        try lab.wait(59)
        #expect(try lab.answer("web") == ["10.0.0.5"])
        try lab.agentSays("10.0.0.6/24", "2001:db8::5/64")
        #expect(try lab.answer("web") == ["10.0.0.6"] && !lab.awaitsReview)
    }

    @Test mutating func aPassedThroughNICWaitsForItsLeaseToo() throws {
        try lab.write(Self.web)
        try lab.run()
        let nic = Transcript.nic(["10.0.0.5/24"], "enp1s0", mac: "3c:ec:ef:00:00:01")
        try lab.agentSays(others: [nic])
        try lab.agentSays()
        #expect(try lab.answer("web") == ["10.0.0.5"])
        try lab.wait(60)
        #expect(try lab.answer("web") == [] && lab.guest().interfaces.count == 1)
    }

    @Test mutating func aContainerKeepsItsFixedAddressDuringItsFirstStart() throws {
        try lab.write(Transcript.container("db", ip: "10.0.0.7/24"), of: 200)
        for inside in [[], ["2001:db8::7/64"], ["10.0.0.7/24", "2001:db8::7/64"]] {
            try lab.run(200, inside: inside)
            #expect(try lab.answer("db") == ["10.0.0.7"])
        }
        #expect(!lab.awaitsReview)
    }

    @Test(arguments: ["dhcp", "10.0.0.7/24"])
    mutating func anAddressThatDoesNotComeBackGoesAfterAMinute(ip: String) throws {
        try lab.write(Transcript.container("db", ip: ip), of: 200)
        if ip == "dhcp" { try lab.run(200, inside: ["10.0.0.7/24"]) }
        try lab.run(200, inside: ["fe80::1/64"])
        try lab.wait(59)
        #expect(try lab.answer("db") == ["10.0.0.7"])
        try lab.wait(1)
        #expect(try lab.answer("db") == [])
        try lab.wait(1)
        #expect(!lab.awaitsReview)
    }

    // MARK: Bridges

    @Test mutating func aGuestThatEndsIsShownOnItsBridge() throws {
        try startWeb()
        try lab.run(on: nil)
        try lab.stop()
        #expect(try lab.guest().interfaces[0].attachment?.bridge == "vmbr0" && !lab.awaitsReview)
    }

    @Test(arguments: ["": 1, ",link_down=1": 0])
    mutating func aNICThatStaysOffItsBridgeIsDriftUnlessItIsUnplugged(more: String, count: Int)
        throws
    {
        try lab.write(Transcript.container("db") + more, of: 200)
        try lab.run(200)
        try lab.run(200, on: nil)
        #expect(try lab.guest(200).networkDrift(on: nil).isEmpty)
        try lab.wait(3)
        #expect(try lab.guest(200).networkDrift(on: nil).count == count)
    }
}
