package import Inventory
import Zones

/// An address, or the reason why there is none.
typealias AddressResult = Result<IPAddress, Refusal>

extension ReplicatedState {
    /// Why a request is not valid, or not allowed in its pool; `nil` if nothing is wrong with it.
    func validationRefusal(of request: ClaimRequest) -> Refusal? {
        let subnet = request.pool.subnet
        let texts = [request.key.text, request.user].compactMap(\.self)
        guard texts.allSatisfy({ (1...ClaimKey.tokenLimitOctets).contains($0.utf8.count) }) else {
            return .unusableClaim(.tokenLength)
        }
        if case .mac(let mac) = request.key, mac.isMulticast || mac.bits == 0 {
            return .unusableClaim(.notUnicast(mac))
        }
        guard (1...ClaimRequest.maxLifetimeSeconds).contains(request.lifeSeconds) else {
            return .unusableClaim(.claimLifetime)
        }
        guard request.excluded.count <= ClaimRequest.excludedLimit else {
            return .unusableClaim(.tooManyExclusions)
        }
        if case .outside(let candidates) = request.strategy,
            candidates.count > ClaimRequest.excludedLimit
        {
            return .unusableClaim(.tooManyCandidates)
        }
        if let range = request.range, !subnet.contains(range.first) || !subnet.contains(range.last)
        {
            return .unusableClaim(.rangeOutside(subnet))
        }
        if settings.restrictsClaims, !settings.networks.contains(where: { $0.pool == request.pool })
        {
            return .unknownSubnet(request.pool)
        }
        return nil
    }

    /// Whether another pipam may choose the same address, since neither the request nor its network
    /// has a range.
    package func lacksRange(for request: ClaimRequest) -> Bool {
        request.isAutomatic && request.range == nil && configuredNetworks.needsRange(request.pool)
    }

    /// Chooses an address for a request.
    func chooseAddress(for request: ClaimRequest) -> AddressResult {
        switch request.strategy {
        case .onlyHeld: return .failure(.noClaim(.key(request.key)))
        case .exactly(let address): return firstAvailable(of: [address], for: request)
        case .outside(let candidates):
            return firstAvailable(of: candidates, for: request, isChosen: true)
        case .interfaceIdentifier:
            guard let mac = request.key.mac, case .v6(let network) = request.pool.subnet.network,
                request.pool.subnet.prefixLength == 64
            else {
                return .failure(.unusableClaim(.unfitForEUI64))
            }
            let address = IPv6Address(high: network.high, low: mac.modifiedEUI64)
            return firstAvailable(of: [.v6(address)], for: request)
        case .sequential, .random:
            if lacksRange(for: request) {
                return .failure(.subnetFull(.sharedPool(request.pool)))
            }
            let found =
                if let chosen = request.chosen {
                    chosen.address(for: request, in: self)
                } else {
                    preferredAddress(for: request) ?? findAddresses(request, limit: 1).first
                }
            return found.map(AddressResult.success)
                ?? .failure(.subnetFull(.pool(request.pool, range: request.range)))
        }
    }

    /// The first candidate that the request can have, or the reason why it cannot have the last
    /// one.
    private func firstAvailable(
        of candidates: [IPAddress], for request: ClaimRequest, isChosen: Bool = false
    ) -> AddressResult {
        var lastRefusal = Refusal.subnetFull(.pool(request.pool))
        for candidate in candidates {
            guard let refusal = refusal(of: candidate, for: request, isChosen: isChosen) else {
                return .success(candidate)
            }
            lastRefusal = refusal
        }
        return .failure(lastRefusal)
    }

    /// Why a request cannot have an address; `nil` if it can.
    ///
    /// - Parameter isChosen: the request does not name the address itself.
    /// - Parameter reservation: the one that the claim is to hold the address for.
    package func refusal(
        of address: IPAddress, for request: ClaimRequest, isChosen: Bool = false,
        reserving reservation: Reservation? = nil
    ) -> Refusal? {
        let requester: AddressRequester =
            isChosen ? .automatic(request) : .explicit(request, for: reservation)
        let scoped = ScopedAddress(address, in: request.pool.routingDomain)
        return rangeRefusal(of: address, for: request)
            ?? addressTable.refusal(of: scoped, for: requester)
    }

