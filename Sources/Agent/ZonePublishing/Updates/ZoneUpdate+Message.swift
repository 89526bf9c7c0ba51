import ClusterState
import DNSWire
import Inventory
import Nameserver
import Records

extension ZoneUpdate {
    init(_ message: UpdateMessage, keyName: String) throws(UpdateResult) {
        guard let zone = DomainName(wire: message.zone) else { throw .formatError }
        var steps: [Step] = []
        for wire in message.steps {
            let record = wire.record
            guard let owner = DomainName(wire: record.owner) else { throw .formatError }
            let key = RecordSetKey(owner: owner, type: RecordType(rawValue: record.type))
            // With its highest bit set, a TTL counts as 0 (RFC 2181 section 8).
            let seconds = record.ttlSeconds < 1 << 31 ? record.ttlSeconds : 0
            let data = key.type.lowercasingNames(in: record.data)
            let step = Step(Kind(wire.meaning), key, ttlSeconds: seconds, data: data)
            // Other names and types are refused when the update is applied.
            if step.kind == .add, owner.isAtOrBelow(zone),
                UpdateKey.possibleTypes.contains(key.type),
                record.data.count <= UpdateKey.setLimitOctets,
                !UpdateQueue.canServe(step.record, in: zone)
            {
                throw .formatError
            }
            steps.append(step)
        }
        self.init(keyName: keyName, zone: zone, steps: steps)
    }
}

extension ZoneUpdate.Kind {
    fileprivate init(_ meaning: UpdateMessage.Meaning) {
        switch meaning {
        case .nameInUse: self = .nameInUse
        case .nameNotInUse: self = .nameNotInUse
        case .setExists: self = .setExists
        case .setMissing: self = .setMissing
        case .setHas: self = .setHas
        case .add: self = .add
        case .deleteName: self = .deleteName
        case .deleteSet: self = .deleteSet
        case .deleteRecord: self = .deleteRecord
        }
    }
}

extension UpdateResult {
    init(_ reason: Refusal.Reason) {
        switch reason {
        case .nameInUse: self = .nameInUse
        case .nameMissing: self = .nameMissing
        case .recordsExist: self = .setExists
        case .noRecord: self = .setMissing
        case .noSuchZone: self = .notAuthoritative
        case .outsideZone: self = .outsideZone
        case .unusableRecord: self = .formatError
        case .beyondRights, .unknownKey: self = .refused
        default: self = .serverFailure
        }
    }
}
