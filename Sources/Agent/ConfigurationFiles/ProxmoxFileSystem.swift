package import Inventory
import FoundationEssentials
import Glibc
package import GuardedFiles

/// Proxmox's replicated file system (pmxcfs(8)): what has to be known before writing to it.
package struct ProxmoxFileSystem {
    /// The mount point, usually `/etc/pve`.
    package let root: String

    /// This host's place in the Proxmox cluster.
    package struct Members: Equatable {
        /// The name of this host as a node.
        package let node: String
        /// The name of the cluster; `nil` on a host that stands alone.
        package let cluster: String?
        /// Whether the cluster has a quorum, without which nothing can be written.
        package let isQuorate: Bool
    }

    /// The largest file that pmxcfs can hold, in bytes.
    package static let maximumOctets = 1 << 20

    /// Refers to the file system mounted at `root`, without reading it.
    package init(root: String) { self.root = root }

    /// Whether pmxcfs is mounted. While it is not, as for some seconds at every upgrade of Proxmox,
    /// the mount point is an empty directory, or gives errors.
    package var isMounted: Bool { FileContent.presence(of: "\(root)/.members") == .there }

    /// The hosts of the Proxmox cluster, each with whether it is online; `nil` if that cannot be
    /// read. The agent's user reads a copy.
    package static func hosts(root: String = Configuration.Cluster.proxmoxRoot) -> [String: Bool]? {
        Self(root: root).readableDocument?.nodelist?.mapValues { $0.online == 1 }
    }

    /// The addresses of the hosts, by name, as far as they are known.
    package var hostAddresses: [String: IPAddress] {
        readableDocument?.nodelist?.compactMapValues { $0.ip.flatMap { IPAddress($0) } } ?? [:]
    }

    /// The hosts that share this file system; `nil` if that cannot be read.
    package var hostList: ProxmoxHostList? {
        guard let document = readableDocument, let own = document.nodename else { return nil }
        if let cluster = document.cluster {
            return document.nodelist.map {
                ProxmoxHostList(
                    names: Set($0.keys), isCluster: true, isCertain: cluster.quorate == 1)
            }
        }
        // Without corosync, a host of a cluster looks like one that stands alone.
        let isAlone = FileContent.presence(of: "\(root)/corosync.conf") == .missing && isMounted
        return ProxmoxHostList(names: [own], isCluster: !isAlone, isCertain: isAlone)
    }

    /// The content of `.members`.
    private struct Document: Decodable {
        struct Cluster: Decodable {
            let name: String?
            let quorate: Int?
        }
        struct Node: Decodable {
            let online: Int?
            let ip: String?
        }
        let nodename: String?
        let cluster: Cluster?
        let nodelist: [String: Node]?
    }

    /// `.members`, or its copy if only that can be read.
    private var readableDocument: Document? {
        guard isMounted else { return nil }
        let file = [root, FileCopies.directory].lazy.compactMap {
            try? FileContent(path: "\($0)/.members", maximumOctets: Self.maximumOctets)
        }.first
        return file.flatMap { try? JSONDecoder().decode(Document.self, from: Data($0.octets)) }
    }

    /// Reads `.members`, which exists as long as the file system is mounted. While it is not, the
    /// mount point is an empty directory, which must not be taken for a host without a cluster.
    package func members() throws(OperationError) -> Members {
        let file: FileContent
        do {
            file = try FileContent(path: "\(root)/.members", maximumOctets: Self.maximumOctets)
        } catch {
            throw .unwritable(
                path: root,
                reason: "Proxmox's file system is not mounted (.members: \(error.reason)); check "
                    + "systemctl status pve-cluster")
        }
        let data = Data(file.octets)
        guard let document = try? JSONDecoder().decode(Document.self, from: data),
            let node = document.nodename
        else {
            throw .unwritable(
                path: "\(root)/.members",
                reason: "it does not hold the JSON that Proxmox writes there")
        }
        return Members(
            node: node, cluster: document.cluster?.name,
            isQuorate: document.cluster.map { $0.quorate == 1 } ?? true)
    }
}
