import ClusterMessages
package import Inventory
import Records
import Zones

/// Puts a state together from the chunks of a snapshot, whatever their sizes. Bytes that are not
/// exactly those of a snapshot are refused.
package struct SnapshotReader {
    private var state: ReplicatedState
    private var serials: [DomainName: SerialNumber] = [:]
    private var brakes: [DomainName: ZoneBrake] = [:]
    private var journals: [DomainName: ZoneJournal] = [:]
    /// The octets of a record that is not complete yet.
    private var buffer: [UInt8] = []
    /// The number of records read so far.
    private var recordCount: UInt64 = 0
    /// The place of the last record's kind in the order that `checkOrder` checks.
    private var lastRank = 0
    /// The provider that the next pending record sets belong to.
    private var provider: String?
    private var hasEnded = false
    private var signed: [DomainName: SignedZone] = [:]
    /// The signed zone that the next signed sets belong to.
    private var signedApex: DomainName?
    private var provisioned = ProvisionedRecords()
    private var statics = StaticRecords()
    private let replayRules: ((UInt32) -> ReplayRules)?
    /// Gives a site another name in all that is read.
    var renaming: SiteRenaming?

    /// - Parameter replayRules: gives the rules for a snapshot below `knownLevels`, which is
    ///   refused without them.
    package init(
        knownLevels: ClosedRange<UInt32> = DerivationRules.knownLevels,
        replayRules: ((UInt32) -> ReplayRules)? = nil
    ) {
        state = ReplicatedState(knownLevels: knownLevels)
        self.replayRules = replayRules
    }

    /// The level in the first chunk of a snapshot; `nil` if it cannot be read.
    static func level(in chunk: [UInt8]) -> UInt32? {
        var reader = SnapshotReader { _ in ReplayRules() }
        try? reader.append(chunk)
        return reader.recordCount > 0 ? reader.state.level : nil
    }

    /// Parses the next chunk. The reader is unusable after an error.
    package mutating func append(_ chunk: [UInt8]) throws(ClusterStateError) {
        buffer += chunk
        var start = 0
        while let end = try recordEnd(from: start) {
            guard !hasEnded else { throw damagedError("goes on after its end") }
            try load(record: Array(buffer[start + SnapshotFrame.headerOctets..<end]))
            start = end
            recordCount += 1
        }
        buffer.removeFirst(start)
    }

    /// The state, after the last chunk. Throws if the snapshot is not complete.
    package consuming func finish() throws(ClusterStateError) -> ReplicatedState {
        guard hasEnded else { throw damagedError("is cut off after record \(recordCount)") }
        guard buffer.isEmpty else { throw damagedError("goes on after its end") }
        guard Set(state.providers.keys) == Set(state.settings.providers.keys),
            Set(state.ipamLedgers.keys) == Set(state.settings.ipamServers.keys)
        else { throw .invalidValue(field: "snapshot.providers") }
        let resolved = try FieldReading.require(
            try? state.settings.resolvedZones(by: state.rules), "snapshot.settings")
        state.zones.adopt(statics)
        state.zones.adopt(signed)
        state.updateACMEKeys()
        state.zones.adopt(provisioned)
        state.rebuildAddressIndexes()
        state.zones.restore(
            resolved, hosts: state.hostNames(under: state.settings), brakes: brakes,
            journals: journals)
        return state
    }

    private func damagedError(_ what: String) -> ClusterStateError {
        .damaged(what: "the snapshot, which \(what),")
    }

    /// Where the record that starts at an offset ends; `nil` as long as it is not complete.
    private func recordEnd(from start: Int) throws(ClusterStateError) -> Int? {
        let content = start + SnapshotFrame.headerOctets
        guard buffer.count >= content else { return nil }
        let length = Int(SnapshotFrame.littleEndianValue(of: buffer[start..<start + 4]))
        guard length <= SnapshotFrame.recordLimitOctets else {
            throw damagedError("has a record of \(length) octets")
        }
        guard buffer.count >= content + length else { return nil }
        let sum = SnapshotFrame.checksum(
            of: buffer[content..<content + length], length: buffer[start..<start + 4],
            number: recordCount)
        guard sum == SnapshotFrame.littleEndianValue(of: buffer[start + 4..<content]) else {
            throw damagedError("has another checksum in record \(recordCount)")
        }
        return content + length
    }
}

// MARK: - Records

