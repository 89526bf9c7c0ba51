package import Inventory
import Problems
import Records
package import Zones

// A restore replaces the whole state by that of the backup, so that no part can be forgotten. This
// file names only the exceptions: what belongs to the members and their log, and what the new
// cluster has learnt or given out meanwhile.

extension ReplicatedState {
    /// Drops the latest changes of all zones, which incremental transfers (IXFR) are made from, and
    /// a restore that is under way. A backup needs neither.
    package mutating func trimForBackup() {
        zones.forgetJournals()
        stagedBackup = nil
    }

    /// Takes the guests' notes out of a backup. A guest that was not read again still has them.
    package mutating func removeGuestNotes() {
        let rules = rules
        guard rules.withholdsNotes else { return }
        for id in guests.filter({ !$0.value.guest.comment.isEmpty }).keys {
            guests[id]?.guest.withholdComment(by: rules)
        }
    }

    /// Prepares a backup's state for `restoringCommands`, by giving it the new cluster's id and
    /// re-encrypted keys. The state is of no use for anything else afterwards.
    ///
    /// - Parameter keys: the keys of the signed zones, sealed with the new cluster's secret.
    /// - Parameter updateSecrets: the same of the keys for dynamic updates, by name.
    package mutating func prepareRestore(
        into successor: ClusterID, keys: [DomainName: [ZoneKey]],
        updateSecrets: [String: [UInt8]] = [:]
    ) {
        for (name, sealed) in updateSecrets { updateKeys[name]?.sealedSecret = sealed }
        formerCluster = markingCluster == successor ? nil : markingCluster
        cluster = successor
        secrets = []
        zones.signAnew(by: keys)
    }

    /// Why this cluster cannot continue from a backup: it has sites, records, zones or keys that
    /// the backup lacks. Those of the backup are accepted, so that a restore can be repeated.
    package func refusal(ofRestoring backup: ReplicatedState) -> Refusal? {
        if sites.home != .lone,
            let site = (sites.others.sorted() + [sites.home]).first(where: {
                !backup.sites.contains($0)
            })
        {
            return .unusableBackup(.missingSite(site))
        }
        let statics = backup.zones.statics
        let notInBackup = zones.statics.sets.sets(differentFrom: statics.sets)
        if let key = notInBackup.map(\.key).min() { return .ownRecords(key) }
        if let apex = zones.statics.zones.keys.filter({ statics.zones[$0] == nil }).min() {
            return .ownZone(apex)
        }
        let otherKeys = zones.signed.filter { apex, zone in
            zone.keys.map(\.publicKey) != backup.zones.signed[apex]?.keys.map(\.publicKey)
        }
        return otherKeys.keys.min().map { .otherKeys($0) }
    }

    /// The claims in a backup whose address or key this cluster has given out otherwise, sorted.
    package func claimsDisplaced(in backup: ReplicatedState) -> [Claim] {
        Set(claims.flatMap { conflictingClaims(with: $0, in: backup) })
            .sorted { $0.scopedAddress < $1.scopedAddress }
    }

    /// The claims that are not confirmed and have no guest, each with a confirmed one of the backup
    /// that it would displace; sorted.
    package func unusedClaims(displacingIn backup: ReplicatedState) -> [(
        unused: Claim, confirmed: Claim
    )] {
        claims.filter { claim in
            claim.expiresAtSeconds != nil
                && !addressTable.guests(at: claim.scopedAddress).contains { guest in
                    claim.guest?.matches(guest) ?? true
                }
        }
        .compactMap { claim in
            conflictingClaims(with: claim, in: backup).first { $0.expiresAtSeconds == nil }.map {
                (claim, $0)
            }
        }
        .sorted { $0.unused.scopedAddress < $1.unused.scopedAddress }
    }

