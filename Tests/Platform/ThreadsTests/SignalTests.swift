import Testing
import Threads

/// A signal ends one wait, whether it is sent before or during that wait.
@Suite(.timeLimit(.minutes(10))) struct SignalTests {
    private let clock = ContinuousClock()
    /// A deadline that no wait here reaches.
    private var farOff: ContinuousClock.Instant { clock.now + .seconds(3_600) }

    @Test func whatWasRungBeforeIsHeardAtOnce() async {
        let signal = Signal()
        signal.send()
        await signal.wait(until: farOff)
    }

    @Test func ringingManyTimesBeforeIsHeardOnce() async {
        let signal = Signal()
        for _ in 0..<3 { signal.send() }
        await signal.wait(until: farOff)
        let started = clock.now
        await signal.wait(until: started + .milliseconds(20))
        #expect(clock.now - started >= .milliseconds(20))
    }

    @Test func ringingWakesTheWaiter() async {
        let signal = Signal()
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await signal.wait(until: farOff) }
            // The signal may come before or after the task waits; both have to work.
            signal.send()
            await group.waitForAll()
        }
    }

    @Test func whatWokeOneWaitDoesNotEndTheNext() async {
        let signal = Signal()
        for _ in 0..<200 {
            await withTaskGroup(of: Void.self) { group in
                group.addTask { await signal.wait(until: farOff) }
                group.addTask { signal.send() }
                await group.waitForAll()
            }
        }
        let started = clock.now
        await signal.wait(until: started + .milliseconds(20))
        #expect(clock.now - started >= .milliseconds(20))
    }

    @Test func theDeadlineEndsTheWait() async {
        let signal = Signal()
        let started = clock.now
        await signal.wait(until: started + .milliseconds(20))
        #expect(clock.now - started >= .milliseconds(20))
        await signal.wait(until: started)
    }

    @Test func aWaitAfterADeadlineCanBeRung() async {
        let signal = Signal()
        await signal.wait(until: clock.now)
        signal.send()
        await signal.wait(until: farOff)
    }

    @Test func cancellingEndsTheWait() async {
        let signal = Signal()
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await signal.wait(until: farOff) }
            group.cancelAll()
            await group.waitForAll()
        }
        // Nobody is left waiting, so one may wait again.
        signal.send()
        await signal.wait(until: farOff)
    }

    @Test func aTaskThatIsCancelledAlreadyDoesNotWait() async {
        let signal = Signal()
        await withTaskGroup(of: Void.self) { group in
            group.cancelAll()
            group.addTask { await signal.wait(until: farOff) }
            await group.waitForAll()
        }
    }
}
