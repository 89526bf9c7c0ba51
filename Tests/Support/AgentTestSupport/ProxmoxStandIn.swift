import Foundation

/// Imitates Proxmox's file system. While it is mounted, its files are there; while its service
/// restarts, the mount point is an empty directory, or every access fails.
struct ProxmoxStandIn {
    /// The mount point.
    let root: String
    private var aside: String { "\(root).aside" }

    /// Mounts it below an existing directory, as on a host that is in no Proxmox cluster.
    init(in directory: String, node: String = "pve1") throws {
        root = "\(directory)/pve"
        for name in ["priv", "pipam"] {
            try FileManager.default.createDirectory(
                atPath: "\(root)/\(name)", withIntermediateDirectories: true)
        }
        try write("{\"nodename\":\"\(node)\",\"version\":5}", to: ".members")
    }

    /// The file with the settings that all hosts share.
    var settingsFile: String { "\(root)/pipam/cluster.toml" }

    func write(_ text: String, to name: String) throws {
        try text.write(toFile: "\(root)/\(name)", atomically: false, encoding: .utf8)
    }

    func remove(_ name: String) throws {
        try FileManager.default.removeItem(atPath: "\(root)/\(name)")
    }

    /// The service stops: the mount point is an empty directory.
    func unmount() throws {
        try FileManager.default.moveItem(atPath: root, toPath: aside)
        try FileManager.default.createDirectory(
            atPath: root, withIntermediateDirectories: false)
    }

    /// The service dies: every access fails, with another error than "no such file".
    func die() throws {
        try FileManager.default.moveItem(atPath: root, toPath: aside)
        try FileManager.default.createSymbolicLink(atPath: root, withDestinationPath: root)
    }

    /// The service is back, and so are all files.
    func mount() throws {
        try FileManager.default.removeItem(atPath: root)
        try FileManager.default.moveItem(atPath: aside, toPath: root)
    }
}
