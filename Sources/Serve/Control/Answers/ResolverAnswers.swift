/// A watched resolver, with the result of its last check.
package struct ResolverStatus: Codable, Hashable, Sendable {
    /// Its address, with the port unless that is 53.
    package let address: String
    /// When it was last checked, in seconds since 1970; missing until the leader has done so.
    package let checkedAt: UInt64?
    /// The forward zones that were checked.
    package let zones: [ResolverZone]

    package init(address: String, checkedAt: UInt64? = nil, zones: [ResolverZone] = []) {
        self.address = address
        self.checkedAt = checkedAt
        self.zones = zones
    }
}

/// Whether a watched resolver gives the names of one zone.
package struct ResolverZone: Codable, Hashable, Sendable {
    /// The result of the last check.
    package enum State: String, Codable, Hashable, Sendable, CaseIterable {
        case answers
        /// It failed, although the zone once passed there or guests have moved to it.
        case failing
        /// It failed, and the zone has never passed there.
        case notForwarded = "not_forwarded"
    }

    /// The name of the zone, with the dot at the end.
    package let name: String
    /// The result of the last check.
    package let state: State
    /// The likely cause; missing if the resolver answers.
    package let message: String?

    package init(name: String, state: State, message: String? = nil) {
        self.name = name
        self.state = state
        self.message = message
    }
}

/// The answer of `GET /v1/resolvers/recipes`.
package struct RecipeListAnswer: Codable, Hashable, Sendable {
    /// The configuration for one kind of resolver.
    /// - Name: ResolverRecipe
    package struct Recipe: Codable, Hashable, Sendable {
        /// The argument for `pipamctl resolver`.
        package let name: String
        /// The resolver's product name.
        package let title: String
        /// What to paste, with comments; only a comment if that would hide names at a provider.
        package let text: String

        package init(name: String, title: String, text: String) {
            self.name = name
            self.title = title
            self.text = text
        }
    }

    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// Sorted by name. They leave out the reverse zones.
    package let recipes: [Recipe]

    package init(index: UInt64, recipes: [Recipe]) {
        self.index = index
        self.recipes = recipes
    }
}

/// The answer of `GET /v1/resolvers/firewall`.
package struct ResolverFirewallAnswer: Codable, Hashable, Sendable {
    /// The commands that let the resolver through; empty if it is not shut out.
    package let commands: [String]

    package init(commands: [String]) { self.commands = commands }
}
