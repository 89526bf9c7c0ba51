import ClusterMessages
import Inventory
import Records
import Zones

extension ZoneJournal {
    /// Reads the first piece of a journal, or the one that follows what was read before.
    init(
        _ message: MessageZoneJournal, after pieces: ZoneJournal?
    ) throws(ClusterStateError) {
        guard message.hasSerial == (pieces == nil) else {
            throw .invalidValue(field: "zone_journal.serial")
        }
        let start =
            pieces
            ?? ZoneJournal(
                startingAt: SerialNumber(message.serial), authority: Array(message.authority))
        guard var journal = start else { throw .invalidValue(field: "zone_journal.authority") }
        // A serial need not be later than the one before: an import can take it round the circle.
        for step in message.steps {
            guard
                let step = Step(
                    serial: SerialNumber(step.serial), authority: Array(step.authority),
                    removed: Array(step.removed), added: Array(step.added))
            else { throw .invalidValue(field: "zone_journal.steps") }
            journal.append(step)
        }
        self = journal
    }

    /// A piece of a journal; `start` is `nil` in all but the first.
    static func message(
        of steps: some Sequence<Step>, from start: Start?, apex: DomainName
    ) -> MessageZoneJournal {
        var message = MessageZoneJournal()
        message.apex = apex.description
        if let start {
            message.serial = start.serial.number
            message.authority = FieldReading.bytes(start.authority)
        }
        message.steps = steps.map { step in
            var message = MessageZoneJournal.Step()
            message.serial = step.serial.number
            message.authority = FieldReading.bytes(step.authority)
            message.removed = FieldReading.bytes(step.removed)
            message.added = FieldReading.bytes(step.added)
            return message
        }
        return message
    }
}
