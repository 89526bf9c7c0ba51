import ClusterState
import DNSWire
import Inventory
import Nameserver
import Records
import StateStorage
import Threads
import Zones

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
            steps.append(Step(Kind(wire.meaning), key, ttlSeconds: seconds, data: data))
        }
        self.init(keyName: keyName, zone: zone, steps: steps)
    }

    /// Checks and submits the update, and returns why it was refused. Its data reaches ldns only if
    /// the key may write all of it, and our own reader has found it well formed.
    func submit(to store: StateStore) async throws(StateStoreError) -> Refusal? {
        if let objection = await store.read({ self.objection(in: $0) }) {
            guard objection.reason != .unusableRecord else { return objection }
            // This host may not have heard of a new right or zone yet.
            try await store.catchUp()
            if let objection = await store.read({ self.objection(in: $0) }) { return objection }
        }
        // Larger data is never stored.
        for step in steps where step.kind == .add && step.data.count <= UpdateKey.setLimitOctets {
            guard UpdateQueue.canServe(step.record, in: zone) else {
                return .unusableRecord(.malformedData(step.key))
            }
        }
        if let key = await malformedAddition(to: store) {
            return .unusableRecord(.malformedData(key))
        }
        let now = WallClock.nowSeconds()
        let receipt = try await store.submit([.keyed(.update(self))], atSeconds: now)
        guard let outcome = receipt.outcomes.first else { throw .unknown }
        return outcome.refusal
    }

    /// Where the update adds a record that BIND would refuse; `nil` if nowhere. A client may write
    /// one again that is stored already.
    private func malformedAddition(to store: StateStore) async -> RecordSetKey? {
        let faulty = steps.filter { $0.kind == .add && $0.key.type.fault(in: $0.data) != nil }
        guard !faulty.isEmpty else { return nil }
        return await store.read { state in
            faulty.first { !state.zones.stores($0.data, at: $0.key) }?.key
        }
    }

    private func objection(in state: ReplicatedState) -> Refusal? {
        guard let key = state.updateKeys[keyName] else { return .unknownKey(name: keyName) }
        return objection(with: key, in: state)
    }

    /// Why the key may not send this update; `nil` if it may.
    func objection(with key: UpdateKey, in state: ReplicatedState) -> Refusal? {
        state.refusal(of: self, with: key) ?? key.refusal(ofAdditionsIn: self, in: state.zones)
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
