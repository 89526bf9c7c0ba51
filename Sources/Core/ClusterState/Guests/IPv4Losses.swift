import Inventory

/// The IPv4 addresses that a guest has lost.
struct IPv4Losses: Hashable, Sendable {
    /// The last address of a guest that has none now.
    struct LastAddress: Hashable, Sendable {
        /// The key of the NIC that had it.
        let interface: String
        let address: IPAddress
        var untilSeconds: UInt64
    }

    /// How long after a loss a host may still report a frame that was sent before it.
    private static let reportDelaySeconds: UInt64 = 10
    /// How long the last address is remembered: a week.
    private static let retentionSeconds: UInt64 = 7 * 86_400

    /// The addresses that it has just lost, and until when a frame from them proves nothing.
    var recent: [ScopedAddress: UInt64] = [:]
    var last: LastAddress?
    /// Whether IPv4 was removed from the guest's configuration, with no new address since.
    var isIntended = false

    /// Records how a guest has changed.
    mutating func recordChange(_ guest: Guest, after former: Guest, atSeconds now: UInt64) {
        guard guest.interfaces != former.interfaces else { return }
        let before = former.nicsByIPv4Address
        let after = guest.nicsByIPv4Address
        let lost = before.filter { after[$0.key] == nil }.sorted { $0.key < $1.key }
        expire(atSeconds: now)
        for (address, _) in lost.prefix(max(0, GuestHistory.countLimit - recent.count)) {
            recent[address] = now.adding(Self.reportDelaySeconds)
        }
        if guest.isConfiguredForIPv4 || after.keys.contains(where: { before[$0] == nil }) {
            isIntended = false
        } else if former.isConfiguredForIPv4 {
            isIntended = true
        }
        if isIntended || !after.isEmpty {
            last = nil
        } else if let (address, key) = lost.first {
            last = LastAddress(
                interface: key, address: address.address,
                untilSeconds: now.adding(Self.retentionSeconds))
        }
    }

    mutating func expire(atSeconds now: UInt64) {
        if !recent.isEmpty { recent = recent.filter { $0.value > now } }
        if let until = last?.untilSeconds, until <= now { last = nil }
    }

    /// Shortens every expiry to at most its full duration from `now`, after the clock is set back.
    mutating func turnClockBack(to now: UInt64) {
        recent = recent.mapValues { min($0, now.adding(Self.reportDelaySeconds)) }
        if let until = last?.untilSeconds {
            last?.untilSeconds = min(until, now.adding(Self.retentionSeconds))
        }
    }
}

extension Guest {
    /// The key of the NIC that has each usable address. NICs that Proxmox does not know may be
    /// inner networks, and are left out.
    var nicsByIPv4Address: [ScopedAddress: String] {
        var keys: [ScopedAddress: String] = [:]
        for nic in interfaces where !nic.isOtherNIC {
            for address in nic.addresses(of: .ipv4).map(\.address.address) where address.isUsable {
                keys[ScopedAddress(address, in: nic.routingDomain)] = nic.key
            }
        }
        return keys
    }

    fileprivate var isConfiguredForIPv4: Bool {
        interfaces.contains { nic in
            nic.usesDHCP
                || nic.addresses(of: .ipv4).contains {
                    $0.origin.isConfigured || $0.isAlsoConfigured
                }
        }
    }
}
