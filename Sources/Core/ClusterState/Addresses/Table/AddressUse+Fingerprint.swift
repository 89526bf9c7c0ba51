import Inventory
import Records

extension AddressUse {
    /// Tells this use from others of its address, and stays the same while its user does. `nil`
    /// for a use that is in no reservation's way, and for a claim, which always is.
    var fingerprint: UInt64? {
        useKind.verdicts.explicit == .yes ? nil : identity?.fingerprint
    }

    /// Snapshots store the hashes of these texts, so they may never change.
    private var identity: String? {
        let text = { (mac: MACAddress?) in mac.map { "\($0.bits)" } ?? "" }
        return switch usedBy {
        case .host(let name), .otherHostLink(let name): "host \(name)"
        case .guest(let id, _, let mac, _): "guest \(id.vmid) \(text(mac))"
        case .entry(let entry): "entry \(text(entry.mac)) \(entry.name?.undotted ?? "")"
        case .gateway: "gateway"
        case .sdnEntry(let entry): "sdn \(text(entry.mac))"
        case .record(let key, _): "record \(key.owner)"
        case .keyRecord(let key, let name): "key \(name) \(key.owner)"
        case .nameServer: "name server"
        case .range(let range, _): "range \(range.first) \(range.last)"
        case .reservation, .claim, .device, .behind: nil
        }
    }
}

extension String {
    /// A hash that is the same on every node.
    var fingerprint: UInt64 { Digest128(hashing: Array(utf8)).low }
}
