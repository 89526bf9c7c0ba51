import AgentStatus
import Control
import ControlServing
import Monitor
import Nameserver
import Problems
import StateStorage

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
            index: overview.state.index, problems: await survey.explained(registry.all),
            mutes: mutes.sorted { $0.key < $1.key }.map { code, keys in
                let title = ProblemCode(named: code)?.title ?? code
                return .init(code: code, title: title, subjects: keys.map(\.subject))
            })
    }

    func mute(_ request: MuteRequest) async throws(ControlError) -> EditAnswer {
        try await editor.run(
            request, plan: try await plan(request.code, isMuting: true).edit)
    }

    func unmute(_ request: MuteRequest) async throws(ControlError) -> EditAnswer {
        try await editor.run(
            request, plan: try await plan(request.code, isMuting: false).edit)
    }

    private func plan(_ name: String, isMuting: Bool) async throws(ControlError) -> MutePlan {
        guard let code = ProblemCode(named: name) else {
            let meant = try await list().problems.first { problem in
                problem.explanations?.contains { $0.guest == name } == true
            }?.code
            throw .invalid(
                "no problem has the code \(name)",
                remedy: meant.map {
                    "run pipamctl problem \(isMuting ? "" : "un")mute \($0) \(name)"
                }
                    ?? "pipamctl problem list shows the codes of the current problems, and "
                    + "/usr/share/doc/pipam/operating/troubleshooting.md has all")
        }
        try await editor.store.catchUp()
        return MutePlan(
            code: code, isMuting: isMuting,
            standing: await survey.overview(thrift: 0).parts.problems.all.filter {
                $0.code == code
            },
            secondaries: (survey.counters.transfers()?.secondaries ?? []).map { "\($0.endpoint)" },
            site: editor.store.site)
    }
}
