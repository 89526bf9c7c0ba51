import ForeignZones
import Inventory
import Records
import TestSupport
import Testing

/// Failures of a server, and failures that one record set causes.
@Suite struct ServerFailuresTests {
    private struct Group: SentGroup {
        let keys: [RecordSetKey]

        init(_ owner: String) throws { keys = [try Sample.key(owner, .a)] }
    }

    @Test func theFirstFailureIsWaitedFor() throws {
        var failures = ServerFailures<Group>()
        #expect(!failures.arePursued)
        failures.giveUp()
        #expect(failures.arePursued)
    }

    @Test func whatFailsWhileOthersSucceedIsRefused() throws {
        var failures = ServerFailures<Group>()
        failures.giveUp()
        for owner in ["a.", "b.", "c.", "d."] {
            #expect(failures.add(try Group(owner), reason: "no", isAnythingDone: true))
        }
        let lone = failures.end(isAnythingDone: true)
        #expect(lone?.map(\.group.keys[0].owner.description) == ["a.", "b.", "c.", "d."])
        #expect(!failures.arePursued)
        #expect(failures.end(isAnythingDone: true)?.isEmpty == true)
    }

    @Test func whereNothingSucceedsItIsTheServer() throws {
        var failures = ServerFailures<Group>()
        failures.giveUp()
        #expect(failures.add(try Group("a."), reason: "no", isAnythingDone: false))
        #expect(failures.add(try Group("b."), reason: "no", isAnythingDone: false))
        #expect(!failures.add(try Group("c."), reason: "no", isAnythingDone: false))
    }

    @Test func whatIsAloneIsRefusedTheThirdTime() throws {
        var failures = ServerFailures<Group>()
        failures.giveUp()
        _ = failures.add(try Group("a."), reason: "no", isAnythingDone: false)
        #expect(failures.end(isAnythingDone: false) == nil)
        _ = failures.add(try Group("a."), reason: "no", isAnythingDone: false)
        #expect(failures.end(isAnythingDone: false)?.map(\.reason) == ["no"])
        #expect(!failures.arePursued)
    }

    @Test func aSearchThatRanOutOfTimeGoesOn() throws {
        var failures = ServerFailures<Group>()
        failures.giveUp()
        #expect(failures.end(isAnythingDone: false)?.isEmpty == true)
        #expect(failures.arePursued)
    }
}
