/// The disks of a VM, and the root and mount points of a container.
enum GuestDisks {
    private static let buses = ["ide", "sata", "scsi", "virtio", "mp"]
    private static let units: [Character: Int] = ["K": 10, "M": 20, "G": 30, "T": 40]
    /// A larger size is a mistake, and the sum of all disks fits into 64 bits.
    private static let largestBytes = Double(1 << 54)

    /// The key is that of a disk or mount point.
    static func isKey(_ key: String) -> Bool {
        key == "rootfs"
            || buses.contains { key.hasPrefix($0) && UInt8(key.dropFirst($0.count)) != nil }
    }

    /// The sizes in bytes, without CD drives; 0 for one that the configuration does not give.
    static func sizes(in values: [String: String]) -> [UInt64] {
        values.compactMap { key, value in
            guard isKey(key) else { return nil }
            let disk = PropertyString(value)
            return disk["media"] == "cdrom" ? nil : bytes(disk["size"] ?? "")
        }
    }

    /// "32G", "1.5T", or a number of bytes.
    private static func bytes(_ text: String) -> UInt64 {
        let shift = text.last.flatMap { units[$0] }
        guard let number = Double(shift == nil ? text[...] : text.dropLast()) else { return 0 }
        let bytes = number * Double(1 << (shift ?? 0))
        return (0...largestBytes).contains(bytes) ? UInt64(bytes) : 0
    }
}
