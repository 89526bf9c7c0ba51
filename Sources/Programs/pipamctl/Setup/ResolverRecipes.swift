import Control
import FoundationEssentials
import GuardedFiles
import Inventory

/// The resolvers that `pipamctl resolver` can configure. This runs the same program again.
struct ResolverRecipes {
    /// The resolvers' names as arguments of that command.
    let names: [String]

    private static let program = ChildProgram(path: "/proc/self/exe")

    init(names: [String]) {
        self.names = names
    }

    /// Lists all resolvers; empty if that fails.
    static func known() -> ResolverRecipes {
        struct Listing: Decodable {
            struct Resolver: Decodable {
                let name: String
            }
            let resolvers: [Resolver]
        }
        let result = try? program.run(["resolver", "list", "--json"])
        let listing = result.flatMap {
            try? JSONDecoder().decode(Listing.self, from: Data($0.output))
        }
        return ResolverRecipes(names: listing?.resolvers.map(\.name) ?? [])
    }

    /// The name that is meant: "pihole" means "pi-hole", and "adguard" is enough.
    func name(_ text: String) throws(ControlError) -> String {
        let wanted = Self.letters(text)
        let exact = names.first { Self.letters($0) == wanted }
        let begun = names.filter { Self.letters($0).hasPrefix(wanted) }
        guard !wanted.isEmpty, let name = exact ?? (begun.count == 1 ? begun[0] : nil) else {
            throw .invalid(
                "there is no recipe for \"\(text)\"",
                remedy: "there are \(names.joined(separator: ", "))")
        }
        return name
    }

    private static func letters(_ text: String) -> String {
        text.lowercased().filter { $0.isLetter || $0.isNumber }
    }

    /// Prints the configuration for a resolver. Returns the exit status.
    static func show(
        _ name: String, guestsOnly: [CIDR], socket: String?
    ) throws(ControlError) -> Int32 {
        let networks = guestsOnly.flatMap { ["--guests-only", "\($0)"] }
        return try program.runInPlace(
            ["resolver", name] + networks + (socket.map { ["--socket", $0] } ?? []))
    }
}
