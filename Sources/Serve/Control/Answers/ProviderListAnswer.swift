/// The answer of `GET /v1/providers`.
package struct ProviderListAnswer: Codable, Hashable, Sendable {
    /// The name of the member that answers.
    package let node: String
    /// Whether publishing is paused, so that nothing is written to providers.
    package let isPaused: Bool
    /// The providers of the cluster's settings and of any member's, sorted by name.
    package let providers: [ListedProvider]

    package init(node: String, isPaused: Bool, providers: [ListedProvider] = []) {
        self.node = node
        self.isPaused = isPaused
        self.providers = providers
    }
}

/// A provider, and how each member gets on with it.
package struct ListedProvider: Codable, Hashable, Sendable {
    /// The provider's name in the settings: "powerdns".
    package let name: String
    /// Its URL or address in the cluster's settings; missing if it is not in those.
    package let address: String?
    /// What the leader knows of it; missing if the leader does not answer, or lacks its settings.
    package var status: StatusAnswer.Provider?
    /// The members that may have to write to it, sorted by name.
    package var members: [ProviderAccess]
    /// Other people's names there that lie in pipam's zones; missing until the leader has read it.
    package var foreignNames: [ForeignNameList]?

    package init(name: String, address: String?, members: [ProviderAccess] = []) {
        self.name = name
        self.address = address
        self.members = members
    }
}

/// Whether one member could write to a provider, as it has to when it becomes the leader.
package struct ProviderAccess: Codable, Hashable, Sendable {
    /// What a member found.
    /// - Name: AccessOutcome
    package enum Outcome: String, Codable, Hashable, Sendable, CaseIterable {
        /// It has the settings, and the server has accepted it, if that was asked.
        case usable
        /// The server does not answer or refuses it.
        case failing
        /// Its configuration lacks the provider.
        case unconfigured
        /// It did not answer.
        case unknown
    }

    /// The member's name.
    package let node: String
    /// Whether it is the leader.
    package let isLeader: Bool
    /// What it found.
    package var outcome: Outcome
    /// Why the outcome is not `usable`.
    package var problem: String?
    /// What a person can do about it.
    package var remedy: String?
    /// A digest of its settings for the provider, without secrets; equal for equal settings.
    package var settingsDigest: String?
    /// Where it has read the provider's secret.
    package var secretPlace: String?
    /// Whether that place is part of the agent's systemd unit.
    package var isSecretInUnit: Bool?
    /// Whether it signs zone transfers with the provider's TSIG key too.
    package var sharesKey: Bool?

    package init(node: String, isLeader: Bool, outcome: Outcome, problem: String? = nil) {
        self.node = node
        self.isLeader = isLeader
        self.outcome = outcome
        self.problem = problem
    }
}

/// Names at a provider that pipam did not write, in a zone that pipam serves too.
package struct ForeignNameList: Codable, Hashable, Sendable {
    /// The provider's name.
    package let provider: String
    /// pipam's zone, with the dot at the end.
    package let zone: String
    /// How many names there are; missing if the provider has a zone of that name or above it, which
    /// has not been read.
    package let count: Int?
    /// The first few names, with the dot at the end.
    package let examples: [String]

    package init(provider: String, zone: String, count: Int?, examples: [String] = []) {
        self.provider = provider
        self.zone = zone
        self.count = count
        self.examples = examples
    }
}
