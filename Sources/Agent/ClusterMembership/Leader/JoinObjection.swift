/// Why the leader does not let a host in until its owner has done something.
package enum JoinObjection: Hashable, Sendable {
    /// Its program, of this version, would stop at the cluster's log.
    case tooOld(version: String)
    /// It has a copy of the cluster's directory, but has left the leader's Proxmox cluster.
    case splitOff

    /// The reason and remedy, as the refused host shows them.
    var reason: String {
        switch self {
        case .tooOld(let version):
            "its version of pipam, \(version), is too old for this cluster; upgrade the package "
                + "on this host, and it joins by itself"
        case .splitOff:
            "it is no longer in one Proxmox cluster with the members; run pipam reset --alone to "
                + "give it a pipam cluster of its own"
        }
    }
}
