import ClusterState
import Inventory
import Records
import TestSupport
import Testing
import Zones

// Static records and zones, imported serials, and signing.

extension RandomLog {
    func command(zones kind: EntryKind.Zones) throws -> Command.Body? {
        switch kind {
        case .editRecords: return oneIn(2) ? RandomStatics.command(&random) : try recordEdit()
        case .stageRecords: return .stageRecords(UInt64(number(1...2)), [try record(at: name())])
        case .importZone: return .importZone(try zoneImport())
        case .removeZone:
            let apex = try pick(after: .zones(.importZone)) {
                state.zones.zones.keys.sorted().filter { !state.staticSets(in: $0).isEmpty }
            }
            return apex.map { .removeZone(ZoneRemoval($0, withRecords: true)) }
        case .reverseZone:
            let apex = try pick(after: .zones(.importZone)) {
                state.zones.serials.keys.sorted().filter { state.undoableVersion(of: $0) != nil }
            }
            return apex.map { .reverseZone(ZoneUndo($0, takesNames: oneIn(2))) }
        case .restoreState:
            let apexes = try [StateUnderTest.name("static.test")] + state.zones.zones.keys.sorted()
            let chosen = apexes.filter { state.zones.signed[$0] != nil || oneIn(3) }
            return .restoreState(Restoration(serials: laterSerials(of: chosen)))
        case .sign: return .signZone(try signingOrder())
        case .publish: return try publication().map { .publishZone($0) }
        case .unsign:
            // Another zone comes first, so that one stays signed more often than not.
            try add(.zones(.sign))
            guard let apex = pick(state.zones.signed.keys.sorted()) else { return nil }
            return .unsignZone(apex, base: state.zones.signed[apex]?.version ?? 0)
        case .settleTransfers:
            return pick(state.zones.zones.keys.sorted()).map { apex in
                if state.rules.knowsOwnCopies, !oneIn(3) {
                    let copy = ShownCopy(serial: SerialNumber(any(7, 9)), isSigned: oneIn(2))
                    var lineage = ZoneLineage(
                        continued: oneIn(3)
                            ? [.init(first: any(nil, .init(1)), last: .init(8))] : [],
                        findings: [
                            any("[::1]:53", "[::2]:53"): any(.ours, .signsItself, .foreign(copy))
                        ])
                    lineage.transferred = state.zones.serials[apex]
                    let verdicts = TransferVerdicts(lineages: [apex: lineage])
                    return .settleTransfers(verdicts, isApproval: false)
                }
                let verdicts = TransferVerdicts([apex: any(.allowed, .held(secondary: "[::1]:53"))])
                return .settleTransfers(verdicts, isApproval: oneIn(2))
            }
        }
    }

    /// Serials that other servers may have, each later than the zone's own.
    func laterSerials(of apexes: [DomainName]) -> [DomainName: SerialNumber] {
        apexes.reduce(into: [:]) { serials, apex in
            let own = state.zones.serials[apex]?.number ?? 0
            serials[apex] = SerialNumber(own &+ any(1, 5_000, 300_000_000, 2_000_000_000))
        }
    }

    /// An address, an alias or a text at a name.
    func record(at owner: DomainName) throws -> RecordSet {
        let (type, data): (RecordType, [UInt8]) = any(
            (.a, address().octets), (.a, address().octets), (.cname, try name().wire),
            (.txt, [1, UInt8(number(0x61...0x63))]))
        return RecordSet(owner: owner, type: type, ttlSeconds: any(60, 300), data: [data])
    }

    private func recordEdit() throws -> Command.Body {
        if oneIn(3), let key = pick(state.zones.statics.sets.keys.sorted()) {
            return .editRecords(RecordEdit([.init(key, nil)]))
        }
        if oneIn(4), let set = pick(state.zones.provisioned.keyed.all) {
            var removal = DynamicRecordRemoval(keyName: set.keyName)
            removal.names = [set.records.key.owner]
            var edit = RecordEdit([])
            edit.keyed = [removal]
            return .editRecords(edit)
        }
        let set = try record(at: name())
        return .editRecords(RecordEdit([.init(set.key, set, comment: "why")], takesNames: true))
    }

    private func zoneImport() throws -> ZoneImport {
        let apex = try StateUnderTest.name(any("example.com", "static.test", "db.example.com"))
        var sets = try ["nas", "web1", "tv"].filter { _ in !oneIn(3) }.map {
            try record(at: StateUnderTest.name("\($0).\(apex)"))
        }
        let lease = try StateUnderTest.name("phone.\(apex)")
        sets += [
            RecordSet(owner: lease, type: .a, ttlSeconds: 60, data: [address().octets]),
            RecordSet(owner: lease, type: .dhcid, ttlSeconds: 60, data: [Self.leaseMark]),
        ]
        var zone = StaticZone(contact: oneIn(2) ? apex : nil)
        if oneIn(3) { zone.endsAtSeconds = cluster.time + 3_000 }
        var zoneImport = ZoneImport(
            apex, sets: sets, zone: state.settings.naming.zones.contains(apex) ? nil : zone,
            serial: oneIn(2) ? SerialNumber(2_025_010_101) : nil, takesNames: true)
        zoneImport.leaseKey = oneIn(3) ? nil : pick(state.updateKeys.keys.sorted())
        return zoneImport
    }

    private func signingOrder() throws -> SigningRequest {
        let main = try StateUnderTest.name("example.com")
        let apex =
            state.zones.signed[main] == nil ? main : pick(state.zones.zones.keys.sorted()) ?? main
        let key = ZoneKey(
            tag: UInt16(newNumber()), role: .combined, algorithm: .ecdsaP256,
            publicKey: random.octets(8...8), sealedPrivateKey: [1, 2, 3],
            createdSeconds: cluster.time, stage: .active)
        return SigningRequest(
            apex, policy: SigningPolicy(denial: any(.nsec, .nsec3)), keys: [key],
            base: state.zones.signed[apex]?.version ?? 0)
    }

    /// What a leader would publish, with dummy signatures. At times a set is missing, as if it had
    /// changed while the leader signed.
    private func publication() throws -> ZonePublication? {
        let apex = try pick(after: .zones(.sign)) {
            state.zones.zones.keys.sorted().filter { state.zones.signed[$0] != nil }
        }
        guard let apex, let zone = state.zones.zones[apex], let signed = state.zones.signed[apex]
        else { return nil }
        let serial = (state.zones.serials[apex] ?? zone.serial).next(atSeconds: cluster.time)
        let keys = signed.open.subtracting([zone.soa.key]).sorted().dropLast(oneIn(4) ? 1 : 0)
        let isComplete = signed.isServed || !oneIn(6)
        let sets = keys.compactMap { zone.set($0) } + (isComplete ? [zone.soa(at: serial)] : [])
        let signature = random.octets(16...16)
        var caches = CacheHorizon()
        for tags: Set<UInt16> in [[], [7], [7, 9]] where oneIn(2) {
            caches.addSet(signedBy: tags, untilSeconds: cluster.time + 300)
            caches.addKeySet(listing: tags, untilSeconds: cluster.time + 60)
        }
        return ZonePublication(
            apex: apex, round: signed.round, serial: serial,
            changed: sets.map { $0.signed(with: [signature]) },
            removed: keys.filter { zone.set($0) == nil }, isComplete: isComplete,
            caches: caches)
    }
}
