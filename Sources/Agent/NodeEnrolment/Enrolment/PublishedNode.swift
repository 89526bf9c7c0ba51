package import ClusterState
package import ConfigurationFiles
import GuardedFiles
package import Inventory
package import OpenSSL

/// `nodes/<uuid>.json`: a node's data for the other nodes. Written by root on the node itself, or
/// on the node that admitted it with a token.
package struct PublishedNode: Equatable, Sendable {
    package let node: NodeID
    /// The node's Raft replica ID.
    package let replica: ReplicaNumber
    /// The host's name; a host that was installed again has the name of its predecessor.
    package let name: String
    package let role: Configuration.Cluster.Role
    /// The addresses at which other members reach the node; 1...8.
    package let addresses: [MemberAddress]
    package let certificate: CertificateFingerprint
    /// The CA that issued the certificate.
    package let issuer: CertificateFingerprint
    /// When the node's certificate expires, in seconds since 1970.
    package let expiresSeconds: Int64
    /// The CAs that the node trusts, sorted.
    package let authorities: [CertificateFingerprint]
    /// The version of the program that wrote this.
    package let program: String
    /// When this entry was written, in seconds since 1970.
    package let publishedSeconds: Int64
    /// The node that admitted this one with a token; `nil` if it enrolled itself.
    package let admittedBy: NodeID?
    package let version: Int

    /// Whether both are equal apart from the time of publication and the node that admitted it.
    func hasSameContent(as other: PublishedNode) -> Bool {
        node == other.node && replica == other.replica && name == other.name && role == other.role
            && addresses == other.addresses && certificate == other.certificate
            && issuer == other.issuer && expiresSeconds == other.expiresSeconds
            && authorities == other.authorities && program == other.program
    }
}

extension PublishedNode: VersionedDocument {
    static let version = 1
    static let maximumOctets = 8_192
    /// The folder in the cluster's directory.
    static let folder = "nodes"
    /// The limit on node files: more than a cluster has nodes, dead ones included.
    package static let maximumCount = 256

    enum CodingKeys: String, CodingKey {
        case version, node, replica, name, role, addresses, certificate, issuer, authorities
        case program
        case admittedBy = "vouchedBy"
        case expiresSeconds = "expires"
        case publishedSeconds = "published"
    }

    var validationError: String? {
        guard HostLabel(name) != nil else { return "the name is not a host name" }
        guard (1...MemberAddress.maximumCount).contains(addresses.count) else {
            return "\(addresses.count) addresses, wanted 1...\(MemberAddress.maximumCount)"
        }
        guard authorities.count <= ClusterDocument.maximumCAs else {
            return "it lists too many CAs"
        }
        return nil
    }

    /// The name of a node's file in `nodes`.
    package static func fileName(of node: NodeID) -> String { "\(node).json" }

    func write(in shared: GuardedDirectory) throws(OperationError) {
        try shared.makeSubdirectory(Self.folder).replace(Self.fileName(of: node), with: octets)
    }

    /// All published nodes, sorted by UUID. A file that cannot be read, such as one of a newer
    /// version, becomes a problem and does not stop the others.
    static func readAll(
        in directory: GuardedDirectory
    ) throws(OperationError) -> (nodes: [PublishedNode], problems: [String]) {
        guard let folder = try directory.subdirectory(folder) else { return ([], []) }
        var nodes: [PublishedNode] = []
        var problems: [String] = []
        for name in try folder.names(maximum: maximumCount) where name.hasSuffix(".json") {
            do {
                // Another host may have removed it since.
                guard let node = try read(name, in: folder, remedy: remedy) else { continue }
                guard fileName(of: node.node) == name else {
                    throw OperationError.damaged(
                        path: "\(folder.path)/\(name)", reason: "it belongs to another node",
                        remedy: remedy)
                }
                nodes.append(node)
            } catch {
                problems.append("\(error)")
            }
        }
        return (nodes.sorted { $0.node.description < $1.node.description }, problems)
    }

    private static let remedy =
        "run pipam enroll on the host that it describes, or remove the file if that host is gone"
}
