/// Domains that others have replaced, as when a site joins or leaves. A name that was chosen with
/// such a domain means the same name in the new one.
package struct DomainMoves: Sendable {
    /// The new domain of each former one.
    package var targets: [DomainName: DomainName] = [:]

    package init() {}

    /// The name in its new domain, or as it is.
    package func moved(_ name: DomainName) -> DomainName {
        guard let former = name.selfAndAncestors.first(where: { targets[$0] != nil }) else {
            return name
        }
        return targets[former].flatMap { name.moved(from: former, to: $0) } ?? name
    }

    /// The same for a name as a person has written it.
    private func moved(_ text: String) -> String {
        guard let name = DomainName(text) else { return text }
        let new = moved(name)
        return new == name ? text : new.undotted
    }

    /// The guest with the names that its own side has chosen in their new domains.
    func moved(_ guest: Guest) -> Guest {
        guard !targets.isEmpty else { return guest }
        var guest = guest
        guest.name = guest.name.map(moved)
        guest.hostName = guest.hostName.map(moved)
        guest.settings.name = guest.settings.name.map(moved)
        guest.settings.service = guest.settings.service.map(moved)
        guest.settings.aliases = guest.settings.aliases.map(moved)
        guest.settings.mapping = guest.settings.mapping.map {
            .init(network: $0.network, domain: moved($0.domain))
        }
        return guest
    }

    /// The operator's names for a guest in their new domains.
    package func moved(_ overrides: GuestOverrides) -> GuestOverrides {
        var overrides = overrides
        overrides.name = overrides.name.map(moved)
        overrides.aliases = overrides.aliases.map(moved)
        return overrides
    }
}

extension DomainName {
    /// The same name under another domain; `nil` if it is not under `former`, or gets too long.
    package func moved(from former: DomainName, to new: DomainName) -> DomainName? {
        isAtOrBelow(former) ? DomainName(wire: wire.dropLast(former.wire.count) + new.wire) : nil
    }
}
