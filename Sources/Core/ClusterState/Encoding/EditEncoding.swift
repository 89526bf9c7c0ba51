import ClusterMessages
import Inventory
import Problems
import Records
import SwiftProtobuf
import Zones

extension GuestOverrides {
    init(_ message: MessageGuestOverrides) throws(ClusterStateError) {
        self.init()
        name = message.hasName ? message.name : nil
        aliases = message.aliases
        link = message.hasLink ? message.link : nil
        for set in message.addresses {
            let address = try FieldReading.interfaceAddress(set.address, "overrides.addresses")
            addresses.append(Address(address, on: set.interface))
        }
    }

    var message: MessageGuestOverrides {
        var message = MessageGuestOverrides()
        if let name { message.name = name }
        message.aliases = aliases
        if let link { message.link = link }
        message.addresses = addresses.map { set in
            .with {
                $0.interface = set.interface
                $0.address = set.address.description
            }
        }
        return message
    }
}

extension ScopedAddress {
    init(_ message: MessageScopedAddress) throws(ClusterStateError) {
        self.init(
            try FieldReading.address(message.address, "scoped_address.address"),
            in: try FieldReading.routingDomain(
                message.routingDomain, "scoped_address.routing_domain"))
    }

    var message: MessageScopedAddress {
        .with {
            $0.address = address.description
            $0.routingDomain = routingDomain.fieldText
        }
    }
}

extension ManualEntry {
    init(_ message: MessageOwnEntry) throws(ClusterStateError) {
        self.init(
            try ScopedAddress(message.address),
            name: message.hasName ? try FieldReading.name(message.name, "own_entry.name") : nil,
            mac: message.hasMac ? try FieldReading.mac(message.mac, "own_entry.mac") : nil,
            note: message.note)
        sinceSeconds = message.sinceSeconds
        order = message.order
        link = message.hasLink ? message.link : nil
        aliases = try FieldReading.names(message.aliases, "own_entry.aliases")
        if message.hasReverseName {
            reverseName = try FieldReading.name(message.reverseName, "own_entry.reverse_name")
        }
    }

    var message: MessageOwnEntry {
        var message = MessageOwnEntry()
        message.address = address.message
        if let name { message.name = name.description }
        message.aliases = aliases.map(\.description)
        if let reverseName { message.reverseName = reverseName.description }
        if let mac { message.mac = mac.bits }
        if let link { message.link = link }
        message.note = note
        message.sinceSeconds = sinceSeconds
        message.order = order
        return message
    }
}

extension ProblemKey {
    init(_ message: MessageProblemKey) { self.init(code: message.code, subject: message.subject) }

    var message: MessageProblemKey {
        .with {
            $0.code = code
            $0.subject = subject
        }
    }
}

extension Muting {
    fileprivate init(_ message: MessageMuting) throws(ClusterStateError) {
        let guest = message.hasGuest ? try GuestID(message.guest) : nil
        self.init(key: ProblemKey(message.key), guest: guest, isMuted: message.isMuted)
    }

    fileprivate var message: MessageMuting {
        var message = MessageMuting()
        message.key = key.message
        message.isMuted = isMuted
        if let guest { message.guest = guest.message }
        return message
    }
}

extension Edit {
    init(_ message: MessageEdit) throws(ClusterStateError) {
        switch message.edit {
        case .guest(let change):
            self = .guest(
                GuestEdit(
                    try GuestID(change.guest),
                    from: try GuestOverrides(change.former),
                    to: try GuestOverrides(change.new), replaces: message.replaces))
        case .entries(let list):
            var changes: [EntryEdit.Change] = []
            for change in list.changes {
                changes.append(
                    EntryEdit.Change(
                        from: change.hasFormer ? try ScopedAddress(change.former) : nil,
                        to: change.hasNew ? try ManualEntry(change.new) : nil))
            }
            let claim = list.hasClaim ? try ClaimKey(list.claim) : nil
            var edit = EntryEdit(changes, replaces: message.replaces, claim: claim)
            edit.expectedChecksum = list.hasExpected ? list.expected : nil
            edit.records = try RecordSet.sets(list.records, "records")
            edit.networks = try list.networks.map(NetworkChange.init)
            self = .entries(edit)
        case .mute(let list): self = .mute(try list.mutings.map(Muting.init))
        case .resolver(let edit): self = .resolver(try ResolverEdit(edit))
        case .move(let move): self = .move(try GuestMove(move))
        case .undo(let order): self = .undo(order: order)
        case .forget(let list): self = .forget(try list.guests.map(GuestID.init))
        case nil: throw .unknownCommand
        }
    }

