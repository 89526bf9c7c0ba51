import CSystemCalls
import Glibc
package import Inventory
import ProxmoxGuests

/// Reads Proxmox's files on this host, and the kernel's in /proc and /sys.
package struct HostFiles: Sendable {
    /// The directory below which everything is read; empty except in tests.
    let root: String

    /// Longer files are not read.
    private static let maximumOctets = 16 << 20

    package init(root: String = "") { self.root = root }

    /// Where pmxcfs is mounted.
    var clusterRoot: String { "\(root)/etc/pve" }

    /// Whether the host belongs to a Proxmox cluster, even if it is cut off from it now.
    var belongsToCluster: Bool { exists("\(clusterRoot)/corosync.conf") }

    /// The content of a file of pmxcfs; `nil` when it cannot be read now.
    func clusterFile(_ name: String) -> [UInt8]? { read("\(clusterRoot)/\(name)") }

    /// Whether the host's network was changed in Proxmox and the change is not applied.
    var hasPendingNetwork: Bool { exists("\(root)/etc/network/interfaces.new") }

    /// The text of a guest's configuration; `nil` if it cannot be read now.
    func configuration(of vmid: UInt32, _ entry: GuestList.Entry) -> [UInt8]? {
        clusterFile(GuestConfigurationFile.name(of: vmid, entry.kind, on: entry.node))
    }

    /// The folders with the configurations of a host's guests.
    func guestFolders(of node: String) -> Set<String> {
        Set(["qemu-server", "lxc"].map { "\(clusterRoot)/nodes/\(node)/\($0)" })
    }

    /// Where Open vSwitch describes its bridges; the socket exists only while it runs.
    var ovsDatabase: OVSDatabase {
        OVSDatabase(path: "\(root)/run/openvswitch/db.sock")
    }

    var isOVSRunning: Bool { exists(ovsDatabase.path) }

    // MARK: Running guests

    /// Whether the guest has processes: its control group is not empty (cgroups(7), cgroup.events),
    /// or the process in a VM's PID file is alive.
    package func hasProcesses(_ vmid: UInt32, _ kind: Guest.Kind) -> Bool {
        switch kind {
        case .lxc: isCgroupPopulated("lxc/\(vmid)")
        case .qemu: isCgroupPopulated("qemu.slice/\(vmid).scope") || isPIDFileProcessAlive(vmid)
        }
    }

    private func isCgroupPopulated(_ group: String) -> Bool {
        guard let events = read("\(root)/sys/fs/cgroup/\(group)/cgroup.events") else {
            return false
        }
        return events.split(separator: UInt8(ascii: "\n")).contains {
            $0.elementsEqual("populated 1".utf8)
        }
    }

    /// Whether the process in the VM's PID file is alive and has this VMID on its command line. The
    /// file may be stale, and the PID reused.
    private func isPIDFileProcessAlive(_ vmid: UInt32) -> Bool {
        guard let file = read("\(root)/run/qemu-server/\(vmid).pid"),
            let process = Int32(String(decoding: file.prefix { $0 >= 0x30 }, as: UTF8.self)),
            let command = read("\(root)/proc/\(process)/cmdline")
        else { return false }
        let words = command.split(separator: 0)
        return zip(words, words.dropFirst()).contains { option, value in
            option.elementsEqual("-id".utf8) && value.elementsEqual("\(vmid)".utf8)
        }
    }

    // MARK: Reading

    private func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// Reads a file; `nil` if it cannot be read or is too long.
    private func read(_ path: String) -> [UInt8]? {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return nil }
        defer { close(file) }
        var octets: [UInt8] = []
        // These files report a size of 0, so read until there is no more.
        while octets.count <= Self.maximumOctets {
            let room = max(4096, octets.count)
            let start = octets.count
            octets += [UInt8](repeating: 0, count: room)
            let count = octets.withUnsafeMutableBytes { buffer in
                Glibc.read(file, buffer.baseAddress.map { $0 + start }, room)
            }
            guard count >= 0 else { return nil }
            octets.removeLast(room - count)
            if count == 0 { return octets }
        }
        return nil
    }
}
