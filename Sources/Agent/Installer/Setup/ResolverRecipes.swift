package import Control
import Inventory
import ResolverSetup
import TerminalText

/// The resolvers that `pipamctl resolver` can configure.
package struct ResolverRecipes {
    /// The resolvers' names as arguments of that command.
    let names: [String]

    /// Without `names`, those of all recipes.
    package init(names: [String]? = nil) {
        self.names = names ?? ResolverKind.allCases.map(\.rawValue)
    }

    /// Resolves user input to a resolver's name, ignoring case and punctuation and accepting a
    /// unique prefix: "pihole" and "adguard" both work.
    package func name(_ text: String) throws(ControlError) -> String {
        let wanted = Self.letters(text)
        let exact = names.first { Self.letters($0) == wanted }
        var begun = names.filter { Self.letters($0).hasPrefix(wanted) }
        // An abbreviation that also fits one of these means the other recipe.
        if begun.count > 1 { begun.removeAll(where: ["macos", "tailscale", "wireguard"].contains) }
        guard !wanted.isEmpty, let name = exact ?? (begun.count == 1 ? begun[0] : nil) else {
            throw .invalid(
                "there is no recipe for \"\(text)\"",
                remedy: "choose one of \(names.joined(separator: ", "))")
        }
        return name
    }

    /// Prints a resolver's configuration for the agent's present zones.
    static func show(_ resolver: ResolverKind, guestsOnly: [CIDR] = [], _ client: ControlClient)
        async throws
    {
        try StandardStreams.emit(prose: "\n")
        do {
            let forwarding = try await client.answer(to: ZoneAPI.forwarding())
            let plan = try ForwardingPlan(forwarding, guestsOnly: guestsOnly)
            if let objection = resolver.objection(to: plan) { throw objection }
            try StandardStreams.emit(TableLayout.fitting { resolver.recipe(plan) })
        } catch {
            StandardStreams.complain("pipamctl: \(error)")
            throw EarlyEnd.needsAttention
        }
    }

    /// The text in lower case, with only its letters and digits.
    private static func letters(_ text: String) -> String {
        text.lowercased().filter { $0.isLetter || $0.isNumber }
    }
}
