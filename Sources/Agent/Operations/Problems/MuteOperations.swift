import AgentStatus
import Control
import ControlServing
import Nameserver
import Problems

/// Lists, mutes and unmutes problems.
struct MuteOperations: Sendable {
    let editor: Editor
    let survey: ProblemSurvey

    var routes: [Route] {
        [
            Route(ProblemAPI.list, list), Route(ProblemAPI.mute, mute),
            Route(ProblemAPI.unmute, unmute),
        ]
    }

    func list() async throws(ControlError) -> ProblemListAnswer {
        let overview = await survey.overview()
        let registry = overview.parts.problems
        let mutes = Dictionary(grouping: registry.mutes.sorted, by: \.code)
        return ProblemListAnswer(
            index: overview.state.index, problems: registry.all.map { ReportedProblem($0) },
            mutes: mutes.sorted { $0.key < $1.key }.map { code, keys in
                let title = ProblemCode(named: code)?.title ?? code
                return .init(code: code, title: title, subjects: keys.map(\.subject))
            })
    }

    func mute(_ request: MuteRequest) async throws(ControlError) -> EditAnswer {
        try await editor.run(
            request, needs: .muting, plan: try await plan(request.code, isMuting: true).edit)
    }

    func unmute(_ request: MuteRequest) async throws(ControlError) -> EditAnswer {
        try await editor.run(
            request, needs: .muting, plan: try await plan(request.code, isMuting: false).edit)
    }

    private func plan(_ name: String, isMuting: Bool) async throws(ControlError) -> MutePlan {
        guard let code = ProblemCode(named: name) else {
            throw .invalid(
                "no problem has the code \(name)",
                remedy: "pipamctl problem list shows the codes of those that stand, and "
                    + "/usr/share/doc/pipam/TROUBLESHOOTING.md has all")
        }
        try await editor.store.catchUp()
        return MutePlan(
            code: code, isMuting: isMuting,
            standing: await survey.overview(thrift: 0).parts.problems.all.filter {
                $0.code == code
            },
            secondaries: (survey.counters.transfers()?.secondaries ?? []).map { "\($0.endpoint)" })
    }
}
