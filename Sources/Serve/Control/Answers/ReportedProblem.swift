/// A problem as the API shows it. In the answer of an action, it may have only `about`, `message`
/// and `remedy`.
package struct ReportedProblem: Codable, Hashable, Sendable {
    /// What a problem is about; empty if that is a part of the agent.
    /// - Name: ProblemSubject
    package struct Subject: Codable, Hashable, Sendable {
        /// The guest's number in Proxmox.
        package var guest: UInt32?
        /// The guest's site; missing while there is only one.
        package var site: String?
        /// A Proxmox host or a member of the cluster.
        package var host: String?
        /// A zone.
        package var zone: String?
        /// A provider.
        package var provider: String?
        /// The address and port of a secondary name server.
        package var secondary: String?
        /// The path of a file.
        package var file: String?

        package init() {}
    }

    /// The change that fixes a problem. It is about the problem's subject; without one, about the
    /// guests that have the problem's code in `GET /v1/guests`.
    /// - Name: ProblemAction
    package struct Action: Codable, Hashable, Sendable {
        /// "name_network", "set_address", "rename", "hide", "approve", "review_plan",
        /// "forget_missing", "move_entry", "move_guest" or "configure_resolver". Later versions add
        /// more.
        package let kind: String
        /// With "name_network": the network's name, or one that it could have.
        package var network: String?
        /// That network's prefix.
        package var prefix: String?
        /// The routing domain of that network or entry.
        package var routingDomain: String?
        /// A domain that its guests could get their names in.
        package var domain: String?
        /// With "move_entry": the entry's address, and the one to move it to.
        package var address: String?
        /// The address to move that entry to.
        package var newAddress: String?
        /// With "move_guest": the guest that gives its place up, such as "lab:100".
        package var guest: String?
        /// The guest that takes its place.
        package var newGuest: String?
        /// With "configure_resolver": the name of its recipe, if its program is known.
        package var recipe: String?

        package init(kind: String) {
            self.kind = kind
        }
    }

    /// A problem in plain words.
    /// - Name: ProblemExplanation
    package struct Explanation: Codable, Hashable, Sendable {
        /// What is wrong, as a sentence.
        package let summary: String
        /// The best remedy, a sentence each.
        package let advice: [String]
        /// The name or VMID of the guest that it is about.
        package let guest: String?
        /// What to show below the summary, such as an error in its own words.
        package var details: ProblemSentence?
        /// Every remedy, the best first.
        package let remedies: [ProblemRemedy]

        package init(summary: String, advice: [String], guest: String?, remedies: [ProblemRemedy]) {
            self.summary = summary
            self.advice = advice
            self.guest = guest
            self.remedies = remedies
        }
    }

    /// The part or object with the problem, such as "cluster", "powerdns example.com." or "zone
    /// example.com.".
    package let about: String
    /// The problem in one sentence.
    package let message: String
    /// What to do; empty if a person can only wait.
    package let remedy: String
    /// The kind of problem, such as "no_quorum". troubleshooting.md lists the codes; later versions
    /// add more.
    package let code: String?
    /// "error" fails the health check, "notice" does not.
    package let severity: String?
    /// What the problem is about, for programs.
    package let subject: Subject?
    /// Since when the agent has known it, in seconds since 1970.
    package let since: UInt64?
    /// The change that fixes the problem; missing if no operation does.
    package var action: Action?
    /// A heading of a few words.
    package var title: String?
    /// The subjects by which it is muted, such as each guest of a list; missing if there are more
    /// than 200. A problem that the cluster can have only once has an empty one.
    package var subjects: [String]?
    /// `true` if the operator accepts it; otherwise missing.
    package var isMuted: Bool?
    /// The problem for people; for a list of guests, one for each of the first.
    package var explanations: [Explanation]?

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
        /// The kind of problem.
        package let code: String
        /// A heading of a few words.
        package let title: String
        /// The subjects, sorted.
        package let subjects: [String]

        package init(code: String, title: String, subjects: [String]) {
            self.code = code
            self.title = title
            self.subjects = subjects
        }
    }

    /// The log index up to which the state was applied.
    package let index: UInt64
    /// The errors and notices that stand on this host, muted or not.
    package let problems: [ReportedProblem]
    /// What is muted, whether it stands or not.
    package let mutes: [MutedCode]

    package init(index: UInt64, problems: [ReportedProblem], mutes: [MutedCode]) {
        self.index = index
        self.problems = problems
        self.mutes = mutes
    }
}
