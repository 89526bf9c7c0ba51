/// The answer of `GET /v1/health`, with status 200 if every check passed, else 503.
package struct HealthAnswer: Codable, Hashable, Sendable {
    /// Whether every check passed.
    package let isHealthy: Bool
    /// The parts of the agent that were checked.
    package let checks: [Check]
    /// The errors, as in `GET /v1/status`.
    package let problems: [ReportedProblem]
    /// The notices, as in `GET /v1/status`.
    package let notices: [ReportedProblem]

    package init(
        isHealthy: Bool, checks: [Check] = [], problems: [ReportedProblem] = [],
        notices: [ReportedProblem] = []
    ) {
        self.isHealthy = isHealthy
        self.checks = checks
        self.problems = problems
        self.notices = notices
    }
}

extension HealthAnswer {
    /// The result of one check.
    package struct Check: Codable, Hashable, Sendable {
        /// The checked part, such as "cluster", "proxmox" or "powerdns".
        package let name: String
        /// Whether the check passed.
        package let isHealthy: Bool
        /// The state in one sentence.
        package let message: String
        /// What a person can do; missing if nothing needs to be done.
        package let remedy: String?
        /// The code of its most urgent error; missing if it passed.
        package let code: String?

        package init(
            name: String, isHealthy: Bool, message: String, remedy: String? = nil,
            code: String? = nil
        ) {
            self.name = name
            self.isHealthy = isHealthy
            self.message = message
            self.remedy = remedy
            self.code = code
        }
    }
}

extension HealthAnswer {
    /// The HTTP status that the answer is sent with.
    package var httpStatus: Int { isHealthy ? 200 : 503 }
}
