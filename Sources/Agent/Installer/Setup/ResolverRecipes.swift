package import Control
import ResolverSetup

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

    /// The text in lower case, with only its letters and digits.
    private static func letters(_ text: String) -> String {
        text.lowercased().filter { $0.isLetter || $0.isNumber }
    }
}
