package import Inventory
package import Zones

/// Whether secondaries may copy each zone while it is unsigned. A secondary may still have the zone
/// signed, from a cluster that was lost, and validating resolvers would reject an unsigned copy.
///
///     no verdict ──no secondary has it signed──> allowed
///          │                                        ^ restore, approval, or end of signing
///          └──────one has──────> held ──────────────┘
package struct TransferVerdicts: Hashable, Sendable {
    /// The verdict on one zone.
    package enum Verdict: Hashable, Sendable {
        case allowed
        /// The secondary at this address has a signed copy.
        case held(secondary: String)
    }

    /// A zone whose secondaries were not asked yet is missing.
    package internal(set) var byZone: [DomainName: Verdict]

    package init(_ byZone: [DomainName: Verdict] = [:]) {
        self.byZone = byZone
    }

    /// Verdicts that allow all of these zones.
    package init(allowing apexes: some Sequence<DomainName>) {
        byZone = apexes.reduce(into: [:]) { $0[$1] = .allowed }
    }

    /// The zones that secondaries do not get, each with the secondary that has it signed.
    package func held(among zones: ZoneSet) -> [DomainName: String] {
        byZone.reduce(into: [:]) { held, entry in
            guard case .held(let secondary) = entry.value, zones.zones[entry.key] != nil,
                !zones.isServedSigned(entry.key)
            else { return }
            held[entry.key] = secondary
        }
    }

    /// Adds verdicts on zones that exist. The first one on a zone stays, unless a person approves.
    mutating func settle(_ new: TransferVerdicts, isApproval: Bool, among zones: ZoneSet) {
        for (apex, verdict) in new.byZone where zones.zones[apex] != nil {
            if isApproval || byZone[apex] == nil { byZone[apex] = verdict }
        }
    }

    /// The verdicts after a restore. The backup's unsigned zones are allowed. The others are served
    /// unsigned until the leader has signed them, which secondaries must not copy.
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
