import DNSWire
import ForeignZones
import Inventory
import Planning
import Records
import TestSupport
import Testing

@testable import DynamicUpdate

/// The requests for a chunk of a plan, which depend on the answers to earlier ones.
@Suite struct UpdateQueueTests {
    /// A group that creates a record with this many octets of data.
    private static func group(_ number: Int, octets: Int = 4) throws -> UpdateGroup {
        let key = try Sample.key("h\(number).example.net.", .a)
        var group = UpdateGroup(keys: [key])
        group.demandNone(key)
        group.replace(key, ttlSeconds: 60, [[UInt8](repeating: 0, count: octets)])
        return group
    }

    private static func groups(_ count: Int, octets: Int = 4) throws -> [UpdateGroup] {
        try (0..<count).map { try group($0, octets: octets) }
    }

    private enum Verdict { case accept, miss, refuse }

    /// Sends everything to a server that judges each request. Returns the requests.
    private static func run(
        _ queue: inout UpdateQueue, _ judge: ([UpdateGroup]) -> Verdict
    ) -> [[UpdateGroup]] {
        var requests: [[UpdateGroup]] = []
        while let groups = queue.next() {
            requests.append(groups)
            switch judge(groups) {
            case .accept: queue.accept(groups)
            case .miss: queue.miss(groups)
            case .refuse: queue.refuse(groups, reason: "no")
            }
        }
        return requests
    }

    @Test func nothingIsSentForNothing() throws {
        let key = try Sample.key("a.example.net.", .a)
        let other = try Sample.key("b.example.net.", .a)
        var queue = UpdateQueue([], refused: [key: "no room"], done: [other])
        #expect(queue.next() == nil)
        #expect(queue.outcome == ChunkOutcome(done: [other], refused: [key: "no room"]))
    }

    @Test func messagesAreFilledInOrder() throws {
        let groups = try Self.groups(2_000, octets: 40)
        var queue = UpdateQueue(groups)
        let requests = Self.run(&queue) { _ in .accept }
        #expect(Array(requests.joined()) == groups)
        let apex = try Sample.name("example.net.")
        for (index, request) in requests.enumerated() {
            let octets = request.reduce(0) { $0 + $1.octets }
            #expect(octets <= UpdateQueue.maximumOctets)
            // The sizes of the groups make up the whole message, apart from the header and the
            // question.
            let message = RequestWriter(of: request, to: apex, id: 1)
            #expect(message.octets.count == 12 + apex.wire.count + 4 + octets)
            // The first group of the next request has no room.
            if index + 1 < requests.count {
                #expect(octets + requests[index + 1][0].octets > UpdateQueue.maximumOctets)
            }
        }
        #expect(queue.outcome.done == groups.flatMap(\.keys))
        #expect(queue.missed.isEmpty && queue.outcome.refused.isEmpty)
    }

    @Test func aMessageHasRoomForTheSignature() throws {
        // The names of the key and the algorithm, the rest of the TSIG record, and the question.
        let most = UpdateQueue.maximumOctets + (255 + 10 + 255 + 16 + 64 + 6) + (12 + 255 + 4)
        #expect(most <= Int(UInt16.max))
    }

    @Test(arguments: [0, 1, 249, 250, 498, 499])
    func halvingFindsTheOneInTheWay(culprit: Int) throws {
        let groups = try Self.groups(500)
        for verdict in [Verdict.miss, .refuse] {
            var queue = UpdateQueue(groups)
            let requests = Self.run(&queue) { sent in
                sent.contains(groups[culprit]) ? verdict : .accept
            }
            // Two requests for each halving of 500.
            #expect(requests.count <= 1 + 2 * 9)
            let others = groups.indices.filter { $0 != culprit }.flatMap { groups[$0].keys }
            #expect(Set(queue.outcome.done) == Set(others))
            #expect(queue.outcome.done.count == 499)
            let key = groups[culprit].keys[0]
            #expect(queue.missed == (verdict == .miss ? [key] : []))
            #expect(queue.outcome.refused == (verdict == .miss ? [:] : [key: "no"]))
            #expect(!queue.isGivenUp)
        }
    }

    @Test func whatCameFirstGoesOnFirst() throws {
        let groups = try Self.groups(8)
        var queue = UpdateQueue(groups)
        _ = Self.run(&queue) { $0.contains(groups[5]) ? .miss : .accept }
        let expected = [0, 1, 2, 3, 4, 6, 7].flatMap { groups[$0].keys }
        #expect(queue.outcome.done == expected)
    }

