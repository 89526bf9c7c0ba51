import Inventory
import Proxmox
import Testing

@testable import ClusterMembership
@testable import GuestObservation

/// When Proxmox is asked, and which member reads the list of guests.
@Suite struct PollScheduleTests {
    private let start = ContinuousClock.now
    private let mine = CollectionScope.only(["pve1"])

    private func schedule() -> PollSchedule {
        PollSchedule(quickInterval: .seconds(2), fullInterval: .seconds(30), now: start)
    }

    private static func ended(octets: Int = 1000) -> Collection {
        var collection = Collection()
        collection.endsFullCollection = true
        collection.listOctets = octets
        return collection
    }

    @Test func changesAreLookedForBesideAFullCollection() {
        var schedule = schedule()
        var depths: [CollectionDepth] = []
        for seconds in stride(from: 0, through: 60, by: 2) {
            let now = start + .seconds(seconds)
            depths.append(schedule.next(at: now, in: mine, hasWaiters: false) { false })
            // The first collection takes 10 s.
            schedule.record(seconds == 10 || seconds > 30 ? Self.ended() : Collection())
            #expect(schedule.nextPoll(after: now) == now + .seconds(2))
        }
        #expect(depths.indices.filter { depths[$0] == .full } == [0, 15, 30])
        #expect(!depths.contains(.due))
    }

    @Test func aStandingProblemIsCheckedAgainWhileTheHostReports() {
        var schedule = schedule()
        func isFull(at seconds: Int) -> Bool {
            schedule.next(
                at: start + .seconds(seconds), in: mine, hasWaiters: false, isQuiet: seconds > 0
            ) { false } == .full
        }
        #expect(isFull(at: 0))
        schedule.record(Self.ended())
        schedule.hasProblem = true
        #expect(!isFull(at: 6) && isFull(at: 8))
        schedule.record(Self.ended())
        schedule.hasProblem = false
        #expect(!isFull(at: 100))
    }

    @Test func aGuestThatVanishedIsCheckedAtOnceAndOnce() {
        var schedule = schedule()
        #expect(schedule.next(at: start, in: mine, hasWaiters: false) { false } == .full)
        schedule.record(Self.ended())
        let later = start + .seconds(4)
        #expect(schedule.next(at: later, in: mine, hasWaiters: false) { false } == .changes)
        var collection = Collection()
        collection.missesGuests = true
        schedule.record(collection)
        #expect(schedule.nextPoll(after: later) == later)
        #expect(schedule.next(at: later, in: mine, hasWaiters: false) { false } == .full)
        #expect(schedule.nextPoll(after: later) == later + .seconds(2), "while it goes on")
        schedule.record(Self.ended())
        let last = later + .seconds(2)
        #expect(schedule.nextPoll(after: later) == last)
        #expect(schedule.next(at: last, in: mine, hasWaiters: false) { false } == .changes)
    }

    /// While the host reports on its guests, Proxmox is asked only about these until something
    /// happens.
    @Test func nothingIsAskedWhileTheHostReports() {
        var schedule = schedule()
        func next(_ seconds: Int, isQuiet: Bool) -> CollectionDepth {
            schedule.next(
                at: start + .seconds(seconds), in: mine, hasWaiters: false, isQuiet: isQuiet
            ) { false }
        }
        #expect(next(0, isQuiet: false) == .full)
        schedule.record(Self.ended())
        let depths = Set(stride(from: 2, to: 600, by: 2).map { next($0, isQuiet: true) })
        #expect(depths == [.due])
        #expect(next(600, isQuiet: false) == .full)
        schedule.record(Self.ended())
        #expect(next(602, isQuiet: false) == .changes)
        #expect(next(1230, isQuiet: true) == .full)
    }

    @Test func aQuietLeaderReadsTheHostsWhenItsMembersChange() {
        var schedule = schedule()
        func isFull(at seconds: Int) -> Bool {
            schedule.next(
                at: start + .seconds(seconds), in: .cluster, hasWaiters: false, isQuiet: true
            ) { false } == .full
        }
        schedule.shape.members[HostID("pve1", at: .lone)] = ["10.0.0.1:8553"]
        #expect(isFull(at: 0))
        schedule.record(Self.ended())
        #expect(!isFull(at: 60))
        schedule.shape.members[HostID("pve2", at: .lone)] = ["10.0.0.2:8553"]
        #expect(isFull(at: 65))
        schedule.shape.members[HostID("pve2", at: .lone)] = ["10.0.0.22:8553"]
        #expect(!isFull(at: 67), "one is under way")
        schedule.record(Self.ended())
        #expect(isFull(at: 69))
        schedule.record(Self.ended())
        #expect(!isFull(at: 74))
    }

    @Test func theListIsLeftToWhoeverReportsOnChanges() {
        var schedule = schedule()
        #expect(schedule.next(at: start, in: mine, hasWaiters: false) { true } == .full)
        schedule.record(Self.ended())
        let later = start + .seconds(2)
        #expect(schedule.next(at: later, in: mine, hasWaiters: false) { true } == .due)
        #expect(schedule.next(at: later, in: mine, hasWaiters: false) { false } == .changes)
        let other = CollectionScope.allBut(["pve2"])
        let last = start + .seconds(6)
        #expect(schedule.next(at: last, in: other, hasWaiters: false) { true } == .changes)
        #expect(schedule.next(at: last, in: other, hasWaiters: true) { true } == .full)
    }

