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
