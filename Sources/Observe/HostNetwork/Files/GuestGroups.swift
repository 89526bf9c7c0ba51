import Inventory
import ProxmoxGuests

/// What guests belong to besides a host: resource pools (`user.cfg`), and the zones of Proxmox's
/// own networks (`sdn/.running-config`, which has what was applied).
struct GuestGroups: Hashable {
    /// Each guest's resource pool, keyed by VMID.
    private(set) var pools: [UInt32: String] = [:]
    /// Each vnet's SDN zone, keyed by the vnet's name.
    private(set) var zones: [String: String] = [:]

    /// Parses `user.cfg` and the SDN configuration. A host without pools or SDN may lack both.
    init(users: [UInt8] = [], networks: [UInt8] = []) {
        for line in users.split(separator: UInt8(ascii: "\n")) { readPool(line) }
        for (name, item) in JSONText(networks)?["vnets"]?["ids"]?.members ?? [:] {
            zones[name] = item["zone"]?.text
        }
    }

    /// Parses a `pool:NAME:COMMENT:100,101:STORAGES:` line; a colon in the comment is encoded.
    private mutating func readPool(_ line: ArraySlice<UInt8>) {
        guard line.starts(with: "pool:".utf8) else { return }
        let fields = line.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
        guard fields.count > 3 else { return }
        let name = String(decoding: fields[1], as: UTF8.self).cut(toOctets: Bounds.text)
        for number in fields[3].split(separator: UInt8(ascii: ",")) {
            guard let vmid = UInt32(String(decoding: number, as: UTF8.self).trimmed) else {
                continue
            }
            pools[vmid] = name
        }
    }
}
