/// A problem as the API shows it. Agents before 0.3.0 give only `about`, `message` and `remedy`.
package struct ReportedProblem: Codable, Hashable, Sendable {
    /// What a problem is about, for programs.
    package struct Subject: Codable, Hashable, Sendable {
        package var guest: UInt32?
        /// A Proxmox host or a member of the cluster.
        package var host: String?
        package var zone: String?
        package var provider: String?
        /// The address and port of a secondary name server.
        package var secondary: String?
        package var file: String?

        package init() {}
    }

    /// The change that fixes a problem, for programs.
    package struct Action: Codable, Hashable, Sendable {
        /// Such as "name_network". Later versions add more.
        package let kind: String
        /// With "name_network": the network's name, or one that it could have.
        package var network: String?
        package var prefix: String?
        package var routingDomain: String?
        /// A domain that its guests could get their names in.
        package var domain: String?
        /// With "move_entry": the entry's address, and the one to move it to.
        package var address: String?
        package var newAddress: String?

        package init(kind: String) {
            self.kind = kind
        }
    }

    /// What the problem concerns, for people: "powerdns example.com.", "cluster".
    package let about: String
    /// The problem in one sentence.
    package let message: String
    /// What to do; empty if a person can only wait.
    package let remedy: String
    /// The kind of problem, such as "no_quorum".
    package let code: String?
    /// "error" or "notice".
    package let severity: String?
    package let subject: Subject?
    /// Since when the agent has known it, in seconds since 1970.
    package let since: UInt64?
    /// The operation that fixes the problem; missing if there is none.
    package var action: Action?
    /// A heading of a few words.
    package var title: String?
    /// The subjects by which it is muted; missing if there are more than one request takes.
    package var subjects: [String]?
    /// `true` if the operator accepts it; otherwise missing.
    package var isMuted: Bool?

    package init(
        about: String, message: String, remedy: String, code: String? = nil,
        severity: String? = nil, subject: Subject? = nil, since: UInt64? = nil
    ) {
        self.about = about
        self.message = message
        self.remedy = remedy
        self.code = code
        self.severity = severity
        self.subject = subject
        self.since = since
    }
}

/// The answer of `GET /v1/problems`.
package struct ProblemListAnswer: Codable, Hashable, Sendable {
    /// The muted subjects of one code.
    package struct MutedCode: Codable, Hashable, Sendable {
        package let code: String
        package let title: String
        package let subjects: [String]

        package init(code: String, title: String, subjects: [String]) {
            (self.code, self.title, self.subjects) = (code, title, subjects)
        }
    }

    /// The log index up to which the state was applied.
    package let index: UInt64
    /// The errors and notices that stand on this host, muted or not.
    package let problems: [ReportedProblem]
    package let mutes: [MutedCode]

    package init(index: UInt64, problems: [ReportedProblem], mutes: [MutedCode]) {
        (self.index, self.problems, self.mutes) = (index, problems, mutes)
    }
}
