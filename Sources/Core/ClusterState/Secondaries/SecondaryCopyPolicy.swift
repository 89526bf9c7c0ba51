package import Inventory
package import Records
package import Zones

/// The one rule for secondaries, applied to one zone: a copy that this cluster did not make is
/// replaced only after a restore or an import that continues it, or after an approval. Nor does a
/// continued copy lose its signatures without an approval.
package struct SecondaryCopyPolicy: Sendable {
    /// More serials than a secondary that signs adds between two changes of ours.
    private static let inlineSignerSerialLead: UInt32 = 10_000

    package private(set) var lineage: ZoneLineage
    /// A person has approved that any copy is replaced.
    private let isApproved: Bool
    /// The zone's present serial.
    package let serial: SerialNumber?
    private let isSigned: Bool
    private let isServedSigned: Bool

    /// The rules for one of `zones`.
    package init(of apex: DomainName, among zones: ZoneSet, _ verdicts: TransferVerdicts) {
        serial = zones.zones[apex]?.serial
        isApproved = verdicts.byZone[apex] == .allowed
        isSigned = zones.signed[apex] != nil
        isServedSigned = zones.isServedSigned(apex)
        lineage = verdicts.lineages[apex] ?? ZoneLineage()
        // Below level 9 nobody knows where the serials began.
        if lineage.first == nil, verdicts.held(among: zones)[apex] == nil, let serial {
            lineage.continued.append(.init(first: nil, last: serial))
        }
    }

    /// Whether a secondary gets the zone without being asked.
    package func allowsTransfer(to secondary: String) -> Bool {
        isApproved || lineage.findings[secondary].map { $0 == .ours || $0 == .signsItself } == true
    }

    /// The secondaries that do not get the zone, each with its copy.
    package var held: [String: ShownCopy] { isApproved ? [:] : lineage.foreign }

    /// The same without unsigned copies at secondaries that have left the settings.
    package func held(among listed: Set<String>) -> [String: ShownCopy] {
        held.filter { $1.isSigned || listed.contains($0) }
    }

    /// A restored zone is served unsigned until the leader has signed it, which must not replace a
    /// signed copy.
    package var awaitsSignatures: Bool {
        !isApproved && isSigned && !isServedSigned && !lineage.continued.isEmpty
    }

    /// Whether this cluster itself may have given out a copy with this serial.
    package func mayHaveServed(_ other: SerialNumber) -> Bool {
        guard let first = lineage.transferred, let serial, !lineage.continues(other),
            // Our serials may have passed that of a foreign copy since it was found.
            !held.values.contains(where: { $0.serial == other })
        else { return false }
        return ZoneLineage.SerialRange(first: first, last: serial).contains(other)
    }

    /// Whether a signed copy may be ours with a secondary's own signatures. Its serial then runs a
    /// little ahead, and only its next IXFR tells.
    package func mayBeInlineSigned(_ copy: ShownCopy) -> Bool {
        guard copy.isSigned, let first = lineage.transferred, let serial else { return false }
        let last = SerialNumber(serial.number &+ Self.inlineSignerSerialLead)
        return ZoneLineage.SerialRange(first: first, last: last).contains(copy.serial)
    }

    /// What it means that a secondary has a copy.
    package func finding(_ copy: ShownCopy) -> ZoneLineage.Finding {
        if mayHaveServed(copy.serial) { return .ours }
        let isContinued = lineage.continues(copy.serial) && (isSigned || !copy.isSigned)
        return isContinued ? .ours : .foreign(copy)
    }

    /// Whether a client that is not in the settings gets the zone. It may have the same copy as a
    /// secondary that is held, and follow a refused IXFR with an AXFR.
    ///
    /// - Parameter other: the serial that it says it has.
    /// - Parameter listed: the secondaries in the settings.
    package func allowsTransferToUnlisted(having other: SerialNumber?, beside listed: Set<String>)
        -> Bool
    {
        let held = held(among: listed)
        guard let other, lineage.continues(other) else { return held.isEmpty }
        return !held.values.contains { $0.isSigned || $0.serial == other }
    }

    /// Takes the first transfer and the findings that a host has reported. A copy is judged again,
    /// since that host may have lagged.
    package mutating func record(_ report: ZoneLineage) {
        if let new = report.transferred, let first = lineage.first, !first.isLater(than: new),
            lineage.transferred?.isLater(than: new) != false
        {
            lineage.transferred = new
        }
        for (secondary, found) in report.findings.sorted(by: { $0.key < $1.key }) {
            if case .foreign(let copy) = found, finding(copy) == .ours { continue }
            guard found != .signsItself || allowsTransfer(to: secondary) else { continue }
            lineage.record(found, of: secondary)
        }
    }
}
