import ClusterState
package import Control
import Inventory
import StateStorage

/// Guests that the operator hides.
extension AgentControl {
    package func hideGuest(_ request: GuestHideRequest) async throws(ControlError)
        -> GuestHideAnswer
    {
        try await setHiding(of: request.vmid, isHidden: true, comment: request.comment ?? "")
    }

    package func unhideGuest(_ request: GuestHideRequest) async throws(ControlError)
        -> GuestHideAnswer
    {
        try await setHiding(of: request.vmid, isHidden: false, comment: "")
    }

    private func setHiding(
        of vmid: UInt32, isHidden: Bool, comment: String
    ) async throws(ControlError) -> GuestHideAnswer {
        try await store.catchUp()
        let (id, keepsHistory, before) = await store.read { state in
            let id = state.guests.keys.filter { $0.vmid == vmid }.max()
            return (id, state.rules.keepsHistory, id.map { Self.names(of: $0, in: state) } ?? [])
        }
        guard keepsHistory else {
            throw .unavailable(
                "this cluster cannot hide guests yet, since a member runs an older version",
                remedy: "upgrade every member: pipamctl cluster members shows them")
        }
        guard let id else {
            throw .notFound(
                "no guest \(vmid) is known",
                remedy: "pipamctl guest list shows the guests and their VMIDs")
        }
        let receipt = try await store.submit(
            .hideGuest(GuestHiding(id, isHidden: isHidden, comment: comment)))
        if let refusal = receipt.outcomes.first?.refusal {
            throw .notFound(
                "\(refusal)", remedy: "pipamctl guest list shows the guests and their VMIDs")
        }
        let after = await store.read { Self.names(of: id, in: $0) }
        return GuestHideAnswer(
            index: receipt.index, vmid: vmid, isHidden: isHidden, names: isHidden ? before : after)
    }

    private static func names(of id: GuestID, in state: ReplicatedState) -> [String] {
        Set((state.publicationStatus(of: id)?.published ?? []).map(\.name)).sorted()
            .map(\.description)
    }
}