    /// The claims in a backup that have to make way for one of this cluster.
    private func conflictingClaims(with claim: Claim, in backup: ReplicatedState) -> [Claim] {
        guard !isSupersededOffer(claim, in: backup) else { return [] }
        return [backup.claim(on: claim.scopedAddress), backup.claim(of: claim.key, in: claim.pool)]
            .compactMap(\.self)
            .filter { ($0.pool, $0.key, $0.address) != (claim.pool, claim.key, claim.address) }
    }

    /// Whether a claim is an open offer, and a backup has confirmed its address for the same key in
    /// another pool. A restore then keeps the backup's claim, which does not expire.
    private func isSupersededOffer(_ claim: Claim, in backup: ReplicatedState) -> Bool {
        guard rules.replay.restoresOverlappingClaims, claim.isOffer, claim.expiresAtSeconds != nil,
            let confirmed = backup.claim(on: claim.scopedAddress)
        else { return false }
        return confirmed.key == claim.key && confirmed.pool != claim.pool
            && confirmed.expiresAtSeconds == nil
    }

    /// What people have made in this cluster that a restore of the backup would leave as it is,
    /// although the backup differs; a line each.
    package func editsKept(whenRestoring backup: ReplicatedState) -> [String] {
        var restored = backup
        restored.carryOverNetworks(from: self)
        let networks = restored.configuredSettings.addedNetworks.filter {
            !backup.configuredSettings.addedNetworks.contains($0)
        }
        return LaterEdits(present: self, backup: backup).lines
            + networks.map { "network \($0.name)" }
    }

    /// Replaces the state with a backup's, keeping this cluster's members and what it has learnt or
    /// given out since it was founded.
    mutating func replaceState(with backup: consuming ReplicatedState) -> [ZoneChange] {
        // A new cluster takes the place of the backup's home.
        let isNamed = sites.home != .lone || backup.sites.home == .lone
        let running = isNamed ? self : renamingSite(.lone, to: backup.sites.home)
        self = backup
        moveHome(to: running.sites.home)
        sites.carryOverMembership(from: running.sites)
        orderOffset = order
        carryOverMembership(from: running)
        rebaseLogIndexes()
        if clockSeconds > running.clockSeconds { setClock(backTo: running.clockSeconds) }
        clockSeconds = running.clockSeconds
        leaderClockSeconds = running.leaderClockSeconds
        // The zones are replaced as a whole, so single changes are of no interest.
        _ = level < running.level ? raiseLevel(to: running.level) : []
        carryOverNetworks(from: running)
        deviceStore.devices.merge(running.deviceStore.devices)
        carryOverGuests(from: running)
        deviceStore.behindGuests.merge(running.deviceStore.behindGuests)
        for key in running.mutes.sorted where mutes.count < Mutes.limit { mutes[key] = true }
        resolvers.merge(running.resolvers)
        carryOverAddresses(from: running)
        carryOverKeys(from: running)
        reserveClaimedPTRRecords()
        carryOverLedgers(from: running)
        if rules.tracksRestores { awaitProviders(missingFrom: running) }
        _ = rederive()
        // What waiting settings would remove has to be found out anew.
        if let pending = running.pendingSettings {
            _ = configure(pending.settings, ConfigureConditions())
        }
        markEverythingPending(after: running)
        let changes = zones.succeed(running.zones, atSeconds: clockSeconds)
        mergeTransferVerdicts(from: running)
        return changes
    }

    /// Lets the restored zones replace the copies that either cluster has given to secondaries.
    private mutating func mergeTransferVerdicts(from running: ReplicatedState) {
        let saved = transferVerdicts
        if rules.knowsOwnCopies {
            transferVerdicts = running.transferVerdicts
            transferVerdicts.resume(from: saved, after: running.zones, among: zones)
        } else {
            transferVerdicts = running.transferVerdicts.restoring(zones)
        }
    }

