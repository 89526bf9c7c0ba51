import ConfigurationFiles
import Inventory
import NodeEnrolment

/// Where members may be, besides the addresses in the state. Only a leader can record a new one
/// there, and hosts that were all renumbered have none. A wrong address does no harm, since whoever
/// answers has to show the member's certificate.
struct KnownAddresses: Sendable {
    /// The nodes as of the last `pipam enroll`.
    let view: ClusterView?
    /// The addresses that Proxmox has for its hosts, by name.
    let hosts: [String: IPAddress]

    /// The enrolled nodes.
    var enrolled: [JoinReply.Contact] {
        guard let view else { return [] }
        return view.nodes.map {
            JoinReply.Contact(
                replica: $0.replica.number,
                identity: MemberURI(cluster: view.cluster, node: $0.node).text,
                addresses: $0.addresses.map(\.text))
        }
    }

    /// The contact with all its known addresses. Those of its enrolment come first.
    func completing(_ contact: JoinReply.Contact) -> JoinReply.Contact {
        let id = MemberURI(contact.identity)?.node
        guard let node = view?.nodes.first(where: { $0.node == id }) else { return contact }
        let inProxmox = node.addresses.compactMap { address in
            hosts[node.name].map { MemberAddress($0, port: address.port).text }
        }
        var seen: Set<String> = []
        var completed = contact
        completed.addresses = (node.addresses.map(\.text) + contact.addresses + inProxmox)
            .filter { seen.insert($0).inserted }
        return completed
    }
}

extension KnownAddresses {
    /// Reads the files as they are now. One that cannot be read adds no address.
    init(_ configuration: Configuration) {
        let root = ClusterDirectory.configured(configuration.cluster.directory)?.proxmoxRoot
        self.init(
            view: try? ClusterView.read(in: DataDirectory.open(configuration.dataDirectory)),
            hosts: root.map { ProxmoxFileSystem(root: $0).hostAddresses } ?? [:])
    }
}
