import ClusterMessages
import Inventory
import Problems
import Records
import Zones

// The records of a snapshot, except guests, claims and what is pending.

extension ReplicatedState {
    /// The header, members, nodes that wait to join, proposals and secrets.
    var headRecords: [MessageSnapshotRecord] {
        var header = MessageSnapshotRecord()
        header.header = self.header
        return [header]
            + members.sorted { $0.key < $1.key }.map { _, member in
                var record = MessageSnapshotRecord()
                record.member = member.message
                return record
            }
            + pendingJoins.sorted { $0.key < $1.key }.map { _, join in
                var record = MessageSnapshotRecord()
                record.pendingJoin = join.message
                return record
            }
            + ledgers.sorted { $0.key < $1.key }.map { node, ledger in
                var record = MessageSnapshotRecord()
                record.proposals = ledger.message(for: node, by: rules)
                return record
            }
            + secrets.map { secret in
                var record = MessageSnapshotRecord()
                record.secret = secret.message
                return record
            }
    }

    private var header: MessageSnapshotHeader {
        var message = MessageSnapshotHeader()
        message.index = index
        message.clockSeconds = clockSeconds
        message.advancedSeconds = advancedSeconds
        message.level = level
        message.leaderTerm = leaderTerm
        if let cluster { message.cluster = cluster.message }
        message.settings = givenSettings.message
        message.settingsVersion = settingsVersion
        message.lastSettingsVersion = lastSettingsVersion
        if let pendingSettings { message.pendingSettings = pendingSettings.message }
        message.hosts = hosts.map(\.message)
        message.sdn = sdnPublishing.message
        if let whole = sdn.whole { message.sdnNetworks = whole.message }
        message.isPublishingPaused = isPublishingPaused
        message.voters = voters
        message.learners = learners
        message.replaceable = replaceable.sorted()
        message.formerMembers = formerMembers.map(\.message)
        message.staticVersion = staticIndex.version
        if let formerCluster { message.marks = formerCluster.message }
        message.mutes = mutes.sorted.map(\.message)
        message.orderOffset = orderOffset
        message.beforeLeapSeconds = beforeLeapSeconds
        if let hostDomain { message.hostDomain = hostDomain.description }
        return message
    }

    /// The serial of every zone that ever existed.
    var serialRecords: [MessageSnapshotRecord] {
        zones.serials.sorted { $0.key < $1.key }.map { apex, serial in
            var record = MessageSnapshotRecord()
            record.serial.apex = apex.description
            record.serial.serial = serial.number
            return record
        }
    }

    /// What the brake counts and holds in each zone.
    var brakeRecords: [MessageSnapshotRecord] {
        zones.brakes.sorted { $0.key < $1.key }.map { apex, brake in
            var record = MessageSnapshotRecord()
            record.brake = brake.message(for: apex)
            return record
        }
    }

    /// The ledgers of providers that left the settings.
    var formerProviderRecords: [MessageSnapshotRecord] {
        formerProviders.sorted { $0.key < $1.key }.map { name, ledger in
            var record = MessageSnapshotRecord()
            record.formerProvider = ledger.message(for: name)
            return record
        }
    }

    /// The static zones.
    var staticZoneRecords: [MessageSnapshotRecord] {
        zones.statics.zones.sorted { $0.key < $1.key }.map { apex, zone in
            var record = MessageSnapshotRecord()
            record.staticZone = zone.message(for: apex)
            return record
        }
    }

    /// Imports under way, each in parts of `stageBatch` record sets.
    var stageRecords: [MessageSnapshotRecord] {
        staticIndex.stages.sorted { $0.key < $1.key }.flatMap { number, stage in
            stride(from: 0, to: max(1, stage.sets.count), by: Self.stageBatch).map { start in
                var record = MessageSnapshotRecord()
                record.stage.stage = number
                record.stage.sinceSeconds = stage.sinceSeconds
                record.stage.octets = UInt64(clamping: stage.octets)
                record.stage.sets = stage.sets.dropFirst(start).prefix(Self.stageBatch)
                    .map(\.message)
                return record
            }
        }
    }

