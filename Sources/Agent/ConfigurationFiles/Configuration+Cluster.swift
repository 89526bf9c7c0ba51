package import Inventory

extension Configuration {
    /// This host's part in the cluster of agents, and how it finds the others.
    package struct Cluster: Equatable, Sendable {
        /// What a member does.
        package enum Role: String, CaseIterable, Codable, Equatable, Sendable {
            /// Votes, keeps the log, collects, serves and publishes.
            case full
            /// Votes and keeps the log, so that two hosts stay able to write when one is down.
            case witness
        }

        /// Where `pipam enroll` finds the files that all hosts share.
        package enum Directory: Equatable, Sendable {
            /// On a Proxmox host Proxmox's own replicated directory, elsewhere none.
            case automatic
            /// No shared directory: this host founds a cluster or joins one by token.
            case none
            /// An absolute path.
            case path(String)
        }

        /// The port of a member unless the configuration names another.
        package static let port = MemberAddress.usualPort
        /// Proxmox's replicated directory.
        package static let proxmoxRoot = "/etc/pve"

        /// The directory with the cluster's identity and CA.
        package var directory = Directory.automatic
        /// The path of the shared settings; `nil`: Proxmox's file, if there is one; empty: none.
        package var settingsFile: String?
        /// Where this host listens for other members; `nil`: at its management address.
        package var listen: [Endpoint]?
        /// The `host:port` or `[address]:port` that peers dial; empty: the addresses of `listen`.
        package var advertise: [String] = []
        /// Whether this host reads guests and answers DNS, or only votes.
        package var role = Role.full
        /// The name of this host as a Proxmox node; `nil`: the host name.
        package var node: String?
        /// The time between two heartbeats of the leader.
        package var heartbeatInterval = Duration.milliseconds(500)
        /// The shortest silence after which another leader is elected; the longest is twice that.
        package var electionTimeout = Duration.seconds(5)
        /// How many members vote, odd; `nil`: 3, and 5 from five hosts up.
        package var voters: Int?
    }
}
