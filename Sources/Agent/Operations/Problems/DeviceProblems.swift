import ClusterState
import Inventory
import Problems

/// Notices about devices that are no guests.
struct DeviceProblems {
    /// How many duplicate addresses, and how many networks, get a notice of their own.
    private static let shown = 10

    let state: ReplicatedState
    /// Whether `listening.devices` is on.
    let isListening: Bool
    let nowSeconds: UInt64

    var notices: [Problem] {
        var pairs: Set<[String]> = []
        let conflicts = state.deviceConflicts(isListening: isListening, atSeconds: nowSeconds)
            .filter { pairs.insert(["\($0.address)", "\($0.deviceMAC)"]).inserted }
        return Self.bounded(conflicts, notice)
            + Self.bounded(state.devices.overflows(atSeconds: nowSeconds), notice)
    }

    /// The notices of the first items, and one that counts the rest.
    static func bounded<Item>(_ items: [Item], _ notice: (Item) -> Problem) -> [Problem] {
        let some = items.prefix(shown).map(notice)
        guard items.count > shown, let code = some.first?.code else { return some }
        return some + [
            Problem(
                code, .agent, "there are \(items.count - shown) more problems of this kind",
                remedy: "fix the listed ones first; pipamctl status then lists the next")
        ]
    }

    private func notice(_ conflict: DeviceConflict) -> Problem {
        let subject: Problem.Subject
        let holder: String
        switch conflict.holder {
        case .host(let name): (subject, holder) = (.host(name), "host \(name)")
        case .guest(let id, _, _, _):
            (subject, holder) = (.guest(id.vmid), "guest \(state.label(of: [id]))")
        case .claim: (subject, holder) = (.agent, "the holder of its claim")
        case nil: (subject, holder) = (.agent, "a device")
        }
        let purpose = conflict.holder == nil ? conflict.purpose.map { "; it \($0.phrase)" } : nil
        return Problem(
            .addressUsedByDevice, subject,
            "\(conflict.address) is used twice: by \(holder) with MAC address "
                + "\(conflict.holderMAC), and by a device with \(conflict.deviceMAC)"
                + (purpose ?? ""),
            remedy: "give one of the two another address; then wait ten minutes"
                + scanAdvice(conflict.pool))
    }

    private func notice(_ overflow: DeviceTable.Overflow) -> Problem {
        let proxies = overflow.proxies.prefix(3).map(\.description).joined(separator: ", ")
        let causes = [
            overflow.isFlooded ? "too many new MAC addresses appear, as in an ARP flood" : nil,
            proxies.isEmpty ? nil : "\(proxies) answers for too many addresses, as with proxy ARP",
        ]
        return Problem(
            .tooManyDevices, .agent,
            "not every device in \(overflow.pool) is recorded: "
                + causes.compactMap(\.self).joined(separator: ", and "),
            remedy: (proxies.isEmpty
                ? "stop the sender; then wait ten minutes"
                : "turn off proxy ARP at that device; then wait a day") + scanAdvice(overflow.pool))
    }

    /// Advice to scan, to append to a remedy; empty for a network that cannot be scanned.
    private func scanAdvice(_ pool: ClaimPool) -> String {
        let own = state.links.values.flatMap(\.links).flatMap(\.addresses)
        guard pool.routingDomain == .global, pool.space.bitWidth == 32,
            pool.subnet.prefixLength >= 22,
            own.contains(where: { pool.subnet.contains($0.address) })
        else { return "" }
        return ", or run pipamctl network scan \(pool.subnet)"
    }
}