    /// The signed zones without their record sets.
    var signedZoneRecords: [MessageSnapshotRecord] {
        zones.signed.sorted { $0.key < $1.key }.map { $1.record(for: $0) }
    }

    /// The changes of zones that can be undone, each in parts of `stageBatch` record sets.
    var zoneChangeRecords: [MessageSnapshotRecord] {
        staticIndex.zoneChanges.sorted { $0.key < $1.key }.flatMap { apex, change in
            stride(from: 0, to: max(1, change.formers.count), by: Self.stageBatch).map { start in
                var record = MessageSnapshotRecord()
                let formers = change.formers.dropFirst(start).prefix(Self.stageBatch)
                record.zoneChange = change.message(of: formers, for: apex)
                return record
            }
        }
    }

    /// How many record sets are in one record of a snapshot.
    static let stageBatch = 1_000

    /// Takes over the values of a header.
    mutating func load(_ header: MessageSnapshotHeader) throws(ClusterStateError) {
        guard knownLevels.contains(header.level) else {
            throw .levelTooHigh(header.level, supported: knownLevels.upperBound)
        }
        index = header.index
        clockSeconds = header.clockSeconds
        advancedSeconds = header.advancedSeconds
        level = header.level
        leaderTerm = header.leaderTerm
        cluster = header.hasCluster ? ClusterID(header.cluster) : nil
        sdn.apply(try SDNChange(header.sdnNetworks))
        givenSettings = try ClusterSettings(header.settings)
        settingsVersion = header.settingsVersion
        lastSettingsVersion = header.lastSettingsVersion
        pendingSettings =
            header.hasPendingSettings ? try PendingSettings(header.pendingSettings) : nil
        for host in header.hosts {
            hosts.append(try Host(host))
        }
        sdnPublishing = try SDNPublishing(header.sdn)
        isPublishingPaused = header.isPublishingPaused
        voters = header.voters
        learners = header.learners
        replaceable = Set(header.replaceable)
        formerMembers = header.formerMembers.map(NodeID.init)
        staticIndex.version = header.staticVersion
        formerCluster = header.hasMarks ? ClusterID(header.marks) : nil
        for key in header.mutes { mutes[ProblemKey(key)] = true }
        orderOffset = header.orderOffset
        beforeLeapSeconds = header.beforeLeapSeconds
        if header.hasHostDomain {
            hostDomain = try FieldReading.name(header.hostDomain, "snapshot.host_domain")
        }
    }
}

extension SignedZone {
    /// The zone without its record sets.
    func record(for apex: DomainName) -> MessageSnapshotRecord {
        var record = MessageSnapshotRecord()
        record.signedZone = message(for: apex)
        return record
    }
}

extension PendingSettings {
    init(_ message: MessagePendingSettings) throws(ClusterStateError) {
        var losses: [Loss] = []
        for zone in message.zones {
            let names = try FieldReading.names(zone.names, "pending_settings.names")
            losses.append(
                Loss(
                    apex: try FieldReading.name(zone.apex, "pending_settings.apex"),
                    count: Int(clamping: zone.count), names: names))
        }
        self.init(
            version: message.version, settings: try ClusterSettings(message.settings),
            sinceSeconds: message.sinceSeconds, losses: losses,
            count: Int(clamping: message.names))
    }

    var message: MessagePendingSettings {
        var message = MessagePendingSettings()
        message.version = version
        message.settings = settings.message
        message.sinceSeconds = sinceSeconds
        message.zones = losses.map { loss in
            var message = MessagePendingSettings.Zone()
            message.apex = loss.apex.description
            message.count = UInt64(clamping: loss.count)
            message.names = loss.names.map(\.description)
            return message
        }
        message.names = UInt64(clamping: count)
        return message
    }
}
