import ClusterState
import Control
import ControlServing
import Inventory
import StateStorage

/// Claims that are for a certain guest.
extension ClaimOperations {
    /// The guest that a request names; `nil` if it names none.
    func claimedGuest(of request: AddressClaimRequest, at site: SiteID) -> ClaimedGuest? {
        guard request.name != nil || request.vmid != nil else { return nil }
        return ClaimedGuest(number: request.vmid, name: request.name, at: site)
    }

    /// Checks the caller's rights and returns the request to submit. Whoever may change a guest's
    /// network can claim that guest's address, by naming the guest.
    func admitted(_ wanted: ClaimRequest) async throws(ControlError) -> ClaimRequest {
        let (resident, objection) = await store.read { state in
            let table = state.addressTable
            let resident = table.existingGuest(requestedBy: wanted)
            return (
                resident, resident.flatMap { table.blockingUse(toKeeping: $0, in: wanted.pool) }
            )
        }
        guard let resident else {
            try await requireRanges(of: wanted)
            return wanted
        }
        let vmid = resident.guest.id.vmid
        // A login's privileges are those at this host's Proxmox, which may have the same VMID.
        let isPermitted = RemoteCaller.current.map {
            vmid.site == store.site && $0.mayChangeNetwork(ofGuest: vmid.number)
        }
        guard isPermitted ?? true else {
            // By number, the claim is refused like any other for an address in use.
            guard wanted.isAutomatic else { return wanted }
            throw .notPermitted(
                "guest \(vmid) has an address in \(wanted.pool), and only those who have "
                    + "VM.Config.Network on /vms/\(vmid.number) may claim it",
                remedy: "give the token that privilege, or leave vmid out to get a new address")
        }
        if wanted.isAutomatic, objection != nil {
            try await requireRanges(of: wanted)
            return wanted
        }
        var request = wanted.with(strategy: .exactly(resident.address))
        request.guest = wanted.guest ?? ClaimedGuest(name: resident.guest.name, at: wanted.site)
        request.guest?.matchedVMID = vmid
        request.takeoverVMID = vmid
        return request
    }

    /// The error for an address that a guest or another claim holds.
    func taken(_ refusal: Refusal, for request: ClaimRequest?) async -> ControlError {
        let address = request?.explicitAddress
        let isClaimed = refusal.reason == .held
        var conflict = AddressConflict(isClaimed ? .held : .inUse, holder: refusal.holder)
        let guest = await store.read { state in
            let vmid: VMID? =
                if case .inUse(let vmid) = refusal { vmid } else {
                    address.flatMap { state.guests(using: $0).first }?.vmid
                }
            return vmid.flatMap { state.guest(numbered: $0) }?.guest
        }
        conflict.vmid = guest?.id.vmid.number
        conflict.site = guest?.id.site.key
        conflict.guestName = guest?.name
        if guest != nil, let pool = request?.pool, let address {
            conflict.guestSettings = await advice(in: pool).settings(at: address.address, in: pool)
        }
        let name = guest?.name.map { " (\($0))" } ?? ""
        guard isClaimed else {
            return .addressConflict(
                "\(refusal)\(name)",
                remedy: "ask for another address, or give that guest another one; a claim for that "
                    + "guest needs its VMID or name, and VM.Config.Network on it", conflict)
        }
        var remedy = "pipamctl address list shows who holds which address"
        if refusal == .held(.othersAtServer), let address {
            remedy =
                "ask for another address, or free \(address) at that server; to keep its object "
                + "there, give the guest the address first, and then claim with its VMID"
        }
        if case .held(.claim(let claim)) = refusal, let user = claim.user {
            let holder = claim.key.user == nil ? "--id ID" : "--key KEY --user \(user)"
            remedy +=
                "; to end that claim, run pipamctl address release \(claim.pool.subnet) \(holder) "
                + "on a host"
        }
        return .addressConflict(
            "\(refusal)" + (guest.map { ", and in use by guest \($0.id)\(name)" } ?? ""),
            remedy: remedy, conflict)
    }

    /// The network to use for an API token's request. If the prefix has changed since the key's
    /// claim was made, this is the declared network that now has the claim; otherwise `pool`.
    func present(_ pool: ClaimPool, for key: ClaimKey) async -> ClaimPool {
        guard RemoteCaller.current?.user.hasToken ?? false else { return pool }
        return await store.read { state in
            let declared = state.networks.configured(overlapping: pool).filter(
                \.hasConfiguredPrefix
            ).map(
                \.network)
            guard !declared.contains(where: { $0.pool == pool }),
                let last = state.claim(of: key, in: pool) ?? state.endedClaim(of: key, in: pool)
            else { return pool }
            return declared.last { $0.contains(last.scopedAddress) }?.pool ?? pool
        }
    }
}

extension ReplicatedState {
    /// What the holder of a new or renewed claim should know.
    ///
    /// - Parameter former: the key's ended claim before the request.
    /// - Parameter mayRead: the caller may know of other guests.
    func warnings(
        about claim: Claim, _ request: ClaimRequest, former: Claim?, mayRead: Bool
    ) -> [String] {
        var warnings: [String] = []
        if let warning = guestWarning(about: claim, request) {
            warnings.append(
                mayRead ? warning : "\(claim.address) is not the guest's present address")
        }
        if request.site != .lone, claim.site != request.site {
            warnings.append(
                """
                this key has its address for the site \(claim.site); another guest needs another \
                key
                """
            )
        }
        if let vmid = request.takeoverVMID {
            warnings.append("guest \(vmid) has \(claim.address), so the claim is for that guest")
        }
        if let former, former.address != claim.address, request.isAutomatic {
            warnings.append("the key had \(former.address) before, which is not free any more")
        }
        if addressTable.conflict(at: claim.scopedAddress) != nil {
            warnings.append("\(claim.address) is in a conflict, which pipamctl network show lists")
        }
        return warnings
    }

    /// A warning if the claim would give the requested VMID another guest's address, or an address
    /// other than its current one.
    private func guestWarning(about claim: Claim, _ request: ClaimRequest) -> String? {
        let table = addressTable
        let there = table.guests(at: claim.scopedAddress)
        let users = there + table.guests(forwardingFor: claim.scopedAddress)
        guard let vmid = request.guest?.vmid, !users.contains(where: { $0.id.vmid == vmid })
        else { return nil }
        if let other = there.first {
            return "guest \(other.id) still has \(claim.address): unless guest \(vmid) replaces "
                + "it, claim with another key"
        }
        guard let resident = table.existingGuest(withVMIDOf: request) else { return nil }
        let has = "guest \(vmid) has \(resident.address)"
        if let use = table.blockingUse(toKeeping: resident, in: request.pool) {
            return "\(has), which \(use.phrase), so it gets \(claim.address)"
        }
        if let name = request.guest?.name, !resident.guest.isNamed(name) {
            return "\(has), but is not called \(name), so the claim has \(claim.address)"
        }
        return "\(has), and the claim has \(claim.address)"
    }
}
