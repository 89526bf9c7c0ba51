package import Inventory
import Records

// Each commit decides who gets the names and addresses that were touched, and no others. Other code
// looks this up. The outcome is the same as if everything were decided anew.

// MARK: - What is touched

extension ZoneSet {
    /// How many claims the last commit visited to find what was touched and who gets it: tests
    /// measure a commit by this.
    package var lastVisitCount: Int { index.visitCount }

    /// Records claims that come or go.
    mutating func touch(_ claims: [StampedClaim]) {
        for claim in claims {
            touched.claimedNames.insert(claim.claim.name)
            if let address = claim.hostAddress { touched.claimedAddresses.insert(address) }
        }
    }

    /// Marks what may change with the claims that came or went: their names and addresses, the
    /// names of guests that claim one of the addresses, and for guests that claim one of the names
    /// their addresses (for the PTR records) and aliases (which need their target).
    mutating func touchWhatFollows() {
        index.visitCount = 0
        for name in touched.claimedNames {
            touched.names.insert(name)
            touchHosts(of: name)
        }
        for address in touched.claimedAddresses {
            touched.addresses.insert(address.address)
            touchNames(at: address)
        }
        if rules.awardsTogether { touchAwards() }
    }

    /// Who gets a name also affects who gets an address, and that affects which names have it. An
    /// alias may pass to another guest with its target, and may be another guest's own name, too.
    private mutating func touchAwards() {
        let names = touched.names
        for name in names { touchHosts(of: name) }
        for name in touched.names.subtracting(names) { touchHosts(of: name) }
        for address in touched.addresses {
            for domain in index.routingDomains {
                let scoped = ScopedAddress(address, in: domain)
                if index.places(of: scoped).count > 1 { touchNames(at: scoped) }
            }
        }
    }

    private mutating func touchNames(at address: ScopedAddress) {
        let places = index.places(of: address)
        index.visitCount += places.count
        for place in places {
            if let claim = index.claim(at: place) { touched.names.insert(claim.claim.name) }
        }
    }

    /// Marks the addresses and the aliases of a name, of every guest that claims it as its own.
    mutating func touchHosts(of name: DomainName) {
        for claimant in index.claimants(of: name) where claimant.isHost {
            let claims = index.claims(of: claimant.guest)
            index.visitCount += claims.count
            for claim in claims {
                switch claim.claim {
                case .host(name, let address, _, _): touched.addresses.insert(address.address)
                case .alias(let alias, name): touched.names.insert(alias)
                case .host, .alias, .service: break
                }
            }
        }
    }
}

// MARK: - Who has what

extension ZoneSet {
    /// Decides who has the names and addresses that were touched.
    mutating func award() {
        for name in touched.names { index.award(name, by: rules) }
        for address in touched.addresses {
            for domain in index.routingDomains {
                let scoped = ScopedAddress(address, in: domain)
                let rivals = index.places(of: scoped).count
                if rivals > 1 {
                    index.visitCount += rivals
                    index.setOwner(owner(of: scoped), of: scoped)
                } else {
                    index.clearOwner(of: scoped)
                }
            }
        }
    }

    /// Decides anew who gets each name and address that several guests claim.
    mutating func awardEverything() {
        index.clearAwards()
        for name in index.disputedNames { index.award(name, by: rules) }
        for address in index.disputedAddresses {
            index.setOwner(owner(of: address), of: address)
        }
    }

    /// Who has an address that several guests claim; `nil` if nobody may.
    private func owner(of address: ScopedAddress) -> GuestID? {
        let rivals = namedClaimants(of: address)
        return rules.awardsTogether
            ? AddressClaimant.owner(among: rivals)
            : AddressClaimant.ownerAtLevelOne(among: rivals)
    }

    /// The name under which a guest has an address in DNS; `nil` if it has none.
    package func name(of address: ScopedAddress, for guest: GuestID) -> DomainName? {
        index.claims(of: guest).first {
            $0.hostAddress == address && objection(to: $0.claim, of: guest) == nil
        }?.claim.name
    }

    /// Who has an address among the living guests with a name for it: `nil` if there is no such
    /// guest, and a value of `nil` if none of them may have it.
    package func namedOwner(of address: ScopedAddress) -> GuestID?? {
        let rivals = namedClaimants(of: address)
        return rivals.contains { $0.presence != .gone } ? .some(owner(of: address)) : .none
    }

    private func namedClaimants(of address: ScopedAddress) -> [AddressClaimant] {
        var rivals: [AddressClaimant] = []
        for place in index.places(of: address) where rivals.last?.guest != place.guest {
            guard let claim = index.claim(at: place),
                !rules.awardsTogether || hasName(claim.claim, place.guest),
                let rival = AddressClaimant(claim, of: place.guest)
            else { continue }
            rivals.append(rival)
        }
        return rivals
    }

    /// The guest has the name under which it claims the address. Without the name it does not
    /// compete for the address.
    private func hasName(_ claim: Publication.Claim, _ guest: GuestID) -> Bool {
        guard obstacle(at: claim.name) == nil, let holder = index.holder(of: claim.name) else {
            return false
        }
        return holder.isService ? isShared(claim, by: guest) : holder.guest == guest
    }

    /// The guest claims an address both under its own name and for a service of that name.
    func isShared(_ claim: Publication.Claim, by guest: GuestID) -> Bool {
        guard let address = claim.address else { return false }
        return index.claimants(of: claim.name).first { $0.guest == guest }?
            .sharedAddresses.contains(address) ?? false
    }
}

extension ZoneSet {
    /// The guests whose name from inside or from the notes was touched since the last commit, each
    /// with whether somebody else has that name.
    package var touchedHostNames: [GuestID: Bool] {
        var areTaken: [GuestID: Bool] = [:]
        for name in touched.claimedNames.union(touched.names) {
            let requesting = index.claimants(of: name).filter(\.origin.hasFallBack)
            guard !requesting.isEmpty, let holder = index.nextHolder(of: name) else { continue }
            let isBlocked = obstacle(at: name, to: .a) != nil
            for claimant in requesting {
                let hasIt = holder.isService ? claimant.isService : holder.guest == claimant.guest
                areTaken[claimant.guest] = isBlocked || !hasIt
            }
        }
        return areTaken
    }

    /// Whether a guest has asked for a name from inside or in its notes.
    package func isRequested(_ name: DomainName?, by guest: GuestID) -> Bool {
        guard let name else { return false }
        return index.claimants(of: name).contains { $0.guest == guest && $0.origin.hasFallBack }
    }

    /// The guests that claim an address as their own, sorted.
    package func guests(having address: ScopedAddress) -> [GuestID] {
        Set(index.places(of: address).map(\.guest)).sorted()
    }
}
