import ClusterState
import Control
import Inventory
import StateStorage

/// Claims for a name that a guest has already.
extension ClaimOperations {
    /// Checks a request that uses a guest name as its claim key. Throws if a guest already uses
    /// that name's address, unless the request names that guest: the user may mean a second guest.
    func requireUnusedName(_ request: ClaimRequest) async throws(ControlError) {
        let name = request.key.text
        let user = await store.read { state -> AddressedGuest? in
            let table = state.addressTable
            let pool = request.pool
            let vmid = request.guest?.vmid
            if let own = table.existingGuest(forKeyOf: request), own.guest.id.vmid != vmid {
                return own
            }
            guard vmid == nil, table.existingGuest(requestedBy: request) == nil,
                !table.isAddress(request.explicitAddress, behindGuestCalled: name)
            else { return nil }
            return table.existingGuests(named: name, in: pool, at: request.site).first
        }
        guard let guest = user?.guest, let address = user?.address else { return }
        var conflict = AddressConflict(.inUse, holder: mayRead ? "guest \(guest.id)" : nil)
        if mayRead {
            conflict.vmid = guest.id.vmid.number
            conflict.site = guest.id.site.key
            conflict.guestName = guest.name
        }
        throw .addressConflict(
            "\(conflict.holder ?? "a guest") already uses the address of \(name)"
                + (mayRead ? ", \(address)" : ""),
            remedy: "for a new guest, choose another name; for that guest, claim with --vmid"
                + (mayRead ? " \(guest.id.vmid)" : ""), conflict)
    }

    /// Adds a warning to the answer if a running guest has the requested name, since using the
    /// granted address would renumber that guest.
    func addingDuplicateNameWarning(_ granted: AddressAnswer, to request: ClaimRequest) async
        -> AddressAnswer
    {
        var answer = granted
        answer.namesake = await namesake(of: request)
        // The guest with the request's VMID has a warning of its own.
        if let namesake = answer.namesake, (request.guest?.vmid?.number ?? 0) != namesake.vmid {
            answer.warning = namesake.warning + (answer.warning.map { "; \($0)" } ?? "")
        }
        return answer
    }

    /// A running guest in the network that has the requested name; `nil` if there is none, or if a
    /// guest already uses the address of the request's key.
    private func namesake(of request: ClaimRequest) async -> Namesake? {
        guard let name = request.guestName, request.takeoverVMID == nil else { return nil }
        let resident = await store.read { state -> AddressedGuest? in
            let table = state.addressTable
            let pool = request.pool
            let address =
                request.explicitAddress ?? state.claim(of: request.key, in: pool)?.scopedAddress
            guard table.existingGuest(forKeyOf: request) == nil,
                !table.isAddress(address, behindGuestCalled: name)
            else { return nil }
            return table.existingGuests(named: name, in: pool, at: request.site).first {
                $0.guest.runState == .running
            }
        }
        guard let resident else { return nil }
        return Namesake(
            name: name, vmid: mayRead ? resident.guest.id.vmid.number : nil,
            address: mayRead ? "\(resident.address)" : nil)
    }
}

extension AddressTable {
    /// Whether the address was seen behind a guest of this name, as that of a nested container is.
    fileprivate func isAddress(_ address: ScopedAddress?, behindGuestCalled name: String) -> Bool {
        address.map { guests(forwardingFor: $0).contains { $0.isNamed(name) } } ?? false
    }
}

extension Namesake {
    fileprivate var warning: String {
        "a guest called \(name) already runs at \(address ?? "another address") in this network: "
            + "for it to keep that address, claim with its VMID" + (vmid.map { " \($0)" } ?? "")
    }
}
