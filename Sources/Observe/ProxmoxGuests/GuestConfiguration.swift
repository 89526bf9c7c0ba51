package import Inventory

/// The configuration of a VM or container, from Proxmox's API or from the file itself: both have
/// the same keys and values.
package struct GuestConfiguration: Hashable, Sendable {
    /// Proxmox's hash of the configuration, to detect changes; empty if it was read from a file.
    package let digest: String
    /// The VM's name or container's hostname; `nil` if unset. Proxmox invents names only in lists.
    package private(set) var name: String?
    /// Distinguishes this guest from an earlier one with the same VMID; see `GuestID.incarnation`.
    package let incarnation: String
    /// Why Proxmox has locked it, such as "backup"; `nil` if it is not locked.
    package let lock: String?
    /// Whether the guest is a template, which never runs.
    package let isTemplate: Bool
    /// The guest's tags, sorted, no duplicates.
    package let tags: [String]
    /// The notes, without white space at the end.
    package let comment: String
    /// The number of vCPUs; 0 if the configuration does not say.
    package let virtualCPUs: Int
    /// The memory size; 0 if the configuration does not say.
    package let memoryBytes: UInt64
    /// The size of all disks and mount points; 0 if the configuration does not say.
    package let diskBytes: UInt64
    /// It has a disk or mount point, of whatever size.
    package let hasDisks: Bool
    /// The guest's NICs, sorted by key (`net0`), with the addresses that the configuration itself
    /// gives.
    package let interfaces: [GuestInterface]
    /// For each interface of a container, the address families that it asks a DHCP server for.
    /// `nil` for a VM, which decides that itself.
    package let leasedFamilies: [String: [AddressFamily]]?
    /// The guest agent is switched on. False for a container, which has none.
    package let isAgentEnabled: Bool
    /// Whether the VM's `ostype` is a version of Windows.
    package let isWindows: Bool

    /// Reads the present values, not those that wait for a restart or belong to a snapshot.
    ///
    /// - Parameter values: by key ("net0"), the notes decoded.
    package init(_ values: [String: String], digest: String = "", kind: Guest.Kind) {
        self.digest = digest.cut(toOctets: Bounds.text)
        name = values[kind == .qemu ? "name" : "hostname"].map(\.trimmed)
            .flatMap { $0.isEmpty ? nil : $0 }?.cut(toOctets: Bounds.text)
        incarnation = Self.incarnation(values)
        lock = values["lock"]?.cut(toOctets: Bounds.text)
        isTemplate = values["template"].flatMap { Flag.read($0) } ?? false
        tags = TagList.split(values["tags"] ?? "")
        comment = Self.comment(values["description"] ?? "")
        virtualCPUs = Self.virtualCPUs(values, kind: kind)
        memoryBytes = Self.memoryBytes(values["memory"] ?? "")
        let disks = GuestDisks.sizes(in: values)
        diskBytes = disks.reduce(0, &+)
        hasDisks = !disks.isEmpty
        interfaces = NetworkDevices.interfaces(in: values, kind: kind)
        leasedFamilies = kind == .lxc ? NetworkDevices.leasedFamilies(in: values) : nil
        isAgentEnabled = kind == .qemu && Self.isAgentEnabled(values["agent"] ?? "")
        isWindows = kind == .qemu && values["ostype"]?.hasPrefix("w") ?? false
    }

    /// Returns a copy with another name, to keep the previous one until its removal is confirmed.
    package func named(_ name: String?) -> GuestConfiguration {
        var configuration = self
        configuration.name = name
        return configuration
    }

    /// What tells guests with the same VMID apart: the SMBIOS UUID, else the creation time, else
    /// "".
    private static func incarnation(_ values: [String: String]) -> String {
        let candidates = [
            PropertyString(values["smbios1"] ?? "")["uuid"]?.asciiLowercased,
            PropertyString(values["meta"] ?? "")["ctime"],
        ]
        return candidates.compactMap { $0 }.first { (1...64).contains($0.utf8.count) } ?? ""
    }

    private static func comment(_ text: String) -> String {
        let octets = text.utf8
        let spaces = octets.reversed().prefix { $0 == 0x20 || (0x09...0x0D).contains($0) }.count
        return String(decoding: octets.dropLast(spaces), as: UTF8.self).cut(
            toOctets: Bounds.comment)
    }

    private static func virtualCPUs(_ values: [String: String], kind: Guest.Kind) -> Int {
        let number = { (key: String) in values[key].flatMap { Int($0) } }
        switch kind {
        case .qemu:
            if let count = number("vcpus") { return max(0, count) }
            let cores = min(max(0, number("cores") ?? 1), 1 << 16)
            return cores * min(max(0, number("sockets") ?? 1), 1 << 16)
        case .lxc:
            return max(0, number("cores") ?? 0)
        }
    }

    /// Memory is in MiB: a number, or `current=2048`.
    private static func memoryBytes(_ text: String) -> UInt64 {
        let properties = PropertyString(text)
        let mebibytes = (properties["current"] ?? properties.bare).flatMap { Int($0) } ?? 0
        return UInt64(clamping: min(max(0, mebibytes), 1 << 40)) << 20
    }

    /// Parses the `agent` option: `1`, `enabled=1,...` or `1,...`. Its presence is not enough,
    /// since `enabled=0` is possible too.
    private static func isAgentEnabled(_ text: String) -> Bool {
        let properties = PropertyString(text)
        return (properties["enabled"] ?? properties.bare).flatMap { Flag.read($0) } ?? false
    }
}

/// Parses the `tags` value of a guest's configuration.
package enum TagList {
    /// The tags, sorted and without duplicates.
    package static func split(_ text: String) -> [String] {
        Set(words(text.cut(toOctets: Bounds.tags))).sorted()
    }

    /// Splits at `;`, `,`, white space and NUL, as Proxmox's own readers do (PVE::Tools,
    /// split_list).
    static func words(_ text: String) -> [String] {
        text.utf8.split { $0 <= 0x20 || $0 == UInt8(ascii: ";") || $0 == UInt8(ascii: ",") }
            .map { String(decoding: $0, as: UTF8.self) }
    }
}

/// The words that Proxmox accepts as a boolean.
enum Flag {
    /// "1", "on", "yes" and "true", "0", "off", "no" and "false", in either case; else `nil`.
    static func read(_ text: String) -> Bool? {
        switch text.asciiLowercased {
        case "1", "on", "yes", "true": true
        case "0", "off", "no", "false": false
        default: nil
        }
    }
}
