package import Inventory
package import Records
import Zones

/// An address, or the reason why there is none.
enum Choice {
    case success(IPAddress)
    case failure(Refusal)
}

extension ReplicatedState {
    /// Why a request is not valid, or not allowed in its pool; `nil` if nothing is wrong with it.
    func objection(to request: ClaimRequest) -> Refusal? {
        let subnet = request.pool.subnet
        let texts = [request.key.text, request.key.user].compactMap(\.self)
        guard texts.allSatisfy({ (1...ClaimKey.tokenLimitOctets).contains($0.utf8.count) }) else {
            return Refusal(.unusableClaim, "a token has 1 to 128 octets")
        }
        if case .mac(let mac) = request.key, mac.isMulticast || mac.bits == 0 {
            return Refusal(.unusableClaim, "\(mac) is not a hardware address of one interface")
        }
        guard (1...ClaimRequest.lifeLimitSeconds).contains(request.lifeSeconds) else {
            return Refusal(.unusableClaim, "a claim lives 1 second to 30 days")
        }
        guard request.excluded.count <= ClaimRequest.excludedLimit else {
            return Refusal(.unusableClaim, "too many ranges are left out")
        }
        if case .outside(let candidates) = request.strategy,
            candidates.count > ClaimRequest.excludedLimit
        {
            return Refusal(.unusableClaim, "too many addresses are named")
        }
        if let range = request.range, !subnet.contains(range.first) || !subnet.contains(range.last)
        {
            return Refusal(.unusableClaim, "the range does not lie in \(subnet)")
        }
        if settings.restrictsClaims, !settings.networks.contains(where: { $0.pool == request.pool })
        {
            return Refusal(.unknownSubnet, "\(request.pool)")
        }
        return nil
    }

    /// Chooses an address for a request.
    func choice(for request: ClaimRequest) -> Choice {
        switch request.strategy {
        case .onlyHeld: return .failure(Refusal(.noClaim, "\(request.key)"))
        case .exactly(let address): return choice(of: [address], for: request)
        case .outside(let candidates): return choice(of: candidates, for: request)
        case .interfaceIdentifier:
            guard let mac = request.key.mac, case .v6(let network) = request.pool.subnet.network,
                request.pool.subnet.prefixLength == 64
            else {
                return .failure(
                    Refusal(.unusableClaim, "needs a hardware address and an IPv6 /64"))
            }
            let address = IPv6Address(high: network.high, low: mac.modifiedEUI64)
            return choice(of: [.v6(address)], for: request)
        case .sequential:
            return own(for: request) ?? search(request, seed: nil)
        case .random(let seed):
            return own(for: request) ?? search(request, seed: seed)
        }
    }

    /// The first candidate that the request can have, or the reason why it cannot have the last
    /// one.
    private func choice(of candidates: [IPAddress], for request: ClaimRequest) -> Choice {
        var refusal = Refusal(.subnetFull, "\(request.pool)")
        for candidate in candidates {
            guard let objection = objection(to: candidate, for: request) else {
                return .success(candidate)
            }
            refusal = objection
        }
        return .failure(refusal)
    }

    /// Why a request cannot have an address; `nil` if it can.
    ///
    /// - `isOwn`: whether a record set is that of the host that asks, and so no obstacle.
    package func objection(
        to address: IPAddress, for request: ClaimRequest,
        isOwn: (RecordSetKey) -> Bool = { _ in false }
    ) -> Refusal? {
        guard request.pool.subnet.contains(address) else {
            return Refusal(.outsideRange, "\(address)")
        }
        if let range = request.range, !range.contains(address) {
            return Refusal(.outsideRange, "\(address)")
        }
        let isExcluded = excluded(for: request).contains { $0.contains(address.number) }
        guard !isExcluded, request.pool.subnet.hostNumbers.contains(address.number) else {
            return Refusal(.excluded, "\(address)")
        }
        let scoped = ScopedAddress(address, in: request.pool.routingDomain)
        if let claim = claimTable.claim(on: scoped),
            claim.key != request.key || claim.pool != request.pool
        {
            return Refusal(.held, "\(claim.key)")
        }
        let users = rules.sharesAddressTable ? guests(using: scoped) : guestAddresses[scoped]
        if let other = users.first(where: { !has($0, request.key.mac, at: scoped) }) {
            return Refusal(.inUse, "\(other)")
        }
        // A guest keeps what it has, also a gateway's address: it may be the firewall.
        guard rules.sharesAddressTable, users.isEmpty else { return nil }
        let use = uses(of: scoped).first { use in
            switch use.user {
            case .guest, .claim, .reservation: false
            case .record(let key, _): !isOwn(key)
            case .host, .gateway, .nameServer, .range: true
            }
        }
        return use.map { Refusal(.excluded, "\(address), \($0.user),") }
    }