    /// Why the request's subnet, range or exclusions rule an address out; `nil` if they do not.
    private func rangeRefusal(of address: IPAddress, for request: ClaimRequest) -> Refusal? {
        guard request.pool.subnet.contains(address) else {
            return .outsideRange(address)
        }
        if let range = request.range, !range.contains(address) {
            return .outsideRange(address)
        }
        let isExcluded = excludedRanges(for: request).contains { $0.contains(address.number) }
        guard !isExcluded, request.pool.subnet.hostNumbers.contains(address.number) else {
            return .excluded(address, use: nil)
        }
        return nil
    }

    /// The address of the key's guest, or else the one that the key had before, if it can have one.
    func preferredAddress(for request: ClaimRequest) -> IPAddress? {
        guestsCurrentAddress(for: request) ?? previousAddress(for: request)
    }

    /// The address that the key had before, if it can have it again.
    func previousAddress(for request: ClaimRequest) -> IPAddress? {
        guard let address = endedClaim(of: request.key, in: request.pool)?.address else {
            return nil
        }
        return refusal(of: address, for: request) == nil ? address : nil
    }

    /// The lowest address in the pool that the guest with this MAC address has and may claim; `nil`
    /// if there is none.
    func guestsCurrentAddress(for request: ClaimRequest) -> IPAddress? {
        guard let mac = request.key.mac else { return nil }
        let guests = (guestIndex.byMAC[mac] ?? []).filter {
            !rules.replay.sharesAddressTable || self.guests[$0]?.goneAtSeconds == nil
        }
        let addresses = guests.sorted().flatMap { id in
            (self.guests[id]?.guest.interfaces ?? []).filter {
                $0.mac == mac && $0.routingDomain == request.pool.routingDomain
            }.flatMap { $0.addresses.map(\.address.address) }
        }
        return addresses.filter { refusal(of: $0, for: request) == nil }.min()
    }

    /// Numbers that the request never gets: what it excludes, and the addresses of hosts. Without
    /// the address table also those of name servers, and what the settings exclude.
    private func excludedRanges(for request: ClaimRequest) -> [ClosedRange<UInt128>] {
        let subnet = request.pool.subnet
        let declared = rules.replay.sharesAddressTable ? [] : settings.networks
        let reserved = declared.filter { $0.pool == request.pool }.flatMap(\.reservedRanges)
        let hosts = request.pool.routingDomain == .global ? hosts.flatMap(\.addresses) : []
        let servers =
            request.pool.routingDomain == .global && !rules.replay.sharesAddressTable
            ? settings.zones.nameServers.flatMap(\.addresses) : []
        return (request.excluded + reserved).filter { $0.first.family == subnet.network.family }
            .map(\.numbers)
            + (hosts + servers).filter(subnet.contains).map { $0.number...$0.number }
    }
}

// MARK: - Search

extension ReplicatedState {
    /// How many random numbers are tried before the next free one after the last of them is taken.
    private static let randomAttempts = 16

    /// Free addresses, from the lowest or a random one on. When few are left, also those that have
    /// been unused for longest, of released claims before expired ones. When there are none of
    /// either, destroyed guests' addresses, and then devices'.
    ///
    /// - Parameter limit: the most runs of consecutive addresses to find.
    /// - Parameter only: the one address to consider; `nil` for all.
    func findAddresses(_ request: ClaimRequest, limit: Int, only: IPAddress? = nil)
        -> ChosenAddresses
    {
        let bounds = only.map { $0.number...$0.number } ?? request.pool.subnet.numbers
        let free = { freeRuns(for: request, within: bounds, resort: $0, limit: limit) }
        let first = free(.unusedOnly)
        let count = first.reduce(0) {
            $0 + Int(min($1.last.number - $1.first.number, UInt128(limit))) + 1
        }
        guard count < limit, rules.replay.tiesClaimsToGuests, !request.hasAlternatives else {
            return ChosenAddresses(free: first)
        }
        var fallbacks = longestUnused(for: request, within: bounds, limit: limit).map {
            AddressRange($0)
        }
        guard first.isEmpty, fallbacks.isEmpty else {
            return ChosenAddresses(free: first, lastResorts: fallbacks)
        }
        if rules.sparesDestroyedGuests { fallbacks = free(.formerlyUsed) }
        return ChosenAddresses(lastResorts: fallbacks.isEmpty ? free(.devices) : fallbacks)
    }

