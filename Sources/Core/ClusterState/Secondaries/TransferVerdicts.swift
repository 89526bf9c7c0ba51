package import Inventory
import Records
package import Zones

/// Which of the secondaries' copies may be replaced; `SecondaryCopyPolicy` decides by it. A
/// secondary may have the only copy of a zone, from a cluster that was lost or from another server.
package struct TransferVerdicts: Hashable, Sendable {
    /// The verdict on all copies of a zone.
    package enum Verdict: Hashable, Sendable {
        /// By a person's approval, or from below level 9.
        case allowed
        /// Below level 9: the secondary at this address has a signed copy.
        case held(secondary: String)
    }

    package internal(set) var byZone: [DomainName: Verdict]
    /// From level 9 on, also of zones that do not exist now.
    package internal(set) var lineages: [DomainName: ZoneLineage]

    package init(_ byZone: [DomainName: Verdict] = [:], lineages: [DomainName: ZoneLineage] = [:]) {
        self.byZone = byZone
        self.lineages = lineages
    }

    /// Verdicts that allow all of these zones.
    package init(allowing apexes: some Sequence<DomainName>) {
        self.init(apexes.reduce(into: [:]) { $0[$1] = .allowed })
    }

    /// Below level 9: the zones that no secondary gets, each with the one that has it signed.
    package func held(among zones: ZoneSet) -> [DomainName: String] {
        byZone.reduce(into: [:]) { held, entry in
            guard case .held(let secondary) = entry.value, zones.zones[entry.key] != nil,
                !zones.isServedSigned(entry.key)
            else { return }
            held[entry.key] = secondary
        }
    }

    /// Adds verdicts on zones that exist, of which the first stays unless a person approves. Of the
    /// new lineages it takes the continued serials, the first transfer and the findings.
    mutating func merge(_ new: TransferVerdicts, isApproval: Bool, among zones: ZoneSet) {
        for (apex, verdict) in new.byZone where zones.zones[apex] != nil {
            if isApproval || byZone[apex] == nil { byZone[apex] = verdict }
        }
        for (apex, lineage) in new.lineages {
            extend(apex, by: lineage.continued, among: zones)
            if !lineage.continued.isEmpty { copyInlineSigners(of: lineage, in: apex) }
            guard zones.zones[apex] != nil, lineages[apex]?.first != nil else { continue }
            var policy = SecondaryCopyPolicy(of: apex, among: zones, self)
            policy.record(lineage)
            lineages[apex] = policy.lineage
        }
    }

    /// Below level 9: the verdicts after a restore. The backup's unsigned zones are allowed. The
    /// others are served unsigned until the leader has signed them.
    func restoring(_ zones: ZoneSet) -> TransferVerdicts {
        var restored = self
        for apex in zones.zones.keys {
            if zones.signed[apex] == nil {
                restored.byZone[apex] = .allowed
            } else if byZone[apex] == .allowed {
                restored.byZone[apex] = nil
            }
        }
        return restored
    }
}

// MARK: - Lineages

extension TransferVerdicts {
    /// Begins the lineages at level 9. What is transferred or held so far stays so.
    mutating func beginLineages(among zones: ZoneSet) {
        let held = held(among: zones)
        byZone = byZone.filter { $0.value == .allowed }
        for (apex, zone) in zones.zones {
            lineages[apex, default: ZoneLineage()].first = zone.serial
            if let secondary = held[apex] {
                lineages[apex]?.record(.foreign(.signedAtUnknownSerial), of: secondary)
            } else {
                extend(apex, by: [.init(first: nil, last: zone.serial)], among: zones)
            }
        }
    }

    /// Notes where the serials of new zones begin, and where those of removed ones end.
    mutating func trackZoneChanges(_ changes: [ZoneChange], among zones: ZoneSet) {
        for apex in changes.map(\.apex) {
            let first = lineages[apex]?.first
            if let zone = zones.zones[apex] {
                if first == nil { lineages[apex, default: ZoneLineage()].first = zone.serial }
            } else if var lineage = lineages[apex], first != nil {
                // Until the zone returns, its secondaries may follow another server.
                lineage.extend(lineage.serials(upTo: zones.serials[apex]), isSigned: false)
                lineage.begin(at: nil)
                lineage.findings = lineage.inlineSigners
                lineages[apex] = lineage
            }
        }
    }

    /// Lets a zone continue copies that have these serials.
    mutating func extend(
        _ apex: DomainName, by ranges: [ZoneLineage.SerialRange], among zones: ZoneSet
    ) {
        guard !ranges.isEmpty else { return }
        lineages[apex, default: ZoneLineage()].extend(ranges, isSigned: zones.signed[apex] != nil)
    }

    /// The lineages with which another cluster continues the copies that this one has made, as
    /// after a reset or a merge.
    ///
    /// - Parameter level: that of this cluster's state.
    package func continuation(of zones: ZoneSet, at level: UInt32) -> TransferVerdicts {
        var own = self
        if level < Level.v090 { own.beginLineages(among: zones) }
        let lineages = zones.zones.mapValues { zone in
            let lineage = own.lineages[zone.apex] ?? ZoneLineage()
            return ZoneLineage(
                continued: lineage.serials(upTo: zone.serial), findings: lineage.inlineSigners)
        }
        return TransferVerdicts(lineages: lineages)
    }

    /// Lets restored zones continue the copies of the backup's cluster, up to their new serials.
    ///
    /// - Parameter former: the zones before the restore.
    mutating func resume(from backup: TransferVerdicts, after former: ZoneSet, among zones: ZoneSet)
    {
        for (apex, zone) in zones.zones {
            let saved = backup.lineages[apex] ?? ZoneLineage()
            var ranges = lineages[apex]?.serials(upTo: former.serials[apex]) ?? []
            ranges += saved.serials(upTo: zone.serial, mayHaveTransferred: true)
            if backup.byZone[apex] == .allowed {
                ranges.append(.init(first: nil, last: zone.serial))
            }
            extend(apex, by: ranges, among: zones)
            lineages[apex, default: ZoneLineage()].begin(at: zone.serial)
            copyInlineSigners(of: saved, in: apex)
        }
    }

    /// Takes over which secondaries sign by themselves, from a lineage that is continued.
    private mutating func copyInlineSigners(of former: ZoneLineage, in apex: DomainName) {
        for secondary in former.inlineSigners.keys.sorted() {
            lineages[apex, default: ZoneLineage()].record(.signsItself, of: secondary)
        }
    }

    /// Notes that a zone is signed here, so that keys at a secondary may be ours from now on.
    mutating func clearInlineSigners(of apex: DomainName) {
        for secondary in lineages[apex]?.inlineSigners.keys.sorted() ?? [] {
            lineages[apex]?.findings[secondary] = .ours
        }
    }
}
