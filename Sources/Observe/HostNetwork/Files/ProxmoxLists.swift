import Inventory
import ProxmoxGuests

/// pmxcfs's `/etc/pve/.version`: counters that show which files have changed.
struct FileVersions: Hashable {
    /// When pmxcfs started. Its counters begin anew then.
    let start: String
    /// The counter for the list of guests and every guest's configuration.
    let guests: String
    /// The counter for the cluster's members and its quorum.
    let members: String
    /// The counters for the files with pools, networks and assigned addresses.
    let groups: [String?]

    /// Parses the file; `nil` if it is not what pmxcfs writes.
    init?(_ octets: [UInt8]) {
        guard let text = JSONText(octets), let start = text["starttime"]?.text,
            let guests = text["vmlist"]?.text
        else { return nil }
        self.start = start
        self.guests = guests
        members = text["clinfo"]?.text ?? ""
        let addressFiles = AssignedAddresses.files + AssignedAddresses.cacheFiles
        groups = (["user.cfg", "sdn/.running-config"] + addressFiles).map { text[$0]?.text }
    }
}

/// `.vmlist`: where every guest of the cluster is.
struct GuestList: Hashable {
    struct Entry: Hashable {
        let node: String
        let kind: Guest.Kind
        /// Changes whenever the guest's configuration changes or the guest moves to another host.
        let version: String
    }

    /// The value of `FileVersions.guests` when it was made.
    let version: String
    /// The cluster's guests, keyed by VMID.
    let entries: [UInt32: Entry]

    /// Parses the file; `nil` if it is not what pmxcfs writes. One guest that cannot be read
    /// invalidates the whole list, since that guest would look destroyed.
    init?(_ octets: [UInt8]) {
        guard let text = JSONText(octets), let version = text["version"] else { return nil }
        self.version = version.text ?? ""
        // Without guests there is no list at all.
        let listed = text["ids"] ?? .object([:])
        guard let ids = listed.members, ids.count <= Bounds.guests else { return nil }
        var entries: [UInt32: Entry] = [:]
        entries.reserveCapacity(ids.count)
        // pmxcfs still lists containers of OpenVZ that an upgrade left behind. They cannot run.
        for (number, item) in ids where item["type"]?.text != "openvz" {
            guard let vmid = UInt32(number), let node = item["node"]?.text,
                let kind = item["type"]?.text.flatMap(Guest.Kind.init(rawValue:))
            else { return nil }
            entries[vmid] = Entry(node: node, kind: kind, version: item["version"]?.text ?? "")
        }
        self.entries = entries
    }

    /// Whether the list is older than `.version`: the kernel caches each file for up to a second.
    func isBehind(_ versions: FileVersions) -> Bool {
        guard let own = UInt64(version), let announced = UInt64(versions.guests) else {
            return false
        }
        return own < announced
    }
}

/// `.members`: this host's name, and whether the cluster has a quorum.
struct MemberList: Hashable {
    /// The host's name among the nodes.
    let node: String
    /// Whether the cluster has a quorum; `nil` if the file names no cluster: the host stands alone,
    /// or has not reached the other hosts of its cluster yet.
    let isQuorate: Bool?

    /// Parses the file; `nil` if it is not what pmxcfs writes.
    init?(_ octets: [UInt8]) {
        guard let text = JSONText(octets), let node = text["nodename"]?.text,
            (1...63).contains(node.utf8.count),
            node.utf8.allSatisfy({ $0.isLetterOrDigit || $0 == UInt8(ascii: "-") })
        else { return nil }
        self.node = node
        isQuorate = text["cluster"].map { $0["quorate"]?.text == "1" }
    }
}

extension AssignedAddresses {
    /// Where Proxmox's IPAM keeps its list; versions before 8.4 had the second one.
    static let files = ["sdn/pve-ipam-state.json", "priv/ipam.db"]
    /// Where Proxmox keeps its MAC cache; older versions had the second one.
    static let cacheFiles = ["sdn/mac-cache.json", "priv/macs.db"]

    /// Reads the IPAM's list and the MAC cache; a cluster without networks of its own has neither.
    init(_ octets: [UInt8], cache: [UInt8]) {
        self.init()
        // Of two spellings of a MAC address, the upper-case one counts, as Proxmox writes NICs.
        let cached = (JSONText(cache)?["macs"]?.members ?? [:]).sorted { $0.key < $1.key }
        for (text, item) in cached {
            guard let mac = MACAddress(text), served[mac] == nil else { continue }
            served[mac] = ["ip4", "ip6"].compactMap { item[$0]?.text }.compactMap { IPAddress($0) }
        }
        for (zone, networks) in JSONText(octets)?["zones"]?.members ?? [:] {
            for (network, item) in networks["subnets"]?.members ?? [:] {
                for (address, holder) in item["ips"]?.members ?? [:] {
                    add(
                        address, in: network, of: zone, mac: holder["mac"]?.text,
                        hasVMID: holder["vmid"]?.text.flatMap { UInt32($0) } != nil)
                }
            }
        }
    }
}
