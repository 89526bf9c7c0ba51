import ClusterMessages
import Inventory
import Records
import Zones

extension UpdateKey {
    init(_ message: MessageUpdateKey) throws(ClusterStateError) {
        self.init(name: message.name)
        client = message.client
        sealedSecret = Array(message.sealedSecret)
        isForChallenges = message.isForChallenges
        apexPrefixes = message.apexPrefixes
        allowsHashLabels = message.allowsHashLabels
        subtrees = try FieldReading.names(message.subtrees, "update_key.subtrees")
        networks = try FieldReading.networks(message.networks, "update_key.networks")
        for number in message.types {
            let type = Self.possibleTypes.first { UInt64($0.rawValue) == number }
            types.append(try FieldReading.require(type, "update_key.types"))
        }
    }

    var message: MessageUpdateKey {
        var message = MessageUpdateKey()
        message.name = name
        message.client = client
        message.sealedSecret = FieldReading.bytes(sealedSecret)
        message.subtrees = subtrees.map(\.description)
        message.networks = networks.map(\.description)
        message.types = types.map { UInt64($0.rawValue) }
        message.isForChallenges = isForChallenges
        message.apexPrefixes = apexPrefixes
        message.allowsHashLabels = allowsHashLabels
        return message
    }
}

extension ZoneUpdate {
    init(_ message: MessageKeyedChange.Update) throws(ClusterStateError) {
        var steps: [Step] = []
        for step in message.steps {
            guard let kind = Kind(rawValue: step.kind), step.ttlSeconds < 1 << 31,
                step.data.count <= RecordSet.dataLimitOctets
            else { throw .invalidValue(field: "update.steps") }
            steps.append(
                Step(
                    kind, try FieldReading.key(step.key, "update.steps.key"),
                    ttlSeconds: step.ttlSeconds, data: Array(step.data)))
        }
        self.init(
            keyName: message.keyName, zone: try FieldReading.name(message.zone, "update.zone"),
            steps: steps)
    }

    var message: MessageKeyedChange.Update {
        var message = MessageKeyedChange.Update()
        message.keyName = keyName
        message.zone = zone.description
        message.steps = steps.map { step in
            var message = MessageKeyedChange.Step()
            message.kind = step.kind.rawValue
            message.key = step.key.message
            message.ttlSeconds = step.ttlSeconds
            message.data = FieldReading.bytes(step.data)
            return message
        }
        return message
    }
}

extension UpdateKeyChange {
    init(_ message: MessageKeyedChange) throws(ClusterStateError) {
        switch message.change {
        case .add(let key): self = .add(try UpdateKey(key))
        case .setRights(let key):
            let former = message.hasFormerRights ? try UpdateKey(message.formerRights) : nil
            self = .setRights(try UpdateKey(key), former: former)
        case .remove(let name): self = .remove(name)
        case .reseal(let change):
            self = .reseal(
                change.keyName, former: Array(change.former), sealed: Array(change.sealedSecret))
        case .replaceSecret(let key):
            self = .replaceSecret(key.name, sealed: Array(key.sealedSecret))
        case .update(let update): self = .update(try ZoneUpdate(update))
        case nil: throw .unknownCommand
        }
    }

    var message: MessageKeyedChange {
        var message = MessageKeyedChange()
        switch self {
        case .add(let key): message.add = key.message
        case .setRights(let key, let former):
            message.setRights = key.message
            if let former { message.formerRights = former.message }
        case .remove(let name): message.remove = name
        case .reseal(let name, let former, let sealed):
            message.reseal.keyName = name
            message.reseal.former = FieldReading.bytes(former)
            message.reseal.sealedSecret = FieldReading.bytes(sealed)
        case .replaceSecret(let name, let sealed):
            message.replaceSecret.name = name
            message.replaceSecret.sealedSecret = FieldReading.bytes(sealed)
        case .update(let update): message.update = update.message
        }
        return message
    }
}

extension DynamicRecordRemoval {
    init(_ message: MessageKeyedRemoval) throws(ClusterStateError) {
        self.init(keyName: message.keyName)
        names = Set(try FieldReading.names(message.names, "keyed.names"))
        zone = try FieldReading.name(message.zone, "keyed.zone")
        records = try RecordSet.sets(message.records, "keyed.records")
        untilSeconds = message.hasUntilSeconds ? message.untilSeconds : nil
    }

    var message: MessageKeyedRemoval {
        var message = MessageKeyedRemoval()
        message.keyName = keyName
        message.zone = zone.description
        message.names = names.sorted().map(\.description)
        message.records = records.map(\.message)
        if let untilSeconds { message.untilSeconds = untilSeconds }
        return message
    }
}

// MARK: - Snapshots

extension ReplicatedState {
    /// The keys, their sets and the recent updates, for a snapshot.
    var keyRecords: [SnapshotRecord] {
        let keys = updateKeys.sorted { $0.key < $1.key }.map { _, key in
            var message = key.message
            message.successSeconds = keySuccessSeconds[key.name] ?? 0
            return SnapshotRecord.updateKey(message)
        }
        let sets = zones.provisioned.keyed.all.map { SnapshotRecord.keyedSet($0.message) }
        let updates = recentUpdates.map { update in
            var message = MessageRecentUpdate()
            message.digest = FieldReading.bytes(update.digest)
            message.seconds = update.seconds
            message.names = update.names.map(\.description)
            return SnapshotRecord.recentUpdate(message)
        }
        return keys + sets + updates
    }

    mutating func restore(_ message: MessageUpdateKey) throws(ClusterStateError) {
        updateKeys[message.name] = try UpdateKey(message)
        if message.successSeconds > 0 { keySuccessSeconds[message.name] = message.successSeconds }
    }

    mutating func restore(_ message: MessageRecentUpdate) throws(ClusterStateError) {
        let names = try FieldReading.names(message.names, "recent_update")
        recentUpdates.append(
            RecentUpdate(digest: Array(message.digest), seconds: message.seconds, names: names))
    }
}

extension KeyedRecords {
    mutating func restore(_ message: MessageKeyedSet) throws(ClusterStateError) {
        let set = try KeyedSet(message)
        replace(set.records.key, of: set.keyName, with: set)
    }
}

extension KeyedSet {
    init(_ message: MessageKeyedSet) throws(ClusterStateError) {
        self.init(
            keyName: message.keyName, records: try RecordSet(message.set, "keyed_set.set"),
            sinceSeconds: message.sinceSeconds)
        writtenSeconds = message.hasWrittenSeconds ? message.writtenSeconds : nil
        isImported = message.isImported
    }

    var message: MessageKeyedSet {
        var message = MessageKeyedSet()
        message.keyName = keyName
        message.set = records.message
        message.sinceSeconds = sinceSeconds
        message.isImported = isImported
        if let writtenSeconds { message.writtenSeconds = writtenSeconds }
        return message
    }
}
