extension Problem {
    /// Work that keeps failing.
    ///
    /// - Parameter name: one word for the work, by which the operator mutes the problem.
    package static func workFailing(
        _ name: String, _ summary: Phrase, reason: String, remedies: [Remedy]
    ) -> Problem {
        var problem = Problem(
            .workFailing, .agent, summary, details: "\(unstructured: reason)", remedies: remedies,
            items: [name], namesAllItems: true)
        problem.variant = name
        return problem
    }
}
