import Inventory
import Problems
import TerminalText

/// The problems of networks and devices. `scannable` is the network, if a host can scan it.
extension Problem {
    /// The notice that Proxmox has network changes that are not yet applied on these hosts.
    ///
    /// - Parameter hosts: not empty.
    static func networkNotApplied(on hosts: [String]) -> Problem {
        Problem(
            .networkNotApplied, .host(hosts[0]),
            "network changes made in Proxmox are not applied on \(hosts.joined(separator: ", "))",
            items: hosts, namesAllItems: true)
    }

    /// The notice that a guest's NIC is attached differently from its configuration in Proxmox.
    ///
    /// - Parameter guests: all that have such a NIC; the first is that of `nic`.
    static func networkDrift(of nic: String, _ drift: String, others: Int, guests: [GuestID])
        -> Problem
    {
        let rest = others > 0 ? ", and \(others) more" : ""
        return Problem(
            .networkDrift, .guest(guests[0].vmid), "\(nic): \(drift)\(rest)",
            remedies: ["stop and start it in Proxmox"] + ProblemCode.networkDrift.remedies,
            items: guests.map(\.description))
    }

    /// The notice that guests have their A records in one domain and their AAAA records in another.
    static func networkSplit(
        count: Int, labels: String, networks: String, domains: (ipv4: DomainName, ipv6: DomainName),
        remedies: [Remedy]
    ) -> Problem {
        let verb = count == 1 ? "has" : "have"
        return Problem(
            .networkSplit, .agent,
            """
            \(Wording.count(count, "guest")) in \(networks) \(verb) A records in \
            \(domains.ipv4.undotted), but AAAA records in \(domains.ipv6.undotted): \(labels)
            """,
            remedies: remedies)
    }

    static func addressUsedByDevice(
        _ subject: Subject, address: String, holder: String, device: String, scannable: CIDR?
    ) -> Problem {
        Problem(
            .addressUsedByDevice, subject,
            "\(address) is used twice: by \(holder), and by a device with \(device)",
            remedies: [
                Remedy(
                    "give one of the two another address", wait("ten minutes", orScan: scannable))
            ])
    }

    /// The notice that not all devices of a network are recorded, due to an ARP flood or proxy ARP.
    ///
    /// - Parameter proxies: the MAC addresses that answer for too many addresses.
    static func tooManyDevices(
        in network: String, isFlooded: Bool, proxies: [String], scannable: CIDR?
    ) -> Problem {
        let proxies = proxies.prefix(3).joined(separator: ", ")
        let causes = [
            isFlooded ? "too many new addresses appear, as in an ARP flood" : nil,
            proxies.isEmpty ? nil : "\(proxies) answers for too many addresses, as with proxy ARP",
        ].compactMap(\.self).joined(separator: ", and ")
        let remedy =
            proxies.isEmpty
            ? Remedy("stop the sender", wait("ten minutes", orScan: scannable))
            : Remedy("turn off proxy ARP at that device", wait("a day", orScan: scannable))
        return Problem(
            .tooManyDevices, .agent, "not every device in \(network) is recorded: \(causes)",
            remedies: [remedy])
    }

    private static func wait(_ time: String, orScan network: CIDR?) -> Phrase {
        guard let network else { return "then wait \(time)" }
        return "then wait \(time), or run `pipamctl network scan \(network)`"
    }
}

extension Remedy {
    /// Advises giving a dual-stack network's prefix the domain of its other prefix. `edit` is the
    /// `pipamctl network set` command for the prefix to change.
    static func moveNames(to domain: DomainName, by edit: ShellCommand) -> Remedy {
        "to have both in \(domain.undotted), run `\(edit) --domain \(domain.undotted)`"
    }
}
