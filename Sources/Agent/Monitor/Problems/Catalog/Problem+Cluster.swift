import Inventory
import NodeEnrolment
package import Problems
import TerminalText

private let clusterManual = "/usr/share/doc/pipam/operating/cluster.md"

// MARK: - This host

extension Problem {
    static var agentStopped: Problem {
        let state = "not running: this host does not answer DNS and is out of its cluster"
        return Problem(.agentStopped, .agent, "the agent is \(state)", message: state)
    }

    static let apiNotReadYet = Problem(.apiNotReadYet, .agent, "the guests were not read yet")

    static func clockOff(bySeconds offset: Int64) -> Problem {
        let seconds = offset.magnitude
        let amount =
            switch seconds {
            case ..<120: "\(seconds) s"
            case ..<172_800: "about \((seconds + 30) / 60) min"
            default: "about \(seconds / 86_400) days"
            }
        let side = offset > 0 ? "ahead of" : "behind"
        return Problem(.clockOff, .agent, "this host's clock is \(amount) \(side) the cluster's")
    }

    static func zonesNotServed(reason: String) -> Problem {
        Problem(
            .zonesNotServed, .agent, "the name server serves outdated zones",
            details: "\(verbatim: reason)")
    }

    static func logNotWritable(in directory: String, error: String) -> Problem {
        Problem(
            .logNotWritable, .file(directory), "changes are not possible, DNS still answers",
            details: "\(unstructured: error)")
    }

    static func sharedSettingsUnusable(path: String, error: String) -> Problem {
        Problem(
            .sharedSettingsUnusable, .file(path), "the shared settings cannot be used",
            details: "\(unstructured: error)", message: error)
    }

    /// - Parameter keys: the keys and sections that have changed.
    package static func restartNeeded(for keys: String) -> Problem {
        Problem(
            .restartNeeded, .agent, "the changes of \(keys) in the configuration wait for a restart"
        )
    }

    /// The state from before this host joined a Proxmox cluster has no backup and no list.
    package static func formerStateNotSaved(in folder: String, reason: String) -> Problem {
        .workFailing(
            "backup", "this host cannot make a backup of its former cluster", reason: reason,
            remedies: [
                "free space on the disk, and run `systemctl restart pipam`",
                "if it stays, keep \(folder) in another place",
            ])
    }

    /// The page was open to all, and now follows pveproxy's settings.
    ///
    /// - Parameter path: this host's own configuration file.
    static func pageNarrowed(path: String, listenIP: String?, followsList: Bool) -> Problem {
        let effects = [
            listenIP.map { "listens only at Proxmox's LISTEN_IP \($0), unless web.listen is set" },
            followsList
                ? "follows Proxmox's access list, unless web.proxmox_access_list is false" : nil,
        ].compactMap(\.self)
        let choices = [
            listenIP.map { _ in "web.listen to that address, or to \"[::]:8053\" for all" },
            followsList ? "web.proxmox_access_list to true, or to false for all clients" : nil,
        ].compactMap(\.self)
        return Problem(
            .pageNarrowed, .file(path),
            "the page \(effects.joined(separator: ", and "))",
            remedies: [
                Remedy(
                    "in \(path), set \(choices.joined(separator: ", and "))",
                    "then run `systemctl restart pipam`")
            ])
    }

    /// A server listens at an address that the host no longer has.
    ///
    /// - Parameter section: the server's section of the configuration.
    static func addressLost(
        _ code: ProblemCode, at endpoint: String, clients: String, section: String
    ) -> Problem {
        Problem(
            code, .agent,
            """
            \(prose: clients) cannot reach this host at \(endpoint): it no longer has that address
            """,
            remedies: [
                """
                write the new address into /etc/hosts, or into \(section).listen if that is set, \
                and run `systemctl restart pipam`
                """
            ])
    }
}

// MARK: - This host as a member

extension Problem {
    static func noCluster(_ issuer: CertificateIssuer) -> Problem {
        Problem(
            .noCluster, .agent, "this host belongs to no cluster yet",
            remedies: [issuer.joiningRemedy])
    }

