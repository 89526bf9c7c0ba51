import Testing
import Threads

/// Pauses that end together.
@Suite struct BeatTests {
    @Test func everySleeperWakesAtTheBeat() async {
        let interval = Duration.milliseconds(20)
        let next = Beat.next(every: interval)
        await withTaskGroup { group in
            for _ in 0..<8 {
                group.addTask {
                    await Task.pause(untilBeat: interval)
                    #expect(.now >= next)
                }
            }
        }
    }

    @Test(.timeLimit(.minutes(1))) func aCancelledSleeperDoesNotWait() async {
        let hour = Duration.seconds(3_600)
        let sleeper = Task { await Task.pause(untilBeat: hour) }
        sleeper.cancel()
        await sleeper.value
    }
}
