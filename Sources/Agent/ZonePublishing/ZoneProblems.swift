package import Inventory
package import Problems
import Records
import Zones

extension SigningHealth {
    /// Problems with signatures and keys, by zone.
    ///
    /// - Parameter knows: whether this node has the secret with this number.
    package func problems(
        knows: (UInt64) -> Bool = { _ in true }, nowSeconds: UInt64
    ) -> [Problem] {
        zones.flatMap { zone in
            [zone.parentTask, zone.ending(nowSeconds: nowSeconds), keyProblem(of: zone, knows)]
        }.compactMap(\.self) + brokenDelegations.map(\.problem)
            + foreignCopies.map(\.problem)
    }

    /// The zones that are served without their latest changes, each as the problem that it becomes
    /// if this node applies no signatures for minutes.
    ///
    /// - Parameter others: the present problems, which may name the cause.
    package func outdatedZones(beside others: [Problem]) -> [Problem] {
        let unsigned = Set(others.filter { $0.code == .zoneNotSigned }.map(\.subject))
        let remedies = others.first { $0.code == .statesDiffer }?.remedies
        return zones.filter { $0.isServed && $0.waiting > 0 }
            .map { Problem.zoneOutdated($0.apex, round: $0.round, remedies: remedies) }
            .filter { !unsigned.contains($0.subject) }
    }

    private func keyProblem(of zone: Zone, _ knows: (UInt64) -> Bool) -> Problem? {
        let unsafe = zone.secrets.compactMap { spreads[$0] }.filter { !$0.isSafe }
        if let spread = unsafe.min(by: { $0.holders < $1.holders }) {
            return .keysOnTooFewHosts(zone.apex, holders: spread.holders, members: spread.members)
        }
        guard !zone.secrets.allSatisfy(knows) else { return nil }
        return .keysNotReadable(zone.apex)
    }
}

extension SigningHealth.Zone {
    /// The problem to report while a new key waits for its DS record in the parent zone.
    fileprivate var parentTask: Problem? {
        parentTag.map { .keyWaitsForParent(apex, tag: $0) }
    }

    /// The problem to report if the zone's signatures have expired or are long overdue for renewal.
    fileprivate func ending(nowSeconds: UInt64) -> Problem? {
        // The leader would have renewed the signatures long before.
        guard isServed, let expires = expiresSeconds,
            expires < nowSeconds + UInt64(policy.refreshSeconds) / 2
        else { return nil }
        return .signaturesEnding(apex, atSeconds: expires, nowSeconds: nowSeconds)
    }
}

extension Phrase {
    /// Explains how to make a key known to the parent zone.
    package static func parentTask(of tag: UInt16, in apex: DomainName) -> Phrase {
        """
        give the DS record of key \(tag) to the parent zone, then run `pipamctl zone dnssec \
        ds-seen \(apex) \(tag)`
        """
    }
}

extension ComparisonResults.ZoneResult {
    /// The problems to report if the zone's content differs between hosts.
    package func problems(of apex: DomainName) -> [Problem] {
        [
            withheldSerial.map { .zoneWithheld(apex, serial: $0.number) },
            disputedSerial.map { .zoneDisputed(apex, serial: $0.number) },
            divergentNodes.isEmpty ? nil : Problem.zoneDiffers(apex, on: divergentNodes),
        ].compactMap(\.self)
    }
}

extension Problem {
    static func keysOnTooFewHosts(_ apex: DomainName, holders: Int, members: Int) -> Problem {
        let risk =
            """
            can be decrypted on only \(holders) of \(members) hosts: if those are lost, so are the \
            keys
            """
        return Problem(
            .keysOnTooFewHosts, .zone("\(apex)"), "the DNSSEC keys of \(domain: apex) \(risk)",
            message: "the zone's DNSSEC keys \(risk)")
    }

    static func keysNotReadable(_ apex: DomainName) -> Problem {
        Problem(
            .keysNotReadable, in: apex,
            """
            this host cannot decrypt the zone's DNSSEC keys, so it could not sign the zone as leader
            """
        )
    }