    /// - Parameter isUnanswered: the members may be lost, and reinstalled hosts answer at their
    ///   addresses.
    static func joinRefused(reason: String, _ issuer: CertificateIssuer, isUnanswered: Bool = false)
        -> Problem
    {
        Problem(
            .joinRefused, .agent, "the members do not let this host in: \(reason)",
            remedies: issuer.refusalRemedies + (isUnanswered ? [.foundAnew] : []))
    }

    static let membersTooOld = Problem(
        .joinRefused, .agent, "this host cannot join members of a version before 0.8.0",
        remedies: ["upgrade the package on all other hosts"])

    static func hostRefused(reason: String) -> Problem {
        Problem(
            .hostRemoved, .agent, "the cluster does not let this host in",
            details: "\(verbatim: reason)", remedies: ["see Add a host in \(clusterManual)"])
    }

    /// - Parameter isAtSite: its site is not home, and may have been removed as a whole.
    static func hostRemoved(reportedBy member: String?, isAtSite: Bool = false) -> Problem {
        let source = member.map { ", as \($0) says" } ?? ""
        return Problem(
            .hostRemoved, .agent,
            """
            this host was removed from the cluster\(source): it changes nothing, and answers DNS \
            with old records
            """,
            remedies: (isAtSite ? ["if its whole site was removed, run `pipamctl site leave`"] : [])
                + [.joinAgain])
    }

    /// This host has no state, and no member that could let it in has a leader.
    static let notAdmitted = Problem(
        .noQuorum, .agent, "no quorum: this host waits for the members to let it in",
        remedies: ["start the other hosts, and follow `pipamctl status` there", .foundAnew])

    static func awaitsReplacement(_ name: String) -> Problem {
        Problem(
            .noQuorum, .agent, "no quorum: this host is not let in while a member has its name",
            remedies: ["to take its place, run `pipamctl cluster replace \(name)` on another host"])
    }

    static func memberCertificate(expiry: Int64, hasEnded: Bool, _ issuer: CertificateIssuer)
        -> Problem
    {
        let end = UTCText.minute(expiry)
        return Problem(
            hasEnded ? .memberCertificateEnded : .memberCertificateEnding, .agent,
            hasEnded
                ? "this host's member certificate expired on \(end), so the other members refuse it"
                : "this host's member certificate expires on \(end), and was not renewed",
            remedies: [issuer.remedy(hasEnded: hasEnded)])
    }

    /// The notice that the CA has to be replaced.
    ///
    /// - Parameter hasSuccessor: a new CA is trusted already, but has not issued this host's
    ///   certificate.
    /// - Parameter canRotate: the members would learn of a new CA, since they share a directory.
    static func caEnding(expiry: Int64, hasSuccessor: Bool, canRotate: Bool) -> Problem {
        let remedy: Remedy =
            if hasSuccessor {
                """
                wait: a new CA takes over once `pipam enroll` has run on every host, and any \
                witness has renewed its certificate
                """
            } else if canRotate {
                "run `pipam enroll --rotate-ca` as root on one host"
            } else {
                """
                found the cluster anew from a backup; see A member certificate ends in \
                /usr/share/doc/pipam/operating/troubleshooting.md
                """
            }
        return Problem(
            .caEnding, .agent, "the cluster's CA expires on \(UTCText.minute(expiry))",
            remedies: [remedy])
    }

