import ClusterState
import Inventory
import Zones

/// A name by which a person refers to a guest or an entry, with or without its domain.
///
/// Each lookup tries several meanings in a fixed order, and stops at the first that finds anything.
/// So an alias never makes another thing's own name ambiguous.
struct TypedName {
    /// The name in lower case, without a dot at the end.
    private let text: String
    private let whole: DomainName?

    init(_ typed: String) {
        text = (typed.hasSuffix(".") ? String(typed.dropLast()) : typed).lowercased()
        whole = DomainName(typed.lowercased())
    }

    /// Whether it is this name, or its first labels.
    func matches(_ name: DomainName?) -> Bool {
        guard let name, let whole else { return false }
        return name == whole || whole != .root && name.wire.starts(with: whole.wire.dropLast())
    }

    /// The guests with this name in Proxmox or with a claim to it, else those that answer to it in
    /// any domain, else those for which the operator has set it.
    func guests(in state: ReplicatedState) -> [GuestID] {
        let claimants = whole.map(state.zones.guests) ?? []
        let namesakes = state.guestIndex.byLabel[String(text.prefix { $0 != "." })] ?? []
        let own = claimants.union(
            namesakes.filter { state.guests[$0]?.guest.name?.lowercased() == text })
        guard own.isEmpty else { return Array(own) }
        let naming = state.settings.naming
        let holders = Set(naming.mappings.map(\.domain) + naming.zones)
            .compactMap { DomainName("\(text).\($0)") }.flatMap { state.zones.occupants(of: $0) }
        guard holders.isEmpty else { return Array(Set(holders)) }
        return state.unusualGuests.filter { entry in
            entry.guest.overrides.name == text
                || state.assignedNames(of: entry).contains { matches($0.name) }
        }.map(\.guest.id)
    }

    /// The entries with this name, else those with this reverse name. An alias does not count:
    /// whoever removes or moves it hardly means the whole device.
    func entries(in state: ReplicatedState) -> [ManualEntry] {
        let all = state.manualEntries { matches($0.name) || matches($0.reverseName) }
        let named = all.filter { matches($0.name) }
        return named.isEmpty ? all.filter { matches($0.reverseName) } : named
    }
}
