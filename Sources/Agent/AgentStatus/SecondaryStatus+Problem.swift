package import ConfigurationFiles
import Inventory
package import Nameserver
package import Problems
import TerminalText

extension SecondaryStatus {
    /// Why the secondary does not get changes; `nil` if it does.
    package var problem: Problem? { problem(under: nil) }

    /// The same with the settings of transfers, which know where each key's secret is.
    package func problem(under transfer: Configuration.Transfer?) -> Problem? {
        if isOutOfReach {
            let family = endpoint.address.octets.count == 4 ? "IPv4" : "IPv6"
            return problem(
                "gets no NOTIFY: this host has no \(family) address to send it from",
                remedy: "add one to nameserver.listen")
        }
        if let refused = refusedTransfers(under: transfer) { return refused }
        if isSilent {
            return problem(
                "does not answer NOTIFY for \(Wording.count(unheard.count, "zone"))",
                remedy: "check that it runs, has this host as its primary, and has the same key")
        }
        guard let (zone, refusal) = lastingRefusal else { return lateness ?? lagging }
        let rest = Self.others(refusals.count(where: \.value.isLasting))
        return problem("answers \(refusal) to NOTIFY for \(zone)\(rest)", remedy: refusal.remedy)
    }

    /// The problem if the secondary lacks our serial, and this host keeps refusing its requests.
    private func refusedTransfers(under transfer: Configuration.Transfer?) -> Problem? {
        let refused = lags.compactMapValues(\.refusal)
        guard let (zone, refusal) = refused.min(by: { $0.key < $1.key }) else { return nil }
        let (reason, remedy) = refusal.advice(
            for: self, secretPlace: transfer?.secretPlace(of: refusal.key))
        let source = refusal.client.flatMap { $0 == endpoint.address ? nil : $0 }
        let requests = source.map { "transfers from \($0)" } ?? "its transfers"
        return problem(
            "lacks the current serial of \(zone)\(Self.others(refused.count)), and this host "
                + "refuses \(requests): \(reason)",
            remedy: remedy)
    }

    /// The notice that the secondary has lacked our serial for minutes, for a reason of its own or
    /// of another host.
    private var lagging: Problem? {
        guard let (zone, lag) = lags.min(by: { $0.key < $1.key }) else { return nil }
        let held = lag.served.map { "stays at the old serial \($0) of" } ?? "has no copy of"
        return .secondaryLagging(
            "\(endpoint)", "\(held) \(zone)\(Self.others(lags.count))", hasTimedOut: lag.hasTimedOut
        )
    }

    /// What follows the first of so many zones.
    private static func others(_ zones: Int) -> String {
        zones > 1 ? " and \(Wording.count(zones - 1, "other zone"))" : ""
    }

    /// The problem if the secondary has a higher serial than ours, which another primary gave it.
    private var lateness: Problem? {
        guard let (zone, serial) = ahead.min(by: { $0.key < $1.key }) else { return nil }
        let rest = Self.others(ahead.count)
        return problem(
            "has \(zone) at the later serial \(serial)\(rest), and copies no change",
            remedy: "let it copy the whole zone again (rndc retransfer, knotc zone-retransfer, "
                + "nsd-control force_transfer), or import the zone file of its former primary here")
    }

    private func problem(_ message: String, remedy: String) -> Problem {
        .secondaryBehind("\(endpoint)", message, remedy: remedy)
    }
}

extension Problem {
    /// A secondary name server does not get zone changes.
    ///
    /// - Parameter fault: what the secondary does, such as "does not answer NOTIFY".
    static func secondaryBehind(_ endpoint: String, _ fault: String, remedy: String) -> Problem {
        Problem(
            .secondaryBehind, .secondary(endpoint), "secondary \(endpoint) \(fault)",
            message: fault, remedies: ["\(prose: remedy)"])
    }

    /// A secondary name server keeps serving an old zone, or none.
    ///
    /// - Parameter hasTimedOut: this host broke off a transfer that took too long.
    static func secondaryLagging(_ endpoint: String, _ fault: String, hasTimedOut: Bool) -> Problem
    {
        let remedies: [Remedy] =
            hasTimedOut
            ? ["raise nameserver.transfer.timeout, which ended its transfer"]
            : [
                "look in its log why it does not transfer the zone",
                "check that it has the hosts as its primaries, and reaches them over TCP",
            ]
        return Problem(
            .secondaryLagging, .secondary(endpoint), "secondary \(endpoint) \(fault)",
            message: fault, remedies: remedies)
    }
}
