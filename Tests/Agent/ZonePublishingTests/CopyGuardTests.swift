import ClusterState
import Inventory
import Nameserver
import Records
import StateStorage
import Testing
import Zones

@testable import AgentTestSupport
@testable import ZonePublishing

/// Which transfers may begin, while the secondaries say what the test has them say.
@Suite struct CopyGuardTests {
    private let sample = SampleCluster()
    private let zone: DomainName
    private let first: Endpoint
    private let second: Endpoint
    private let foreign = ShownCopy(serial: SerialNumber(7), isSigned: false)

    init() throws {
        zone = try #require(DomainName("example.com"))
        let address = try #require(IPAddress("192.0.2.53"))
        (first, second) = (
            Endpoint(address: address, port: 53), Endpoint(address: address, port: 54)
        )
    }

    /// A guard, and the zone's serial.
    private func make(
        _ answers: [Endpoint: SecondaryCopies.Answer] = [:], level: UInt32? = nil,
        after commands: [Command.Body] = []
    ) async throws -> (guard: CopyGuard, serial: SerialNumber) {
        let alone = try await StateStore.alone(nowSeconds: sample.seconds, level: level)
        defer { withExtendedLifetime(alone) {} }
        let store = alone.stateStore
        try await store.propose(
            [.configure(try sample.settings())] + commands, atSeconds: sample.seconds)
        let made = CopyGuard(stateStore: store, store: ZoneStore()) { wanted, _ in
            wanted.mapValues { asked in answers.filter { asked.contains($0.key) } }
        }
        var settings = NameserverSettings(endpoints: [])
        settings.transfer.secondaries = [.init(endpoint: first), .init(endpoint: second)]
        made.begin(settings)
        let serial = await store.state.zones.serials[zone]
        return (made, try #require(serial))
    }

    private func request(_ serial: SerialNumber? = nil, from secondaries: Endpoint...)
        -> CopyRequest
    {
        CopyRequest(zone: zone, secondaries: secondaries, serial: serial)
    }

    @Test func oneThatShowsNoCopyGetsTheZone() async throws {
        #expect(try await make([first: .nothing]).guard.admits(request(from: first)))
        #expect(try await make().guard.admits(request(from: first)), "it does not tell")
        #expect(try await make().guard.admits(request(foreign.serial)), "not in the settings")
    }

    @Test func aForeignCopyIsHeldByItsAnswer() async throws {
        let (judge, serial) = try await make([first: .copy(foreign), second: .nothing])
        #expect(await !judge.admits(request(from: first)))
        #expect(await judge.admits(request(from: second)))
        #expect(await !judge.admits(request()), "it may have the same copy")
        #expect(await judge.admits(request(serial)), "it follows us already")
    }

    @Test func theSerialOfAnIXFRAlsoHoldsTheAXFRThatFollows() async throws {
        let judge = try await make().guard
        #expect(await judge.admits(request(from: first)), "as by dig, which decides nothing")
        #expect(await !judge.admits(request(foreign.serial, from: first)))
        #expect(await !judge.admits(request(from: first)))
    }

    @Test func oneThatSignsIsKnownByTheSerialThatItGot() async throws {
        let own = ShownCopy(serial: SerialNumber(UInt32(sample.seconds) + 99), isSigned: true)
        let (judge, serial) = try await make([first: .copy(own)])
        #expect(await judge.admits(request()), "before it was in the settings")
        #expect(await judge.admits(request(from: first)), "its own serial decides nothing")
        #expect(await judge.admits(request(serial, from: first)))
        #expect(await judge.admits(request(own.serial, from: first)))
    }

    @Test func aZoneThatNobodyHasCopiedHasNoCopyOfOursAtAnySerial() async throws {
        let (judge, serial) = try await make()
        #expect(await !judge.admits(request(serial, from: first)))
    }

    @Test func aSilentSecondaryDoesNotHoldUpAnotherAtItsAddress() async throws {
        let judge = try await make([first: .nothing]).guard
        #expect(await judge.admits(request(from: first, second)))
        #expect(await !judge.admits(request(foreign.serial, from: first, second)))
    }

    @Test func belowLevelNineOnlySignedCopiesAreHeld() async throws {
        let signed = ShownCopy(serial: foreign.serial, isSigned: true)
        let judge = try await make(
            [first: .copy(foreign), second: .copy(signed)], level: Level.v080)
        #expect(await judge.guard.admits(request(from: first)))
        #expect(await !judge.guard.admits(request(from: second)))
        let held = TransferVerdicts([zone: .held(secondary: "\(second)")])
        let found = try await make(
            level: Level.v080, after: [.settleTransfers(held, isApproval: false)])
        #expect(await !found.guard.admits(request(from: first)))
    }
}
