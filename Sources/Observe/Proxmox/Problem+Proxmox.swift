package import Inventory
package import Problems
import ProxmoxGuests

extension Problem {
    /// A larger difference between clocks is reported, since hosts compare grace times, serials,
    /// and the times for which guests have had their addresses.
    private static let tolerableSeconds = 30

    /// The problem of a clock that is wrong; `nil` if it is right.
    init?(clockOffsetSeconds: Int?) {
        guard let offset = clockOffsetSeconds, abs(offset) > Self.tolerableSeconds else {
            return nil
        }
        // Rounded to minutes, so that the same difference gives the same problem.
        let minutes = max(1, (abs(offset) + 30) / 60)
        self.init(
            .clockOff, .api,
            """
            the clock of this host is about \(minutes) min \(offset > 0 ? "behind" : "ahead of") \
            that of the Proxmox host
            """
        )
    }

    /// Creates the problem for one failed API request; the others go on.
    init(_ subject: Subject, _ error: ProxmoxError) {
        let about: Phrase = subject == .api ? "" : " about \(subject.phrase)"
        let failure: Phrase = "a request to Proxmox\(about) failed: \(error.summary)"
        let (code, summary): (ProblemCode, Phrase) =
            switch error {
            case .nodeUnreachable: (.proxmoxHostOffline, error.summary)
            case .forbidden: (.tokenLacksPrivilege, failure)
            default: (.apiCallFailed, failure)
            }
        self.init(code, subject, summary, message: "\(error)", remedies: error.remedies)
    }

    /// Creates the problem for a poll of the Proxmox API that failed as a whole.
    ///
    /// - Parameter token: where the token's secret came from, if that is known.
    package init(failure error: ProxmoxError, token: SecretOrigin? = nil) {
        self.init(
            .apiFailing, .agent, error.summary, message: "\(error)",
            remedies: error.remedies(token: token))
    }

    static func proxmoxNoQuorum(offline hosts: [String]) -> Problem {
        Problem(
            .proxmoxNoQuorum, .api, "Proxmox's cluster has no quorum, so no guest is removed",
            absentHosts: hosts)
    }

    static func hostOffline(_ host: HostID) -> Problem {
        let state = "offline: its guests' state is unknown"
        return Problem(
            .proxmoxHostOffline, .host("\(host)"), "host \(host) is \(state)", message: state)
    }

    /// The problem for a guest that Proxmox does not list, but that is not proven deleted. `doubt`
    /// says why it may still exist, such as "but its configuration is there".
    static func guestNotListed(
        _ vmid: VMID, doubt: String, remedies: [Remedy] = [], absentHosts: [String] = []
    ) -> Problem {
        Problem(
            .guestNotListed, .guest(vmid),
            "Proxmox does not list \(guest: vmid), \(doubt): it is kept",
            message: "Proxmox does not list it, \(doubt): it is kept", remedies: remedies,
            absentHosts: absentHosts)
    }

    /// The problem for a guest that exceeds the address limit. The message is the same for all
    /// guests, so that `pipamctl status` shows them in one line.
    static func tooManyAddresses(_ vmid: VMID) -> Problem {
        let fact = "reports more than \(Bounds.guestAddresses) addresses; only the first are used"
        return Problem(
            .guestTooLarge, .guest(vmid), "\(guest: vmid) \(fact)", message: "it \(fact)",
            remedies: [
                "see what its agent reports: `qm agent \(vmid.number) network-get-interfaces`"
            ])
    }
}

extension Problem {
    /// The problem that SDN has more vnets or subnets than are kept.
    package static var tooManySubnets: Problem {
        Problem(
            .networkLimitExceeded, .agent,
            """
            Proxmox's SDN has more than \(Network.limit) vnets or subnets; pipam knows no gateway \
            or DHCP range of the last ones by name
            """,
            remedies: [
                """
                give them where you claim addresses: `pipamctl network set PREFIX --allow-unknown \
                --gateway ADDRESS --dhcp FIRST-LAST`
                """, "or remove unused ones in Proxmox",
            ])
    }

    /// The problem that a host has more further addresses than are kept.
    package static func tooManyHostAddresses(on host: String) -> Problem {
        Problem(
            .networkLimitExceeded, .host(host),
            """
            \(host) has more than \(HostLinks.maximumFurtherAddresses) further addresses; claims \
            may get the highest ones
            """,
            remedies: [
                """
                reserve them, and repeat the ranges that are reserved already: `pipamctl network \
                set NETWORK --reserved FIRST-LAST`
                """,
                "or remove unused ones from the host",
            ])
    }
}
