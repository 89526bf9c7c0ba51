/// The operations on the resolvers that forward queries to the agents.
/// - Group: zones
package enum ResolverAPI {
    /// Get the configuration for each kind of resolver.
    /// - ID: listRecipes
    package static let recipes = ControlOperation<Void, RecipeListAnswer>(
        .get("/v1/resolvers/recipes", reading: .stale, remote: .readOnly))

    /// Find out whether Proxmox's firewall keeps a resolver from this host's name server.
    /// - ID: showResolverFirewall
    /// - `address`: The resolver's address.
    /// - Example: {address: 10.0.0.53}
    package static let firewall = ControlOperation<String, ResolverFirewallAnswer>(
        .get("/v1/resolvers/firewall"), defaults: "",
        fields: [Field("address", \.self, .text(64)).required()])

    /// Check a resolver every five minutes.
    /// - ID: watchResolver
    /// - Example: {address: 10.0.0.53}
    package static let watch = ControlOperation<ResolverRequest, EditAnswer>(
        .post("/v1/resolvers/watch", remote: .changing), defaults: .init(address: ""),
        fields: fields)

    /// Stop checking a resolver.
    /// - ID: unwatchResolver
    /// - Example: {address: 10.0.0.53}
    package static let unwatch = ControlOperation<ResolverRequest, EditAnswer>(
        .post("/v1/resolvers/unwatch", remote: .changing), defaults: .init(address: ""),
        fields: fields)

    /// Stop showing the connection of a resolver as the next step.
    /// - ID: dismissResolverStep
    package static let dismiss = ControlOperation<DismissRequest, EditAnswer>(
        .post("/v1/resolvers/dismiss", remote: .changing), defaults: .init(),
        fields: [Field("dry_run", \.dryRun, .flag)])

    private static let fields: [Field<ResolverRequest>] = [
        Field("address", \.address, .text(64)).required(),
        Field("dry_run", \.dryRun, .flag),
    ]
}

/// The body of `POST /v1/resolvers/watch` and `unwatch`.
package struct ResolverRequest: EditRequest, Hashable {
    /// The resolver's IP address, with its port unless that is 53: "10.0.0.53", "[fd00::53]:5353".
    package var address: String
    package var dryRun: Bool

    package init(address: String, dryRun: Bool = false) {
        self.address = address
        self.dryRun = dryRun
    }
}

/// The body of `POST /v1/resolvers/dismiss`.
package struct DismissRequest: EditRequest, Hashable {
    package var dryRun: Bool

    package init(dryRun: Bool = false) { self.dryRun = dryRun }
}
