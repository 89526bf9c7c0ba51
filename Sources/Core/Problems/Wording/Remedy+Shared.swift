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
    package static func joinAgain(dataDirectory: String) -> Remedy {
        let commands: [ShellCommand] = [
            "systemctl stop pipam", "find \(dataDirectory) -mindepth 1 -delete",
            "systemctl start pipam",
        ]
        return "to let it join again, run \(chain: commands)"
    }

    /// How to find and correct the host whose copy of a zone is wrong.
    package static func compareCopies(of zone: String) -> Remedy {
        Remedy(
            "compare `pipamctl zone show --zonefile \(zone)` on the hosts",
            "on the one that is wrong, run `systemctl restart pipam`")
    }

    /// How to remove pipam's records from a zone that the settings no longer list.
    package static func cleanFormerZone(at provider: String) -> Remedy {
        Remedy(
            "or run `pipam clean --provider \(provider)`",
            """
            then take the provider out of the settings, and run `pipam clean --provider \
            \(provider) --forget`
            """,
            "then put it back, and run `pipamctl publish resume` and `pipamctl plan apply`")
    }

    /// How to give a VM a guest agent.
    package static func installGuestAgent(in vmid: String) -> Remedy {
        "install the QEMU guest agent in it, run `qm set \(vmid) --agent 1`, and stop and start it"
    }
}