    /// The available addresses whose last claims ended longest ago, released ones before expired.
    private func longestUnused(
        for request: ClaimRequest, within bounds: ClosedRange<UInt128>, limit: Int
    ) -> [IPAddress] {
        let table = addressTable
        let ranges = searchRanges(for: request)
        let nested = nestedNetworkRanges(of: request.pool, choosingIn: ranges)
        let ended = claimStore.ended.claims.values.filter { claim in
            claim.pool.space == request.pool.space && bounds.contains(claim.address.number)
                && ranges.contains { $0.contains(claim.address.number) }
                && !nested.contains { $0.contains(claim.address.number) }
        }
        let age = { (claim: Claim) in
            (claim.isReleased ? 0 : 1, claim.expiresAtSeconds ?? 0, claim.grantedAtIndex)
        }
        let sorted = ended.sorted {
            age($0) == age($1) ? $0.address < $1.address : age($0) < age($1)
        }
        var found: [IPAddress] = []
        for claim in sorted
        where found.count < limit && rangeRefusal(of: claim.address, for: request) == nil
            && table.isBlockedOnlyByEndedClaim(claim.scopedAddress, for: request)
        {
            found.append(claim.address)
        }
        return found
    }

    /// Finds runs of free addresses, from the lowest or a random one on.
    private func freeRuns(
        for request: ClaimRequest, within bounds: ClosedRange<UInt128>,
        resort: UnavailableAddresses.Fallback, limit: Int
    ) -> [AddressRange] {
        guard bounds.overlaps(request.pool.subnet.hostNumbers) else { return [] }
        let hosts = request.pool.subnet.hostNumbers.clamped(to: bounds)
        let nested = nestedNetworkRanges(of: request.pool, choosingIn: searchRanges(for: request))
        let taken = UnavailableAddresses(
            forClaimsIn: request.pool, of: addressTable, resort: resort,
            besides: excludedRanges(for: request) + nested)
        var runs: [ClosedRange<UInt128>] = []
        for wanted in searchRanges(for: request) where wanted.overlaps(hosts) && runs.count < limit
        {
            let range = wanted.clamped(to: hosts)
            var start = range.lowerBound
            if case .random(let seed) = request.strategy {
                var random = SplitMix(seed: seed)
                for _ in 0..<Self.randomAttempts {
                    start = random.number(in: range)
                    if taken.firstFree(in: start...start) != nil { break }
                }
            }
            runs += taken.freeRuns(in: start...range.upperBound, limit: limit - runs.count)
            guard start > range.lowerBound else { continue }
            runs += taken.freeRuns(in: range.lowerBound...start - 1, limit: limit - runs.count)
        }
        return runs.compactMap(request.pool.space.range)
    }

    /// Where to search: in the request's range, else in the network's, else everywhere.
    private func searchRanges(for request: ClaimRequest) -> [ClosedRange<UInt128>] {
        if let range = request.range { return [range.numbers] }
        let declared = configuredNetworks[request.pool]?.ranges ?? []
        return declared.isEmpty ? [request.pool.subnet.numbers] : declared.map(\.numbers)
    }
}

/// Pseudorandom numbers (SplitMix64, Steele, Lea and Flood 2014): a seed gives the same ones on
/// every node.
struct SplitMix {
    private var state: UInt64

    init(seed: UInt64) {
        state = seed
    }

    mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = state
        mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return mixed ^ (mixed >> 31)
    }

    /// A random number in the range. It has a slight modulo bias, which does not matter here.
    mutating func number(in range: ClosedRange<UInt128>) -> UInt128 {
        let wide = UInt128(next()) << 64 | UInt128(next())
        let size = range.upperBound - range.lowerBound
        return range.lowerBound + (size == .max ? wide : wide % (size + 1))
    }
}
