import ClusterMessages
import Inventory
import Problems
import Records
import SwiftProtobuf
import Zones

typealias SnapshotRecord = MessageSnapshotRecord.OneOf_Record

// The records of a snapshot, except guests, claims and what is pending.

extension ReplicatedState {
    /// The header, sites, members, nodes that wait to join, proposals and secrets.
    var headRecords: [SnapshotRecord] {
        var records: [SnapshotRecord] = [.header(header)] + siteRecords
        records += members.sorted { $0.key < $1.key }.map { .member($1.message) }
        records += pendingJoins.sorted { $0.key < $1.key }.map { .pendingJoin($1.message) }
        records += proposalLedgers.sorted { $0.key < $1.key }.map { node, ledger in
            .proposals(ledger.message(for: node))
        }
        return records + secrets.map { .secret($0.message) }
    }

    private var header: MessageSnapshotHeader {
        var message = MessageSnapshotHeader()
        message.index = index
        message.clockSeconds = clockSeconds
        message.advancedSeconds = leaderClockSeconds
        message.level = level
        message.leaderTerm = leaderTerm
        if let cluster { message.cluster = cluster.message }
        message.settings = configuredSettings.message
        message.settingsVersion = settingsVersion
        message.lastSettingsVersion = lastSettingsVersion
        if let pendingSettings { message.pendingSettings = pendingSettings.message }
        message.hosts = hosts.map(\.message)
        sites.write(to: &message)
        message.sdn = sdn.publishing(at: sites.home).message
        if let whole = sdn.fullChange(at: sites.home) { message.sdnNetworks = whole.message }
        message.isPublishingPaused = isPublishingPaused
        message.voters = voters
        message.learners = learners
        message.replaceable = replaceable.map(\.description).sorted()
        message.formerMembers = formerMembers.map(\.message)
        message.staticVersion = staticIndex.version
        if let formerCluster { message.marks = formerCluster.message }
        message.mutes = mutes.sorted.map(\.message)
        message.resolvers = resolvers.all.map(\.message)
        message.isResolverStepDismissed = resolvers.isReminderDismissed
        message.orphanedAliases = destroyedGuests.map(\.message)
        message.transferVerdicts = transferVerdicts.messages
        message.zoneLineages = transferVerdicts.lineageMessages
        message.removedKeys = removedKeys.messages
        message.awaitedProviders = awaitedProviders.sorted()
        message.adoptionIndex = adoptionIndex ?? 0
        message.orderOffset = orderOffset
        message.beforeLeapSeconds = beforeClockJumpSeconds
        if let hostDomain { message.hostDomain = hostDomain.description }
        return message
    }

    /// The serial of every zone that ever existed.
    var serialRecords: [SnapshotRecord] {
        zones.serials.sorted { $0.key < $1.key }.map { .serial($1.message(for: $0)) }
    }

    /// What the brake counts and holds in each zone.
    var brakeRecords: [SnapshotRecord] {
        zones.brakes.sorted { $0.key < $1.key }.map { .brake($1.message(for: $0)) }
    }

    /// The ledgers of providers that left the settings.
    var formerProviderRecords: [SnapshotRecord] {
        formerProviders.sorted { $0.key < $1.key }.map { .formerProvider($1.message(for: $0)) }
    }

    /// The static zones.
    var staticZoneRecords: [SnapshotRecord] {
        zones.statics.zones.sorted { $0.key < $1.key }.map { .staticZone($1.message(for: $0)) }
    }

    /// Imports under way, each in batches of record sets.
    var stageRecords: [SnapshotRecord] {
        staticIndex.stagedImports.sorted { $0.key < $1.key }.flatMap { number, stage in
            stage.sets.batches(evenIfEmpty: true).map { sets in
                var message = MessageRecordStage()
                message.stage = number
                message.sinceSeconds = stage.sinceSeconds
                message.octets = UInt64(clamping: stage.octets)
                message.sets = sets.map(\.message)
                return SnapshotRecord.stage(message)
            }
        }
    }

    /// The signed zones without their record sets.
    var signedZoneRecords: [SnapshotRecord] {
        zones.signed.sorted { $0.key < $1.key }.map { .signedZone($1.message(for: $0)) }
    }

    /// The changes of zones that can be undone, each in batches of record sets.
    var zoneChangeRecords: [SnapshotRecord] {
        staticIndex.zoneChanges.sorted { $0.key < $1.key }.flatMap { apex, change in
            change.formerSets.batches(evenIfEmpty: true).map {
                SnapshotRecord.zoneChange(change.message(of: $0, for: apex))
            }
        }
    }

    /// Loads the fields of a snapshot's header into the state.
    mutating func load(_ header: MessageSnapshotHeader) throws(ClusterStateError) {
        guard header.level <= knownLevels.upperBound else {
            throw .levelTooHigh(header.level, supported: knownLevels.upperBound)
        }
        index = header.index
        clockSeconds = header.clockSeconds
        leaderClockSeconds = header.advancedSeconds
        level = header.level
        leaderTerm = header.leaderTerm
        cluster = header.hasCluster ? ClusterID(header.cluster) : nil
        sites = try SiteTable(header)
        sdn.apply(try SDNChange(header.sdnNetworks), at: sites.home)
        sdn.setPublishing(try SDNPublishing(header.sdn), at: sites.home)
        configuredSettings = try ClusterSettings(header.settings)
        settingsVersion = header.settingsVersion
        lastSettingsVersion = header.lastSettingsVersion
        pendingSettings =
            header.hasPendingSettings ? try PendingSettings(header.pendingSettings) : nil
        for host in header.hosts {
            hosts.append(try Host(host))
        }
        isPublishingPaused = header.isPublishingPaused
        voters = header.voters
        learners = header.learners
        replaceable = Set(header.replaceable.map { HostID($0, usual: .lone) })
        formerMembers = header.formerMembers.map(NodeID.init)
        staticIndex.version = header.staticVersion
        formerCluster = header.hasMarks ? ClusterID(header.marks) : nil
        for key in header.mutes { mutes[ProblemKey(key)] = true }
        for resolver in header.resolvers { resolvers.all.append(try WatchedResolver(resolver)) }
        resolvers.isReminderDismissed = header.isResolverStepDismissed
        for orphans in header.orphanedAliases {
            destroyedGuests.append(try DestroyedGuest(orphans))
        }
        transferVerdicts = try TransferVerdicts(header.transferVerdicts, header.zoneLineages)
        removedKeys = RemovedKeys(header.removedKeys)
        awaitedProviders = Set(header.awaitedProviders)
        adoptionIndex = header.adoptionIndex == 0 ? nil : header.adoptionIndex
        orderOffset = header.orderOffset
        beforeClockJumpSeconds = header.beforeLeapSeconds
        if header.hasHostDomain {
            hostDomain = try FieldReading.name(header.hostDomain, "snapshot.host_domain")
        }
    }
}

extension SerialNumber {
    func message(for apex: DomainName) -> MessageZoneSerial {
        .with {
            $0.apex = apex.description
            $0.serial = number
        }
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
