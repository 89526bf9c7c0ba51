import Inventory
import Records
import TestSupport
import Testing
import Zones

@testable import ClusterState

/// A new cluster continues from the backup of a lost one.
@Suite struct RestoreTests {
    private static let successor = ClusterID(high: 9, low: 9)

    private func newCluster(atSeconds seconds: UInt64) throws -> ReplicatedState {
        var state = ReplicatedState()
        _ = try state.apply(Command(.found(Self.successor), atSeconds: seconds))
        return state
    }

    private func commands(restoring lost: ReplicatedState) -> [Command.Body] {
        var backup = lost
        backup.trimForBackup()
        backup.prepareRestore(into: Self.successor, keys: [:])
        return backup.restoringCommands(as: 1)
    }

    /// Each command goes through its encoding, and the state through a snapshot after it.
    private func restore(_ lost: ReplicatedState, into state: inout ReplicatedState) throws {
        for body in commands(restoring: lost) {
            let octets = Command(body, atSeconds: state.clockSeconds).encoded()
            _ = try state.apply(try Command(decoding: octets))
            let copy = try ReplicatedState(snapshot: state.snapshot())
            #expect(copy.digest == state.digest && copy.zones.zones == state.zones.zones)
        }
    }

    private func see(_ report: GuestReport, in state: inout ReplicatedState) throws {
        _ = try state.apply(Command(.reportGuests([report]), atSeconds: state.clockSeconds))
    }

    private func addresses(_ name: String, in state: ReplicatedState) throws -> [String] {
        (state.zones.set(try StateUnderTest.key(name))?.data ?? []).compactMap {
            IPAddress(octets: $0)?.description
        }
    }

