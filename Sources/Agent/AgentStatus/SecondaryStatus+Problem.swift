import Inventory
package import Nameserver
package import Problems
import TerminalText

extension SecondaryStatus {
    /// Why the secondary does not get changes; `nil` if it does.
    package var problem: Problem? {
        if isOutOfReach {
            let family = endpoint.address.octets.count == 4 ? "IPv4" : "IPv6"
            return problem(
                "gets no NOTIFY: this host has no \(family) address to send it from",
                remedy: "add one to nameserver.listen")
        }
        if isSilent {
            return problem(
                "does not answer NOTIFY for \(Wording.count(unheard.count, "zone"))",
                remedy: "check that it runs, has this host as its primary, and has the same key")
        }
        guard let (zone, refusal) = lastingRefusal else { return lateness }
        let others = refusals.count(where: \.value.isLasting) - 1
        let rest = others > 0 ? " and \(Wording.count(others, "other zone"))" : ""
        return problem("answers \(refusal) to NOTIFY for \(zone)\(rest)", remedy: refusal.remedy)
    }

    /// The problem if the secondary has a higher serial than ours, which another primary gave it.
    private var lateness: Problem? {
        guard let (zone, serial) = ahead.min(by: { $0.key < $1.key }) else { return nil }
        let rest = ahead.count > 1 ? " and \(Wording.count(ahead.count - 1, "other zone"))" : ""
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
    /// - `fault`: what the secondary does, such as "does not answer NOTIFY".
    static func secondaryBehind(_ endpoint: String, _ fault: String, remedy: String) -> Problem {
        Problem(
            .secondaryBehind, .secondary(endpoint), "secondary \(endpoint) \(fault)",
            message: fault, remedies: ["\(prose: remedy)"])
    }
}
