import Inventory
import JSON
import ProxmoxGuests

/// One guest in `/cluster/resources?type=vm`. The nodes send each other these data every ten
/// seconds, so they may be out of date, and lack the name if the node has been silent.
struct ResourceEntry: Hashable {
    /// The guest's VMID, kind and node.
    let place: GuestPlace
    /// `unknown` when the node has been silent.
    let runState: Guest.RunState
    /// QEMU's name for the reason of a pause ("io-error"); `nil` unless the guest is paused.
    let pause: String?
    /// The name as listed, even one that Proxmox made up: it only serves to detect a change.
    private(set) var name: String
    /// The tags as listed, not split.
    private(set) var tags: String
    /// The lock, such as "backup"; `nil` when the guest is not locked.
    private(set) var lock: String?
    private(set) var isTemplate: Bool
    /// The resource pool; `nil` when the guest is in none.
    private(set) var pool: String?
    /// The number of vCPUs; 0 when not listed.
    private(set) var virtualCPUs: Int
    /// The memory size; 0 when not listed.
    private(set) var memoryBytes: UInt64
    /// The disk size; 0 when not listed.
    private(set) var diskBytes: UInt64

    /// Parses a list item; `nil` if it is no guest. Only VMID, kind and node are required.
    init?(_ item: JSONValue) {
        guard let number = item["vmid"]?.integer, (100...999_999_999).contains(number),
            let kind = item["type"]?.text.flatMap(Guest.Kind.init(rawValue:)),
            let node = item["node"]?.text, NodeName.isLegal(node)
        else { return nil }
        place = GuestPlace(vmid: UInt32(number), kind: kind, node: node)
        let status = item["status"]?.text
        runState = Self.runState(status)
        pause = runState == .paused ? status : nil
        name = item["name"]?.text?.cut(toOctets: Bounds.text) ?? ""
        tags = item["tags"]?.text?.cut(toOctets: Bounds.tags) ?? ""
        lock = item["lock"]?.text?.cut(toOctets: Bounds.text)
        isTemplate = item["template"]?.flag ?? false
        pool = item["pool"]?.text?.cut(toOctets: Bounds.text)
        virtualCPUs = max(0, item["maxcpu"]?.integer ?? 0)
        memoryBytes = UInt64(clamping: item["maxmem"]?.integer ?? 0)
        diskBytes = UInt64(clamping: item["maxdisk"]?.integer ?? 0)
    }

    /// Fills gaps from an earlier entry: if a node has been silent, its guests' entries have little
    /// more than their place. A name can also be missing for a moment while it is changed; guests
    /// without one are listed under a name that Proxmox makes up.
    func completed(from earlier: ResourceEntry) -> ResourceEntry {
        var entry = self
        if name.isEmpty { entry.name = earlier.name }
        guard runState == .unknown else { return entry }
        if tags.isEmpty { entry.tags = earlier.tags }
        entry.lock = lock ?? earlier.lock
        entry.isTemplate = isTemplate || earlier.isTemplate
        entry.pool = pool ?? earlier.pool
        if virtualCPUs == 0 { entry.virtualCPUs = earlier.virtualCPUs }
        if memoryBytes == 0 { entry.memoryBytes = earlier.memoryBytes }
        if diskBytes == 0 { entry.diskBytes = earlier.diskBytes }
        return entry
    }

    /// Maps QEMU's states, which Proxmox lists (qapi/run-state.json, RunState), to ours. A VM whose
    /// process exists but does not execute counts as paused, and keeps what is known of it.
    private static func runState(_ status: String?) -> Guest.RunState {
        switch status {
        case "running", "save-vm", "colo": .running
        case "stopped", "shutdown": .stopped
        case "debug", "finish-migrate", "guest-panicked", "inmigrate", "internal-error", "io-error",
            "paused", "postmigrate", "preconfig", "prelaunch", "restore-vm", "suspended",
            "watchdog":
            .paused
        default: .unknown
        }
    }
}

/// The guests of a cluster as its list shows them.
struct ResourceList {
    /// The entries that were read, by VMID, which is unique in a cluster.
    private(set) var entries: [UInt32: ResourceEntry] = [:]
    /// Seconds since each guest's start, by VMID, for all guests in the list.
    private(set) var uptimes: [UInt32: Int] = [:]
    /// The digest of each guest's entry, by VMID; empty if the whole list was parsed.
    private(set) var digests: [UInt32: UInt64] = [:]
    /// Every entry could be read, so a guest that is missing here was not listed.
    private(set) var isComplete = true

    /// Parses the answer; `nil` if it is no list, which says nothing about any guest.
    init?(_ data: JSONValue) {
        guard let items = data.elements, items.count <= Bounds.guests else { return nil }
        for item in items { parse(item) }
    }

    /// Parses only the guests that `isWanted` selects, one after the other, which takes a tenth of
    /// the memory. `nil` if that fails; then the whole answer has to be parsed.
    init?(
        document: [UInt8], _ digest: ListDigest,
        isWanted: (ListDigest.Item, _ node: String) -> Bool = { _, _ in true }
    ) {
        uptimes.reserveCapacity(digest.items.count)
        digests.reserveCapacity(digest.items.count)
        for item in digest.items {
            uptimes[item.vmid] = item.uptimeSeconds
            digests[item.vmid] = item.value
            guard isWanted(item, digest.nodes[item.node].name) else { continue }
            guard let value = try? JSONValue(parsing: Array(document[item.octets])) else {
                return nil
            }
            parse(value)
        }
    }

    /// Whether the guest is listed, even if its entry was not read.
    func contains(_ vmid: UInt32) -> Bool { uptimes[vmid] != nil }

    private mutating func parse(_ item: JSONValue) {
        guard item["type"]?.text == "qemu" || item["type"]?.text == "lxc" else { return }
        guard let entry = ResourceEntry(item) else {
            isComplete = false
            return
        }
        entries[entry.place.vmid] = entry
        uptimes[entry.place.vmid] = item["uptime"]?.integer ?? 0
    }
}

/// Validates the names of nodes, which become part of URLs.
enum NodeName {
    /// 1...63 letters, digits, '-' and '.'.
    static func isLegal(_ name: String) -> Bool {
        (1...63).contains(name.utf8.count)
            && name.utf8.allSatisfy {
                $0.isLetterOrDigit || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ".")
            } && name != "." && name != ".."
    }
}
