package import Control
package import Inventory
import Records
import Signing
import TerminalText
import Zones

/// Problems with zones: with their signatures, and with differences between nodes.
package struct ZoneProblems: Sendable {
    /// One problem with a zone.
    package struct Problem: Sendable {
        /// The problem as status and health show it.
        package let report: ReportedProblem
        /// Nothing is wrong, but a person has something to do.
        package var isTask = false
    }

    package private(set) var isSigning = false
    /// Problems with signatures and keys, sorted by zone.
    package private(set) var signing: [Problem] = []
    /// Zones that differ between hosts.
    package private(set) var comparison: [Problem] = []

    /// No problems.
    package init() {}

    /// - `told`: why zones are not signed properly, by zone, as the leader reports it.
    /// - `knows`: whether this node has the secret with this number.
    package init(
        _ signingHealth: SigningHealth, told: [String: String] = [:],
        comparison results: [DomainName: ComparisonResults.ZoneResult] = [:],
        knows: (UInt64) -> Bool = { _ in true }, nowSeconds: UInt64
    ) {
        isSigning = !signingHealth.zones.isEmpty || !told.isEmpty
        for (zone, problem) in told.sorted(by: { $0.key < $1.key }) {
            addSigning(
                zone, "not signed as it should be: \(problem)",
                "see pipamctl zone dnssec status \(zone)")
        }
        for zone in signingHealth.zones {
            add(zone, nowSeconds: nowSeconds)
            addSecrets(of: zone, signingHealth.spreads, knows)
        }
        for (apex, result) in results.sorted(by: { $0.key < $1.key }) { add(result, apex) }
    }

    private mutating func addSigning(
        _ zone: String, _ message: String, _ remedy: String, isTask: Bool = false
    ) {
        signing.append(
            Problem(
                report: ReportedProblem(
                    about: "zone \(zone)", message: message, remedy: remedy), isTask: isTask))
    }

    // MARK: Signing

    private mutating func add(_ zone: SigningHealth.Zone, nowSeconds: UInt64) {
        let name = "\(zone.apex)"
        if let tag = zone.parentTag {
            addSigning(
                name, "a new key waits for the parent zone",
                KeyPlan.parentTask(of: tag, in: zone.apex), isTask: true)
        }
        guard zone.isServed, let expires = zone.expiresSeconds else { return }
        if expires <= nowSeconds {
            addSigning(
                name, "signatures have ended: resolvers that check them get no answer",
                "see pipamctl zone dnssec status \(name), and pipamctl cluster status")
        } else if expires - nowSeconds < UInt64(zone.policy.refreshSeconds) / 2 {
            // The leader would have renewed the signatures long before.
            addSigning(
                name, "signatures end at \(Wording.time(expires)), and nobody renews them",
                "see pipamctl cluster status: without a majority nothing is signed; then pipamctl "
                    + "zone dnssec status \(name)")
        }
    }

    private mutating func addSecrets(
        of zone: SigningHealth.Zone, _ spreads: [UInt64: SecretHolders],
        _ knows: (UInt64) -> Bool
    ) {
        let name = "\(zone.apex)"
        let unsafe = zone.secrets.compactMap { spreads[$0] }.filter { !$0.isSafe }
        if let spread = unsafe.min(by: { $0.holders < $1.holders }) {
            addSigning(
                name,
                "its keys can be opened on \(spread.holders) of \(spread.members) hosts: if those "
                    + "are lost, so are the keys",
                "start the other hosts: pipamctl cluster members shows who is down")
        } else if !zone.secrets.allSatisfy(knows) {
            addSigning(
                name, "this host cannot open its keys, so it could not sign the zone as leader",
                "wait some seconds for another host to hand over the secret; if it stays, restart "
                    + "the agent")
        }
    }

    // MARK: Comparison

    private mutating func add(_ result: ComparisonResults.ZoneResult, _ apex: DomainName) {
        if let serial = result.withheldSerial {
            addComparison(
                apex,
                "not what most voters have at serial \(serial.number): secondaries get nothing of "
                    + "it from this host",
                "restart the agent; if it stays, take this host out with pipamctl cluster remove, "
                    + "empty its data_dir, and let it join again")
        }
        if let serial = result.disputedSerial {
            addComparison(
                apex,
                "hosts have different content at serial \(serial.number), and no majority says "
                    + "what is right",
                "compare pipamctl zone show --zonefile \(apex) on the hosts, and restart the agent "
                    + "of the one that is wrong")
        }
        if !result.strangers.isEmpty {
            let names = result.strangers.joined(separator: ", ")
            addComparison(
                apex, "on \(names) not what most voters have: secondaries get it from the others",
                "see pipamctl status there")
        }
    }

    private mutating func addComparison(
        _ apex: DomainName, _ message: String, _ remedy: String
    ) {
        comparison.append(
            Problem(
                report: ReportedProblem(
                    about: "zone \(apex)", message: message, remedy: remedy)))
    }
}