    static func keyWaitsForParent(_ apex: DomainName, tag: UInt16) -> Problem {
        Problem(
            .keyWaitsForParent, in: apex, "a new key waits for its DS record in the parent zone",
            remedies: [Remedy(.parentTask(of: tag, in: apex))])
    }

    /// - Parameter records: the data of the DS records, as zone files have them.
    /// - Parameter isOfFormerKey: one fits a key that is being replaced.
    static func dsMismatch(
        _ apex: DomainName, in parent: DomainName, records: [String], isOfFormerKey: Bool,
        isSigned: Bool
    ) -> Problem {
        let fault =
            isOfFormerKey
            ? "is of a key that is being replaced, so validating resolvers will reject the zone"
            : "fits no key of the zone, so validating resolvers reject all its names"
        let others = records.count > 1 ? ", like the others there," : ""
        let removal: Phrase = "run `pipamctl record remove \(apex) DS`"
        let addition: Phrase =
            "then add the DS record that `pipamctl zone dnssec status \(apex)` shows"
        return Problem(
            .dsMismatch, in: apex,
            "its record DS \(records.first ?? "") in \(parent)\(others) \(fault)",
            remedies: [isSigned ? Remedy(removal, addition) : Remedy(removal)])
    }

    static func signaturesEnding(_ apex: DomainName, atSeconds end: UInt64, nowSeconds: UInt64)
        -> Problem
    {
        let remedy = Remedy(
            """
            signing needs a majority of pipam's hosts: if `pipamctl cluster status` names no \
            leader, start the hosts that are down
            """,
            "otherwise look for the cause in `pipamctl zone dnssec status \(apex)`")
        return Problem(
            .signaturesEnding, in: apex,
            end <= nowSeconds
                ? "signatures have expired: validating resolvers get no answer"
                : "signatures expire on \(UTCText.minute(end)), and no host renews them",
            remedies: [remedy])
    }

    /// - Parameter round: how many signed batches this host has applied.
    /// - Parameter remedies: those of the cause, if it is known.
    static func zoneOutdated(_ apex: DomainName, round: UInt64, remedies: [Remedy]?) -> Problem {
        let search = Remedy(
            "run `pipamctl cluster status`, which compares the hosts' data",
            "if it finds no difference, run `systemctl restart pipam` on the leader")
        var problem = Problem(
            .zonesNotServed, .zone("\(apex)"),
            "this host serves the signed zone \(domain: apex) without its latest changes",
            remedies: remedies ?? [search])
        problem.variant = "\(round)"
        return problem
    }

    static func zoneWithheld(_ apex: DomainName, serial: UInt32) -> Problem {
        let fault =
            """
            differs from what most voters have at serial \(serial), so this host does not give it \
            to secondaries
            """
        return Problem(
            .zoneWithheld, .zone("\(apex)"), "zone \(domain: apex) \(fault)", message: fault)
    }

    static func zoneDisputed(_ apex: DomainName, serial: UInt32) -> Problem {
        Problem(
            .zoneDisputed, in: apex,
            "hosts have different content at serial \(serial), and no majority says what is right",
            remedies: [.compareCopies(of: "\(apex)"), .leaveIfItStays])
    }

    static func zoneDiffers(_ apex: DomainName, on hosts: [String]) -> Problem {
        let hosts = hosts.joined(separator: ", ")
        let fault =
            "differs on \(hosts) from what most voters have, so secondaries get it from the others"
        return Problem(
            .zoneDiffersElsewhere, .zone("\(apex)"), "zone \(domain: apex) \(fault)",
            message: fault, remedies: ["run `pipamctl status` on \(hosts)"])
    }

    /// A problem whose summary is the zone's name and the message.
    init(
        _ code: ProblemCode, in apex: DomainName, _ message: String, remedies: [Remedy] = []
    ) {
        self.init(
            code, .zone("\(apex)"), "zone \(domain: apex): \(message)", message: message,
            remedies: remedies)
    }
}
