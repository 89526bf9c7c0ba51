package import Inventory

/// The addresses that the proposer of a claim has chosen, the best first. The claim gets the first
/// one that has no claim, so concurrent claims need no second attempt. The log thus has the result,
/// and a later version that searches differently replays it alike.
package struct ChosenAddresses: Hashable, Sendable {
    /// Empty if the proposer has found none.
    package var runs: [AddressRange] = []
    /// No other address was left, so these may have been in use before.
    var isLastResort = false

    /// The first address that has no claim, if the request may still have it.
    func address(for request: ClaimRequest, in state: borrowing ReplicatedState) -> IPAddress? {
        let claimed = state.claimTable.numbers(in: request.pool.space)
        let unclaimed = runs.lazy.compactMap { run in
            claimed.firstFree(from: run.first.number).flatMap {
                run.numbers.contains($0) ? request.pool.space.address($0) : nil
            }
        }
        guard let address = unclaimed.first ?? runs.first?.first else { return nil }
        if address == state.preferred(for: request) { return address }
        let found = state.search(request, limit: 1, only: address)
        return found.runs.isEmpty || found.isLastResort && !isLastResort ? nil : address
    }
}

extension ClaimRequest {
    /// The request with the addresses that it would get now, if it leaves the choice to pipam.
    ///
    /// - Parameter limit: the most runs of consecutive addresses to choose.
    package func decided(in state: borrowing ReplicatedState, limit: Int) -> ClaimRequest {
        guard state.rules.choosesInProposer, isChosenHere, state.objection(to: self) == nil else {
            return self
        }
        var decided = self
        if let held = state.claim(of: key, in: pool), accepts(held.address) {
            decided.chosen = ChosenAddresses(runs: [AddressRange(held.address)])
        } else if let address = state.preferred(for: self) {
            decided.chosen = ChosenAddresses(runs: [AddressRange(address)])
        } else {
            decided.chosen = state.search(self, limit: limit)
        }
        return decided
    }
}