    /// Carries the running cluster's members, Raft position, secrets and hosts over into the
    /// restored state.
    private mutating func carryOverMembership(from running: ReplicatedState) {
        copyLogState(from: running)
        replay = running.replay
        adoptionIndex = running.adoptionIndex
        beforeClockJumpSeconds = running.beforeClockJumpSeconds
        stagedBackup = nil
        staticIndex.stagedImports = [:]
        pendingSettings = nil
        lastSettingsVersion = running.lastSettingsVersion + 1
        settingsVersion = lastSettingsVersion
        guard !running.hosts.isEmpty else { return }
        let former = links
        carryOverHosts(from: running)
        // A prefix that nobody knows would never end, nor would the backup's addresses in it.
        for (node, host) in former {
            links[node]?.prefixes.merge(host.prefixes) { new, old in
                (new + old.filter { !new.map(\.prefix).contains($0.prefix) }).sorted {
                    $0.prefix < $1.prefix
                }
            }
        }
    }

    /// Rewrites the log indexes in a restored backup, so that they compare with this cluster's.
    private mutating func rebaseLogIndexes() {
        staticIndex.version = index
        for place in revisions.indices {
            revisions[place].index = nil
            revisions[place].zoneChange = nil
        }
        for (place, note) in staticIndex.notes {
            // An undo leaves alone what was edited after the change.
            let apex = place.outer ?? zones.apex(of: place.key.owner)
            let isLater = apex.flatMap(undoableVersion).map { note.version > $0 } ?? true
            staticIndex.put(
                StaticNote(
                    comment: note.comment, node: note.node, seconds: note.seconds,
                    version: isLater ? index : index - 1), at: place)
        }
        for apex in staticIndex.zoneChanges.keys {
            staticIndex.zoneChanges[apex]?.version = index - 1
        }
    }

    /// Carries the running cluster's added networks over, unless they clash with the backup's.
    private mutating func carryOverNetworks(from running: ReplicatedState) {
        for added in running.configuredSettings.addedNetworks {
            let restored = configuredSettings.addedNetworks.map(\.network)
            let existing =
                added.network.isAmendment
                ? restored : settings.networks + restored.filter(\.isAmendment)
            guard !existing.contains(where: added.clashes) else { continue }
            let new = configuredSettings.applying(NetworkChange(from: nil, to: added))
            if (try? new.withAddedNetworksMerged.resolvedZones(by: rules)) != nil {
                configuredSettings = new
            }
        }
    }

    /// Merges the running cluster's guests into the restored state as newer reports. Marks the
    /// backup's other guests as awaited, since they may not have been restored yet.
    private mutating func carryOverGuests(from running: ReplicatedState) {
        for id in guests.keys.sorted() where rules.replay.awaitsRestoredGuests {
            guard var entry = guests[id], entry.goneAtSeconds == nil || entry.isMissing else {
                continue
            }
            entry.awaitedUntilSeconds = clockSeconds.adding(GuestEntry.restoreWaitSeconds)
            deriveClaims(entry, atSeconds: clockSeconds)
        }
        // What an earlier restore still waits for has not been seen.
        for (id, entry) in running.guests.sorted(by: { $0.key < $1.key })
        where entry.awaitedUntilSeconds == nil {
            // A guest that was made anew from Proxmox's own backup may have another identity.
            let hiding = entry.hiding ?? guest(numbered: id.vmid)?.hiding
            let guest = entry.reported
            let isSeen = guest.hasBeenObserved && guest.runState == .running
            var report = GuestReport(
                guest: guest,
                addresses: isSeen ? .observed : .unknown(reason: guest.addressProblem ?? .stopped))
            if let backup = guests[id]?.reported {
                report.complete(from: backup, atSeconds: clockSeconds)
            }
            store(report)
            guard var merged = guests[id] else { continue }
            merged.hiding = hiding
            merged.goneAtSeconds = entry.goneAtSeconds
            merged.reassignedLabels.formUnion(entry.reassignedLabels)
            if !entry.guest.overrides.isEmpty {
                merged.update(merged.reported, entry.guest.overrides)
            }
            deriveClaims(merged, atSeconds: clockSeconds)
        }
    }

