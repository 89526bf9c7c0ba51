import ClusterState
import Control
import ControlServing
import Inventory

/// Claims that are for a certain guest.
extension ClaimOperations {
    /// The guest that a request names; `nil` if it names none.
    func claimedGuest(
        of request: AddressClaimRequest
    ) async throws(ControlError) -> ClaimedGuest? {
        guard request.name != nil || request.vmid != nil else { return nil }
        try await store.read(\.rules).require("a claim for a certain guest")
        return ClaimedGuest(vmid: request.vmid, name: request.name)
    }

    /// Checks the caller's rights and returns the request to submit. Whoever may change a guest's
    /// network can claim that guest's address, by naming the address or the VMID.
    func admitted(_ wanted: ClaimRequest) async throws(ControlError) -> ClaimRequest {
        guard let (guest, address) = await store.read({ $0.guestAskedFor(by: wanted) }) else {
            try await requireRanges(of: wanted)
            return wanted
        }
        let vmid = guest.id.vmid
        guard RemoteCaller.current?.mayChangeNetwork(ofGuest: vmid) ?? true else {
            // By number, the claim is refused like any other for an address in use.
            guard wanted.isChosenHere else { return wanted }
            throw .notPermitted(
                "guest \(vmid) has an address in \(wanted.pool), and only those who have "
                    + "VM.Config.Network on /vms/\(vmid) may claim it",
                remedy: "give the token that privilege, or leave vmid out to get a new address")
        }
        var request = wanted.with(strategy: .exactly(address))
        request.guest = wanted.guest ?? ClaimedGuest(name: guest.name)
        request.guest?.matchedVMID = vmid
        request.takesOver = vmid
        return request
    }

    /// The error for an address that a guest or another claim holds.
    ///
    /// - `address`: the one that was asked for by number.
    func taken(_ refusal: Refusal, at address: ScopedAddress?) async -> ControlError {
        let isClaimed = refusal.reason == .held
        var conflict = AddressConflict(isClaimed ? .held : .inUse, holder: refusal.holder)
        let guest = await store.read { state in
            let vmid: UInt32? =
                if case .inUse(let vmid) = refusal { vmid } else {
                    address.flatMap { state.guests(using: $0).first }?.vmid
                }
            return vmid.flatMap { state.guest(numbered: $0) }?.guest
        }
        (conflict.vmid, conflict.guestName) = (guest?.id.vmid, guest?.name)
        let name = guest?.name.map { " (\($0))" } ?? ""
        guard isClaimed else {
            return .addressConflict(
                "\(refusal)\(name)",
                remedy: "ask for another address, or give that guest another one; a claim for that "
                    + "guest needs its VMID or name, and VM.Config.Network on it", conflict)
        }
        return .addressConflict(
            "\(refusal)" + (guest.map { ", and in use by guest \($0.id)\(name)" } ?? ""),
            remedy: "pipamctl address list shows who holds which address", conflict)
    }

    /// The network that a token means by a prefix: the declared one that has its key's claim, if
    /// the prefix has changed since.
    func present(_ pool: ClaimPool, for key: ClaimKey) async -> ClaimPool {
        guard RemoteCaller.current?.user.hasToken ?? false else { return pool }
        return await store.read { state in
            let declared = state.settings.networks
            guard !declared.contains(where: { $0.pool == pool }),
                let last = state.claim(of: key, in: pool) ?? state.endedClaim(of: key, in: pool)
            else { return pool }
            return declared.last { $0.contains(last.scopedAddress) }?.pool ?? pool
        }
    }
}

extension ReplicatedState {
    /// The guest and its address that a request asks for; `nil` if the key has that address anyway.
    fileprivate func guestAskedFor(by request: ClaimRequest) -> (Guest, IPAddress)? {
        guard rules.tiesClaimsToGuests, request.key.mac == nil, !isGuests(request) else {
            return nil
        }
        let held = claim(of: request.key, in: request.pool)
        if case .exactly(let address) = request.strategy {
            let scoped = ScopedAddress(address, in: request.pool.routingDomain)
            guard claim(on: scoped) == nil else { return nil }
            let entry = addressTable.entry(of: scoped)
            let there = ([entry.holder].compactMap(\.self) + entry.others)
                .compactMap { $0.guest.flatMap { guests[$0] } }
                .filter { ($0.goneAtSeconds == nil || $0.isMissing) && !$0.guest.isTemplate }
            return there.map(\.guest).first { request.guest?.matches($0) ?? true }
                .map { ($0, address) }
        }
        // A key keeps what it got for this guest, whatever address a new clone has meanwhile.
        let last = held ?? endedClaim(of: request.key, in: request.pool)
        guard request.isChosenHere, let vmid = request.guest?.vmid, last?.guest?.vmid != vmid,
            held == nil || held?.expiresAtSeconds != nil, let entry = guest(numbered: vmid),
            entry.goneAtSeconds == nil || entry.isMissing,
            request.guest?.name.map(entry.guest.isCalled) ?? true
        else { return nil }
        return entry.guest.mainAddress(in: request.pool).map { (entry.guest, $0) }
    }

    /// What the holder of a new or renewed claim should know.
    ///
    /// - `former`: the key's ended claim before the request.
    func warnings(about claim: Claim, _ request: ClaimRequest, former: Claim?) -> [String] {
        var warnings: [String] = []
        if let vmid = request.takesOver {
            warnings.append("guest \(vmid) has \(claim.address), so the claim is for that guest")
        }
        if let former, former.address != claim.address, request.isChosenHere {
            warnings.append("the key had \(former.address) before, which is not free any more")
        }
        if addressTable.conflict(at: claim.scopedAddress) != nil {
            warnings.append("\(claim.address) is in a conflict, which pipamctl network show lists")
        }
        return warnings
    }
}

extension Guest {
    /// The guest's main address in a network: one in use before one that is only configured, a
    /// configured one before others, then the lowest.
    fileprivate func mainAddress(in pool: ClaimPool) -> IPAddress? {
        let own = interfaces.filter { $0.routingDomain == pool.routingDomain && !$0.isOtherNIC }
        let ranked = own.flatMap { interface in
            interface.addresses.filter { found in
                pool.subnet.contains(found.address.address) && found.deviceMAC == nil
                    && !found.isGivenUp
            }.map { found in
                let address = found.address.address
                let isUnused = hasBeenObserved && found.origin.isConfigured
                return (isUnused ? 1 : 0, interface.isConfigured(address) ? 0 : 1, address)
            }
        }
        return ranked.min { $0 < $1 }?.2
    }
}