    /// The error that no majority of voters answers. It suggests `cluster recover` only if Proxmox
    /// sees no other voter online, since recovering while they run would split the cluster.
    ///
    /// - Parameter voters: those beside this host.
    /// - Parameter networkRemedy: for the voters that Proxmox sees online; `nil` if it sees none.
    static func noQuorum(voters: [String], online: Set<String>, networkRemedy: Remedy?) -> Problem {
        let offline = voters.filter { !online.contains($0) }.joined(separator: ", ")
        var remedies: [Remedy] = []
        if let networkRemedy {
            remedies = [networkRemedy]
            if !offline.isEmpty { remedies.append("start \(offline)") }
            remedies.append("if a host has lost its data_dir, see A lost host in \(clusterManual)")
        } else if !voters.isEmpty {
            remedies = [
                "start the other voters: \(offline)",
                "`pipamctl cluster members --stale` lists all",
                "if they are lost for good, see `pipamctl cluster recover --help`",
            ]
        }
        return Problem(
            .noQuorum, .agent, "no quorum: changes are not possible, DNS still answers",
            remedies: remedies, absentHosts: voters)
    }
}

// MARK: - The other members

extension Problem {
    /// - Parameter isDecided: most members agree, and `hosts` are the others. Otherwise they are
    ///   all that were compared.
    package static func statesDiffer(on hosts: [String], isDecided: Bool) -> Problem {
        let names = hosts.joined(separator: ", ")
        guard isDecided else {
            let host: Phrase = "the host that gives outdated or wrong answers"
            return Problem(
                .statesDiffer, .agent, "the copies of the cluster's data on \(names) differ",
                remedies: [.copyState(on: host), .reportDifference])
        }
        return Problem(
            .statesDiffer, .agent,
            "the copy of the cluster's data on \(names) differs from that of most members",
            remedies: [.copyState(on: "\(names)"), .reportDifference])
    }

    static let twoHosts = Problem(
        .twoHosts, .agent,
        """
        two hosts: if one crashes, the other answers DNS, but new guests get no names until both \
        run again
        """
    )

    /// - Parameter sites: those with members of the oldest version; none while there is one site.
    static func versionsDiffer(level: Int, waitingFor sites: [String] = []) -> Problem {
        let end =
            sites.isEmpty
            ? "" : " until all hosts of \(sites.joined(separator: " and ")) are upgraded"
        return Problem(
            .versionsDiffer, .agent,
            """
            the cluster has members of several versions, so newer features wait: the level stays \
            at \(level)\(end)
            """
        )
    }

    /// The problem of a host that pauses changes.
    ///
    /// - Parameter older: the other members that had an earlier version when they last reported.
    /// - Parameter hasLeader: whether the upgraded members are a majority.
    static func upgradeUnfinished(waitingFor older: [String], hasLeader: Bool) -> Problem {
        let name = older.count == 1 ? older[0] : "NAME"
        let gone: Remedy =
            hasLeader
            ? "if a host is gone for good, run `pipamctl cluster remove \(name)`"
            : "if all others are gone for good, see `pipamctl cluster recover --help`"
        return Problem(
            .upgradeUnfinished, .agent,
            "this host answers DNS queries, but changes are paused until every host is upgraded",
            remedies: ["upgrade the package on \(older.sample())", gone])
    }

    /// The problem of a member that does not answer the leader.
    ///
    /// - Parameter isDeleted: Proxmox's cluster no longer has the host.
    /// - Parameter networkRemedy: `nil` unless Proxmox sees the host online.
    static func memberSilent(_ name: String, isVoter: Bool, isDeleted: Bool, networkRemedy: Remedy?)
        -> Problem
    {
        let message =
            "\(name), a \(isVoter ? "voter" : "member"), does not answer"
            + (isDeleted ? ", and is not in Proxmox's cluster" : "")
        let condition = networkRemedy == nil ? "it is gone for good" : "pipam was removed there"
        return Problem(
            isVoter ? .voterDead : .memberSilent, .host(name), "host \(message)", message: message,
            remedies: [
                networkRemedy ?? "bring \(name) back",
                "if \(condition), run `pipamctl cluster remove \(name)`",
            ])
    }

    static func removedHostBack(_ name: String, isFenced: Bool) -> Problem {
        let risk =
            isFenced
            ? "answers DNS with old records" : "may give out addresses twice and write to providers"
        let message =
            "\(name) was removed from the cluster, and runs with its old state: it \(risk)"
        return Problem(
            .removedHostBack, .host(name), "host \(message)", message: message,
            remedies: [
                "run `systemctl stop pipam` on \(name)",
                "to let it join again, run `pipam reset` there",
            ])
    }