    @Test func manyMissesEnd() throws {
        let groups = try Self.groups(500)
        var queue = UpdateQueue(groups)
        let requests = Self.run(&queue) { _ in .miss }
        #expect(requests.count == UpdateQueue.maximumRequests)
        #expect(queue.outcome.done.isEmpty && queue.outcome.refused.isEmpty)
        #expect(queue.missed.count > 100 && queue.missed.count < 500)
        #expect(queue.next() == nil)
    }

    @Test func manyRefusalsEnd() throws {
        let groups = try Self.groups(500)
        var queue = UpdateQueue(groups)
        let requests = Self.run(&queue) { _ in .refuse }
        #expect(queue.isGivenUp)
        #expect(queue.outcome.refused.count == UpdateQueue.maximumRefusals)
        #expect(requests.count < 40)
        #expect(queue.next() == nil)
        // With one refusal less, the rest goes on.
        let few = Set(groups.prefix(UpdateQueue.maximumRefusals - 1))
        queue = UpdateQueue(groups)
        _ = Self.run(&queue) { few.isDisjoint(with: $0) ? .accept : .refuse }
        #expect(!queue.isGivenUp)
        #expect(queue.outcome.done.count == 500 - few.count)
        #expect(queue.outcome.refused.count == few.count)
    }

    @Test func aServerThatFailsAtOneIsAskedForTheOthers() throws {
        let groups = try Self.groups(100)
        var suspects = Suspects()
        var failures = ServerFailures<UpdateGroup>()
        var calls: [(requests: Int, done: Int, refused: Int, isWell: Bool)] = []
        for _ in 0..<3 {
            var queue = UpdateQueue(groups, suspects: suspects, failures: failures)
            var requests = 0
            var isWell = true
            while isWell, let sent = queue.next() {
                requests += 1
                if sent.contains(groups[3]) {
                    isWell = queue.fail(sent, reason: "failed")
                } else {
                    queue.accept(sent)
                }
                if isWell, queue.isEmpty { isWell = queue.end() }
            }
            calls.append(
                (requests, queue.outcome.done.count, queue.outcome.refused.count, isWell))
            suspects = queue.suspects
            failures = queue.failures
        }
        #expect(calls.map(\.isWell) == [false, true, true])
        #expect(calls.map(\.done) == [0, 99, 99])
        #expect(calls.map(\.refused) == [0, 1, 1])
        #expect(calls[0].requests == 1 && calls[1].requests <= 15 && calls[2].requests == 2)
    }

    @Test func allKeysOfAGroupShareItsFate() throws {
        let keys = try [Sample.key("a.example.net.", .a), Sample.key("a.example.net.", .cname)]
        let group = UpdateGroup(keys: keys)
        var queue = UpdateQueue([group])
        _ = Self.run(&queue) { _ in .miss }
        #expect(queue.missed == keys)
        queue = UpdateQueue([group])
        _ = Self.run(&queue) { _ in .refuse }
        #expect(Set(queue.outcome.refused.keys) == Set(keys))
    }
}

/// Prerequisites that fail again and again.
@Suite struct FailedExpectationsTests {
    private static func keys(_ range: Range<Int>) throws -> [RecordSetKey] {
        try range.map { try Sample.key("h\($0).example.net.", .a) }
    }

    @Test func theThirdInARowIsReported() throws {
        var misses = FailedExpectations()
        let keys = try Self.keys(0..<3)
        #expect(misses.add(keys).isEmpty)
        #expect(misses.add(Array(keys[..<2])).isEmpty)
        #expect(misses.add([keys[2], keys[0]]) == [keys[0]])
        #expect(misses.add([keys[0]]) == [keys[0]])
    }

    @Test func whatIsCarriedOutIsForgotten() throws {
        var misses = FailedExpectations()
        let keys = try Self.keys(0..<2)
        misses.clear(keys)
        _ = misses.add(keys)
        _ = misses.add(keys)
        misses.clear([keys[0]])
        #expect(misses.add(keys) == [keys[1]])
    }

    @Test func itForgetsBeforeItGrows() throws {
        var misses = FailedExpectations()
        let keys = try Self.keys(0..<FailedExpectations.maximumEntries)
        _ = misses.add(keys)
        let one = try Self.keys(
            FailedExpectations.maximumEntries..<FailedExpectations.maximumEntries + 1)
        _ = misses.add(one)
        #expect(misses.add([keys[0]]).isEmpty)
        #expect(misses.add([keys[0]]).isEmpty)
        #expect(misses.add([keys[0]]) == [keys[0]])
    }
}