    var message: MessageEdit {
        var message = MessageEdit()
        switch self {
        case .guest(let edit):
            message.guest.guest = edit.guest.message
            message.guest.former = edit.former.message
            message.guest.new = edit.new.message
            message.replaces = edit.replaces
        case .entries(let edit):
            message.entries.changes = edit.changes.map { change in
                var message = MessageEdit.Entries.Change()
                if let former = change.former { message.former = former.message }
                if let new = change.new { message.new = new.message }
                return message
            }
            if let claim = edit.claim { message.entries.claim = claim.message }
            if let expected = edit.expectedChecksum { message.entries.expected = expected }
            message.entries.records = edit.records.map(\.message)
            message.entries.networks = edit.networks.map(\.message)
            message.replaces = edit.replaces
        case .mute(let mutings): message.mute.mutings = mutings.map(\.message)
        case .resolver(let edit): message.resolver = edit.message
        case .move(let move): message.move = move.message
        case .undo(let order): message.undo = order
        case .forget(let ids): message.forget.guests = ids.map(\.message)
        }
        return message
    }
}

extension EditStep.Record {
    fileprivate init(_ message: MessageRecordChange) throws(ClusterStateError) {
        self.init(set: try RecordSet(message.set, "revision.record"), comment: message.comment)
    }

    fileprivate var message: MessageRecordChange {
        .with {
            $0.set = set.message
            $0.comment = comment
        }
    }
}

extension EditStep {
    /// Decodes one step of a revision.
    init(_ message: MessageRevision.Step) throws(ClusterStateError) {
        switch message.step {
        case .record(let step):
            let outer = step.hasOuter ? try FieldReading.name(step.outer, "revision.outer") : nil
            self = .record(
                StaticKey(try FieldReading.key(step.key, "revision.key"), outer: outer),
                from: step.hasFormer ? try Record(step.former) : nil,
                to: step.hasNew ? try Record(step.new) : nil)
        case .entry(let step):
            self = .entry(
                try ScopedAddress(step.address),
                from: step.hasFormer ? try ManualEntry(step.former) : nil,
                to: step.hasNew ? try ManualEntry(step.new) : nil)
        case .overrides(let step):
            self = .overrides(
                try GuestID(step.guest), from: try GuestOverrides(step.former),
                to: try GuestOverrides(step.new))
        case .hiding(let step):
            self = .hiding(
                try GuestID(step.guest), from: step.hasFormer ? step.former : nil,
                to: step.hasNew ? step.new : nil)
        case .muting(let muting): self = .muting(try Muting(muting))
        case .resolver(let edit): self = .resolver(try ResolverEdit(edit))
        case .move(let move): self = .move(try GuestMove(move))
        case .network(let change): self = .network(try NetworkChange(change))
        case .zone(let apex): self = .zone(try FieldReading.name(apex, "revision.zone"))
        case .rights(let step):
            self = .rights(from: try UpdateKey(step.former), to: try UpdateKey(step.new))
        case .keyed(let step) where step.hasFormer:
            let new = step.hasNew ? try KeyedSet(step.new) : nil
            self = .keyed(DynamicRecordStep(try KeyedSet(step.former), to: new))
        case .keyed(let step): self = .keyed(DynamicRecordStep(try KeyedSet(step.new)).reversed)
        case nil: throw .unknownField(what: "a revision")
        }
    }

