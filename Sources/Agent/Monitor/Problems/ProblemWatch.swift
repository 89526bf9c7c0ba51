package import Threads

/// Keeps the registry of problems up to date while nobody asks, so that events, the log and systemd
/// report a problem when it begins.
package struct ProblemWatch {
    private static let interval = Duration.seconds(10)
    /// The least time between two checks, however often something happens.
    private static let rest = Duration.milliseconds(250)

    let survey: ProblemSurvey
    /// Sent when problems may have begun or ended.
    let changed: Signal

    package init(survey: ProblemSurvey, changed: Signal) {
        self.survey = survey
        self.changed = changed
    }

    /// Runs until the task is cancelled.
    package func run() async {
        var nextRound = Beat.next(every: Self.interval)
        var restEnd = ContinuousClock.now
        while !Task.isCancelled {
            await changed.wait(untilBeat: Self.interval)
            if .now < restEnd { try? await Task.sleep(until: restEnd) }
            guard !Task.isCancelled else { return }
            if .now >= nextRound {
                await survey.compareProviderSettings()
                nextRound = Beat.next(every: Self.interval)
            }
            let woken = ContinuousClock.now
            await survey.reviewProblems()
            restEnd = .now + max(Self.rest, (.now - woken) * 4)
        }
    }
}