    @Test func aLongerListIsReadLessOften() {
        var schedule = schedule()
        #expect(schedule.next(at: start, in: mine, hasWaiters: false) { false } == .full)
        schedule.record(Self.ended(octets: 3 << 20))
        #expect(schedule.listInterval == .seconds(2), "10,000 guests")
        schedule.record(Self.ended(octets: 20 << 20))
        #expect(schedule.listInterval == .seconds(10))
        let now = start + .seconds(12)
        #expect(schedule.next(at: now, in: mine, hasWaiters: false) { false } == .changes)
        #expect(
            schedule.next(at: now + .seconds(2), in: mine, hasWaiters: false) { false } == .due)
        #expect(
            schedule.next(at: now + .seconds(10), in: mine, hasWaiters: false) { false }
                == .changes)
    }

    /// A change waits for one interval of the list, and not for two collections.
    @Test func aListThatIsDueAMomentLaterIsWaitedFor() {
        var schedule = schedule()
        #expect(schedule.next(at: start, in: mine, hasWaiters: false) { false } == .full)
        schedule.record(Self.ended(octets: 5 << 20))
        var now = start + .seconds(4)
        #expect(schedule.next(at: now, in: mine, hasWaiters: false) { false } == .changes)
        for _ in 1...3 {
            #expect(schedule.nextPoll(after: now) == now + .seconds(2.5))
            now += .seconds(2.5)
            #expect(schedule.next(at: now, in: mine, hasWaiters: false) { false } == .changes)
        }
        schedule.record(Self.ended(octets: 20 << 20))
        #expect(
            schedule.next(at: now + .seconds(4), in: mine, hasWaiters: false) { false } == .changes)
        #expect(schedule.nextPoll(after: now + .seconds(4)) == now + .seconds(6))
    }

    @Test func whatFailedIsTriedAgainAtOnce() {
        var schedule = schedule()
        #expect(schedule.next(at: start, in: mine, hasWaiters: false) { false } == .full)
        schedule.recordFailure()
        let next = start + .seconds(2)
        #expect(schedule.next(at: next, in: mine, hasWaiters: false) { false } == .full)
    }

    // MARK: Notices

    /// For each notice, whether it is new to a member; for each of the member's turns, whether it
    /// leaves the list to others.
    private func answers(to steps: [Step]) -> [Bool] {
        var notices = ListNotices()
        return steps.map { step in
            switch step {
            case .notified(let notice, let seconds):
                notices.record(notice, now: start + .seconds(seconds))
            case .polls(let seconds): notices.isListLeft(at: start + .seconds(seconds))
            }
        }
    }

    private enum Step {
        case notified(ListNotice, at: Int = 0)
        case polls(at: Int = 0)
    }

    @Test func aMemberPollsWhenItIsNotifiedOfSomethingNew() {
        let first = ListNotice(list: 1, interval: .seconds(2))
        let second = ListNotice(list: 2, interval: .seconds(2))
        // The hosts' copies of the list may differ for a moment, so the member reads it twice.
        let steps: [Step] = [
            .polls(), .notified(first), .polls(), .polls(), .polls(), .notified(first), .polls(),
            .notified(second), .polls(),
        ]
        #expect(
            answers(to: steps) == [false, true, false, false, true, false, true, true, false])
    }

    @Test func aMemberPollsByItselfWhenNobodyReportsAnythingAnyMore() {
        let notice = ListNotice(list: 1, interval: .seconds(2))
        let steps: [Step] = [.notified(notice), .polls(), .polls(), .polls(at: 9), .polls(at: 10)]
        #expect(answers(to: steps) == [true, false, false, true, false])
        var endless = notice
        endless.seconds = .max
        let end = ListNotice.maximumSeconds
        let more: [Step] = [
            .notified(endless), .polls(), .polls(), .polls(at: end - 1), .polls(at: end),
        ]
        #expect(answers(to: more) == [true, false, false, true, false])
    }

    @Test func aNoticeIsReadAsItWasSentAndNotWhenCut() {
        let request = PeerRequest.list(ListNotice(list: .max, interval: .seconds(2)))
        #expect(PeerRequest(request.octets) == request)
        for length in 1..<request.octets.count {
            #expect(PeerRequest(Array(request.octets.prefix(length))) == nil)
        }
    }

    @Test func aMemberThatDoesNotAnswerKeepsNothingFromTheOthers() async {
        let (notified, heard) = AsyncStream.makeStream(of: String.self)
        let notifier = ListNotifier { notice, member in
            heard.yield("\(member) \(notice.list)")
            // This member does not answer until the end of the test.
            if member == "pve2" { try? await Task.sleep(for: .seconds(3600)) }
        }
        let task = Task { await notifier.run() }
        var messages = notified.makeAsyncIterator()
        let notices = { (list: UInt64) in
            ["pve2", "pve3"].map { ($0, ListNotice(list: list, interval: .seconds(2))) }
        }
        notifier.post(Dictionary(uniqueKeysWithValues: notices(1)))
        let first = [await messages.next(), await messages.next()]
        #expect(Set(first) == ["pve2 1", "pve3 1"])
        notifier.post(Dictionary(uniqueKeysWithValues: notices(2)))
        #expect(await messages.next() == "pve3 2")
        task.cancel()
        await task.value
    }
}
