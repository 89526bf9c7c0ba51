import ClusterState
import Inventory
import ServiceLifecycle
import SmartProxy
import StateStorage
package import Threads

/// Claims the addresses that this host's DHCP server has leased, so that no agent offers them to
/// another host. dnsmasq reports leases only to a script of its own, so its files are read.
package struct LeaseWatch: Service {
    private static let interval = Duration.seconds(2)
    /// How many leases are claimed by one proposal.
    private static let portion = 100
    /// How long after the end of a reservation its host's lease may still turn up in the files.
    private static let lateLease = Duration.seconds(10)

    let provisioning: HostProvisioning
    /// Sent when reservations may have changed, since one may last less than `interval`.
    let changed: Signal

    /// Creates the service. No lease file is read before `run`.
    package init(provisioning: HostProvisioning, changed: Signal) {
        self.provisioning = provisioning
        self.changed = changed
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            // The leases that reservations stand for, and when each was last reserved. They are not
            // claimed: when the reservation ends, the host is gone, even if its lease lasts longer.
            var reserved: [HostLease: ContinuousClock.Instant] = [:]
            while !Task.isCancelled {
                let leases = provisioning.leases.current()
                let current = Set(leases.map(\.withoutEnd))
                let now = ContinuousClock.now
                for lease in await reservedLeases() { reserved[lease] = now }
                reserved = reserved.filter { current.contains($0) || now < $1 + Self.lateLease }
                await claim(leases.filter { reserved[$0.withoutEnd] == nil })
                await changed.wait(until: .now + Self.interval)
            }
        }
    }

    private func reservedLeases() async -> [HostLease] {
        await provisioning.stateStore.read { state in
            state.reservations.compactMap { reservation in
                reservation.key.mac.map {
                    HostLease(mac: $0, address: reservation.address, name: nil, endsSeconds: nil)
                }
            }
        }
    }

    private func claim(_ leases: [HostLease]) async {
        guard !leases.isEmpty else { return }
        let networks = await provisioning.networks().map(\.network)
        let now = WallClock.nowSeconds()
        let wanted = await provisioning.stateStore.read { state in
            leases.compactMap { lease in
                Self.claim(for: lease, among: leases, networks, state, now)
            }
        }
        // What fails is proposed again in the next round.
        for start in stride(from: 0, to: wanted.count, by: Self.portion) {
            let portion = wanted[start..<min(start + Self.portion, wanted.count)]
            _ = try? await provisioning.submit(portion.map { .claim($0) })
        }
    }

    /// The request that claims a leased address or renews its claim. `nil` if none is needed, as
    /// when the address has a holder already, normally the guest or host itself.
    static func claim(
        for lease: HostLease, among leases: [HostLease], _ networks: [CIDR],
        _ state: borrowing ReplicatedState, _ now: UInt64
    ) -> ClaimRequest? {
        guard let network = networks.first(where: { $0.contains(lease.address) }) else {
            return nil
        }
        let pool = state.pool(meantBy: network)
        let scoped = ScopedAddress(lease.address, in: pool.routingDomain)
        guard state.guests(using: scoped).isEmpty else { return nil }
        // A key has one address of a network, but a host that was set up anew may have two leases.
        if let held = state.claim(of: .mac(lease.mac), in: pool), held.address != lease.address {
            let isLeased = leases.contains { $0.mac == lease.mac && $0.address == held.address }
            guard held.expiresAtSeconds != nil, !isLeased else { return nil }
        }
        let ends = min(
            lease.endsSeconds ?? .max, now + ClaimRequest.maxLifetimeSeconds)
        if let claim = state.claim(on: scoped) {
            // Renewed after half of the remaining time, since each renewal is a log entry.
            guard claim.key == .mac(lease.mac), let expiry = claim.expiresAtSeconds, expiry > now,
                ends > expiry, (expiry - now) * 2 < ends - now
            else { return nil }
        }
        guard ends > now else { return nil }
        let request = ClaimRequest(
            pool: pool, key: .mac(lease.mac), strategy: .exactly(lease.address),
            lifeSeconds: ends - now)
        // What the table keeps from claims anyway would be refused again and again.
        return state.refusal(of: lease.address, for: request) == nil ? request : nil
    }
}

extension HostLease {
    /// Identifies the lease across renewals.
    fileprivate var withoutEnd: HostLease {
        HostLease(mac: mac, address: address, name: nil, endsSeconds: nil)
    }
}
