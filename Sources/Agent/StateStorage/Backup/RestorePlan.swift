package import ClusterState
package import Control
package import Inventory
import Planning
import Records
import Threads
package import Zones

/// The commands that restore a backup into this cluster.
package struct RestorePlan: Sendable {
    /// How many claims or serials one command has.
    private static let batch = 2_000

    /// Added to the serials in the backup, since secondaries may have later ones from changes after
    /// it. It is enough for ten changes a second during a day.
    private static let serialsOfADay: UInt32 = 864_000

    /// The commands in the order in which they have to be applied.
    package private(set) var commands: [Command.Body] = []
    /// What a person should know about the restore.
    package private(set) var remarks: [ReportedProblem] = []
    /// How many settings change.
    package private(set) var settings = 0
    private let old: ReplicatedState
    private let present: ReplicatedState

    /// Throws if this cluster has data of its own that the backup does not have.
    ///
    /// - `files`: the settings file, if the leader proposes its settings without a person.
    /// - `reseal`: seals a zone's keys with this cluster's secret.
    package init(
        _ old: ReplicatedState, into present: ReplicatedState, files: String?,
        reseal: (DomainName, [ZoneKey]) throws(ControlError) -> [ZoneKey]
    ) throws(ControlError) {
        self.old = old
        self.present = present
        try checkEmptiness()
        addFoundations()
        addSettings(files)
        addRecords()
        try addKeys(reseal)
        addDecisions()
    }

    /// Throws if the cluster has records, zones or keys of its own. Data of the backup are
    /// accepted, so that an interrupted restore can be repeated.
    private func checkEmptiness() throws(ControlError) {
        let statics = present.zones.statics
        let strange = statics.sets.values.first { old.zones.statics.sets[$0.key] != $0 }
        if let strange {
            throw .conflict(
                "this cluster has records of its own, such as \(strange.key)",
                remedy: "restore into an empty cluster; pipamctl record remove takes records away")
        }
        let zones = statics.zones.keys.sorted()
        if let zone = zones.first(where: { old.zones.statics.zones[$0] == nil }) {
            throw .conflict(
                "this cluster has a zone of its own, \(zone)",
                remedy: "restore into an empty cluster; pipamctl zone remove takes zones away")
        }
        for (apex, zone) in present.zones.signed {
            let keys = old.zones.signed[apex]?.keys ?? []
            guard Set(zone.keys.map(\.publicKey)) != Set(keys.map(\.publicKey)) else { continue }
            throw .conflict(
                "\(apex) is signed with other keys",
                remedy: "run pipamctl zone dnssec disable \(apex), then the same with "
                    + "--parent-removed, then restore")
        }
    }

    /// The marks come first: until then, our records at the providers count as another cluster's.
    private mutating func addFoundations() {
        let seconds = WallClock.nowSeconds()
        let serials = old.zones.serials.sorted { $0.key < $1.key }.map { apex, serial in
            (apex, SerialNumber(serial.next(atSeconds: seconds).number &+ Self.serialsOfADay))
        }
        let claims = old.claims.sorted { ($0.pool, $0.key) < ($1.pool, $1.key) }
        commands.append(.restoreState(Restoration(marks: old.markingCluster)))
        for start in stride(from: 0, to: serials.count, by: Self.batch) {
            let part = serials[start..<min(start + Self.batch, serials.count)]
            commands.append(
                .restoreState(
                    Restoration(
                        serials: Dictionary(part.map(\.self), uniquingKeysWith: { $1 }))))
        }
        for start in stride(from: 0, to: claims.count, by: Self.batch) {
            let part = claims[start..<min(start + Self.batch, claims.count)]
            commands.append(.restoreState(Restoration(claims: Array(part))))
        }
        let allocations = old.allocations
        for start in stride(from: 0, to: allocations.count, by: Self.batch) {
            let part = allocations[start..<min(start + Self.batch, allocations.count)]
            commands.append(.restoreState(Restoration(allocations: Array(part))))
        }
    }

    private mutating func addSettings(_ files: String?) {
        let wanted = old.settings.readable(by: present.rules)
        let differences = wanted.differences(from: present.settings)
        guard !differences.isEmpty else { return }
        guard let files else {
            settings = differences.count
            commands.append(.configure(wanted, ConfigureTerms(isApproved: true)))
            return
        }
        let keys = differences.map { "\($0.key) = \($0.ours ?? "nothing")" }
        remarks.append(
            ReportedProblem(
                about: "settings",
                message: "they come from \(files), and the backup has others: "
                    + keys.joined(separator: "; "),
                remedy: "correct the file if the backup is right"))
    }

    private mutating func addRecords() {
        // Zones come before the zones inside them.
        let zones = old.zones.statics.zones.sorted { $0.key.wire.count < $1.key.wire.count }
        for (apex, former) in zones {
            let zone = lasting(former, at: apex)
            guard present.zones.statics.zones[apex] != zone else { continue }
            commands.append(
                .importZone(
                    ZoneImport(
                        apex, sets: present.staticSets(movingTo: apex), zone: zone,
                        takesNames: true)))
        }
        let statics = old.zones.statics
        addEdits(statics.sets.values.filter { old.zones.holds($0.key.owner) }, in: nil)
        for (outer, sets) in statics.cuts.sorted(by: { $0.key < $1.key })
        where old.zones.zones[outer] != nil {
            addEdits(Array(sets.values), in: outer)
        }
        noteRecordsWithoutZone()
    }

    /// The zone without an end that has passed: it would be removed before its records come.
    private mutating func lasting(_ zone: StaticZone, at apex: DomainName) -> StaticZone {
        guard let end = zone.endsAtSeconds, end <= WallClock.nowSeconds() else { return zone }
        remarks.append(
            ReportedProblem(
                about: "\(apex)", message: "its end has passed, and it stays until it is removed",
                remedy: "pipamctl zone remove --with-records \(apex)"))
        var lasting = zone
        lasting.endsAtSeconds = nil
        return lasting
    }

    /// Records stay when their zone leaves the settings, in case it returns. The cluster takes none
    /// without a zone.
    private mutating func noteRecordsWithoutZone() {
        let idle = old.zones.statics.sets.keys.filter { !old.zones.holds($0.owner) }
        guard let first = idle.min() else { return }
        remarks.append(
            ReportedProblem(
                about: "records",
                message: "\(idle.count) lie in zones that left the settings, such as \(first), and "
                    + "are left out",
                remedy: "add them again if you need them, once the settings name their zone"))
    }

    private mutating func addEdits(_ sets: [RecordSet], in outer: DomainName?) {
        let changes = sets.sorted { $0.key < $1.key }.map { set in
            RecordEdit.Change(
                set.key, set,
                comment: old.staticNote(of: StaticKey(set.key, outer: outer))?.comment ?? "")
        }
        let portions = EntryPacking.portions(of: changes) { change in
            300 + change.key.commandOctets
                + (change.set?.data ?? []).reduce(0) { $0 + $1.count + 8 }
        }
        commands += portions.map { .editRecords(RecordEdit($0, takesNames: true, in: outer)) }
    }

    private mutating func addKeys(
        _ reseal: (DomainName, [ZoneKey]) throws(ControlError) -> [ZoneKey]
    ) throws(ControlError) {
        // The keys of a zone stay after it was removed, and only a zone that exists can be signed.
        for (apex, zone) in old.zones.signed.sorted(by: { $0.key < $1.key })
        where present.zones.signed[apex] == nil && old.zones.zones[apex] != nil {
            commands.append(
                .signZone(
                    SigningOrder(
                        apex, policy: zone.policy, keys: try reseal(apex, zone.keys), base: 0)))
        }
    }

    /// Restores the decisions of people: approved zones, hidden guests and paused publishing.
    private mutating func addDecisions() {
        for (provider, ledger) in old.providers.sorted(by: { $0.key < $1.key }) {
            for (zone, entry) in ledger.zones.sorted(by: { $0.key < $1.key })
            where entry.approvedAtSeconds != nil {
                commands.append(.approve(provider: provider, zone: zone))
            }
        }
        for name in old.guestLedgers.keys.sorted() where old.isApproved(ipamServer: name) {
            commands.append(.approve(provider: name, zone: ""))
        }
        for entry in old.guests.values.sorted(by: { $0.guest.id < $1.guest.id }) {
            guard let hiding = entry.hiding else { continue }
            let vmid = entry.guest.id.vmid
            guard let id = present.guests.keys.first(where: { $0.vmid == vmid }) else {
                remarks.append(
                    ReportedProblem(
                        about: "guest \(vmid)", message: "it was hidden, and is not known here yet",
                        remedy: "pipamctl guest hide \(vmid), once guest list shows it"))
                continue
            }
            commands.append(
                .hideGuest(GuestHiding(id, isHidden: true, comment: hiding.comment)))
        }
        if old.isPublishingPaused { commands.append(.pausePublishing(true)) }
    }
}