extension SnapshotReader {
    private mutating func load(record bytes: [UInt8]) throws(ClusterStateError) {
        let message: MessageSnapshotRecord = try Wire.decode(bytes, "the snapshot")
        guard var record = message.record else { throw .unknownField(what: "the snapshot") }
        try checkOrder(record)
        renaming?.apply(to: &record)
        try load(record)
    }

    private mutating func load(_ record: SnapshotRecord) throws(ClusterStateError) {
        switch record {
        case .header(let header): try load(header)
        case .site(let message): try state.restore(message)
        case .member(let message):
            let member = try Member(message)
            state.members[member.node] = member
        case .pendingJoin(let message):
            let join = try PendingJoin(message)
            state.pendingJoins[join.request.node] = join
        case .proposals(let message):
            state.proposalLedgers[NodeID(message.node)] = try ProposalLedger(message)
        case .secret(let message): try state.restore(try StoredSecret(message))
        case .serial(let zone):
            let apex = try FieldReading.name(zone.apex, "zone_serial.apex")
            serials[apex] = SerialNumber(zone.serial)
        case .guest(let message): try load(message)
        case .claim(let message): try state.restore(try Claim(message))
        case .endedClaim(let message): state.claimStore.ended.put(try Claim(message))
        case .brake(let brake):
            let apex = try FieldReading.name(brake.apex, "zone_brake.apex")
            brakes[apex] = try ZoneBrake(brake, apex: apex)
        case .journal(let message):
            let apex = try FieldReading.name(message.apex, "zone_journal.apex")
            journals[apex] = try ZoneJournal(message, after: journals.removeValue(forKey: apex))
        case .provider(let ledger):
            provider = ledger.name
            state.providers[ledger.name] = try ProviderLedger(ledger)
        case .owed(let message): try load(message)
        case .formerProvider(let ledger):
            state.formerProviders[ledger.name] = try ProviderLedger(ledger)
        case .staticZone(let message):
            let apex = try FieldReading.name(message.apex, "static_zone.apex")
            statics.zones[apex] = try StaticZone(message)
        case .statics(let message): for entry in message.entries { try load(entry) }
        case .stage(let message): try load(message)
        case .signedZone(let message):
            let apex = try FieldReading.name(message.apex, "signed_zone.apex")
            signed[apex] = try SignedZone(message)
            signedApex = apex
        case .signedSets(let message): try load(message)
        case .zoneChange(let message): try load(message)
        case .guestLedger(let message): try state.restore(message)
        case .hostLinks(let message): try state.restore(message)
        case .networkDevices(let message) where message.isBehindGuests:
            try state.deviceStore.behindGuests.restore(message)
        case .networkDevices(let message): try state.deviceStore.devices.restore(message)
        case .providerMarks(let message): try state.restore(message)
        case .provisionedRecords(let message): try state.restore(message, into: &provisioned)
        case .updateKey(let message): try state.restore(message)
        case .keyedSet(let message): try provisioned.keyed.restore(message)
        case .recentUpdate(let message): try state.restore(message)
        case .reservation(let message): try state.restore(message)
        case .endedReservation(let message):
            state.claimStore.endedReservations.append(try .init(message))
        case .allocation(let message): try state.restore(message)
        case .ownEntries(let message): try state.restore(message)
        case .revision(let message): try state.restore(message)
        case .backupPart(let message): state.restore(message)
        case .end(let end):
            guard end.records == recordCount + 1 else {
                throw damagedError("has \(recordCount + 1) records instead of \(end.records)")
            }
            // Without guests, the serials have not been taken over yet.
            if state.guests.isEmpty { state.zones = ZoneSet(serials: serials) }
            hasEnded = true
        }
    }

    private mutating func load(_ header: MessageSnapshotHeader) throws(ClusterStateError) {
        try state.load(header)
        guard header.level < state.knownLevels.lowerBound else { return }
        state.replay = try FieldReading.require(replayRules?(header.level), "snapshot.level")
    }

    private mutating func load(_ message: MessageRecordStage) throws(ClusterStateError) {
        var stage =
            state.staticIndex.stagedImports[message.stage]
            ?? StagedImport(sinceSeconds: message.sinceSeconds)
        stage.sets += try RecordSet.sets(message.sets, "record_stage.sets")
        stage.octets = Int(clamping: message.octets)
        state.staticIndex.stagedImports[message.stage] = stage
    }

