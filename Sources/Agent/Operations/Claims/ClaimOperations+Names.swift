import ClusterState
import Control
import Inventory

/// Claims for a name that a guest has already.
extension ClaimOperations {
    /// Throws if a guest uses the address of a name that stands in for a key, unless the request
    /// names that guest. Whoever types a name a second time may mean a second guest.
    func requireUnusedName(_ request: ClaimRequest) async throws(ControlError) {
        let name = request.key.text
        let user = await store.read { state -> Resident? in
            let table = state.addressTable
            let pool = request.pool
            let vmid = request.guest?.vmid
            if let own = table.resident(ofKeyIn: request), own.guest.id.vmid != vmid { return own }
            guard vmid == nil, table.resident(askedForBy: request) == nil,
                !table.isAddress(request.namedAddress, behindGuestCalled: name)
            else { return nil }
            return table.residents(called: name, in: pool).first
        }
        guard let guest = user?.guest, let address = user?.address else { return }
        var conflict = AddressConflict(.inUse, holder: mayRead ? "guest \(guest.id)" : nil)
        if mayRead {
            conflict.vmid = guest.id.vmid
            conflict.guestName = guest.name
        }
        throw .addressConflict(
            "\(conflict.holder ?? "a guest") already uses the address of \(name)"
                + (mayRead ? ", \(address)" : ""),
            remedy: "for a new guest, choose another name; for that guest, claim with --vmid"
                + (mayRead ? " \(guest.id.vmid)" : ""), conflict)
    }

    /// The answer, with the guest of that name that its address would renumber.
    func tellingOfNamesake(_ granted: AddressAnswer, to request: ClaimRequest) async
        -> AddressAnswer
    {
        var answer = granted
        answer.namesake = await namesake(of: request)
        // The guest with the request's VMID has a warning of its own.
        if let namesake = answer.namesake, request.guest?.vmid ?? 0 != namesake.vmid {
            answer.warning = namesake.warning + (answer.warning.map { "; \($0)" } ?? "")
        }
        return answer
    }

    /// A guest of that name that runs in the network; `nil` once the key's address has its guest.
    private func namesake(of request: ClaimRequest) async -> Namesake? {
        guard let name = request.guestName, request.takesOver == nil else { return nil }
        let resident = await store.read { state -> Resident? in
            let table = state.addressTable
            let pool = request.pool
            let address =
                request.namedAddress ?? state.claim(of: request.key, in: pool)?.scopedAddress
            guard table.resident(ofKeyIn: request) == nil,
                !table.isAddress(address, behindGuestCalled: name)
            else { return nil }
            return table.residents(called: name, in: pool).first { $0.guest.runState == .running }
        }
        guard let resident else { return nil }
        return Namesake(
            name: name, vmid: mayRead ? resident.guest.id.vmid : nil,
            address: mayRead ? "\(resident.address)" : nil)
    }
}

extension AddressTable {
    fileprivate func isAddress(_ address: ScopedAddress?, behindGuestCalled name: String) -> Bool {
        address.map { guests(inFrontOf: $0).contains { $0.isCalled(name) } } ?? false
    }
}

extension Namesake {
    fileprivate var warning: String {
        "a guest called \(name) already runs at \(address ?? "another address") in this network: "
            + "for it to keep that address, claim with its VMID" + (vmid.map { " \($0)" } ?? "")
    }
}
