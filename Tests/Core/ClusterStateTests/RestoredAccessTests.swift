import Inventory
import Records
import Testing
import Zones

@testable import ClusterState

/// What a restore does to update keys that were removed, and to providers that are missing.
@Suite struct RestoredAccessTests {
    private func cluster(level: UInt32 = DerivationRules.latest.level) throws -> StateUnderTest {
        var lab = try StateUnderTest(level: level) { settings in
            settings.providers = ["powerdns": ProviderSettings()]
            settings.ipamServers = ["netbox": ProviderSettings()]
        }
        let member = ClusterUnderTest.member(1, "pve1")
        lab.state.members[member.node] = member
        try addKey(to: &lab)
        let zone = try StateUnderTest.name("example.com")
        let step = ZoneUpdate.Step(
            .add, try StateUnderTest.key("tv.example.com"), data: [10, 9, 9, 9])
        try lab.apply(.keyed(.update(ZoneUpdate(keyName: "router", zone: zone, steps: [step]))))
        return lab
    }

    private func addKey(to lab: inout StateUnderTest) throws {
        var key = UpdateKey(name: "router")
        key.subtrees = [try StateUnderTest.name("example.com")]
        key.types = [.a]
        try lab.apply(.keyed(.add(key)))
    }

    /// A cluster with another id and the same mapping, but without providers.
    private func newCluster() throws -> StateUnderTest {
        var lab = try StateUnderTest()
        lab.state = ReplicatedState()
        try lab.apply(.found(ClusterID(high: 9, low: 9)), after: 100)
        try lab.configure { _ in }
        return lab
    }

    private func restore(_ saved: ReplicatedState, into lab: inout StateUnderTest) throws {
        var backup = saved
        backup.trimForBackup()
        backup.dropKeys(removedIn: lab.state)
        backup.prepareRestore(into: try #require(lab.state.cluster), keys: [:])
        for body in backup.restoringCommands(as: 1) { try lab.apply(body) }
        try lab.restart()
    }

    @Test(arguments: [Level.v080, Level.v090])
    func aRemovedKeyStaysRemoved(level: UInt32) throws {
        var lab = try cluster(level: level)
        let backup = lab.state
        try lab.apply(.keyed(.remove("router")))
        try lab.restart()
        #expect(lab.state.editsKept(whenRestoring: backup) == ["key router, which was removed"])
        for _ in 0..<2 {
            try restore(backup, into: &lab)
            #expect(lab.state.updateKeys.isEmpty)
            #expect(try lab.lookUp("tv.example.com") == [])
        }
    }

    @Test func aKeyComesBackToANewClusterUntilItIsRemovedThere() throws {
        let backup = try cluster().state
        var lab = try newCluster()
        try addKey(to: &lab)
        try lab.apply(.keyed(.remove("router")))
        try restore(backup, into: &lab)
        #expect(try lab.lookUp("tv.example.com") == ["10.9.9.9"])
        try lab.apply(.keyed(.remove("router")))
        for _ in 0..<2 {
            try restore(backup, into: &lab)
            #expect(lab.state.updateKeys.isEmpty)
        }
    }

    @Test func aKeyComesBackToAnEmptyClusterWithTheSameID() throws {
        let backup = try cluster(level: Level.v080).state
        var lab = try StateUnderTest()
        while lab.state.index <= backup.index { try lab.apply(.advance) }
        try #require(lab.state.cluster == backup.cluster)
        try restore(backup, into: &lab)
        #expect(try lab.lookUp("tv.example.com") == ["10.9.9.9"])
    }

    @Test func aKeyComesBackToAHostThatWasRolledBack() throws {
        var lab = try cluster()
        try lab.apply(.keyed(.remove("router")))
        var earlier = lab
        try addKey(to: &lab)
        for _ in 0..<5 { try earlier.apply(.advance) }
        try restore(lab.state, into: &earlier)
        #expect(earlier.state.updateKeys.keys.sorted() == ["router"])
    }

    @Test(arguments: [Level.v080, Level.v090])
    func notesLeaveABackupOnceNetBoxKeepsItsComments(level: UInt32) throws {
        var lab = try cluster(level: level)
        try lab.apply(.reportGuests([try lab.report(101) { $0.comment = "hunter2" }]))
        lab.state.removeGuestNotes()
        try lab.restart()
        let guest = try #require(lab.state.guests.values.first?.guest)
        #expect(guest.isCommentWithheld == (level == Level.v090))
        #expect(guest.comment == (level == Level.v090 ? "" : "hunter2"))
    }

    @Test func providersAreAwaitedUntilTheyAreConfiguredOrForgotten() throws {
        let backup = try cluster().state
        var lab = try newCluster()
        for _ in 0..<2 {
            try restore(backup, into: &lab)
            #expect(lab.state.awaitedProviders == ["netbox", "powerdns"])
        }
        try lab.configure { $0.ipamServers = ["netbox": ProviderSettings()] }
        #expect(lab.state.awaitedProviders == ["powerdns"])
        try lab.configure { $0.ipamServers = [:] }
        try lab.apply(.forgetProvider("powerdns"))
        #expect(lab.state.awaitedProviders.isEmpty)
    }

    @Test func aConnectedProviderIsNotAwaited() throws {
        var lab = try cluster()
        try restore(lab.state, into: &lab)
        #expect(lab.state.awaitedProviders.isEmpty)
    }
}
