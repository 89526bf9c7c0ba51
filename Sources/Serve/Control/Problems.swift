/// The operations on problems that the operator accepts.
/// - Group: agent
package enum ProblemAPI {
    /// List the problems and what is muted.
    /// - ID: listProblems
    package static let list = ControlOperation<Void, ProblemListAnswer>(
        .get("/v1/problems", reading: .stale, remote: .readOnly))

    /// Accept a problem.
    /// - ID: muteProblem
    package static let mute = ControlOperation<MuteRequest, EditAnswer>(
        .post("/v1/problems/mute", remote: .changing), defaults: .init(code: ""), fields: fields)

    /// Show a muted problem again.
    /// - ID: unmuteProblem
    package static let unmute = ControlOperation<MuteRequest, EditAnswer>(
        .post("/v1/problems/unmute", remote: .changing), defaults: .init(code: ""), fields: fields)

    private static let fields: [Field<MuteRequest>] = [
        Field("code", \.code, .text(64)).required(),
        Field("subjects", \.subjects, .texts(MuteRequest.maximumSubjects, length: 1_024)),
        Field("seen", \.seen, .number),
        Field("dry_run", \.dryRun, .flag),
    ]
}

/// The body of `POST /v1/problems/mute` and `unmute`.
package struct MuteRequest: ConditionalRequest, Hashable {
    package static let maximumSubjects = 200

    /// The kind of problem, such as "two_hosts".
    package var code: String
    /// A problem's `subjects`, or single words of them. By default, `mute` takes all that have the
    /// problem now, and `unmute` all that are muted.
    package var subjects: [String]
    package var dryRun: Bool
    package var seen: Fingerprint?

    package init(code: String, subjects: [String] = [], dryRun: Bool = false) {
        self.code = code
        self.subjects = subjects
        self.dryRun = dryRun
    }
}
