import Testing

/// The shortest stories of faults that the seeds have found.
extension HomeLifeTests {
    func live(
        _ kind: Machine.Kind?, habits: [Story.Habit] = [], _ events: [Event],
        title: String = #function
    ) async throws {
        let first = kind.map { boot(100, $0) } ?? []
        try await Story(habits: habits, events: first + events + [.rest]).check(title)
    }

    func boot(_ vmid: UInt32, _ kind: Machine.Kind) -> [Event] {
        [.guest(vmid, .isCreated(kind, nics: 1, configured: nil)), .guest(vmid, .boots(0))]
    }

    @Test(arguments: [Machine.Kind.vm, .agentVM])
    func aRestoreKeepsIPv6BesideIPv4ThatWasHeardAnew(kind: Machine.Kind) async throws {
        try await live(
            kind,
            [
                .pipam(.isBackedUp), .guest(100, .togglesAgent),
                .pipam(.isRestored(afterSeconds: 50)),
            ])
    }

    @Test func whatAFormerGuestAgentReportedEndsAfterARestoreToo() async throws {
        try await live(
            .agentVM,
            [
                .pipam(.isBackedUp), .guest(100, .togglesAgent),
                .pipam(.isRestored(afterSeconds: 50)), .guest(100, .reboots(with: .off)),
            ])
    }

    @Test func thePrefixOfABackupEnds() async throws {
        try await live(
            .container,
            [.pipam(.isBackedUp), .router(.getsNewPrefix), .pipam(.isRestored(afterSeconds: 50))])
    }

    @Test func anEndedAddressOfABackupReturnsWithItsPrefix() async throws {
        try await live(
            .quietVM,
            [
                .seconds(4), .router(.getsNewPrefix), .router(.losesWAN), .seconds(50),
                .pipam(.isBackedUp), .days(3), .pipam(.isRestored(afterSeconds: 0)),
            ])
    }

    @Test func theLeaseOfABackupIsChecked() async throws {
        try await live(
            .quietVM,
            [
                .guest(100, .losesDHCPClient(keepsAddress: false)), .pipam(.isBackedUp),
                .pipam(.isRestored(afterSeconds: 50)), .days(3),
            ])
    }

    @Test func aVMWhoseAgentHasDiedFollowsThePrefix() async throws {
        try await live(.agentVM, [.guest(100, .togglesAgent), .router(.getsNewPrefix)])
    }

    @Test func anAddressInANewPrefixOutlastsALossOfTheWAN() async throws {
        try await live(
            .quietVM, [.router(.getsNewPrefix), .pipam(.restarts), .router(.losesWAN), .days(1)])
    }

    @Test func aRecordThatLeavesAGuestOnlyIPv6IsReported() async throws {
        try await live(nil, [.edit(.setsRecord("g100", 23))] + boot(100, .container))
    }

    @Test func anAliasThatWasSetTwiceIsReported() async throws {
        try await live(
            .vm,
            [
                .guest(101, .isCreated(.vm, nics: 1, configured: nil)),
                .edit(.aliasesGuest(101, as: "tv")), .edit(.aliasesGuest(100, as: "tv")),
                .guest(101, .boots(1)),
            ])
    }

    @Test func anAliasThatCoversALeaseIsReported() async throws {
        try await live(.vm, [.edit(.addsCNAME("tv", to: "g100")), .device("tv", .leases(0))])
    }

    @Test(arguments: [EditEvent.undoes, .changesDomain("home.example.", approves: true)])
    func anEntryReturnsToTheDomainOfItsLease(by edit: EditEvent) async throws {
        try await live(
            nil,
            [
                .edit(.addsSecondNetwork), .device("tv", .leases(0)), .edit(.namesDevice("tv")),
                .edit(.changesDomain(Rack.domain, approves: true)), .edit(edit),
            ])
    }

    @Test func aLineThatIsLeftOutTakesItsAliasAlong() async throws {
        let lists = [["tv", "www", "g100"], ["www", "g101", "tv"]]
        try await live(nil, lists.map { .edit(.importsHosts($0, from: 21)) })
    }

    @Test func aTakenAddressIsNoReasonToRename() async throws {
        try await live(nil, [.rack(.create(110, "c1", 5)), .rack(.create(111, "c2", 5))])
    }

    @Test func settingTheAddressEndsTheNoticeAboutTheFormerOne() async throws {
        try await live(
            .vm, habits: [.hostsDoNotAsk],
            [.guest(100, .takes(12, announces: true))] + boot(101, .agentVM))
    }
}
