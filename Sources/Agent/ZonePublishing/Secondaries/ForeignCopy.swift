import ClusterState
import Inventory
import Problems
import Records
import Zones

/// A secondary's copy of a zone that this cluster does not replace.
struct ForeignCopy: Sendable {
    let zone: DomainName
    let secondary: String
    let isSigned: Bool
    let isCatalog: Bool

    /// For each zone, the copy that has most to lose; sorted by zone.
    ///
    /// - Parameter listed: the secondaries in this host's settings.
    static func all(among zones: ZoneSet, _ verdicts: TransferVerdicts, listed: Set<String>)
        -> [ForeignCopy]
    {
        // Below level 9, a zone that is being signed gets to secondaries as soon as that is done.
        let signed = verdicts.held(among: zones).filter { zones.signed[$0.key] == nil }
        return zones.zones.keys.sorted().compactMap { apex in
            let held = SecondaryCopyPolicy(of: apex, among: zones, verdicts).held(among: listed)
                .sorted {
                    $0.key < $1.key
                }
            let holder = signed[apex] ?? held.first(where: \.value.isSigned)?.key
            return (holder ?? held.first?.key).map {
                ForeignCopy(
                    zone: apex, secondary: $0, isSigned: holder != nil,
                    isCatalog: apex == zones.catalog)
            }
        }
    }

    var problem: Problem {
        if isCatalog { return .secondaryHasCatalog(zone, at: secondary) }
        return isSigned
            ? .secondaryHasSignedCopy(zone, at: secondary)
            : .secondaryHasOtherCopy(zone, at: secondary)
    }
}

extension Problem {
    static func secondaryHasOtherCopy(_ apex: DomainName, at secondary: String) -> Problem {
        Problem(
            .secondaryHasOtherCopy, in: apex,
            """
            secondary \(secondary) has a copy that this cluster did not make, so it does not get \
            the zone
            """,
            remedies: [
                Remedy(
                    "restore the backup that has its records: `pipamctl restore FILE`",
                    "or import a zone file that is as new as the copy: `pipamctl zone import FILE`",
                    "or replace the copy: `pipamctl zone dnssec allow-unsigned \(apex)`")
            ])
    }

    static func secondaryHasSignedCopy(_ apex: DomainName, at secondary: String) -> Problem {
        Problem(
            .secondaryHasSignedCopy, in: apex,
            """
            secondary \(secondary) has a signed copy whose keys this cluster lacks, so it does not \
            get the zone
            """,
            remedies: [
                Remedy(
                    "restore the backup that has its keys: `pipamctl restore FILE`",
                    """
                    or, if it signs by itself or the parent has no DS record any more, replace \
                    the copy: `pipamctl zone dnssec allow-unsigned \(apex)`
                    """)
            ])
    }

    static func secondaryHasCatalog(_ apex: DomainName, at secondary: String) -> Problem {
        Problem(
            .secondaryHasSignedCopy, in: apex,
            """
            secondary \(secondary) has this catalog from elsewhere, and would delete the zones \
            that ours lacks, also signed ones, so it does not get ours
            """,
            remedies: [
                Remedy(
                    "restore the backup that has those zones: `pipamctl restore FILE`",
                    "or replace the catalog: `pipamctl zone dnssec allow-unsigned \(apex)`")
            ])
    }
}
