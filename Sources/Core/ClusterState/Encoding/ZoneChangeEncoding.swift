import ClusterMessages
import Inventory
import Records
import Zones

extension ZoneChangeRecord {
    /// Decodes one piece of a zone's undo data, which a snapshot may split over several records.
    ///
    /// - Parameter earlier: what the pieces before said; `nil` for the first.
    /// - Parameter statics: the sets of the snapshot, whose names are shared to save memory.
    init(
        _ message: MessageZoneChangeRecord, after earlier: consuming ZoneChangeRecord?,
        beside statics: StaticRecords
    ) throws(ClusterStateError) {
        let first = ZoneChangeRecord(
            formerZone: message.hasFormerZone ? try StaticZone(message.formerZone) : nil,
            newZone: message.hasPresentZone ? try StaticZone(message.presentZone) : nil,
            version: message.version, seconds: message.seconds, isUndo: message.isUndo)
        self = (consume earlier) ?? first
        for message in message.formers {
            formerSets.append(try FormerSet(message, beside: statics))
        }
        for step in message.leases { leases.append(try EditStep(step)) }
        for step in message.followed { sideEffects.append(try EditStep(step)) }
    }

    func message(
        of formers: ArraySlice<FormerSet>, for apex: DomainName
    ) -> MessageZoneChangeRecord {
        var message = MessageZoneChangeRecord()
        message.apex = apex.description
        message.version = version
        message.seconds = seconds
        message.isUndo = isUndo
        if let formerZone { message.formerZone = formerZone.message(for: apex) }
        if let newZone { message.presentZone = newZone.message(for: apex) }
        message.formers = formers.map(\.message)
        if formers.startIndex == 0 {
            message.leases = leases.map(\.message)
            message.followed = sideEffects.map(\.message)
        }
        return message
    }
}

extension ZoneChangeRecord.FormerSet {
    fileprivate init(
        _ message: MessageZoneChangeRecord.Former, beside statics: StaticRecords
    ) throws(ClusterStateError) {
        let field = "zone_change.formers"
        let key = try FieldReading.key(message.set.key, field)
        self.init(
            key: statics.sets[key]?.key ?? key,
            set: message.set.data.isEmpty ? nil : try RecordSet(message.set, field),
            comment: message.comment, wasRemoved: message.isGone)
    }

    fileprivate var message: MessageZoneChangeRecord.Former {
        var message = MessageZoneChangeRecord.Former()
        message.set.key = key.message
        if let set { message.set = set.message }
        message.comment = comment
        message.isGone = wasRemoved
        return message
    }
}
