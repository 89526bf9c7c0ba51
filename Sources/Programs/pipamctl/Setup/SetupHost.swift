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
    /// The path of the Proxmox API token: cluster-wide and readable only by root on a Proxmox host,
    /// otherwise in /etc/pipam.
    var tokenFile: String {
        isProxmox ? "\(root)/etc/pve/priv/pipam/proxmox-token" : "\(root)/etc/pipam/proxmox-token"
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

/// A small file that is replaced as a whole.
struct SettingsFile {
    /// The path of the file; a symbolic link is followed.
    let path: String
    /// Its content when it was read; `nil` if it did not exist.
    let before: [UInt8]?

    private static let maximumOctets = 1 << 20

    init(path: String) throws(ControlError) {
        self.path = path
        before = try Self.read(path)
    }

    /// `nil` if there is no such file.
    static func read(_ path: String) throws(ControlError) -> [UInt8]? {
        let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard file >= 0 else {
            if errno == ENOENT { return nil }
            throw failure("reading", path)
        }
        defer { close(file) }
        guard let octets = OpenFile.read(file, limit: maximumOctets) else {
            throw failure("reading", path)
        }
        if octets.count <= maximumOctets { return octets }
        throw .conflict(
            "\(path) is longer than \(maximumOctets) bytes",
            remedy: "check that it is the right file")
    }

    /// Replaces the file. After a crash, it has either the old or the new content. Mode and owner
    /// stay. Throws if somebody changed the file since it was read.
    ///
    /// - `isForAgent`: gives a new file the group in which only the agent is, or without the
    ///   package the group of its folder.
    func replace(
        with octets: [UInt8], mode: mode_t = 0o644, isForAgent: Bool = false
    ) throws(ControlError) {
        guard try Self.read(path) == before else {
            throw .conflict(
                "somebody changed \(path) meanwhile", remedy: "run pipamctl setup again")
        }
        let target = realpath(path, nil).map { resolved in
            defer { free(resolved) }
            return String(cString: resolved)
        }
        let folder = path.split(separator: "/").dropLast().map { "/\($0)" }.joined()
        var status = stat()
        var group = getegid()
        if isForAgent, stat(folder, &status) == 0 {
            group = getgrnam("pipam-agent")?.pointee.gr_gid ?? status.st_gid
        }
        try Self.write(octets, to: target ?? path, mode: mode, group: group)
    }

    /// Creates a directory if it is missing, but not its parents, so that no tree is built under an
    /// empty mount point.
    static func makeFolder(_ path: String, mode: mode_t) throws(ControlError) {
        guard mkdir(path, mode) == 0 || errno == EEXIST else { throw failure("making", path) }
    }

    private static func write(
        _ octets: [UInt8], to path: String, mode: mode_t, group: gid_t
    ) throws(ControlError) {
        let temporary = "\(path).tmp"
        unlink(temporary)
        let file = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
        guard file >= 0 else { throw failure("making", temporary) }
        defer { close(file) }
        do throws(ControlError) {
            guard OpenFile.write(octets, to: file) else { throw failure("writing", temporary) }
            // Errors are ignored, since Proxmox's file system sets owner and mode itself.
            var old = stat()
            if stat(path, &old) == 0 {
                _ = fchown(file, old.st_uid, old.st_gid)
                _ = fchmod(file, old.st_mode & 0o7777)
            } else {
                if group != getegid() { _ = fchown(file, geteuid(), group) }
                // The umask of a hardened host would keep the agent from reading it.
                _ = fchmod(file, mode)
            }
            guard fsync(file) == 0 else { throw failure("syncing", temporary) }
            guard rename(temporary, path) == 0 else { throw failure("renaming", temporary) }
        } catch {
            unlink(temporary)
            throw error
        }
    }

    private static func failure(_ verb: String, _ path: String) -> ControlError {
        let reason = String(cString: strerror(errno))
        return .unavailable("\(verb) \(path): \(reason)", remedy: "check that root can write there")
    }
}
