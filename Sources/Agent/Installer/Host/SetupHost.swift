import GuardedFiles
import Control
import FoundationEssentials
import Glibc
import Inventory
import Sockets
import TerminalText

/// This host before the setup: the paths of its files, and its name in Proxmox.
struct SetupHost {
    /// The content of `/etc/pve/.members`: this node's name, its cluster and all nodes (pmxcfs(8)).
    private struct Members: Decodable {
        struct Cluster: Decodable {
            let name: String?
            let quorate: LenientNumber?
        }
        let nodename: String
        let cluster: Cluster?
        let nodelist: [String: Node]?

        struct Node: Decodable {}
    }

    /// A prefix for every path; empty except when the files of another system are prepared.
    let root: String
    /// The name of the host as a Proxmox node, else its host name.
    let name: String
    /// The name of the Proxmox cluster, or of the host if it stands alone.
    let clusterName: String
    /// Whether this is a Proxmox host, on which all hosts share some files.
    let isProxmox: Bool
    /// The other hosts of the Proxmox cluster, sorted.
    private(set) var otherNodes: [String] = []

    /// Throws if Proxmox's file system is not mounted or cannot be written to.
    init(root: String) throws(ControlError) {
        self.root = root
        let folder = "\(root)/etc/pve"
        var name = [CChar](repeating: 0, count: 256)
        gethostname(&name, name.count - 1)
        let own = String(
            decoding: name.prefix { $0 != 0 }.map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self)
        guard access(folder, F_OK) == 0 else {
            self.name = own.split(separator: ".").first.map(String.init) ?? own
            clusterName = self.name
            isProxmox = false
            return
        }
        guard let octets = try SettingsFile.read("\(folder)/.members"),
            let members = try? JSONDecoder().decode(Members.self, from: Data(octets))
        else {
            throw .unavailable(
                "Proxmox's file system is not mounted at \(folder)",
                remedy: "see systemctl status pve-cluster")
        }
        guard members.cluster.map({ $0.quorate?.value == 1 }) ?? true else {
            throw .unavailable(
                "the Proxmox cluster has no quorum, so nothing can be written to \(folder)",
                remedy: "start its other hosts, and see pvecm status")
        }
        self.name = members.nodename
        clusterName = members.cluster?.name ?? members.nodename
        isProxmox = true
        otherNodes = (members.nodelist ?? [:]).keys.filter { $0 != members.nodename }.sorted()
    }

    /// The settings that all hosts share.
    var sharedSettings: String { "\(root)/etc/pve/pipam/cluster.toml" }
    /// The settings of this host.
    var ownSettings: String { "\(root)/etc/pipam/config.toml" }
    /// The path of the Proxmox API token.
    var tokenFile: String { secretFile("proxmox-token") }
    /// Who can read the files of secrets, as the end of a sentence.
    var secretReaders: String { isProxmox ? "only root reads" : "only root and the agent read" }

    /// The path of a secret: cluster-wide on a Proxmox host, otherwise in /etc/pipam.
    func secretFile(_ name: String) -> String {
        isProxmox ? "\(root)/etc/pve/priv/pipam/\(name)" : "\(root)/etc/pipam/\(name)"
    }

    /// Saves a secret in a file of `secretFile`, with restricted permissions.
    func keep(secret: String, in file: SettingsFile) throws(ControlError) {
        let octets = Array("\(secret)\n".utf8)
        guard isProxmox else {
            try file.makeFolder()
            return try file.replace(with: octets, mode: 0o640, isForAgent: true)
        }
        // On a new host, `priv` may not exist yet. Proxmox's file system sets the modes itself.
        for folder in ["priv", "priv/pipam"] {
            try SettingsFile.makeFolder("\(root)/etc/pve/\(folder)", mode: 0o700)
        }
        try file.replace(with: octets, mode: 0o600)
    }

    /// The domain that agents use before one was chosen.
    var initialDomain: String {
        let label = clusterName.lowercased().map { character in
            character.isASCII && (character.isLetter || character.isNumber) ? character : "-"
        }
        let words = String(label).split(separator: "-").joined(separator: "-")
        return "\(words.isEmpty ? "guests" : String(words.prefix(63))).internal"
    }

    /// The default that setup offers: "CLUSTER.internal", or "vm.internal" if that would be named
    /// after this host.
    var proposedDomain: String { clusterName == name ? "vm.internal" : initialDomain }

    /// The domains of this host's search list, which are usually the router's.
    var searchedDomains: [String] {
        words(in: "/etc/resolv.conf").filter { $0[0] == "search" || $0[0] == "domain" }
            .flatMap { $0.dropFirst() }.map { $0.lowercased() }
    }

    /// The address that Proxmox's page is bound to, if its file sets one plainly.
    var listenIP: String? {
        words(in: "/etc/default/pveproxy").last { $0[0].hasPrefix("LISTEN_IP=") }
            .map { $0[0].trimmingPrefix("LISTEN_IP=").filter { !"\"'".contains($0) } }
    }

    /// The gateways of Proxmox's SDN, at which its dnsmasq may need port 53.
    var sdnGateways: Set<IPAddress> {
        Set(
            words(in: "/etc/pve/sdn/subnets.cfg").filter { $0.count == 2 && $0[0] == "gateway" }
                .compactMap { IPAddress($0[1]) })
    }

    /// The addresses that are configured for the host's interfaces and vnets.
    var staticAddresses: Set<IPAddress> {
        sdnGateways.union(
            words(in: "/etc/network/interfaces").filter { $0.count > 1 && $0[0] == "address" }
                .compactMap { line in IPAddress(line[1].prefix { $0 != "/" }) })
    }

    /// The configuration files of this host's guests, without `root`.
    var guestFiles: [String] {
        ["/etc/pve/local/lxc", "/etc/pve/local/qemu-server"].flatMap { folder in
            (FolderListing.names(in: root + folder) ?? []).filter { $0.hasSuffix(".conf") }
                .map { "\(folder)/\($0)" }
        }
    }

    /// The words of each line that has any; none if the file cannot be read.
    func words(in path: String) -> [[Substring]] {
        let octets = (try? SettingsFile.read(root + path)) ?? []
        return String(decoding: octets, as: UTF8.self).split(whereSeparator: \.isNewline)
            .map { $0.split(whereSeparator: \.isWhitespace) }.filter { !$0.isEmpty }
    }

    /// The addresses that this host's own name stands for. The agent answers DNS there by default.
    var namedAddresses: [IPAddress] {
        var seen: Set<IPAddress> = []
        return KernelAddress.resolve(name).compactMap { IPAddress(octets: $0.hostOctets) }
            .filter { !$0.isLocal && seen.insert($0).inserted }
    }
}
