import ClusterState
import Control
import Inventory
import Monitor
import StateStorage
import TerminalText

// Warnings about what the change of a network does besides what was asked.

extension NetworkEdit {
    /// Warns of names that remain but lose an address through the change, and says how to make the
    /// same change for the guests' other IP version.
    func warnings(aboutNamesUnder change: NetworkChange) -> [String] {
        let losses = PartialLosses(by: change, in: state)
        let names = losses.addresses.sorted { $0.key < $1.key }
        var warnings = names.prefix(EditAnswer.listed).map { name, lost in
            "\(name) stays, and loses \(lost.sorted().sample())"
        }
        if names.count > warnings.count {
            warnings.append(
                "the same holds for \(Wording.count(names.count - warnings.count, "more name"))")
        }
        for (pool, domain) in losses.unchangedPartners.sorted(by: { $0.key < $1.key }) {
            let option = domain.map { "--domain \($0.undotted)" } ?? "--no-names"
            warnings.append(
                "guests keep their old names for their addresses in \(pool)"
                    + commandHint(
                        """
                        ; to change that prefix too, run \(networks.setCommand(for: pool)) \(option)
                        """
                    ))
        }
        return warnings
    }

    /// Warns if the change alters the default network for claims, which is the only declared one.
    func warnings(aboutDefaultUnder change: NetworkChange) -> [String] {
        let added = change.new.flatMap { $0.network.isAmendment ? nil : $0.network.pool }
        let removed = change.former.flatMap { $0.network.isAmendment ? nil : $0.network.pool }
        guard (added == nil) != (removed == nil) else { return [] }
        let before = Set(networks.configured().filter(\.isDeclared).map(\.network.pool))
        let after = before.filter { $0 != removed }.union([added].compactMap(\.self))
            .union((given.networks + networks.file.foreman).map(\.pool))
        guard before != after else { return [] }
        if after.count == 1, let pool = after.first {
            return [
                "\(pool) becomes the default for claims that name no network, since no other "
                    + "network is declared"
            ]
        }
        guard before.count == 1, let pool = before.first else { return [] }
        return ["\(pool) is no longer the default for claims, so each claim must name its network"]
    }
}
