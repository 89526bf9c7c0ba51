import ClusterMessages
import Inventory
import Planning

extension IPAMWriteReport {
    init(_ message: MessageRecordGuests) throws(ClusterStateError) {
        self.init(
            server: message.server, plannedAtIndex: message.plannedAtIndex,
            done: try message.done.map(GuestID.init), counted: Int(message.counted))
    }

    var message: MessageRecordGuests {
        var message = MessageRecordGuests()
        message.server = server
        message.plannedAtIndex = plannedAtIndex
        message.done = done.map(\.message)
        message.counted = UInt32(clamping: counted)
        return message
    }
}

extension IPAMLedger {
    /// The ledger of one server, in several records if much is pending.
    fileprivate func records(for name: String, isFormer: Bool) -> [SnapshotRecord] {
        pending.sorted { $0.key < $1.key }.batches(evenIfEmpty: true).map { batch in
            var message = MessageGuestLedger()
            message.name = name
            message.address = address
            message.isFormer = isFormer
            if let seconds = zone.approvedAtSeconds { message.approvedAtSeconds = seconds }
            message.recent = zone.brakeWindow.messages
            message.owed = batch.map { id, index in
                var message = MessageGuestLedger.Owed()
                message.guest = id.message
                message.index = index
                if let predecessor = predecessors[id] { message.predecessor = predecessor.message }
                return message
            }
            return .guestLedger(message)
        }
    }
}

extension ReplicatedState {
    /// The ledgers of all IPAM servers, also of those that left the settings, for a snapshot.
    var ipamLedgerRecords: [SnapshotRecord] {
        [(ipamLedgers, false), (formerIPAMLedgers, true)].flatMap { ledgers, isFormer in
            ledgers.sorted { $0.key < $1.key }.flatMap { $1.records(for: $0, isFormer: isFormer) }
        }
    }

    /// Loads a part of an IPAM server's ledger from a snapshot.
    mutating func restore(_ message: MessageGuestLedger) throws(ClusterStateError) {
        // After a restore, a server may also have a former ledger, for another address.
        guard message.isFormer || settings.ipamServers[message.name] != nil else {
            throw .invalidValue(field: "guest_ledger.name")
        }
        let known = message.isFormer ? formerIPAMLedgers : ipamLedgers
        var ledger = known[message.name] ?? IPAMLedger()
        ledger.address = message.address
        ledger.zone.approvedAtSeconds =
            message.hasApprovedAtSeconds ? message.approvedAtSeconds : nil
        ledger.zone.brakeWindow = Brake.Window(message.recent)
        for pending in message.owed {
            ledger.restore(
                try GuestID(pending.guest), since: pending.index,
                after: pending.hasPredecessor ? try GuestID(pending.predecessor) : nil)
        }
        if message.isFormer {
            formerIPAMLedgers[message.name] = ledger
        } else {
            ipamLedgers[message.name] = ledger
        }
    }
}
