/// Computes a digest of each node's guest list. The agent that reads the list sends these to the
/// others, so that they know when to read their guests.
struct GuestLists {
    /// The uptimes as last listed, by VMID. A restart shows only by a shorter one.
    private var uptimes: [UInt32: Int] = [:]
    private var restarts: [String: UInt64] = [:]

    /// Returns a digest of each node's guests, which also changes when one of them restarts.
    mutating func follow(_ digest: ListDigest) -> [String: UInt64] {
        var next: [UInt32: Int] = [:]
        next.reserveCapacity(digest.items.count)
        for item in digest.items {
            next[item.vmid] = item.uptimeSeconds
            if item.uptimeSeconds < (uptimes[item.vmid] ?? 0) {
                restarts[digest.nodes[item.node].name, default: 0] += 1
            }
        }
        uptimes = next
        return Dictionary(
            digest.nodes.map { ($0.name, $0.value &+ (restarts[$0.name] ?? 0)) },
            uniquingKeysWith: { $1 })
    }
}
