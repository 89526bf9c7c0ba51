import ClusterMessages
import Inventory
import Records
import SwiftProtobuf
import Zones

extension SigningRequest {
    init(_ message: MessageSignZone) throws(ClusterStateError) {
        self.init(
            try FieldReading.name(message.apex, "sign_zone.apex"),
            policy: try SigningPolicy(message.policy), keys: try message.keys.map(ZoneKey.init),
            base: message.base)
    }

    var message: MessageSignZone {
        var message = MessageSignZone()
        message.apex = apex.description
        message.policy = policy.message
        message.keys = keys.map(\.message)
        message.base = base
        return message
    }
}

extension SigningPolicy {
    init(_ message: MessageSigningPolicy) throws(ClusterStateError) {
        self.init(
            algorithm: try FieldReading.enumCase(message.algorithm, "signing_policy"),
            denial: try FieldReading.enumCase(message.denial, "signing_policy"),
            usesSeparateKeys: message.usesSeparateKeys)
        keyTTLSeconds = message.keyTtlSeconds
        signatureSeconds = message.signatureSeconds
        refreshSeconds = message.refreshSeconds
        propagationSeconds = message.propagationSeconds
        parentTTLSeconds = message.parentTtlSeconds
        zoneKeySeconds = message.zoneKeySeconds
        isLeaving = message.isLeaving
    }

    var message: MessageSigningPolicy {
        var message = MessageSigningPolicy()
        message.algorithm = UInt32(algorithm.rawValue)
        message.denial = UInt32(denial.rawValue)
        message.usesSeparateKeys = usesSeparateKeys
        message.keyTtlSeconds = keyTTLSeconds
        message.signatureSeconds = signatureSeconds
        message.refreshSeconds = refreshSeconds
        message.propagationSeconds = propagationSeconds
        message.parentTtlSeconds = parentTTLSeconds
        message.zoneKeySeconds = zoneKeySeconds
        message.isLeaving = isLeaving
        return message
    }
}

extension ZoneKey {
    fileprivate init(_ message: MessageZoneKey) throws(ClusterStateError) {
        self.init(
            tag: try FieldReading.require(UInt16(exactly: message.tag), "zone_key"),
            role: try FieldReading.enumCase(message.role, "zone_key"),
            algorithm: try FieldReading.enumCase(message.algorithm, "zone_key"),
            publicKey: Array(message.publicKey), sealedPrivateKey: Array(message.sealedPrivateKey),
            createdSeconds: message.createdSeconds,
            stage: try FieldReading.enumCase(message.stage, "zone_key"))
        stageSinceSeconds = message.stageSinceSeconds
        parentSinceSeconds = message.parentSinceSeconds
    }

    fileprivate var message: MessageZoneKey {
        var message = MessageZoneKey()
        message.tag = UInt32(tag)
        message.role = UInt32(role.rawValue)
        message.algorithm = UInt32(algorithm.rawValue)
        message.publicKey = FieldReading.bytes(publicKey)
        message.sealedPrivateKey = FieldReading.bytes(sealedPrivateKey)
        message.createdSeconds = createdSeconds
        message.stage = UInt32(stage.rawValue)
        message.stageSinceSeconds = stageSinceSeconds
        message.parentSinceSeconds = parentSinceSeconds
        return message
    }
}

extension RecordSet {
    /// Reads a set with its signatures. It may be an SOA set.
    init(signed message: MessageSignedSet, _ field: String) throws(ClusterStateError) {
        let set = try RecordSet(message.set, field, mayBeAuthority: true)
        guard message.signatures.allSatisfy({ $0.count <= Self.dataLimitOctets }) else {
            throw .invalidValue(field: field)
        }
        self = set.signed(with: message.signatures.map { Array($0) })
    }

    var signedMessage: MessageSignedSet {
        var message = MessageSignedSet()
        message.set = self.message
        message.signatures = signatures.map(FieldReading.bytes)
        return message
    }

    static func signedSets(
        _ messages: [MessageSignedSet], _ field: String
    ) throws(ClusterStateError) -> [RecordSet] {
        try FieldReading.each(messages, field, RecordSet.init(signed:_:))
    }
}

extension ZonePublication {
    init(_ message: MessagePublishZone) throws(ClusterStateError) {
        self.init(
            apex: try FieldReading.name(message.apex, "publish_zone.apex"), round: message.round,
            serial: SerialNumber(message.serial),
            changed: try RecordSet.signedSets(message.changed, "publish_zone.changed"),
            removed: try FieldReading.keys(message.removed, "publish_zone.removed"),
            isComplete: message.isComplete,
            caches: message.hasCaches ? try CacheHorizon(message.caches) : nil)
    }

    var message: MessagePublishZone {
        var message = MessagePublishZone()
        message.apex = apex.description
        message.round = round
        message.serial = serial.number
        message.changed = changed.map(\.signedMessage)
        message.removed = removed.map(\.message)
        message.isComplete = isComplete
        if let caches { message.caches = caches.message }
        return message
    }
}

extension SignedZone {
    init(_ message: MessageSignedZone) throws(ClusterStateError) {
        self.init(
            policy: try SigningPolicy(message.policy), keys: try message.keys.map(ZoneKey.init),
            version: message.version, round: message.round, isServed: message.isServed,
            caches: message.hasCaches ? try CacheHorizon(message.caches) : nil)
    }

    /// The zone without its record sets.
    func message(for apex: DomainName) -> MessageSignedZone {
        var message = MessageSignedZone()
        message.apex = apex.description
        message.policy = policy.message
        message.keys = keys.map(\.message)
        message.version = version
        message.round = round
        message.isServed = isServed
        if let caches { message.caches = caches.message }
        return message
    }
}

extension CacheHorizon {
    fileprivate init(_ message: MessageCacheHorizon) throws(ClusterStateError) {
        self.init()
        for entry in message.signedSets {
            addSet(signedBy: try Self.tags(of: entry), untilSeconds: entry.untilSeconds)
        }
        for entry in message.keySets {
            addKeySet(listing: try Self.tags(of: entry), untilSeconds: entry.untilSeconds)
        }
    }

    private static func tags(of entry: MessageCacheHorizon.Entry) throws(ClusterStateError) -> Tags
    {
        var tags = Tags()
        for tag in entry.tags {
            tags.insert(try FieldReading.require(UInt16(exactly: tag), "cache_horizon"))
        }
        return tags
    }

    fileprivate var message: MessageCacheHorizon {
        .with {
            $0.signedSets = Self.entries(signedSets)
            $0.keySets = Self.entries(keySets)
        }
    }

    private static func entries(_ times: [Tags: UInt64]) -> [MessageCacheHorizon.Entry] {
        times.map { tags, seconds in
            MessageCacheHorizon.Entry.with {
                $0.tags = tags.sorted().map { UInt32($0) }
                $0.untilSeconds = seconds
            }
        }.sorted { $0.tags.lexicographicallyPrecedes($1.tags) }
    }
}
