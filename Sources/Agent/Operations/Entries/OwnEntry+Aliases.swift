import ClusterState
import Control
import Inventory
import StateStorage

extension ManualEntry {
    /// Adds and removes the aliases that a request names. The entry has its new name already.
    mutating func changeAliases(by request: EntryRequest, in state: ReplicatedState)
        throws(ControlError)
    {
        for text in request.removedAliases ?? [] {
            let given = try GivenName.checked(alias: text)
            let whole = try? alias(text, in: state)
            let meant =
                aliases.first { $0 == whole } ?? aliases.first(where: TypedName(given).matches)
            guard let meant else {
                throw .notFound(
                    "the entry for \(address) has no alias \(text)",
                    remedy: commandHint("pipamctl search \(address.address) shows its aliases"))
            }
            aliases.removeAll { $0 == meant }
        }
        let isCleared = request.aliases == [] || request.name == ""
        aliases = isCleared ? [] : aliases.filter { $0 != name }
        guard let added = request.aliases, !added.isEmpty else { return }
        guard name != nil else {
            throw .invalid(
                "the entry for \(address) has no name that an alias could lead to",
                remedy: "give it a name too")
        }
        for text in added { aliases.append(try alias(text, in: state)) }
        aliases = Set(aliases).sorted()
    }

    /// Completes a short alias with the domain of the entry's network, or else of its name.
    private func alias(_ text: String, in state: ReplicatedState) throws(ControlError) -> DomainName
    {
        let given = try GivenName.checked(alias: text)
        let isWhole = given.dropFirst(given.hasPrefix("*.") ? 2 : 0).contains(".")
        let domain = isWhole ? nil : state.domain(of: address) ?? name?.parent
        guard let alias = DomainName(domain.map { "\(given).\($0)" } ?? given) else {
            throw .invalid("the alias \(text) is too long", remedy: "give a shorter one")
        }
        return alias
    }
}
