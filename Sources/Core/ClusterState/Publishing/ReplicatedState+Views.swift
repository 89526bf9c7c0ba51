import Inventory
package import Records
import Zones

// Record sets as they are under the view of one provider.

extension ReplicatedState {
    /// A record set of our zones as a provider with this view gets it; `nil` if the provider does
    /// not get it.
    func applyingView(_ set: RecordSet, in view: ProviderView?) -> RecordSet? {
        guard let view else { return set }
        let key = set.key
        guard view.holds(key.owner) else { return nil }
        if zones.hasPlaceholder(key) { return hasWildcard(above: key.owner, in: view) ? set : nil }
        if key.type == .ptr {
            guard let address = zones.address(ofPointer: key.owner) else { return set }
            return ptrSet(at: key.owner, to: address, in: view)
        }
        guard !zones.isFixed(key) || view.hasNameServers else { return nil }
        let data = filteredData(of: set, in: view)
        switch key.type {
        case .a, .aaaa:
            let addresses = data.compactMap { IPAddress(octets: $0) }
            return set.replacing(addresses.compactMap { view.published(for: $0)?.octets })
        default:
            guard !data.isEmpty, let guestTarget = zones.aliasTarget(of: key) else {
                return data.isEmpty ? nil : set
            }
            // An alias would reveal a name that the provider does not get.
            let hasVisibleTarget = [RecordType.a, .aaaa].contains { type in
                let target = zones.set(RecordSetKey(owner: guestTarget, type: type))
                return target.flatMap { applyingView($0, in: view) } != nil
            }
            return hasVisibleTarget ? set : nil
        }
    }

    /// Whether a provider with this view gets a wildcard that could answer for the name.
    private func hasWildcard(above name: DomainName, in view: ProviderView) -> Bool {
        zones.wildcards(above: name).contains { wildcard in
            [RecordType.a, .aaaa, .cname].contains { type in
                let set = zones.set(RecordSetKey(owner: wildcard, type: type))
                return set.flatMap { applyingView($0, in: view) } != nil
            }
        }
    }

    /// The records of a set that pass the view's guest and mapping filters. The guest filter does
    /// not apply to records that come from no guest.
    func filteredData(of set: RecordSet, in view: ProviderView) -> [[UInt8]] {
        guard isMapped(set, in: view) else { return [] }
        guard !view.filter.isEmpty, let sources = zones.sources(of: set.key) else {
            return set.data
        }
        let passesFilter = { (id: GuestID) in
            guests[id].map { settings.naming.objection(to: $0.guest, by: view.filter) == nil }
                ?? false
        }
        let included = Set(sources.filter { passesFilter($0.guest) }.map(\.data))
        guard !included.isEmpty else { return [] }
        // Data that the brake holds come from no guest at the moment, and stay with the name.
        let excluded = Set(sources.map(\.data)).subtracting(included)
        return set.data.filter { !excluded.contains($0) }
    }

    /// Whether the set's name, or a PTR set's target, is in a mapping that the view includes.
    private func isMapped(_ set: RecordSet, in view: ProviderView) -> Bool {
        guard !view.mappings.isEmpty, !zones.isFixed(set.key) else { return true }
        let name = set.key.type == .ptr ? DomainName(wire: set.data[0]) : set.key.owner
        guard let name, let mapping = settings.naming.mapping(holding: name) else { return false }
        return view.mappings.contains(mapping.domain)
    }
}

// MARK: - What is pending because of a view

extension ReplicatedState {
    /// Marks everything as pending for providers whose view has changed.
    mutating func markViewsPending(since former: [String: ProviderSettings]) {
        for (name, provider) in settings.providers.sorted(by: { $0.key < $1.key }) {
            guard let before = former[name], before.address == provider.address,
                before.view != provider.view
            else { continue }
            markPending(zones.contents.map(\.key).filter(zones.isForProviders), to: name)
        }
    }

