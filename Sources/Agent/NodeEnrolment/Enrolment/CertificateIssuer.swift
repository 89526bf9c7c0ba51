package import ConfigurationFiles
import GuardedFiles
package import Problems

/// Who issues this host's member certificate, and so what an operator can do about it.
package enum CertificateIssuer: Equatable, Sendable {
    /// Root, by `pipam enroll` every day: the hosts share a directory, as on Proxmox.
    case root
    /// The agent itself: the CA's key is in its data directory.
    case agent
    /// Another member, whom the agent asks: the host joined by token.
    case otherMember

    /// Determines the issuer from the configuration and the data directory.
    package init(_ configuration: Configuration) {
        guard ClusterDirectory.configured(configuration.cluster.directory) == nil else {
            self = .root
            return
        }
        let own = "\(configuration.dataDirectory)/\(ClusterDirectory.localFolder)"
        self = FileContent.exists(own) ? .agent : .otherMember
    }

    /// What to do on a host that belongs to no cluster.
    package var joiningRemedy: Remedy {
        switch self {
        case .root, .agent: "run `pipam enroll` as root"
        case .otherMember:
            Remedy(
                "run `pipamctl cluster token` on a member",
                "then run `pipamctl cluster join -` here, and paste the token")
        }
    }

    /// What to do about a certificate that was not renewed in time.
    package func remedy(hasEnded: Bool) -> Remedy {
        switch self {
        case .root: "run `pipam enroll` as root, and see `systemctl status pipam-enroll.timer`"
        case .agent: "run `pipam enroll` as root, and see `journalctl -u pipam`"
        case .otherMember where hasEnded:
            "run `pipam reset`, and then `pipamctl cluster join -` with a new token"
        case .otherMember:
            Remedy(
                "check whether other members can be reached",
                "if they are Proxmox hosts, run `pipam enroll` there as root, which signs it")
        }
    }

    /// What to do when members refuse the certificate.
    package var refusalRemedies: [Remedy] {
        let clocks: Phrase = "check whether the clocks of both hosts are right (`timedatectl`)"
        return switch self {
        case .root, .agent: ["\(clocks), then run `pipam enroll`"]
        case .otherMember: [Remedy(clocks), remedy(hasEnded: true).prefixed("if they are, ")]
        }
    }
}