    @Test func guestsThatAreNotBackKeepEverythingForAMonth() throws {
        var lost = try StateUnderTest()
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        let request = ClaimRequest(
            pool: pool, key: .token("web"), strategy: .sequential, followsGuest: true)
        try lost.apply(.claim(request))
        let reports = try (1...4).map { try lost.report(100 + $0, "g\($0)", "10.0.0.\($0)") }
        try lost.apply(.reportGuests(reports))
        try lost.apply(.hideGuest(GuestHiding(reports[2].guest.id, isHidden: true)))
        var state = try newCluster(atSeconds: lost.time)
        try restore(lost.state, into: &state)
        func apply(_ body: Command.Body, days: UInt64) throws {
            _ = try state.apply(Command(body, atSeconds: lost.time + days * 86_400))
            state = try ReplicatedState(snapshot: state.snapshot())
        }
        try apply(.reportGone(state.guests.keys.sorted()), days: 0)
        try apply(.advance, days: 29)
        #expect(state.guests.values.count(where: \.isMissing) == 4)
        #expect(state.claim(of: .token("web"), in: pool)?.expiresAtSeconds == nil)
        try apply(
            .claim(ClaimRequest(pool: pool, key: .token("new"), strategy: .sequential)), days: 29)
        #expect(state.claim(of: .token("new"), in: pool)?.address == IPAddress("10.0.0.5"))
        // One comes back with another identity, and a new one takes the name of another.
        var back = reports[2]
        back.guest.id = GuestID(vmid: 103, incarnation: "restored")
        try see(back, in: &state)
        try see(try lost.report(200, "g2", "10.0.0.20"), in: &state)
        #expect(
            try ["g1", "g2", "g3"].map { try addresses("\($0).example.com", in: state) } == [
                ["10.0.0.1"], ["10.0.0.20"], [],
            ])
        try apply(.advance, days: 31)
        #expect(state.guests.keys.map(\.vmid).sorted() == [103, 200])
    }

    @Test func laterEditsAreListed() throws {
        var cluster = try StateUnderTest()
        let report = try cluster.report(101, "web", "10.0.0.1")
        try cluster.apply(.reportGuests([report]))
        let backup = cluster.state
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        try cluster.apply(
            .claim(ClaimRequest(pool: pool, key: .token("db"), strategy: .sequential)))
        try cluster.apply(.hideGuest(GuestHiding(report.guest.id, isHidden: true)))
        #expect(
            cluster.state.editsKept(whenRestoring: backup) == [
                "guest 101 (web): hidden", "claim of 10.0.0.2 for db",
            ])
        #expect(cluster.state.editsKept(whenRestoring: cluster.state).isEmpty)
    }

    @Test func anIPAMServerThatHasMovedKeepsItsApproval() throws {
        let lost = try StateUnderTest {
            $0.ipamServers = ["netbox": ProviderSettings(address: "https://old")]
        }
        var settings = lost.settings
        settings.ipamServers = ["netbox": ProviderSettings(address: "https://new")]
        var state = try newCluster(atSeconds: lost.time)
        func apply(_ body: Command.Body) throws {
            _ = try state.apply(Command(body, atSeconds: lost.time))
        }
        try apply(.configure(settings, ConfigureConditions(isApproved: true)))
        try apply(.approve(provider: "netbox", zone: "pve"))
        try restore(lost.state, into: &state)
        #expect(!state.isApproved(ipamServer: "netbox"))
        state = try ReplicatedState(snapshot: state.snapshot())
        try apply(.configure(settings, ConfigureConditions(isApproved: true)))
        #expect(state.isApproved(ipamServer: "netbox"))
    }

    @Test func aClaimStaysWhosePoolSpansTwoOfTheBackup() throws {
        let key = ClaimKey.mac(try #require(MACAddress(bits: 0x5254_0000_0001)))
        let lost = try StateUnderTest()
        func claim(in subnet: String, of state: inout ReplicatedState) throws {
            let pool = ClaimPool(try #require(CIDR(subnet)))
            let address = try #require(IPAddress(subnet.replacing(/0\/\d+/, with: "50")))
            let reservation = Reservation(pool: pool, key: key, address: address, requester: "x")
            _ = try state.apply(Command(.reserveAddress(reservation), atSeconds: lost.time))
        }
        var backup = lost.state
        try claim(in: "10.0.1.0/24", of: &backup)
        try claim(in: "10.0.2.0/24", of: &backup)
        var state = try newCluster(atSeconds: lost.time)
        try claim(in: "10.0.0.0/16", of: &state)
        try restore(backup, into: &state)
        #expect(state.claims.map(\.address.description).contains("10.0.0.50"))
    }

    @Test func anOfferInAnotherPoolLeavesAConfirmedClaim() throws {
        let key = ClaimKey.mac(try #require(MACAddress(bits: 0x5254_0000_0001)))
        let address = try #require(IPAddress("10.0.0.1"))
        let narrow = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        var lost = try StateUnderTest()
        try lost.apply(
            .reserveAddress(Reservation(pool: narrow, key: key, address: address, requester: "x")))
        var state = try newCluster(atSeconds: lost.time)
        let wide = ClaimPool(try #require(CIDR("10.0.0.0/16")))
        let offer = ClaimRequest(pool: wide, key: key, strategy: .sequential, isOffer: true)
        _ = try state.apply(Command(.claim(offer), atSeconds: lost.time))
        try #require(state.claims.map(\.address) == [address])
        #expect(state.claimsDisplaced(in: lost.state).isEmpty)
        try restore(lost.state, into: &state)
        _ = try state.apply(Command(.advance, atSeconds: lost.time + offer.lifeSeconds + 1))
        #expect(state.claims.map(\.pool) == [narrow])
        #expect(state.claims.map(\.address) == [address])
    }

    /// There are many keys, since their claims are carried over in no fixed order.
    @Test func bothClaimsOfAKeyInOverlappingPoolsStay() throws {
        let lost = try StateUnderTest()
        var state = try newCluster(atSeconds: lost.time)
        let narrow = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        let wide = ClaimPool(try #require(CIDR("10.0.0.0/16")))
        for number: UInt64 in 1...20 {
            let key = ClaimKey.mac(try #require(MACAddress(bits: 0x5254_0000_0000 + number)))
            let address = try #require(IPAddress("10.0.0.\(100 + number)"))
            let reservation = Reservation(
                pool: narrow, key: key, address: address, requester: "foreman")
            let request = ClaimRequest(pool: wide, key: key, strategy: .sequential)
            for body: Command.Body in [.reserveAddress(reservation), .claim(request)] {
                _ = try state.apply(Command(body, atSeconds: lost.time))
            }
        }
        let claimed = Set(state.claims.map(\.address))
        #expect(claimed.count == 40)
        try restore(lost.state, into: &state)
        #expect(Set(state.claims.map(\.address)) == claimed)
    }

    @Test func watchedResolversOfBothClustersStay() throws {
        var lost = try StateUnderTest()
        let places = ["10.0.0.53", "[fd00::53]:5353"].compactMap { Endpoint($0, defaultPort: 53) }
        let passed = WatchedResolver(places[0], zones: [try StateUnderTest.name("example.com")])
        try lost.apply(.edit(.resolver(.watch(WatchedResolver(places[0])))))
        try lost.apply(.reportResolver(passed))
        var state = try newCluster(atSeconds: lost.time)
        let new = WatchedResolver(places[1])
        _ = try state.apply(Command(.edit(.resolver(.watch(new))), atSeconds: lost.time))
        try restore(lost.state, into: &state)
        #expect(state.resolvers.all == [passed, new])
    }

    @Test func cededNamesAndOrphanedAliasesComeBack() throws {
        var lost = try StateUnderTest()
        let reports = try (1...3).map { try lost.report(100 + $0, "g\($0)", "10.0.0.\($0)") }
        try lost.apply(.reportGuests(Array(reports[...1])))
        for label in ["g2", "g3"] {
            let owner = try StateUnderTest.name("\(label).example.com")
            let set = RecordSet(owner: owner, type: .a, ttlSeconds: 60, data: [[10, 0, 0, 80]])
            try lost.apply(.editRecords(RecordEdit([.init(set.key, set)], takesNames: true)))
        }
        try lost.apply(.reportGuests([reports[2]]))
        var overrides = GuestOverrides()
        overrides.aliases = ["wiki"]
        try lost.apply(.edit(.guest(GuestEdit(reports[0].guest.id, from: .init(), to: overrides))))
        try lost.destroy(101..<102)
        try lost.apply(.advance, after: 3_600)
        var state = try newCluster(atSeconds: lost.time)
        try restore(lost.state, into: &state)
        for report in reports[1...] { try see(report, in: &state) }
        #expect(
            state.guests.keys.sorted().map { state.missingName(of: $0)?.cause } == [
                .chosen, .taken,
            ])
        try see(try lost.report(104, "g1", "10.0.0.4"), in: &state)
        #expect(state.destroyedGuests.map { $0.successor(in: state)?.guest.vmid } == [104])
    }

    @Test(arguments: seeds(0...24)) func anyStateComesBack(seed: UInt64) throws {
        var lost = ReplicatedState()
        for command in RandomCommands.list(seed: seed, count: 150) { _ = try lost.follow(command) }
        // A restore looks at all guests again, which is due sooner or later anyway.
        _ = lost.rederive()
        var state = try newCluster(atSeconds: lost.clockSeconds)
        for _ in 1...2 {
            try restore(lost, into: &state)
            #expect(Set(state.zones.contents) == Set(lost.zones.contents))
            #expect(Set(state.claims) == Set(lost.claims))
            #expect(Set(state.reservations) == Set(lost.reservations))
            #expect(state.provisionMetadata == lost.provisionMetadata)
            #expect(state.settings == lost.settings && state.markingCluster == lost.cluster)
            #expect(state.isPublishingPaused == lost.isPublishingPaused)
            for (name, ledger) in lost.providers {
                #expect(state.wantedSets(for: name) == lost.wantedSets(for: name))
                #expect(state.providers[name]?.zones == ledger.zones)
                #expect(
                    ledger.pending.keys.allSatisfy {
                        state.providers[name]?.pending[$0] == state.index
                    })
            }
            for (apex, zone) in lost.zones.zones {
                #expect(state.zones.zones[apex]?.serial.isLater(than: zone.serial) == true)
            }
        }
    }

    @Test(arguments: DerivationRules.knownLevels)
    func whoHadANameFirstKeepsItAndAStoppedGuestItsAddress(level: UInt32) throws {
        var lost = try StateUnderTest(level: level)
        try lost.add(1..<9)
        for _ in 0..<50 { try lost.apply(.advance) }
        let original = try lost.report(200, "app", "10.0.1.1")
        let clone = try lost.report(100, "app", "10.0.1.2")
        var stopped = try lost.report(300, "old", "10.0.1.3")
        try lost.apply(.reportGuests([original, stopped]))
        stopped.guest.runState = .stopped
        stopped.addresses = .unknown(reason: .stopped)
        stopped.guest.interfaces[0].addresses = []
        try lost.apply(.reportGuests([stopped]))
        var state = try newCluster(atSeconds: lost.time)
        for report in [clone, original, stopped] { try see(report, in: &state) }
        try restore(lost.state, into: &state)
        try see(try lost.report(99, "app", "10.0.1.4"), in: &state)
        #expect(try addresses("app.example.com", in: state) == ["10.0.1.1"])
        #expect(try addresses("old.example.com", in: state) == ["10.0.1.3"])
        #expect(state.rules == .latest && state.formerClusters.ids == [Self.successor])
    }

    @Test func whatWasGivenOutMeanwhileStaysWithItsHolder() throws {
        let pool = ClaimPool(try #require(CIDR("10.0.5.0/24")))
        let claim = {
            Command.Body.claim(ClaimRequest(pool: pool, key: .token($0), strategy: .sequential))
        }
        var lost = try StateUnderTest()
        for key in ["first", "second"] { try lost.apply(claim(key)) }
        var state = try newCluster(atSeconds: lost.time)
        _ = try state.apply(Command(claim("new"), atSeconds: lost.time))
        #expect(state.claimsDisplaced(in: lost.state).map(\.key) == [.token("first")])
        try restore(lost.state, into: &state)
        #expect(Set(state.claims.map(\.key)) == [.token("new"), .token("second")])
    }

    @Test func settingsThatWaitDoSoAfterARepeatedRestore() throws {
        var lost = try StateUnderTest()
        try lost.add(1..<9)
        var state = try newCluster(atSeconds: lost.time)
        try restore(lost.state, into: &state)
        _ = try state.apply(Command(.configure(ClusterSettings()), atSeconds: lost.time))
        try restore(lost.state, into: &state)
        #expect(
            state.settings == lost.settings && state.pendingSettings?.settings == ClusterSettings())
    }

    @Test func aRestoreThatBrokeOffHasChangedNothing() throws {
        var lost = try StateUnderTest()
        try lost.add(1..<9)
        var state = try newCluster(atSeconds: lost.time)
        let commands = commands(restoring: lost.state)
        for body in commands.dropLast() { _ = try state.apply(Command(body, atSeconds: lost.time)) }
        _ = try state.apply(Command(.advance, atSeconds: lost.time + StagedBackup.timeoutSeconds))
        #expect(throws: ClusterStateError.refused(.backupLost)) {
            try state.apply(Command(commands[commands.count - 1], atSeconds: lost.time))
        }
        #expect(state.guests.isEmpty && state.stagedBackup == nil)
    }
}
