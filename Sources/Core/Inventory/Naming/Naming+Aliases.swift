extension Naming {
    /// Claims the aliases that the operator has set, and those in the notes.
    ///
    /// - Parameter target: the guest's first name; `nil` if it has none.
    mutating func claimAliases(of target: DomainName?) {
        let requests =
            guest.overrides.aliases.map { ($0, true) } + guest.settings.aliases.map { ($0, false) }
        for (requested, isAssigned) in requests {
            switch alias(requested, of: target, isAssigned: isAssigned) {
            case .failure(let reason): recordFinding(requested, reason)
            case .success(let name):
                guard let target, !publication.claims.contains(where: { $0.name == name }),
                    isAssigned || !leaves(name)
                else { continue }
                claim(.alias(name: name, target: target), isAssigned: isAssigned)
            }
        }
    }

    /// Resolves a requested alias to a full name, or says why the guest may not have it.
    /// `isAssigned` means that the operator set it, not the guest's notes.
    private mutating func alias(
        _ requested: String, of target: DomainName?, isAssigned: Bool
    ) -> Result<DomainName, Withholding> {
        let isWildcard = requested.hasPrefix("*.")
        return GivenName.read(isWildcard ? String(requested.dropFirst(2)) : requested).flatMap {
            given in
            guard let domain = target?.parent else { return .failure(.aliasWithoutTarget) }
            let base: DomainName? =
                switch given {
                case .full(let full): full
                case .label(let label): label.name(in: domain)
                }
            guard let base, let name = isWildcard ? DomainName(label: "*".utf8, in: base) : base
            else { return .failure(.tooLong(requested)) }
            // Directly below a domain, it would answer for every guest that does not exist.
            if isWildcard,
                policy.zone(of: base) == base || policy.mapping(holding: base)?.domain == base
            {
                return .failure(.reserved(name))
            }
            // The name above a wildcard needs the same rights as the wildcard.
            let reason = objection(
                to: base, isRequested: true, domain: nil, address: nil, isAssigned: isAssigned)
            return reason.map { .failure($0) } ?? .success(name)
        }
    }
}
