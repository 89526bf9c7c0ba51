/// Remedies that the manual shows with a placeholder, and problems with the real value.
extension Remedy {
    /// How to review and force the changes that the mass-change limit holds back.
    package static let reviewBrake = Remedy(
        "see `pipamctl plan show`", "if it is right, run `pipamctl plan apply --force`",
        action: .reviewPlan)

    /// How to make a host leave and rejoin the cluster if its problem persists.
    package static let leaveIfItStays: Remedy =
        """
        if it stays, run `pipamctl cluster leave` there, and `pipamctl status` says how to join \
        again
        """

    /// How a removed host gives up its state.
    package static let joinAgain: Remedy = "to let it join again, run `pipam reset`"

    /// How a member that was split off its Proxmox cluster gets a pipam cluster of its own.
    package static func part(_ host: String) -> Remedy {
        let commands: [ShellCommand] = ["pipamctl cluster leave", "pipam reset --alone"]
        return "to part them, run \(chain: commands) on \(host)"
    }

    /// How a member gives up its state, and gets that of the others.
    package static func copyState(on host: Phrase) -> Remedy {
        let commands: [ShellCommand] = ["pipamctl cluster leave", "pipam reset"]
        return "to copy the others' data, run \(chain: commands) on \(host)"
    }

    /// What to do about the bug that made the members' states differ.
    package static let reportDifference: Remedy =
        "report this bug, with the output of `pipamctl cluster status` and the logs of all hosts"

    /// How a host goes on that waits to join members which no longer exist.
    package static let foundAnew: Remedy = """
        if all members are lost for good, run `pipam reset --alone --yes-i-lost-the-others`, and \
        restore a backup as /usr/share/doc/pipam/operating/backups.md says
        """

    /// How to find and correct the host whose copy of a zone is wrong.
    package static func compareCopies(of zone: String) -> Remedy {
        Remedy(
            "compare `pipamctl zone show --zonefile \(zone)` on the hosts",
            "on the one that is wrong, run `systemctl restart pipam`")
    }

    /// How to remove pipam's records that are left in a zone of a provider.
    package static func cleanFormerZone(_ zone: String, at provider: String) -> Remedy {
        let options = ["--provider", provider, "--zone", zone]
        return """
            to delete them, see `pipamctl plan show \(words: options)`, then run `pipamctl plan \
            apply \(words: options)`
            """
    }

    /// How to have records that are left at a provider follow their guests again.
    package static let listFormerZone: Remedy =
        "to keep them up to date, add the domain or the zone to the settings again"

    /// How to add a domain to a provider's list of zones.
    package static func listDomain(_ domain: String, at provider: String) -> Remedy {
        provider.hasPrefix("webhook.")
            ? "if that server may have them, add \(domain) to dns.\(provider).zones"
            : """
            if that server may have them, run `pipamctl provider add \(provider) --add-zone \
            \(domain)`
            """
    }

    /// How to give a VM a guest agent.
    package static func installGuestAgent(in vmid: String) -> Remedy {
        "install the QEMU guest agent in it, run `qm set \(vmid) --agent 1`, and stop and start it"
    }
}
