import ClusterState
import Inventory
import Migration
import Records
import TestSupport
import Testing
import Zones

/// Members that replay an old log, and how they get one state again.
@Suite struct MigrationTests {
    private let apex: DomainName

    init() throws { apex = try StateUnderTest.name("example.com") }

    /// The commands of a leader that raises the level, and of a member that asks for its state.
    private func upgrade(_ state: ReplicatedState) -> [Command.Body] {
        state.memberList.map {
            .reportMember(
                MemberReport(node: $0.node, version: "9", level: Level.v090, addresses: []))
        } + [.raiseLevel(Level.v090), .adopt(.request)]
    }

    @Test(arguments: seeds(1...14))
    func membersWithSnapshotsAtDifferentPlacesEndAlike(seed: UInt64) throws {
        let level = UInt32(seed % 7 + 1)
        let log = try RandomLog(seed: seed, levels: level...level)
        let old = log.steps.count
        for body in upgrade(log.state) { try log.submit(body) }
        let offer = Migration.finished(log.state).adoptingCommands(as: 1)
        let leaders = log.state
        for body in offer { try log.submit(body) }
        #expect(!log.state.isPaused && log.state.level == Level.v090)
        #expect(Set(log.state.claims) == Set(leaders.claims))

        for place in [0, old / 3, old - 1] {
            var member = Migration.opened(
                try ReplicatedState(anySnapshot: log.steps[place].state.snapshot()))
            var served = member
            for step in log.steps[(place + 1)...] {
                served = member
                _ = try step.entry.apply(to: &member)
            }
            #expect(served.isPaused && !member.isPaused)
            #expect(member.snapshot() == log.state.snapshot(), "snapshot after entry \(place)")
            // A sole member has served nothing but the state that it offers.
            guard leaders.members.count > 1 else { continue }
            for (apex, zone) in served.zones.zones where !served.zones.isServedSigned(apex) {
                #expect(member.zones.serials[apex]?.isLater(than: zone.serial) == true)
            }
        }
    }

    @Test func nothingChangesBetweenTheRequestAndTheLeadersState() throws {
        var cluster = try ClusterUnderTest()
        try cluster.apply(.adopt(.request), by: 2)
        try cluster.restart()
        let offer = cluster.state.adoptingCommands(as: 1)
        let report = try ClusterUnderTest.report(101, on: "pve3", "10.0.0.1")
        #expect(try cluster.apply(.reportGuests([report]), by: 3).refusal != nil)
        for body in offer { #expect(try cluster.apply(body, by: 1, term: 1) == .done) }
        #expect(try cluster.apply(.reportGuests([report]), by: 3) == .done)

        // The same state again would lose the guest.
        try cluster.apply(.adopt(.request), by: 2)
        let outcomes = try offer.map { try cluster.apply($0, by: 1, term: 1) }
        #expect(outcomes.last == .refused(.backupLost))
        #expect(cluster.state.isPaused && cluster.state.guests.count == 1)
    }

    /// The old rules may have changed the zone with each of these commands.
    @Test func aSerialIsNeverBelowTheOneThatWasServed() throws {
        var cluster = try ClusterUnderTest(level: 3)
        let imported = SerialNumber(2_027_010_100)
        try cluster.apply(.restoreState(Restoration(serials: [apex: imported])), by: 1)
        for _ in 0..<10 { try cluster.apply(.advance, by: 1, term: 1) }
        #expect(try #require(cluster.state.zones.serials[apex]).number > imported.number + 10)
    }

    @Test func anOldBackupInALaterLogNeedsTheLeadersState() throws {
        var lost = try ClusterUnderTest(level: 4)
        let report = try ClusterUnderTest.report(101, on: "pve1", "10.0.0.1")
        try lost.apply(.reportGuests([report]), by: 1)
        var cluster = try ClusterUnderTest(level: Level.v080)
        #expect(!cluster.state.isPaused)
        for body in lost.state.restoringCommands(as: 1) {
            #expect(try cluster.apply(body, by: 1) == .done)
        }
        #expect(cluster.state.isPaused && cluster.state.level == Level.v080)
        #expect(cluster.state.zones.set(try StateUnderTest.key("web101.example.com")) != nil)
    }

    /// From level 4 on, the backup's guest is awaited, and keeps its address.
    @Test(arguments: [(UInt32(3), true), (4, false)])
    func aClaimGetsTheAddressOfAGuestThatNoRestoreBroughtBack(level: UInt32, isGiven: Bool) throws {
        var lost = try ClusterUnderTest(level: level)
        let report = try ClusterUnderTest.report(101, on: "pve1", "10.0.0.1")
        try lost.apply(.reportGuests([report]), by: 1)
        var cluster = try ClusterUnderTest(level: level)
        for body in lost.state.restoringCommands(as: 1) { try cluster.apply(body, by: 1) }
        try cluster.apply(.reportGone([report.guest.id]), by: 1)
        for _ in 0..<4 { try cluster.advance(by: 240) }
        let request = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/24"))), key: .token("new"),
            strategy: .exactly(try #require(IPAddress("10.0.0.1"))))
        #expect(try (cluster.apply(.claim(request), by: 1).refusal == nil) == isGiven)
    }

    /// Before level 3, a guest with such a name had none, so no name was lost.
    @Test(arguments: [(UInt32(2), false), (3, true)])
    func settingsWaitOnlyForNamesThatThereWere(level: UInt32, waits: Bool) throws {
        var cluster = try ClusterUnderTest(level: level)
        var report = try ClusterUnderTest.report(101, on: "pve1", "10.0.0.1")
        report.guest.name = "web.example.net"
        try cluster.apply(.reportGuests([report]), by: 1)
        var settings = cluster.settings
        let lab = try StateUnderTest.name("lab.example.com")
        settings.naming.mappings = [.init(domain: lab, networks: settings.reverseNetworks)]
        try cluster.apply(.configure(settings), by: 1)
        #expect((cluster.state.pendingSettings != nil) == waits)
    }

    @Test func onlyTheMigrationReadsAnOldSnapshot() throws {
        let snapshot = try ClusterUnderTest(level: 7).state.snapshot()
        #expect(throws: ClusterStateError.self) { try ReplicatedState(snapshot: snapshot) }
        let backup = try Migration.state(inBackup: snapshot)
        #expect(backup.level == Level.v080 && !backup.isPaused)
    }
}
