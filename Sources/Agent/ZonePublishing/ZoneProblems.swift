package import Inventory
package import Problems
import Records
import Signing
import Zones

extension SigningHealth {
    /// Problems with signatures and keys, by zone.
    ///
    /// - `knows`: whether this node has the secret with this number.
    package func problems(
        knows: (UInt64) -> Bool = { _ in true }, nowSeconds: UInt64
    ) -> [Problem] {
        zones.flatMap { zone in
            [zone.parentTask, zone.ending(nowSeconds: nowSeconds), keyProblem(of: zone, knows)]
        }.compactMap(\.self)
    }

    private func keyProblem(of zone: Zone, _ knows: (UInt64) -> Bool) -> Problem? {
        let unsafe = zone.secrets.compactMap { spreads[$0] }.filter { !$0.isSafe }
        if let spread = unsafe.min(by: { $0.holders < $1.holders }) {
            return Problem(
                .keysOnTooFewHosts, .zone("\(zone.apex)"),
                "the zone's DNSSEC keys can be decrypted on only \(spread.holders) of "
                    + "\(spread.members) hosts: if those are lost, so are the keys")
        }
        guard !zone.secrets.allSatisfy(knows) else { return nil }
        return Problem(
            .keysNotReadable, .zone("\(zone.apex)"),
            "this host cannot decrypt the zone's DNSSEC keys, so it could not sign the "
                + "zone as leader")
    }
}

extension SigningHealth.Zone {
    fileprivate var parentTask: Problem? {
        parentTag.map { tag in
            Problem(
                .keyWaitsForParent, .zone("\(apex)"),
                "a new key waits for its DS record in the parent zone",
                remedy: KeyPlan.parentTask(of: tag, in: apex))
        }
    }

    fileprivate func ending(nowSeconds: UInt64) -> Problem? {
        // The leader would have renewed the signatures long before.
        guard isServed, let expires = expiresSeconds,
            expires < nowSeconds + UInt64(policy.refreshSeconds) / 2
        else { return nil }
        return Problem(
            .signaturesEnding, .zone("\(apex)"),
            expires <= nowSeconds
                ? "signatures have expired: validating resolvers get no answer"
                : "signatures expire on \(UTCText.minute(expires)), and no host renews them",
            remedy: "signing needs a majority of pipam's hosts: if pipamctl cluster status "
                + "names no leader, start the hosts that are down; otherwise look for the "
                + "cause in pipamctl zone dnssec status \(apex)")
    }
}

extension ComparisonResults.ZoneResult {
    /// The problems to report if the zone's content differs between hosts.
    package func problems(of apex: DomainName) -> [Problem] {
        let zone = Problem.Subject.zone("\(apex)")
        let withheld = withheldSerial.map { serial in
            Problem(
                .zoneWithheld, zone,
                "differs from what most voters have at serial \(serial.number), so this host does "
                    + "not give it to secondaries")
        }
        let disputed = disputedSerial.map { serial in
            Problem(
                .zoneDisputed, zone,
                "hosts have different content at serial \(serial.number), and no majority says "
                    + "what is right",
                remedy: ProblemCode.zoneDisputed.remedy.replacing("ZONE", with: "\(apex)"))
        }
        let hosts = divergentNodes.joined(separator: ", ")
        let elsewhere = Problem(
            .zoneDiffersElsewhere, zone,
            "differs on \(hosts) from what most voters have, so secondaries get it from the others",
            remedy: "run pipamctl status on \(hosts)")
        return [withheld, disputed, divergentNodes.isEmpty ? nil : elsewhere].compactMap(\.self)
    }
}