    /// Marks record sets as pending for providers that filter by guest or mapping. Settings, hosts
    /// and static records may change which guest a set belongs to, though the set stays the same in
    /// our own zones.
    mutating func markPendingForFilteredViews(after body: Command.Body) {
        let filteredProviders = settings.providers.filter { _, provider in
            provider.view.map { !$0.filter.isEmpty || !$0.mappings.isEmpty } ?? false
        }.keys.sorted()
        guard !filteredProviders.isEmpty else { return }
        let edited = lastSteps.compactMap { step -> RecordSetKey? in
            if case .record(let place, _, _) = step { place.key } else { nil }
        }
        let keys: [RecordSetKey]
        switch body {
        case .configure, .settleSettings, .reportHosts, .raiseLevel, .importZone, .removeZone,
            .reverseZone, .changeNetwork, .edit(.undo):
            keys = zones.contents.map(\.key).filter(zones.isForProviders)
        case .edit: keys = edited
        case .editRecords(let edit): keys = edit.changes.map(\.key) + edited
        default: return
        }
        for name in filteredProviders { markPending(keys, to: name) }
    }

    /// Changes what a guest claims. Its names are pending for providers that choose guests even if
    /// our own zones stay the same, because the brake holds the change or only a tag is new.
    ///
    /// - Parameter isMoved: its tags or its pool have changed.
    mutating func setClaims(_ claims: [StampedClaim], of id: GuestID, isMoved: Bool = true) {
        let filteredProviders = settings.providers.filter { $0.value.view?.filter.isEmpty == false }
            .keys
        let former = filteredProviders.isEmpty ? [] : zones.keys(claimedBy: id)
        zones.setClaims(claims, of: id)
        guard !filteredProviders.isEmpty else { return }
        let present = zones.keys(claimedBy: id)
        guard isMoved || former != present else { return }
        for name in filteredProviders.sorted() {
            markPending(Set(former + present).sorted(), to: name)
        }
    }

    /// Marks the aliases of these names as pending: a provider gets an alias only with its target.
    mutating func markAliasesPending(of keys: some Sequence<RecordSetKey>) {
        let names = settings.providers.filter { $0.value.view != nil }.keys
        guard !names.isEmpty else { return }
        let targets = keys.filter { $0.type == .a || $0.type == .aaaa }
        let aliases = Set(targets.map(\.owner)).sorted().flatMap(zones.aliases)
        guard !aliases.isEmpty else { return }
        for name in names.sorted() { markPending(aliases, to: name) }
        let sighted = targets.filter { zones.origins.isSighting($0) == true }
        for alias in sighted.map(\.owner).flatMap(zones.aliases) {
            for name in names where providers[name]?.pending[alias] != nil {
                providers[name]?.markPending(alias, since: index, isSighting: true)
            }
        }
    }
}

// MARK: - Marks

/// An ownership mark that a provider cannot store, in the form that it would have there.
package struct StoredMark: Hashable, Sendable {
    /// The record set that it marks.
    package let key: RecordSetKey
    /// Its text, at most `limitOctets`; empty for one that is to be forgotten.
    package let text: String

    /// The longest mark, which is the limit of a TXT string (RFC 1035 section 3.3).
    package static let limitOctets = 255

    package init(_ key: RecordSetKey, text: String) {
        self.key = key
        self.text = text
    }
}

extension ReplicatedState {
    /// The marks that are kept for a provider, also for one that left the settings.
    package func marks(for provider: String) -> [RecordSetKey: String] {
        (providers[provider] ?? formerProviders[provider])?.marks ?? [:]
    }

    /// Stores ownership marks for a provider that cannot store them. An empty text removes a mark.
    mutating func storeMarks(_ marks: [StoredMark], for provider: String) {
        for mark in marks where mark.text.utf8.count <= StoredMark.limitOctets {
            let text = mark.text.isEmpty ? nil : mark.text
            if providers[provider] != nil {
                providers[provider]?.marks[mark.key] = text
            } else {
                formerProviders[provider]?.marks[mark.key] = text
            }
        }
    }

    /// Providers that were written to and are no longer in the settings, by name. One is left out
    /// if another provider has its address now: it is the same server under a new name.
    package var abandonedProviders: [String: ProviderLedger] {
        let present = Set(settings.providers.values.map(\.address))
        return formerProviders.filter { _, ledger in
            !ledger.zones.isEmpty && !present.contains(ledger.address)
        }
    }
}