    /// - Parameter survivor: the host to recover on, if the others have no majority without this
    ///   one.
    static func hostRolledBack(_ name: String, survivor: String?) -> Problem {
        let recovery: Phrase = """
            run `pipamctl cluster recover --yes-i-lost-the-majority` on \(survivor ?? name)
            """
        let reset: Phrase = """
            run `pipam reset` on \(name) to empty its data_dir, so that it joins as a new node
            """
        let remedies: [Remedy] =
            switch survivor {
            case nil: [Remedy(reset), "if the others are lost for good, \(recovery)"]
            case name: [Remedy(recovery)]
            default: [Remedy(recovery, "then \(reset)")]
            }
        return Problem(
            .hostRolledBack, .host(name),
            """
            host \(name) runs on an older copy of its disk: it changes nothing, and answers DNS \
            with old records
            """, remedies: remedies)
    }

    /// An enrolled host has a log of its own.
    static func twoClusters(beside name: String, own: String) -> Problem {
        Problem(
            .twoClusters, .host(name),
            "hosts \(name) and \(own) run two pipam clusters, which can give an address twice",
            remedies: [
                "run `pipam reset` on the one whose state is to be put aside, such as a clone"
            ])
    }

    /// The shared directory belongs to another cluster than this host and its fellow members.
    package static func twoClusters(directory: String, of other: String) -> Problem {
        Problem(
            .twoClusters, .file(directory),
            """
            this directory now belongs to another pipam cluster, \(other), and both can give out \
            the same addresses
            """,
            remedies: [
                Remedy(
                    "to keep this cluster's state, run `pipamctl backup FILE` here",
                    "then `pipamctl restore FILE` on a host of the other cluster",
                    "then `pipam reset` on each host of this one")
            ])
    }

    static func hostSplitOff(_ name: String, isMember: Bool) -> Problem {
        guard isMember else {
            return Problem(
                .hostSplitOff, .host(name),
                "host \(name) was split off the Proxmox cluster, and is not let into pipam's",
                remedies: ["to part them, run `pipam reset --alone` on \(name)"])
        }
        return Problem(
            .hostSplitOff, .host(name),
            """
            host \(name) was split off the Proxmox cluster, but is still in pipam's: a guest gets \
            no name if the other side uses its number
            """, remedies: [.part(name)])
    }

    static func hostTooOld(_ name: String, version: String) -> Problem {
        Problem(
            .hostTooOld, .host(name),
            "host \(name) cannot join: its version of pipam, \(version), is too old",
            remedies: ["upgrade the package on \(name), and it joins by itself"])
    }

    static func joinWaiting(_ name: String) -> Problem {
        Problem(
            .joinWaiting, .host(name),
            "a host called \(name) wants to join, and a member has that name",
            remedies: ["if it was reinstalled, run `pipamctl cluster replace \(name)`"])
    }

    static func leaderSilent(_ name: String) -> Problem {
        Problem(
            .leaderSilent, .host(name),
            "the leader \(name) did not answer in time, so its problems may be missing",
            remedies: ["run `pipamctl status` on \(name)"], absentHosts: [name])
    }

    static func settingsWaiting(removing names: Int) -> Problem {
        Problem(
            .settingsWaiting, .agent,
            """
            new settings wait for approval, since they would remove \
            \(Wording.count(names, "published name"))
            """
        )
    }
}

extension Remedy {
    /// For members that do not answer although Proxmox sees their hosts online.
    static func checkNetwork(to hosts: [String], at endpoints: [String]) -> Remedy {
        """
        Proxmox sees \(hosts.joined(separator: ", ")) online: check that the network and firewalls \
        let TCP through to \(endpoints.joined(separator: ", ")) and back, and run `systemctl start \
        pipam` there
        """
    }
}