    /// Carries the running cluster's claims, entries, reservations and provisioned records over
    /// into the restored state. They win over conflicting ones of the backup.
    private mutating func carryOverAddresses(from running: ReplicatedState) {
        let staying = running.claims.filter { !running.isSupersededOffer($0, in: self) }
        for displaced in running.claimsDisplaced(in: self) {
            claimStore.removeWithReservations(displaced)
        }
        // All are chosen before any is added, since their order differs from host to host.
        let kept = staying.filter { claim in
            guard let known = self.claim(of: claim.key, in: claim.pool) else { return true }
            if running.rules.replay.restoresOverlappingClaims, known.address != claim.address {
                return true
            }
            // An offer does not take back what was confirmed.
            return known.expiresAtSeconds != nil
        }
        for claim in kept { claimStore.active.put(claim) }
        let ended = running.claimStore.ended.claims.values.filter {
            claim(on: $0.scopedAddress) == nil
        }
        claimStore.recordEnded(ended.sorted { $0.slot < $1.slot }, claimContext)
        for entry in running.entries.all.values { entries.put(entry, at: entry.address) }
        for reservation in running.reservations { claimStore.reservations.put(reservation) }
        claimStore.endedReservations = running.claimStore.endedReservations
        for allocation in running.allocations where claimStore.allocations[allocation.number] == nil
        {
            claimStore.allocations.put(allocation)
        }
        for (key, note) in running.provisionMetadata.sorted(by: { $0.key < $1.key }) {
            provisionMetadata[key] = note
            zones.setProvisioned(running.zones.provisioned[key], at: key, isRequested: true)
        }
    }

    /// Carries the running cluster's provider approvals and ownership marks into the restored
    /// state.
    mutating func carryOverLedgers(from running: ReplicatedState) {
        let all = running.formerProviders.merging(running.providers) { $1 }
        for (name, ledger) in all where !ledger.zones.isEmpty || !ledger.marks.isEmpty {
            if providers[name]?.address == ledger.address {
                providers[name]?.merge(ledger)
                continue
            }
            if formerProviders[name]?.address != ledger.address {
                formerProviders[name] = ProviderLedger()
                formerProviders[name]?.address = ledger.address
            }
            formerProviders[name]?.merge(ledger)
        }
        for (name, ledger) in running.ipamLedgers where ledger.zone.approvedAtSeconds != nil {
            if ipamLedgers[name]?.address == ledger.address {
                approve("", at: name)
            } else {
                formerIPAMLedgers[name] = ledger
                formerIPAMLedgers[name]?.clearAll()
            }
        }
    }

    /// Notes the backup's providers that the running cluster is not connected to.
    private mutating func awaitProviders(missingFrom running: ReplicatedState) {
        let connected = running.settings.providerNames.subtracting(running.awaitedProviders)
        awaitedProviders = awaitedProviders.union(settings.providerNames).subtracting(connected)
    }

    /// Marks all records and guests as pending after a restore, since providers may hold data from
    /// either the lost cluster or this one.
    private mutating func markEverythingPending(after running: ReplicatedState) {
        let keys = [zones, running.zones].flatMap {
            $0.contents.map(\.key).filter($0.isForProviders)
        }
        for (name, ledger) in providers {
            for key in ledger.pending.keys { providers[name]?.markPending(key, since: index) }
            markPending(keys + (running.providers[name]?.pending ?? [:]).keys, to: name)
        }
        for (name, ledger) in ipamLedgers { markPending(Array(ledger.pending.keys), to: name) }
        markPendingForIPAM(guests.keys)
    }
}

extension ProviderLedger {
    /// Merges in another ledger's zone approvals and ownership marks.
    fileprivate mutating func merge(_ other: ProviderLedger) {
        zones.merge(other.zones) { own, other in own.approvedAtSeconds == nil ? other : own }
        marks.merge(other.marks) { $1 }
    }
}
