package import Inventory
import Records

// MARK: - Record sets of a name and of an address

extension ZoneSet {
    /// The maximum number of records of one name and type. A DNS message holds at most 64 KiB, and
    /// an answer with more than about 70 addresses already needs TCP.
    package static let recordLimit = 1_000

    /// Sets the claims of a guest from a snapshot, before `restore`.
    package mutating func restoreClaims(_ claims: [StampedClaim], of guest: GuestID) {
        index.replace(of: guest, with: claims)
    }

    func forwardSets(of name: DomainName) -> [RecordType: RecordSet] {
        forwardData(of: name).reduce(into: [:]) { sets, entry in
            sets[entry.key] = RecordSet(
                owner: name, type: entry.key, ttlSeconds: settings.times.guest, data: entry.value)
        }
    }

    private func forwardData(of name: DomainName) -> [RecordType: [[UInt8]]] {
        guard let holder = index.holder(of: name) else { return [:] }
        var data: [RecordType: [[UInt8]]] = [:]
        for guest in holder.isService ? members(of: holder) : [holder.guest] {
            for claim in index.claims(of: guest) where claim.claim.name == name {
                guard objection(to: claim.claim, of: guest, isService: holder.isService) == nil
                else { continue }
                switch claim.claim {
                case .host(_, let address, _, _), .service(_, let address):
                    data[address.address.recordType, default: []].append(address.address.octets)
                case .alias(_, let target):
                    data[.cname, default: []] = [target.wire]
                }
            }
        }
        return data.mapValues { records in
            guard records.count > Self.recordLimit else { return records }
            return Array(
                Set(records).sorted { $0.lexicographicallyPrecedes($1) }.prefix(Self.recordLimit))
        }
    }

    /// Returns the guests that are published under a service name. Destroyed guests are included
    /// only if there are no others.
    private func members(of service: NameClaimant) -> [GuestID] {
        index.claimants(of: service.name)
            .filter { $0.isService && ($0.presence != .gone || service.presence == .gone) }
            .map(\.guest)
    }

    /// Whether the claim's address was left out because its record set has reached `recordLimit`.
    private func exceedsRecordLimit(_ claim: Publication.Claim) -> Bool {
        guard let address = claim.address?.address else { return false }
        let key = RecordSetKey(owner: claim.name, type: address.recordType)
        guard let set = intendedSet(key), set.data.count >= Self.recordLimit else { return false }
        let octets = address.octets
        let place = set.data.partitionPoint { $0.lexicographicallyPrecedes(octets) }
        return set.data[place...].first != octets
    }

    /// The PTR record of an address: the name of the guest that has it, if that guest also has the
    /// name. The global routing domain comes first.
    func pointerSet(
        of address: IPAddress, owner: DomainName
    ) -> (guest: GuestID, set: RecordSet)? {
        for domain in index.routingDomains {
            let scoped = ScopedAddress(address, in: domain)
            for place in index.places(of: scoped).sorted() {
                guard let claim = index.claim(at: place)?.claim,
                    case .host(let name, _, true, _) = claim,
                    refusal(of: claim, of: place.guest) == nil, keeper(ofPointerFor: claim) == nil
                else { continue }
                let set = RecordSet(
                    owner: owner, type: .ptr, ttlSeconds: settings.times.guest, data: [name.wire])
                return (place.guest, set)
            }
        }
        return nil
    }

    /// Reserves an address's PTR record for guests with these MAC addresses; an empty list lifts
    /// the reservation. Takes effect at `commit`.
    package mutating func keepPointer(of address: ScopedAddress, for macs: [MACAddress]) {
        guard (keptPointers[address] ?? []) != macs else { return }
        keptPointers[address] = macs.isEmpty ? nil : macs
        touched.addresses.insert(address.address)
    }

    /// Returns the MAC address for which the claim's PTR record is reserved; `nil` if it is not
    /// reserved, or is reserved for the claiming NIC.
    package func keeper(ofPointerFor claim: Publication.Claim) -> MACAddress? {
        guard !keptPointers.isEmpty, case .host(_, let address, true, let evidence) = claim,
            let macs = keptPointers[address], !(evidence.mac.map(macs.contains) ?? false)
        else { return nil }
        return macs.first
    }

    /// The guests that claim a name, whether they got it or not.
    package func guests(claiming name: DomainName) -> Set<GuestID> { index.guests(claiming: name) }

    /// Whether at least one of a guest's claims is granted.
    package func hasName(_ guest: GuestID) -> Bool {
        index.claims(of: guest).contains { refusal(of: $0.claim, of: guest) == nil }
    }

    /// Returns why a guest's claim is not published: a conflict, the record limit or the brake.
    /// Returns `nil` if it is published.
    package func objection(to claim: Publication.Claim, of guest: GuestID) -> Withholding? {
        if let reason = refusal(of: claim, of: guest) { return reason }
        if exceedsRecordLimit(claim) { return .nameFull(claim.name, limit: Self.recordLimit) }
        return isBraked(claim) ? .braked(claim.name) : nil
    }

    /// Returns the conflict that blocks a claim, or `nil`. Ignores the brake and the record limit.
    private func refusal(of claim: Publication.Claim, of guest: GuestID) -> Withholding? {
        if let obstacle = obstacle(at: claim.name, to: claim.recordType) { return obstacle }
        guard let holder = index.holder(of: claim.name) else { return nil }
        let mayHave =
            holder.isService
            ? (claim.isService || isShared(claim, by: guest)) && !isReplaced(guest, at: holder)
            : holder.guest == guest
        guard mayHave else { return .nameHeld(claim.name, by: holder.guest) }
        return objection(to: claim, of: guest, isService: holder.isService)
    }

    /// The guest was destroyed, and others answer for the service.
    private func isReplaced(_ guest: GuestID, at service: NameClaimant) -> Bool {
        service.presence != .gone && index.claims(of: guest).first?.presence == .gone
    }

    /// Returns the conflict that blocks a claim although its guest has the name, or `nil`.
    private func objection(
        to claim: Publication.Claim, of guest: GuestID, isService: Bool
    ) -> Withholding? {
        switch claim {
        case .service: return isService ? nil : .nameHeld(claim.name, by: guest)
        case .host(let name, let address, _, _):
            // Under a service name, an address is published only if it is claimed for the service.
            if isService { return isShared(claim, by: guest) ? nil : .nameHeld(name, by: guest) }
            return index.objection(to: guest, having: address)
        case .alias(let name, let target):
            if isService { return .nameHeld(name, by: guest) }
            guard let holder = index.holder(of: target), holder.guest == guest else {
                return .aliasWithoutTarget
            }
            return nil
        }
    }
}
