import ClusterState
import Inventory
import StateStorage

/// Finds out whether a guest has just been destroyed, which takes seconds to reach the state. A
/// script that rebuilds a guest claims its address sooner.
struct GuestDepartures: Sendable {
    /// How long to wait for the state, once Proxmox has said that the guest is gone.
    private static let timeout = Duration.seconds(8)
    /// How long to wait for news of a stopped guest, if Proxmox cannot be asked.
    private static let timeoutInDoubt = Duration.seconds(3)

    let store: ControlStore
    let exists: @Sendable (Guest) async -> Bool?
    let collectNow: @Sendable () async -> String?

    /// Whether the guest is gone. If so, the state knows that on return.
    func hasLeft(_ vmid: UInt32) async -> Bool {
        guard let entry = await store.read({ $0.guest(numbered: vmid) }), !entry.isMissing else {
            return false
        }
        let guest = entry.guest
        let exists = await exists(guest)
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
