package import Inventory

/// The addresses that the proposer of a claim has chosen, the best first. The claim gets the first
/// one that has no claim, so concurrent claims need no second attempt. The log thus has the result,
/// and a later version that searches differently replays it alike.
package struct ChosenAddresses: Hashable, Sendable {
    /// Empty if the proposer has found none.
    package var runs: [AddressRange] = []
    /// No other address was left, so these may have been in use before.
    var isLastResort = false
}

extension ReplicatedState {
    /// The request with the addresses that it would get now, if it leaves the choice to pipam.
    ///
    /// - Parameter limit: the most runs of consecutive addresses to choose.
    package func choosing(for request: ClaimRequest, limit: Int) -> ClaimRequest {
        guard rules.choosesInProposer, request.isChosenHere, objection(to: request) == nil else {
            return request
        }
        var decided = request
        let held = claim(of: request.key, in: request.pool)?.address
        if let address = held.flatMap({ request.accepts($0) ? $0 : nil }) ?? preferred(for: request)
        {
            decided.chosen = ChosenAddresses(runs: [AddressRange(address)])
        } else {
            decided.chosen = search(request, limit: limit)
        }
        return decided
    }

    /// The first of the chosen addresses that has no claim, if the request may still have it.
    func address(among chosen: ChosenAddresses, for request: ClaimRequest) -> IPAddress? {
        let claimed = claimTable.numbers(in: request.pool.space)
        let unclaimed = chosen.runs.lazy.compactMap { run in
            claimed.firstFree(from: run.first.number).flatMap {
                run.numbers.contains($0) ? request.pool.space.address($0) : nil
            }
        }
        guard let address = unclaimed.first ?? chosen.runs.first?.first else { return nil }
        if address == preferred(for: request) { return address }
        let found = search(request, limit: 1, only: address)
        return found.runs.isEmpty || found.isLastResort && !chosen.isLastResort ? nil : address
    }
}