    private mutating func load(_ message: MessageOwedSets) throws(ClusterStateError) {
        guard let provider else { throw .invalidValue(field: "snapshot.owed") }
        for pending in message.sets {
            let key = try FieldReading.key(pending.key, "owed_sets.key")
            state.providers[provider]?.markPending(
                key, since: pending.index, isSighting: pending.isSighting)
        }
    }

    private mutating func load(_ entry: MessageStaticEntry) throws(ClusterStateError) {
        let outer = entry.hasOuter ? try FieldReading.name(entry.outer, "static_entry.outer") : nil
        let set = try RecordSet(entry.set, "static_entry.set")
        let staticKey = StaticKey(set.key, outer: outer)
        state.staticIndex.put(StaticNote(entry), at: staticKey)
        statics.replace(staticKey, with: set)
    }

    private mutating func load(_ message: MessageZoneChangeRecord) throws(ClusterStateError) {
        let apex = try FieldReading.name(message.apex, "zone_change.apex")
        let change = state.staticIndex.zoneChanges.removeValue(forKey: apex)
        state.staticIndex.zoneChanges[apex] = try ZoneChangeRecord(
            message, after: consume change, beside: statics)
    }

    private mutating func load(_ message: MessageSignedSets) throws(ClusterStateError) {
        guard let signedApex else { throw .invalidValue(field: "snapshot.signed_sets") }
        for set in try RecordSet.signedSets(message.sets, "signed_sets.sets") {
            let shared = set.sharingMemory(with: statics.sets(at: set.key.owner))
            guard signed[signedApex]?.restore(shared, in: signedApex) ?? false else {
                throw .invalidValue(field: "signed_sets.sets")
            }
        }
    }

    private mutating func load(_ message: MessageGuestEntry) throws(ClusterStateError) {
        if state.guests.isEmpty { state.zones = ZoneSet(serials: serials) }
        try state.restore(try GuestEntry(message))
    }

    /// Checks the order of records: the header comes first and once, the other kinds in the order
    /// of the numbers here. What is pending comes with its provider.
    private mutating func checkOrder(_ record: SnapshotRecord) throws(ClusterStateError) {
        let rank =
            switch record {
            case .header: 1
            case .site, .member: 2
            case .pendingJoin: 3
            case .proposals, .secret: 4
            case .serial: 5
            case .guest: 6
            case .claim, .endedClaim: 7
            case .brake: 8
            case .journal: 9
            case .provider, .owed: 10
            case .formerProvider: 11
            case .staticZone: 12
            case .statics: 13
            case .stage: 14
            case .signedZone, .signedSets: 15
            case .zoneChange: 16
            case .guestLedger: 17
            case .hostLinks, .networkDevices: 18
            case .providerMarks: 19
            case .provisionedRecords, .updateKey, .keyedSet, .recentUpdate: 20
            case .reservation, .endedReservation: 21
            case .allocation, .ownEntries, .revision: 22
            case .backupPart: 23
            case .end: 24
            }
        guard rank >= lastRank, (rank == 1) == (lastRank == 0) else {
            throw damagedError("has record \(recordCount) out of order")
        }
        lastRank = rank
    }
}

extension ReplicatedState {
    /// Restores a state from a whole snapshot. Its zones have the content and the serials that they
    /// had.
    package init(
        snapshot bytes: [UInt8], knownLevels: ClosedRange<UInt32> = DerivationRules.knownLevels
    ) throws(ClusterStateError) {
        var reader = SnapshotReader(knownLevels: knownLevels)
        try reader.append(bytes)
        self = try reader.finish()
    }

    fileprivate mutating func restore(_ entry: GuestEntry) throws(ClusterStateError) {
        let id = entry.guest.id
        guard guests[id] == nil, guestIndex.byVMID[id.vmid] == nil else {
            throw .invalidValue(field: "snapshot.guests")
        }
        guestIndex.byVMID[id.vmid] = id
        deriveClaims(entry, atSeconds: entry.derivedAtSeconds, isRestored: true)
    }

    fileprivate mutating func restore(_ claim: Claim) throws(ClusterStateError) {
        guard claimStore.active.claims[claim.slot] == nil,
            self.claim(on: claim.scopedAddress) == nil
        else { throw .invalidValue(field: "snapshot.claims") }
        claimStore.active.put(claim)
    }
}
