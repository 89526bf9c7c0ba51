package import Inventory

/// The addresses that the proposer of a claim has chosen, the best first. The claim gets the first
/// one that nobody has taken since, so concurrent claims seldom need a second attempt. The log thus
/// has the result, and a later version that searches differently replays it alike.
package struct ChosenAddresses: Hashable, Sendable {
    /// Runs of consecutive addresses.
    var free: [AddressRange] = []
    /// For when no free one is left. These may have been in use before.
    var lastResorts: [AddressRange] = []

    /// The best address; `nil` if the proposer has found none.
    package var first: IPAddress? { (free.first ?? lastResorts.first)?.first }

    /// The first address that nobody has taken since, if the request may still have it.
    func address(for request: ClaimRequest, in state: borrowing ReplicatedState) -> IPAddress? {
        // A proposer that was behind did not know of it.
        if let preferred = state.preferredAddress(for: request) {
            return preferred == first ? preferred : nil
        }
        let space = request.pool.space
        let claimed = state.claimStore.active.numbers(in: space)
        let taken = [
            claimed, state.claimStore.ended.numbers(in: space), state.entries.numbers(in: space),
        ]
        if let address = Self.first(of: free, besides: taken).map(space.address) {
            return state.findAddresses(request, limit: 1, only: address).free.first?.first
        }
        guard let address = Self.first(of: lastResorts, besides: [claimed]).map(space.address)
        else { return nil }
        return state.findAddresses(request, limit: 1, only: address).first
    }

    private static func first(of runs: [AddressRange], besides taken: [NumberRuns]) -> UInt128? {
        runs.lazy.compactMap {
            UnavailableAddresses(taken, in: $0.numbers).firstFree(in: $0.numbers)
        }.first
    }
}

extension ClaimRequest {
    /// The request with the addresses that it would get now, if it leaves the choice to pipam.
    ///
    /// - Parameter limit: the most runs of consecutive addresses to choose.
    package func withChosenAddresses(in state: borrowing ReplicatedState, limit: Int)
        -> ClaimRequest
    {
        guard state.rules.choosesInProposer, isAutomatic, state.validationRefusal(of: self) == nil,
            !state.lacksRange(for: self)
        else {
            return self
        }
        var request = self
        if let held = state.claim(of: key, in: pool), isSatisfied(by: held.address) {
            request.chosen = ChosenAddresses(free: [AddressRange(held.address)])
        } else if let address = state.preferredAddress(for: self) {
            request.chosen = ChosenAddresses(free: [AddressRange(address)])
        } else {
            request.chosen = state.findAddresses(self, limit: limit)
        }
        return request
    }
}
