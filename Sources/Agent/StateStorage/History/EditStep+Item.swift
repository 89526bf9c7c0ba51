package import ClusterState
package import Control
import Inventory

extension EditStep {
    /// The step for the history; `nil` where the changes of zones and settings tell of it.
    func item(_ origin: HistoryItem.Origin) -> HistoryItem? {
        switch self {
        case .entry(let address, let from, let to):
            let words = { (entry: OwnEntry?) in
                entry.map { $0.phrases.isEmpty ? ["kept"] : $0.phrases } ?? []
            }
            return HistoryItem(
                origin, .claim, "entry \(address)", from: words(from), to: words(to),
                name: (to ?? from)?.name?.description, address: "\(address.address)")
        case .overrides(let id, let from, let to):
            return HistoryItem(
                origin, .guest, "guest \(id.vmid)", from: from.phrases, to: to.phrases,
                guest: id.vmid)
        case .hiding(let id, let from, let to):
            return HistoryItem(
                origin, .guest, "guest \(id.vmid)", from: [from == nil ? "shown" : "hidden"],
                to: [to == nil ? "shown" : "hidden"], guest: id.vmid)
        case .record, .network, .zone: return nil
        }
    }
}

/// What a command would do to a state.
package struct CommandPreview: Sendable {
    /// Why it would change nothing; `nil` if it is not refused.
    package let refusal: Refusal?
    /// The changes, as the history would have them.
    package let items: [HistoryItem]
    /// The state after it. Keep it briefly.
    package let state: ReplicatedState

    package init(of command: Command, in present: ReplicatedState) {
        let context = CommandContext(command, in: present)
        let (step, state) = present.trying(command)
        self.state = state
        refusal = step.outcome.refusal
        items = AppliedStep(step, context, index: state.index, node: "", in: state).items
    }
}
