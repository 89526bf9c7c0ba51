import ClusterState
import Control
import Inventory
import StateStorage

/// Finds out whether a guest has just been destroyed, which takes seconds to reach the state. A
/// script that rebuilds a guest claims its address sooner.
struct GuestDepartures: Sendable {
    /// How long to wait for the state, once Proxmox has said that the guest is gone.
    private static let timeout = Duration.seconds(8)
    /// How long to wait for news of a stopped guest, if Proxmox cannot be asked.
    private static let timeoutInDoubt = Duration.seconds(3)
    /// The most guests that are looked up for a full network, those that stopped last.
    private static let lookupLimit = 4

    let store: ControlStore
    let exists: @Sendable (Guest) async -> Bool?
    let collectNow: @Sendable () async -> String?

    /// Whether a guest in the way of a refused claim is gone. The state then knows that.
    func resolve(_ conflict: AddressConflict, in pool: ClaimPool, range: AddressRange?) async
        -> Bool
    {
        if let number = conflict.vmid {
            return await hasLeft(VMID(number, key: conflict.site))
        }
        guard conflict.reason == .subnetFull else { return false }
        let stopped = await store.read { state in
            state.guests.values.filter { entry in
                entry.goneAtSeconds == nil && entry.guest.runState == .stopped
                    && entry.usedAddresses.contains {
                        $0.routingDomain == pool.routingDomain && pool.subnet.contains($0.address)
                            && range?.contains($0.address) != false
                    }
            }.map { ($0.recentStopSeconds ?? 0, $0.guest.id.vmid) }
        }
        return await withTaskGroup(of: Bool.self) { group in
            for (_, vmid) in stopped.sorted(by: >).prefix(Self.lookupLimit) {
                group.addTask { await hasLeft(vmid) }
            }
            defer { group.cancelAll() }
            return await group.contains(true)
        }
    }

    /// Whether this guest is gone. The state then knows that.
    func hasLeft(_ vmid: VMID) async -> Bool {
        guard let entry = await store.read({ $0.guest(numbered: vmid) }), !entry.isMissing else {
            return false
        }
        let guest = entry.guest
        // This host's Proxmox would call every guest of another site gone.
        let exists = vmid.site == store.site ? await exists(guest) : nil
        guard exists == false || exists == nil && guest.runState == .stopped else { return false }
        async let _ = exists == false ? collectNow() : nil
        return await store.stateStore.wait(
            within: exists == nil ? Self.timeoutInDoubt : Self.timeout
        ) { state in
            guard let known = state.guests[guest.id] else { return true }
            return known.goneAtSeconds != nil
        }
    }
}
