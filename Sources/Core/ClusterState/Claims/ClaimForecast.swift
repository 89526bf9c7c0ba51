/// The new claim that a request would get now, so that the proposer can look for devices first.
package struct ClaimForecast: Sendable {
    /// Why the claim has this address.
    package enum Reason: Hashable, Sendable {
        /// The request names the address, or derives it from a MAC address.
        case named
        /// The key had the address until this time, in seconds since 1970.
        case former(untilSeconds: UInt64)
        /// Any other would do as well.
        case free
    }

    package let claim: Claim
    package let reason: Reason

    /// `nil` if the request would be refused, or would get what its key or its guest has already.
    package init?(_ request: ClaimRequest, in state: ReplicatedState) {
        let held = state.claim(of: request.key, in: request.pool)
        guard state.validationRefusal(of: request) == nil,
            held.map({ $0.expiresAtSeconds != nil && !request.isSatisfied(by: $0.address) })
                ?? true,
            case .success(let address) = state.chooseAddress(for: request)
        else { return nil }
        let ended = state.endedClaim(of: request.key, in: request.pool)
        let until = ended?.address == address ? ended?.expiresAtSeconds : nil
        self.init(
            state.newClaim(on: address, for: request),
            request.isAutomatic ? until.map(Reason.former) ?? .free : .named, in: state)
    }

    /// `nil` if a guest has the claim's address, which is then only given to that guest.
    package init?(_ claim: Claim, _ reason: Reason, in state: ReplicatedState) {
        guard state.addressTable.guests(at: claim.scopedAddress).isEmpty else { return nil }
        self.claim = claim
        self.reason = reason
    }
}
