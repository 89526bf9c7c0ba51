package import Inventory
import Records

// Resolves conflicts between guests that claim the same name or address. Each commit picks the
// owners only of the names and addresses that were "touched" (marked as possibly changed), and
// stores them for other code to look up. The result equals that of a full recomputation.

// MARK: - What is touched

extension ZoneSet {
    /// How many claims the last commit visited to find the affected names and addresses and their
    /// owners. Tests use this to measure a commit's cost.
    package var lastVisitCount: Int { index.visitCount }

    /// Marks the names and addresses of added or removed claims for the next commit.
    mutating func touch(_ claims: [StampedClaim]) {
        for claim in claims {
            touched.claimedNames.insert(claim.claim.name)
            if let address = claim.hostAddress { touched.claimedAddresses.insert(address) }
        }
    }

    /// Marks everything that added or removed claims can affect. This covers their own names and
    /// addresses, and the names of other guests that claim those addresses. For guests that claim
    /// those names, it also covers their addresses (for PTR records) and aliases (which need their
    /// target).
    mutating func touchDependents() {
        index.visitCount = 0
        for name in touched.claimedNames {
            touched.names.insert(name)
            touchHosts(of: name)
        }
        for address in touched.claimedAddresses {
            touched.addresses.insert(address.address)
            touchNames(at: address)
        }
        touchAwards()
    }

    /// Marks what a change of owner affects indirectly. The owner of a name affects who gets an
    /// address, and that affects which names resolve to it. An alias may pass to another guest
    /// along with its target, and may also be another guest's own name.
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

    /// For each guest that claims `name` as its host name, marks the name's addresses and aliases.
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
        for name in touched.names { index.award(name) }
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
        for name in index.disputedNames { index.award(name) }
        for address in index.disputedAddresses {
            index.setOwner(owner(of: address), of: address)
        }
    }

    /// Who has an address that several guests claim; `nil` if nobody may.
    private func owner(of address: ScopedAddress) -> GuestID? {
        AddressClaimant.owner(among: namedClaimants(of: address))
    }

    /// The name under which a guest has an address in DNS; `nil` if it has none.
    package func name(of address: ScopedAddress, for guest: GuestID) -> DomainName? {
        index.claims(of: guest).first {
            $0.hostAddress == address && objection(to: $0.claim, of: guest) == nil
        }?.claim.name
    }

    /// Returns the owner of an address among the guests that have a name for it. The result is
    /// `.none` if all such guests are destroyed or there are none, and `.some(nil)` if none may
    /// have it.
    package func namedOwner(of address: ScopedAddress) -> GuestID?? {
        let rivals = namedClaimants(of: address)
        return rivals.contains { $0.presence != .gone } ? .some(owner(of: address)) : .none
    }

    private func namedClaimants(of address: ScopedAddress) -> [AddressClaimant] {
        var rivals: [AddressClaimant] = []
        for place in index.places(of: address) where rivals.last?.guest != place.guest {
            guard let claim = index.claim(at: place),
                hasName(claim.claim, place.guest),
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
    /// For each guest whose host name (from its operating system or its notes) was touched since
    /// the last commit, whether that name is in use by something else, in any of its domains.
    package var touchedHostNames: [GuestID: Bool] {
        var names = touchedClaimedNames
        let guests = Set(names.flatMap(requesters).map(\.guest))
        if settings.rules.derivesAffectedOnly {
            names = Set(guests.flatMap(index.claims).map(\.claim.name))
        }
        var areTaken: [GuestID: Bool] = [:]
        for name in names {
            let requesting = requesters(of: name).filter { guests.contains($0.guest) }
            guard !requesting.isEmpty, let holder = index.nextHolder(of: name) else { continue }
            let isBlocked = obstacle(at: name, to: .a) != nil
            for claimant in requesting {
                let hasIt = holder.isService ? claimant.isService : holder.guest == claimant.guest
                areTaken[claimant.guest] = areTaken[claimant.guest] == true || isBlocked || !hasIt
            }
        }
        return areTaken
    }

    /// The claimants of a name that have another one to fall back to.
    private func requesters(of name: DomainName) -> [NameClaimant] {
        index.claimants(of: name).filter(\.origin.hasFallBack)
    }

    /// Whether a guest requests this name through its operating system's host name or its notes.
    package func isRequested(_ name: DomainName?, by guest: GuestID) -> Bool {
        guard let name else { return false }
        return index.claimants(of: name).contains { $0.guest == guest && $0.origin.hasFallBack }
    }

    /// The guests that claim an address as their own, sorted.
    package func guests(having address: ScopedAddress) -> [GuestID] {
        Set(index.places(of: address).map(\.guest)).sorted()
    }
}

extension ZoneSet {
    /// The guests that may not get all that they claim: another guest, a record or a zone stands in
    /// their way, or the brake holds their names. All other claims are published.
    package var contestedGuests: Set<GuestID> {
        let divisions = statics.divisions.filter {
            zones[$0] == nil || statics.sets[RecordSetKey(owner: $0, type: .dname)] != nil
        }
        let names =
            index.awardedNames + index.names.filter(statics.holds) + fixed.names
            + claimedNames(below: divisions.union(statics.zones.keys.filter(isStaticZone)))
            + brakes.values.flatMap(\.held.keys).map(\.owner)
        let sharing = index.awardedAddresses.flatMap(index.places).map(\.guest)
        return Set(names.flatMap(index.claimants).map(\.guest) + sharing)
    }

    /// The guests that claim an address in a network as their own.
    package func guests(claimingAddressesIn pool: ClaimPool) -> Set<GuestID> {
        index.guests(claimingAddressesIn: pool)
    }
}
