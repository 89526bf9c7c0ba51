package import Inventory
import Planning

/// What is still to be written to one IPAM server, and what may be written. The unit is the guest:
/// its objects there are computed when a plan is made.
package struct IPAMLedger: Hashable, Sendable {
    /// Guests whose objects at the server may not be as they should, also guests that should have
    /// none there any more; each with the index of the last command that made it pending.
    package private(set) var pending: [GuestID: UInt64] = [:]
    /// For pending guests that have taken another one's place: that guest, whose objects they get.
    package private(set) var predecessors: [GuestID: GuestID] = [:]
    /// The server's address that the ledger is for.
    package internal(set) var address = ""
    /// Whether writing to the server is approved, and its recent changes for the mass-change brake.
    package internal(set) var zone = ProviderZone()

    /// Marks a guest as pending since the command at this index.
    mutating func markPending(_ id: GuestID, since index: UInt64) { pending[id] = index }

    /// Marks a guest as no longer pending: it is up to date, or the server no longer gets it.
    mutating func clear(_ id: GuestID, at index: UInt64) {
        pending[id] = nil
        guard let predecessor = predecessors.removeValue(forKey: id) else { return }
        markPending(predecessor, since: index)
        markPending(id.replaced, since: index)
    }

    mutating func clearAll() {
        pending = [:]
        predecessors = [:]
    }

    /// Has a guest's objects passed on to another one.
    mutating func pass(from giver: GuestID, to taker: GuestID, since index: UInt64) {
        let earlier = predecessors.removeValue(forKey: giver)
        predecessors[taker] = earlier == taker ? giver : earlier ?? giver
        markPending(giver, since: index)
        markPending(taker, since: index)
    }

    mutating func restore(_ id: GuestID, since index: UInt64, after predecessor: GuestID?) {
        pending[id] = index
        predecessors[id] = predecessor
    }
}

/// The outcome of a plan for an IPAM server.
package struct IPAMWriteReport: Hashable, Sendable {
    /// The server's name in the settings.
    package let server: String
    /// The last command that the plan knew of: what changed after it is still pending.
    package let plannedAtIndex: UInt64
    /// Guests that are at the server as they should be, or are not there any more.
    package let done: [GuestID]
    /// Removals and changes that the brake counts; 0...4,294,967,295.
    package let counted: Int

    package init(server: String, plannedAtIndex: UInt64, done: [GuestID], counted: Int) {
        self.server = server
        self.plannedAtIndex = plannedAtIndex
        self.done = done
        self.counted = counted
    }
}
