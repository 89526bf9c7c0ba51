package import Inventory

extension ClaimRequest {
    /// The request with these values in place of its own; `nil` keeps a value.
    package func with(
        strategy: ClaimStrategy? = nil, range: AddressRange? = nil, excluded: [AddressRange]? = nil
    ) -> ClaimRequest {
        var request = self
        request.strategy = strategy ?? self.strategy
        request.range = range ?? self.range
        request.excluded = excluded ?? self.excluded
        return request
    }

    /// The request without the addresses in `held`, which others have. One request can leave out
    /// `excludedLimit` ranges; for more there are several, each for a part of the range, to be made
    /// in turn.
    package func excluding(_ held: [AddressRange]) -> [ClaimRequest] {
        let wanted = range?.numbers ?? pool.subnet.numbers
        let space = pool.space
        let runs = (excluded + held).filter { $0.first.family == space.family }.map(\.numbers)
            .joined(within: wanted)
        let limit = Self.excludedLimit
        guard runs.count > limit else {
            return [with(excluded: runs.compactMap(space.range))]
        }
        var requests: [ClaimRequest] = []
        var start = wanted.lowerBound
        for offset in stride(from: 0, to: runs.count, by: limit) {
            let next = offset + limit < runs.count ? runs[offset + limit].lowerBound : nil
            let end = next.map { $0 - 1 } ?? wanted.upperBound
            let part = runs.dropFirst(offset).prefix(limit).compactMap(space.range)
            if start <= end, let range = space.range(start...end) {
                requests.append(with(range: range, excluded: part))
            }
            start = next ?? start
        }
        return requests
    }

    /// The specific address that the request asks for, if any.
    package var explicitAddress: ScopedAddress? {
        guard case .exactly(let address) = strategy else { return nil }
        return ScopedAddress(address, in: pool.routingDomain)
    }

    /// Whether pipam chooses the address, sequentially or at random.
    package var isAutomatic: Bool {
        switch strategy {
        case .sequential, .random: true
        case .onlyHeld, .interfaceIdentifier, .exactly, .outside: false
        }
    }

    /// Whether the request is for the lowest free address anywhere in the network.
    package var wantsNextFree: Bool {
        guard case .sequential = strategy else { return false }
        guard let range else { return true }
        return range.numbers.lowerBound <= pool.subnet.hostNumbers.lowerBound
            && range.numbers.upperBound >= pool.subnet.hostNumbers.upperBound
    }
}
