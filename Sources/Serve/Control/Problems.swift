/// The operations on problems that the operator accepts.
package enum ProblemAPI {
    /// The problems that stand, and what is muted.
    package static let list = ControlOperation<Void, ProblemListAnswer>(
        .get("/v1/problems", reading: .stale, remote: .readOnly))

    /// Mute problems.
    package static let mute = operation("/v1/problems/mute")

    /// Show muted problems again.
    package static let unmute = operation("/v1/problems/unmute")

    private static func operation(_ path: String) -> ControlOperation<MuteRequest, EditAnswer> {
        ControlOperation<MuteRequest, EditAnswer>(
            .post(path, remote: .changing), defaults: .init(code: ""),
            fields: [
                Field("code", \.code, .text(64)).required(),
                Field("subjects", \.subjects, .texts(MuteRequest.maximumSubjects, length: 1_024)),
                Field("seen", \.seen, .number),
                Field("dry_run", \.dryRun, .flag),
            ])
    }
}

/// The body of `POST /v1/problems/mute` and `unmute`.
package struct MuteRequest: ConditionalRequest, Hashable {
    package static let maximumSubjects = 200

    package var code: String
    /// Subjects, or single words of them; empty for all that stand, or all that are muted.
    package var subjects: [String]
    package var dryRun: Bool
    package var seen: UInt32?

    package init(code: String, subjects: [String] = [], dryRun: Bool = false) {
        (self.code, self.subjects, self.dryRun) = (code, subjects, dryRun)
    }
}
