import TerminalText

/// The resolvers that there are recipes for, as `pipamctl resolver list --json` prints them.
package struct ResolverListAnswer: Codable, Hashable, Sendable {
    /// One resolver.
    package struct Resolver: Codable, Hashable, Sendable {
        /// The argument for `pipamctl resolver`.
        package let name: String
        /// The resolver's product name.
        package let title: String
    }

    /// Sorted by name.
    package let resolvers: [Resolver]

    /// Lists all resolvers.
    package init() {
        resolvers = ResolverKind.allCases.map { Resolver(name: $0.rawValue, title: $0.title) }
    }

    package var text: String {
        var table = TextTable("NAME", "RESOLVER")
        for resolver in resolvers { table.append(resolver.name, resolver.title) }
        return table.text + "\nPrint the configuration for one: pipamctl resolver NAME\n"
            + "If you have only the router of your internet provider: pipamctl resolver none\n"
            + "Test this host's resolvers: pipamctl resolver check\n"
    }
}
