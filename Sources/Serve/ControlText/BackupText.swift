package import Control
import TerminalText

extension RestoreAnswer {
    /// Whether a person has to do something.
    package var needsAttention: Bool { !problems.isEmpty }

    package var text: String {
        let parts = [
            Wording.count(zones, "zone"), Wording.count(records, "record set"),
            Wording.count(claims, "claim"), Wording.count(signedZones, "signed zone"),
            Wording.count(settings, "setting"), guests.map { Wording.count($0, "guest") },
            provisionedRecords.map { Wording.count($0, "record set") + " from Foreman" },
            reservations.map { Wording.count($0, "reservation") },
        ].compactMap(\.self)
        let file = settingsFile.map { "\nThe settings in the backup:\n\n" + $0.printableLines }
        let hosts = members.joined(separator: ", ").printable
        return "Backup of \(Wording.time(time)), cluster \(cluster), hosts \(hosts).\n"
            + "\(isDryRun ? "It has" : "Restored:") \(parts.joined(separator: ", ")).\n"
            + (isDryRun ? "" : Self.afterwards) + keptText + section("To do", problems.map(\.line))
            + (file ?? "")
    }

    private var keptText: String {
        guard let kept, let keptCount else { return "" }
        let rest = keptCount > kept.count ? ["and \(keptCount - kept.count) more"] : []
        let verb = isDryRun ? "Would be left" : "Left"
        return section("\(verb) as it was, although the backup differs", kept + rest)
    }

    /// The advice that is printed after a restore.
    private static let afterwards = """
        Guests that Proxmox does not have yet keep their names, addresses and claims for 30 days.
        If the hosts were installed anew, give the new /var/lib/pipam-web/ca.crt to browsers, \
        OpenTofu, Ansible and Prometheus.

        """
}

extension GuestHideAnswer {
    package var text: String {
        if edit?.outcome == .unchanged {
            let status = isHidden ? "hidden already" : "not hidden"
            return "Guest \(vmid) is \(status). Nothing was changed.\n"
                + section("Warnings", edit?.warnings ?? [])
        }
        // Names end with a dot, so the sentence needs none.
        let list = names.isEmpty ? "it has no names." : names.joined(separator: ", ")
        return text(after: "Guest \(vmid) is \(isHidden ? "hidden" : "published again"): \(list)\n")
            + section("Warnings", edit?.warnings ?? [])
    }
}
