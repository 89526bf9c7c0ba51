package import Problems

/// The failures of retrying loops that have no code of their own.
extension Problem {
    /// A file or folder in `data_dir`, beside the log.
    package enum KeptFile: String, Sendable {
        case history, snapshot, roster, settings, mail, tags

        fileprivate var phrase: Phrase {
            switch self {
            case .history: "the history"
            case .snapshot: "a snapshot of its state"
            case .roster: "its list of members"
            case .settings: "its copy of the shared settings"
            case .mail: "its list of the problems that were sent"
            case .tags: "its list of address tags"
            }
        }
    }

    private static let restart: Remedy = "run `systemctl restart pipam`"
    private static let makeWritable: Remedy =
        "free space on the disk, and let the user pipam write to all of data_dir"

    /// This host knows a leader, but its proposals are refused or get lost.
    package static func proposalsFailing(_ error: StateStoreError) -> Problem {
        let network: Remedy =
            "check that the firewalls let this host connect to the leader's cluster port"
        var remedies = [network, "if they do, run `systemctl restart pipam`"]
        if case .left = error { remedies = [restart, "if it stays, run `pipam reset`"] }
        return workFailing(
            "changes", "the cluster takes no change from this host", reason: "\(error)",
            remedies: remedies)
    }

    /// The leader's regular commands fail.
    package static func leaderTasksFailing(reason: String) -> Problem {
        workFailing(
            "leader", "this host leads, but cannot advance the cluster's time or level",
            reason: reason, remedies: [restart])
    }

    /// This host cannot make, open or pass on the cluster's secret.
    package static func secretFailing(reason: String) -> Problem {
        workFailing(
            "secret", "this host cannot open or share the cluster's secret", reason: reason,
            remedies: [restart])
    }

    /// This host's member certificate or key was replaced by files that it cannot use.
    package static func credentialsUnusable(reason: String) -> Problem {
        workFailing(
            "credentials", "this host's member certificate cannot be used after a restart",
            reason: reason, remedies: ["run `pipam enroll` as root"])
    }

    /// The agent cannot check or renew the member certificate, which is still valid.
    package static func renewalFailing(reason: String) -> Problem {
        workFailing(
            "renewal", "this host cannot renew its member certificate", reason: reason,
            remedies: [makeWritable])
    }

    /// This host's name has lost its address, so it reports neither that nor its version.
    package static func ownAddressUnknown(reason: String) -> Problem {
        workFailing(
            "address", "this host cannot tell the cluster its address", reason: reason,
            remedies: ["write its address and its name into /etc/hosts"])
    }

    /// A file in `data_dir` cannot be written, although the log can.
    package static func notWritten(_ file: KeptFile, reason: String) -> Problem {
        workFailing(
            file.rawValue, "this host cannot write \(file.phrase)", reason: reason,
            remedies: [makeWritable])
    }

    /// A notification is due, and the local mail server does not take it.
    package static func mailNotSent(reason: String) -> Problem {
        workFailing(
            "notifications", "this host cannot send problems by mail", reason: reason,
            remedies: ["start its mail server, and try it with `pipamctl notify test`"])
    }
}
