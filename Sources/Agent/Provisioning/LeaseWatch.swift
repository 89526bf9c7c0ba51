import ClusterState
import Inventory
import ServiceLifecycle
import SmartProxy
import StateStorage
import Threads

/// Claims the addresses that this host's DHCP server has leased, so that no agent offers them to
/// another host. dnsmasq reports leases only to a script of its own, so its files are read.
package struct LeaseWatch: Service {
    private static let interval = Duration.seconds(2)
    /// How many leases are claimed by one proposal.
    private static let portion = 100

    let provisioning: HostProvisioning

    /// Creates the service. No lease file is read before `run`.
    package init(provisioning: HostProvisioning) {
        self.provisioning = provisioning
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            var reserved: Set<HostLease> = []
            while !Task.isCancelled {
                await claimLeases(&reserved)
                await Task.pause(for: Self.interval)
            }
        }
    }

    /// - `reserved`: leases of addresses that were reserved for their hosts. They are not claimed:
    ///   when such a reservation ends, the host is gone, even if its lease lasts longer.
    private func claimLeases(_ reserved: inout Set<HostLease>) async {
        let current = provisioning.leases.current().map(\.withoutEnd)
        let networks = current.isEmpty ? [] : await provisioning.networks().map(\.network)
        reserved = await provisioning.stateStore.read { [reserved] state in
            Set(current.filter { reserved.contains($0) || Self.isReserved($0, networks, state) })
        }
        let known = reserved
        let leases = provisioning.leases.current().filter { !known.contains($0.withoutEnd) }
        guard !leases.isEmpty else { return }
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

    private static func isReserved(
        _ lease: HostLease, _ networks: [CIDR], _ state: borrowing ReplicatedState
    ) -> Bool {
        var scoped = ScopedAddress(lease.address)
        if let network = networks.first(where: { $0.contains(lease.address) }) {
            scoped = ScopedAddress(lease.address, in: state.pool(meantBy: network).routingDomain)
        }
        return state.reservations(of: scoped).contains { $0.key == .mac(lease.mac) }
    }

    /// `nil` if the address has a holder already, normally the guest or host itself.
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
            lease.endsSeconds ?? .max, now + ClaimRequest.lifeLimitSeconds)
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
        return state.objection(to: lease.address, for: request) == nil ? request : nil
    }
}

extension HostLease {
    /// Identifies the lease across renewals.
    fileprivate var withoutEnd: HostLease {
        HostLease(mac: mac, address: address, name: nil, endsSeconds: nil)
    }
}
