package import Control
import TerminalText

extension RestoreAnswer {
    /// Whether a person has to do something.
    package var needsAttention: Bool { !problems.isEmpty }

    package var text: String {
        let file = settingsFile.map { "\nThe settings in the backup:\n\n" + $0.printableLines }
        return summary + section("To do", problems.map(\.line)) + (file ?? "")
    }

    /// What is restored and what is not, without what is left to do.
    package var summary: String {
        let hosts = members.joined(separator: ", ").printable
        let content = holds.map { "\(isDryRun ? "It holds:" : "Restored:") \($0.printable).\n" }
        return "Backup of \(Wording.time(time)), cluster \(cluster), hosts \(hosts).\n"
            + (content ?? "") + (isDryRun ? "" : Self.afterwards) + keptText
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

extension RestoreAnswer.NeededSecret {
    /// The secret's key in full, such as `ipam.netbox.token`.
    package var name: String { (table + [key]).joined(separator: ".") }
}

extension BackupStatus {
    /// A line with the newest backup's age; empty if there is neither a backup nor a timer.
    func line(now: UInt64) -> String {
        guard newestAt != nil || isDaily != nil else { return "" }
        let age = newestAt.map { Wording.past($0, now: now) } ?? "none yet"
        return "Newest backup: \(age)\(isDaily == false ? "; daily backups are off" : "")\n"
    }
}

extension GuestHideAnswer {
    package var text: String {
        if edit?.outcome == .unchanged {
            let status = isHidden ? "hidden already" : "not hidden"
            return "Guest \(id) is \(status). Nothing was changed.\n"
                + section("Warnings", edit?.warnings ?? [])
        }
        // Names end with a dot, so the sentence needs none.
        let list = names.isEmpty ? "it has no names." : names.joined(separator: ", ")
        return text(after: "Guest \(id) is \(isHidden ? "hidden" : "published again"): \(list)\n")
            + section("Warnings", edit?.warnings ?? [])
    }
}
