package import Inventory
package import Planning
import Synchronization

/// The IPAM servers of the current configuration, which know who holds an address. A new
/// configuration replaces them.
package final class AddressServers: Sendable {
    /// A server, and the networks in which it gives out addresses.
    package struct Entry: Sendable {
        let server: any AddressServer
        let networks: [CIDR]
        let reader: HeldAddressReader
        let copy = HeldAddressCopy()

        /// Creates an entry. `networks` is empty for a server that is only asked what is held.
        package init(_ server: any AddressServer, givesIn networks: [CIDR] = []) {
            self.server = server
            self.networks = networks
            reader = HeldAddressReader(server, copy: copy)
        }

        /// The server's name in the settings.
        package var name: String { server.name }

        /// Keeps this host's copy of what others hold in the networks up to date, until the task is
        /// cancelled.
        package func keepCopy(of networks: @Sendable () async -> [ClaimPool]) async {
            await copy.follow(server, networks: networks)
        }

        /// Whether claims in this pool are allocated at this server (its `claim_networks`).
        func gives(in pool: ClaimPool) -> Bool { networks.contains { $0.contains(pool.subnet) } }
    }

    private let entries: Mutex<[Entry]?>
    private let markingCluster = Mutex<ClusterID?>(nil)

    /// Creates an empty list. With `isAwaited`, no address can be claimed until `replace`.
    package init(isAwaited: Bool = false) {
        entries = Mutex(isAwaited ? nil : [])
    }

    /// The configured IPAM servers; `nil` until the agent has loaded them.
    var current: [Entry]? { entries.withLock { $0 } }

    /// Replaces the servers after a change of the configuration.
    ///
    /// - Parameter cluster: the one whose marks they take for ours.
    package func replace(with new: [Entry], marking cluster: ClusterID? = nil) {
        for entry in new {
            let former = current?.first { $0.name == entry.name }
            if let former { entry.copy.resume(from: former.copy) }
        }
        entries.withLock { $0 = new }
        markingCluster.withLock { $0 = cluster }
    }

    /// What others hold at the servers, at once and from this host's copies. The next call gets
    /// newer ones, which also cover `pool`.
    package func held(including pool: ClaimPool? = nil) -> HeldAddresses {
        HeldAddresses(tables: (current ?? []).map { ($0.name, $0.copy.table(for: pool)) })
    }

    /// `false` if the servers were made for another cluster's marks, as just after a restore.
    package func use(marksOf cluster: ClusterID?) -> Bool {
        markingCluster.withLock { $0 == nil || $0 == cluster }
    }
}

/// Reads which addresses others hold at a server. All who ask during a read share the next one, so
/// that the answer includes everything from before they asked.
actor HeldAddressReader {
    typealias Answer = Result<[AddressRange], ProviderError>

    /// The read in progress for one pool, and the queued read that new callers share.
    private struct Reads {
        var running: Task<Answer, Never>?
        var next: Task<Answer, Never>?
    }

    private let server: any AddressServer
    private let copy: HeldAddressCopy
    private var reads: [ClaimPool: Reads] = [:]
    private var lastSubnets: [ServerSubnet]?

    init(_ server: any AddressServer, copy: HeldAddressCopy) {
        self.server = server
        self.copy = copy
    }

    func held(in pool: ClaimPool) async throws(ProviderError) -> [AddressRange] {
        if let next = reads[pool]?.next { return try await next.value.get() }
        let before = reads[pool]?.running
        let task = Task {
            _ = await before?.value
            begin(pool)
            return await read(at: pool)
        }
        reads[pool, default: Reads()].next = task
        let answer = await task.value
        if reads[pool]?.running == task, reads[pool]?.next == nil { reads[pool] = nil }
        return try answer.get()
    }

    /// The server's subnets. While it is down they are the last known ones, so that Foreman can
    /// still delete hosts.
    func subnets() async throws(ProviderError) -> [ServerSubnet] {
        do {
            let subnets = try await server.subnets()
            lastSubnets = subnets
            return subnets
        } catch {
            guard let lastSubnets else { throw error }
            return lastSubnets
        }
    }

    /// Marks the pool's queued read as running, so that later callers queue a new one.
    private func begin(_ pool: ClaimPool) {
        let next = reads[pool]?.next
        reads[pool] = Reads(running: next)
    }

    private func read(at pool: ClaimPool) async -> Answer {
        do throws(ProviderError) {
            let held = try await server.held(in: pool)
            copy.compare(with: held, in: pool)
            return .success(
                held.compactMap { AddressRange(first: $0.lowerBound, last: $0.upperBound) })
        } catch {
            return .failure(error)
        }
    }
}