    var message: MessageRevision.Step {
        var message = MessageRevision.Step()
        switch self {
        case .record(let place, let former, let new):
            message.record.key = place.key.message
            if let outer = place.outer { message.record.outer = outer.description }
            if let former { message.record.former = former.message }
            if let new { message.record.new = new.message }
        case .entry(let address, let former, let new):
            message.entry.address = address.message
            if let former { message.entry.former = former.message }
            if let new { message.entry.new = new.message }
        case .overrides(let id, let former, let new):
            message.overrides.guest = id.message
            message.overrides.former = former.message
            message.overrides.new = new.message
        case .hiding(let id, let former, let new):
            message.hiding.guest = id.message
            if let former { message.hiding.former = former }
            if let new { message.hiding.new = new }
        case .muting(let muting): message.muting = muting.message
        case .move(let move): message.move = move.message
        case .resolver(let edit): message.resolver = edit.message
        case .network(let change): message.network = change.message
        case .zone(let apex): message.zone = apex.description
        case .rights(let former, let new):
            message.rights.former = former.message
            message.rights.new = new.message
        case .keyed(let step):
            if let former = step.former { message.keyed.former = former.message }
            if let new = step.new { message.keyed.new = new.message }
        }
        return message
    }
}

extension ReplicatedState {
    /// The entries and the revisions, as records of a snapshot.
    var editRecords: [SnapshotRecord] {
        let sorted = entries.all.values.sorted { $0.address < $1.address }
        let batches = sorted.batches().map { batch in
            SnapshotRecord.ownEntries(.with { $0.entries = batch.map(\.message) })
        }
        let lastChanges = rules.storesZoneChangesOnce ? staticIndex.zoneChanges : [:]
        return batches + revisions.map { .revision($0.message(beside: lastChanges)) }
    }

    mutating func restore(_ message: MessageOwnEntries) throws(ClusterStateError) {
        for message in message.entries {
            let entry = try ManualEntry(message)
            entries.put(entry, at: entry.address)
        }
    }

    mutating func restore(_ message: MessageRevision) throws(ClusterStateError) {
        var steps: [EditStep] = []
        for step in message.steps { steps.append(try EditStep(step)) }
        revisions.append(
            Revision(
                order: message.order, index: message.hasIndex ? message.index : nil,
                seconds: message.seconds, person: message.person, request: message.request,
                steps: steps, isUndone: message.isUndone,
                undoneOrder: message.hasUndoneOrder ? message.undoneOrder : nil,
                zoneChange: try zoneChange(of: message, with: steps),
                hostDomain: message.hasHostDomain
                    ? try FieldReading.name(message.hostDomain, "revision.host_domain") : nil,
                laterIrreversibleRequest: message.hasLaterRequest ? message.laterRequest : nil))
    }

    /// Reads a revision's undo data, and shares it with the zone's last change if they are equal.
    private func zoneChange(
        of message: MessageRevision, with steps: [EditStep]
    ) throws(ClusterStateError) -> ZoneChangeRecord? {
        let last: ZoneChangeRecord? =
            if case .zone(let apex)? = steps.first { staticIndex.zoneChanges[apex] } else { nil }
        if message.isLastZoneChange {
            return try FieldReading.require(last, "revision.is_last_zone_change")
        }
        guard message.hasZoneChange else { return nil }
        let own = try ZoneChangeRecord(message.zoneChange, after: nil, beside: StaticRecords())
        return own == last ? last : own
    }
}

extension Revision {
    /// - Parameter lastChanges: the changes of zones that the snapshot has already.
    fileprivate func message(beside lastChanges: [DomainName: ZoneChangeRecord]) -> MessageRevision
    {
        var message = MessageRevision()
        message.order = order
        message.seconds = seconds
        message.isUndone = isUndone
        if let index { message.index = index }
        message.person = person
        message.request = request
        message.steps = steps.map(\.message)
        if let hostDomain { message.hostDomain = hostDomain.description }
        if let laterIrreversibleRequest { message.laterRequest = laterIrreversibleRequest }
        if let undoneOrder { message.undoneOrder = undoneOrder }
        guard let zoneChange, case .zone(let apex)? = steps.first else { return message }
        if zoneChange == lastChanges[apex] {
            message.isLastZoneChange = true
        } else {
            message.zoneChange = zoneChange.message(of: zoneChange.formerSets[...], for: apex)
        }
        return message
    }
}