    /// A guest has the hardware address on an interface that carries the address.
    private func has(_ guest: GuestID, _ mac: MACAddress?, at address: ScopedAddress) -> Bool {
        guard let mac else { return false }
        return guests[guest]?.guest.interfaces.contains { interface in
            interface.mac == mac && interface.routingDomain == address.routingDomain
                && interface.addresses.contains { $0.address.address == address.address }
        } ?? false
    }

    /// The lowest address in the pool that the guest with this hardware address has and may claim;
    /// `nil` if there is none.
    func own(for request: ClaimRequest) -> Choice? {
        guard let mac = request.key.mac else { return nil }
        let guests = (guestsByMAC[mac] ?? []).filter {
            !rules.sharesAddressTable || self.guests[$0]?.goneAtSeconds == nil
        }
        let addresses = guests.sorted().flatMap { id in
            (self.guests[id]?.guest.interfaces ?? []).filter {
                $0.mac == mac && $0.routingDomain == request.pool.routingDomain
            }.flatMap { $0.addresses.map(\.address.address) }
        }
        let usable = addresses.filter { objection(to: $0, for: request) == nil }
        return usable.min().map(Choice.success)
    }

    /// Numbers that the request never gets: what it excludes, and the addresses of hosts. Before
    /// level 3 also those of name servers, and what the settings exclude.
    private func excluded(for request: ClaimRequest) -> [ClosedRange<UInt128>] {
        let subnet = request.pool.subnet
        let declared = rules.sharesAddressTable ? [] : settings.networks
        let known = declared.filter { $0.pool == request.pool }.flatMap(\.reservedRanges)
        let hosts = request.pool.routingDomain == .global ? hosts.flatMap(\.addresses) : []
        let servers =
            request.pool.routingDomain == .global && !rules.sharesAddressTable
            ? settings.zones.nameServers.flatMap(\.addresses) : []
        return (request.excluded + known).filter { $0.first.bitWidth == subnet.network.bitWidth }
            .map(\.numbers)
            + (hosts + servers).filter(subnet.contains).map { $0.number...$0.number }
    }
}

// MARK: - Search

extension ReplicatedState {
    /// How many random numbers are tried before the next free one after the last of them is taken.
    private static let draws = 16

    /// The lowest free address, or a random one if there is a seed.
    private func search(_ request: ClaimRequest, seed: UInt64?) -> Choice {
        let hosts = request.pool.subnet.hostNumbers
        let taken = TakenNumbers(
            of: request.pool, in: self, besides: excluded(for: request))
        for wanted in ranges(for: request) where wanted.overlaps(hosts) {
            let range = wanted.clamped(to: hosts)
            var start = range.lowerBound
            if let seed {
                var random = SplitMix(seed: seed)
                for _ in 0..<Self.draws {
                    start = random.number(in: range)
                    if taken.firstFree(in: start...start) != nil { break }
                }
            }
            let found =
                taken.firstFree(in: start...range.upperBound)
                ?? taken.firstFree(in: range.lowerBound...start)
            if let found { return .success(request.pool.space.address(found)) }
        }
        let range = request.range.map { ", \($0.first) to \($0.last)" } ?? ""
        return .failure(Refusal(.subnetFull, "\(request.pool)\(range)"))
    }

    /// Where to search: in the request's range, else in the network's, else everywhere.
    private func ranges(for request: ClaimRequest) -> [ClosedRange<UInt128>] {
        if let range = request.range { return [range.numbers] }
        let declared = settings.networks.first { $0.pool == request.pool }?.ranges ?? []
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

    /// Slightly uneven where the size is no power of two, which does not matter here.
    mutating func number(in range: ClosedRange<UInt128>) -> UInt128 {
        let wide = UInt128(next()) << 64 | UInt128(next())
        let size = range.upperBound - range.lowerBound
        return range.lowerBound + (size == .max ? wide : wide % (size + 1))
    }
}
