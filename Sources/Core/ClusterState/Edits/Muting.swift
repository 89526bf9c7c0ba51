package import Inventory
package import Problems

/// Mutes or unmutes one problem.
package struct Muting: Hashable, Sendable {
    package let key: ProblemKey
    /// The guest that had the key's VMID when this was planned.
    package let guest: GuestID?
    package let isMuted: Bool
}

extension Muting {
    package init(_ key: ProblemKey, isMuted: Bool, in state: ReplicatedState) {
        let guest = key.vmid.flatMap { state.guestIndex.byVMID[$0] }
        self.init(key: key, guest: guest, isMuted: isMuted)
    }

    /// What it changes, as the history names it.
    package var subject: String { "problem \(key)" }

    var reversed: Muting { Muting(key: key, guest: guest, isMuted: !isMuted) }

    /// The edit steps for the mutings that change something. Throws if there would be too many
    /// mutes, or if the guest that one was meant for is gone.
    static func steps(_ all: [Muting], in state: ReplicatedState) throws(Refusal) -> [EditStep] {
        let changes = all.filter { state.mutes[$0.key] != $0.isMuted }
        let added = changes.filter(\.isMuted)
        guard state.mutes.count + added.count <= Mutes.limit else { throw .tooMany(.mutes) }
        if let gone = added.compactMap(\.guest).first(where: { state.guests[$0] == nil }) {
            throw .changedSince(.guest(vmid: gone.vmid))
        }
        return changes.map(EditStep.muting)
    }
}
