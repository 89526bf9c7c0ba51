import Inventory
import Records
import Testing
import Zones

@testable import ClusterState

/// The guest lab:100, web, has an alias and a claim. A copy of it comes to office as 104.
@Suite struct GuestMoveTests {
    private var sites: TwoSites
    private let original = GuestID(vmid: VMID(100, at: TwoSites.Site.lab.id), incarnation: "")
    private let copy = GuestID(vmid: VMID(104, at: TwoSites.Site.office.id), incarnation: "")
    private let address = "10.0.2.100"

    init() throws {
        sites = try TwoSites()
        var request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/8"))), key: .id("uuid"),
            strategy: .exactly(try #require(IPAddress(address))), followsGuest: true)
        request.site = original.site
        request.guest = ClaimedGuest(number: 100, at: original.site)
        try sites.apply(.claim(request), by: .lab)
        try sites.see(100, at: .lab, "web")
        var edits = GuestOverrides()
        edits.aliases = ["wiki"]
        try sites.apply(.edit(.guest(GuestEdit(original, from: .init(), to: edits))), by: .lab)
    }

    private mutating func seeOriginal(_ state: Guest.RunState, lock: String? = nil) throws {
        try sites.see(100, at: .lab, "web") {
            $0.runState = state
            $0.lock = lock
        }
        try settle()
    }

    /// - Parameter address: `nil` while its guest agent has not answered.
    private mutating func seeCopy(
        _ state: Guest.RunState, lock: String? = nil, at address: String? = nil,
        as number: UInt32 = 104
    ) throws {
        var report = try TwoSites.report(number, at: .office, "web") {
            $0.runState = state
            $0.lock = lock
            $0.interfaces[0].mac = ClusterUnderTest.mac(2_100)
            $0.interfaces[0].addresses =
                try address.map {
                    [GuestAddress(try #require(InterfaceAddress("\($0)/24")), origin: .agent)]
                } ?? []
        }
        if address == nil { report.addresses = .unknown(reason: .locked) }
        try sites.apply(.reportGuests([report]), by: .office)
        try settle()
    }

    /// Does what the leader does.
    private mutating func settle() throws {
        for move in sites.state.finishedMigrations {
            try sites.apply(.edit(.move(move)), by: .office)
        }
        try sites.cluster.restart()
    }

    private mutating func move() throws {
        let target = try #require(sites.state.guests[copy]).guest
        let move = try #require(sites.state.move(from: original.vmid, to: target))
        #expect(try sites.apply(.edit(.move(move)), by: .office) == .done)
        try sites.cluster.restart()
    }

    private mutating func undo() throws {
        let order = try #require(sites.state.revisions.last).order
        #expect(try sites.apply(.edit(.undo(order: order)), by: .office) == .done)
        try sites.cluster.restart()
    }

    /// The guests that have the name, the alias and the claim.
    private var owners: [VMID?] {
        get throws {
            let names = try ["web", "wiki"].map { try StateUnderTest.name("\($0).example.com") }
            return names.map { sites.state.zones.occupants(of: $0).first?.vmid }
                + [sites.state.claims.first?.guest?.vmid]
        }
    }

    private func all(_ id: GuestID) -> [VMID?] { [id.vmid, id.vmid, id.vmid] }

    /// The steps of a remote migration up to the stop of the source.
    private mutating func beginMigration() throws {
        try seeOriginal(.running, lock: "migrate")
        try seeCopy(.stopped, lock: "create")
        try seeCopy(.stopped)
        try seeCopy(.stopped, lock: "migrate")
        try seeCopy(.running, lock: "migrate", at: address)
        #expect(try owners == all(original) && sites.addresses("web-office") == [])
    }

    enum End: CaseIterable { case kept, destroyed, destroyedUnseen, stopIsReportedLast }

    @Test(arguments: End.allCases)
    mutating func allFollowsARemoteMigration(end: End) throws {
        try beginMigration()
        if end == .kept || end == .destroyed { try seeOriginal(.stopped, lock: "migrate") }
        try seeCopy(.running, at: address)
        #expect(try sites.addresses("web") == [address])
        if end == .stopIsReportedLast { try seeOriginal(.stopped, lock: "migrate") }
        if end == .destroyed || end == .destroyedUnseen { try sites.destroy(100, at: .lab) }
        try settle()
        #expect(try owners == all(copy))
        for _ in 0..<2 { try sites.cluster.advance(by: 86_400) }
        #expect(try owners == all(copy) && sites.addresses("web-lab") == [])
        #expect(sites.state.guestCopies.isEmpty && sites.state.addressTable.conflicts.isEmpty)
    }

    @Test mutating func theNameIsAnsweredBeforeTheNewHostSeesAnAddress() throws {
        try seeOriginal(.stopped, lock: "migrate")
        try seeCopy(.stopped, lock: "migrate")
        try seeCopy(.stopped)
        try seeCopy(.running)
        #expect(try owners == all(copy) && sites.addresses("web") == [address])
    }

    @Test mutating func nothingFollowsAFailedMigration() throws {
        try beginMigration()
        try seeOriginal(.running)
        try seeCopy(.stopped)
        try seeOriginal(.stopped)
        #expect(try owners == all(original))
    }

    @Test mutating func nothingFollowsOneOfTwoThatArrive() throws {
        try beginMigration()
        try seeCopy(.stopped, lock: "migrate", as: 105)
        try seeOriginal(.stopped, lock: "migrate")
        try seeCopy(.stopped, as: 105)
        try seeCopy(.stopped)
        #expect(sites.state.guests[original]?.guest.overrides.aliases == ["wiki"])
    }

    @Test(arguments: [false, true])
    mutating func nothingFollowsAGuestThatIsMadeDuringAMigration(locksLater: Bool) throws {
        try seeOriginal(.running, lock: "migrate")
        try seeCopy(.stopped, lock: "create")
        try seeCopy(.running, at: "10.0.2.7")
        if locksLater { try seeCopy(.running, lock: "migrate", at: "10.0.2.7") }
        try seeOriginal(.stopped, lock: "migrate")
        try seeCopy(.running, at: "10.0.2.7")
        #expect(try owners[1...] == [nil, original.vmid])
    }

    @Test mutating func aRestoredCopyHasTheNameWhileItsOriginalIsStopped() throws {
        try seeOriginal(.stopped)
        try seeCopy(.running, at: address)
        #expect(try owners == [copy.vmid, nil, original.vmid])
        #expect(sites.state.guestCopies.map(\.fate) == [.stopped])
        try seeCopy(.running, at: "10.0.2.7")
        try seeOriginal(.running)
        #expect(try owners == all(original) && sites.addresses("web-office") == ["10.0.2.7"])
    }

    @Test mutating func aCopyInAnotherNetworkGetsNoName() throws {
        try seeOriginal(.stopped)
        try sites.see(104, at: .office, "web") {
            $0.interfaces[0].mac = ClusterUnderTest.mac(2_100)
            $0.interfaces[0].addresses = [
                GuestAddress(try #require(InterfaceAddress("192.168.7.4/24")), origin: .agent)
            ]
        }
        #expect(try owners == all(original))
    }

    @Test mutating func anOriginalThatRunsOrRestartsKeepsEverything() throws {
        try seeCopy(.running, at: "10.0.2.7")
        #expect(sites.state.guestCopies.map(\.fate) == [.running])
        try seeOriginal(.stopped)
        #expect(try owners == all(original))
    }

    @Test mutating func theOperatorMovesAGuestOfADeadSiteAndTakesThatBack() throws {
        try seeCopy(.running, at: address)
        try move()
        #expect(try owners == all(copy) && sites.addresses("web") == [address])
        try seeCopy(.stopped, at: address)
        try undo()
        #expect(try owners == all(original))
    }

    @Test(arguments: [6, 8] as [UInt64])
    mutating func aDestroyedGuestIsOfferedForAWeek(days: UInt64) throws {
        try sites.destroy(100, at: .lab)
        for seconds in [3_600, days * 86_400] { try sites.cluster.advance(by: seconds) }
        try seeCopy(.running, at: address)
        #expect(try owners == [copy.vmid, nil, nil])
        #expect(sites.state.guestCopies.count == (days < 7 ? 1 : 0))
        try move()
        #expect(try owners == all(copy) && sites.state.guestCopies.isEmpty)
        try undo()
        #expect(try owners[1] == nil)
        try move()
        #expect(try owners[1] == copy.vmid)
    }

    @Test mutating func aMigrationCanBeUndoneAfterItsSourceIsGone() throws {
        try beginMigration()
        try seeOriginal(.stopped, lock: "migrate")
        try seeCopy(.running, at: address)
        try sites.destroy(100, at: .lab)
        try sites.cluster.advance(by: 3_600)
        try undo()
        #expect(try owners[1] == nil)
        try move()
        #expect(try owners[1] == copy.vmid)
    }

    @Test mutating func aGuestMigratesBackToItsFormerVMID() throws {
        try beginMigration()
        try seeOriginal(.stopped, lock: "migrate")
        try seeCopy(.running, at: address)
        try sites.destroy(100, at: .lab)
        try seeCopy(.stopped, lock: "migrate", at: address)
        try seeOriginal(.stopped, lock: "migrate")
        try seeOriginal(.running)
        #expect(try owners == all(original))
    }

    @Test mutating func aCopyThatGetsTheLeaseGetsTheNameAndTheClaim() throws {
        var report = try TwoSites.report(100, at: .lab, "web") { $0.runState = .stopped }
        let leased = report.guest.interfaces[0].addresses.removeFirst()
        report.guest.interfaces[0].ended = [EndedAddress(leased, .leasedToOther)]
        try sites.apply(.reportGuests([report]), by: .lab)
        try seeCopy(.running, at: address)
        #expect(try sites.addresses("web") == [address])
        try move()
        #expect(try owners == all(copy))
    }

    @Test mutating func laterGuestsWithTheVMIDAreNotMeant() throws {
        for name in ["trial", "mail"] {
            try sites.destroy(100, at: .lab)
            try sites.cluster.advance(by: 3_600)
            try sites.see(100, at: .lab, name) { $0.interfaces[0].mac = ClusterUnderTest.mac(7) }
            var edits = GuestOverrides()
            edits.aliases = ["\(name)2"]
            try sites.apply(.edit(.guest(GuestEdit(original, from: .init(), to: edits))), by: .lab)
        }
        try seeCopy(.running, at: "10.0.2.7")
        for _ in 0..<2 { try move() }
        #expect(sites.state.guests[copy]?.guest.overrides.aliases == ["wiki"])
        #expect(try sites.addresses("mail") == [address])
        #expect(sites.state.isFromStranger(GuestMove(from: original, to: copy)))
    }

    @Test mutating func aGuestThatIsRestoredInPlaceWasNotDestroyed() throws {
        try sites.see(100, at: .lab, "web") {
            $0.id = GuestID(vmid: $0.id.vmid, incarnation: "new")
        }
        #expect(sites.state.destroyedGuests.isEmpty)
    }

    @Test mutating func aSourceThatIsStartedAgainIsAGuestOfItsOwn() throws {
        try seeOriginal(.stopped)
        try seeCopy(.running, at: "10.0.2.7")
        try move()
        try seeOriginal(.running)
        #expect(try owners == all(copy) && sites.addresses("web-lab") == [address])
    }
}
