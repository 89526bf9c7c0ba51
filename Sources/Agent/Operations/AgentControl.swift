package import AddressAllocation
package import AgentStatus
package import ClusterMembership
package import ClusterState
package import Control
package import ControlServing
package import Inventory
import Logging
package import Nameserver
import Planning
package import SmartProxy
package import StateStorage
import Synchronization
package import Threads
package import ZonePublishing

/// Implements the control API: answers from the state and the agent's parts, and passes requests to
/// the parts that do the work.
package struct AgentControl: Sendable {
    /// The latest events, for clients that follow them.
    package let events: EventBuffer
    /// This node's copy of the replicated state.
    package let stateStore: StateStore
    /// This node's membership in its cluster; `nil` in a command that runs without an agent.
    package var cluster: ClusterRuntime?
    /// The settings in this host's file; `nil` in a command that runs without an agent.
    package var files: SettingsProposer?
    /// The status of the agent's parts.
    package let parts: PartStatus
    /// Reads all guests now. Returns the reason if that failed.
    package let collectNow: @Sendable () async -> String?
    /// One reconciler for each configured provider.
    package let reconcilers: Reconcilers
    let statistics: @Sendable () -> AnswerStatistics?
    /// Counts of zone transfers and notices; `nil` while no name server runs.
    var transfers: @Sendable () -> TransferStatistics? = { nil }
    /// Counts for each DNS transport; `nil` while no name server runs.
    var transports: @Sendable () -> [Transport: TransportStatistics]? = { nil }
    /// Counts of dnstap messages; `nil` while dnstap is off.
    var dnstap: @Sendable () -> DnstapStatistics? = { nil }
    /// Signs zones and knows their keys.
    package let signing: SigningServices
    /// The results of comparing this node's zones with the other members'.
    var comparison = ComparisonResults()
    /// The routers that this host uses.
    package var routers: @Sendable () -> [IPAddress] = KernelRoutes.routers
    /// Counts of the requests to the Smart Proxy.
    var proxyLog = RequestLog()
    /// The IPAM servers, which know addresses that others hold.
    package var addressServers = AddressServers()
    /// The networks that only this host's `[smart_proxy]` declares.
    package var ownNetworks: [Network] = []
    /// `nil` unless the Smart Proxy probes addresses.
    package var probe: DeviceProbe?
    /// Asks on this host's own link in a network whether a device has an address; `nil` in a
    /// command that runs without an agent.
    package var askNeighbour: (@Sendable (IPAddress, CIDR) async -> ProbeResult)?
    /// Scans a range of a network from this host, and records the devices.
    package var scan: @Sendable (AddressRange, ClaimPool) async -> ScanResult = { _, _ in
        .noAddress
    }
    /// `nil` if this host serves no page.
    package var webLinks: WebLinks?
    /// The SDN zone of a vnet, as this host's files have it.
    package var zoneOfVNet: @Sendable (String) -> String? = { _ in nil }
    /// The names of the hosts that Proxmox sees online.
    package var onlineHosts: @Sendable () async -> Set<String> = { [] }
    /// This host's name.
    package let host: String

    /// Arguments with a default are passed only when an agent runs.
    package init(
        events: EventBuffer, stateStore: StateStore, cluster: ClusterRuntime? = nil,
        files: SettingsProposer? = nil, parts: PartStatus,
        collectNow: @escaping @Sendable () async -> String?, reconcilers: Reconcilers,
        statistics: @escaping @Sendable () -> AnswerStatistics?,
        transfers: @escaping @Sendable () -> TransferStatistics? = { nil },
        transports: @escaping @Sendable () -> [Transport: TransportStatistics]? = { nil },
        dnstap: @escaping @Sendable () -> DnstapStatistics? = { nil }, signing: SigningServices,
        comparison: ComparisonResults = ComparisonResults(),
        routers: @escaping @Sendable () -> [IPAddress] = KernelRoutes.routers,
        proxyLog: RequestLog = RequestLog(), addressServers: AddressServers = AddressServers(),
        host: String
    ) {
        self.events = events
        self.stateStore = stateStore
        self.cluster = cluster
        self.files = files
        self.parts = parts
        self.collectNow = collectNow
        self.reconcilers = reconcilers
        self.statistics = statistics
        self.transfers = transfers
        self.transports = transports
        self.dnstap = dnstap
        self.signing = signing
        self.comparison = comparison
        self.routers = routers
        self.proxyLog = proxyLog
        self.addressServers = addressServers
        self.host = host
    }

    /// The running reconcilers, or only the one with this name. Throws if there is none.
    package func reconcilers(named name: String?) throws(ControlError) -> [any Reconciler] {
        let all = reconcilers.current
        guard let name, name != Self.ownName else { return all }
        let named = all.filter { $0.name == name }
        guard !named.isEmpty else {
            let known = ([Self.ownName] + all.map(\.name)).joined(separator: ", ")
            throw .notFound("there is no provider \(name)", remedy: "use one of \(known)")
        }
        return named
    }

    /// The name for our own zones where a provider is expected.
    package static let ownName = "pipam"

}

/// The reconcilers of the present configuration; a new configuration replaces them.
package final class Reconcilers: Sendable {
    private let reconcilers = Mutex<[(reconciler: any Reconciler, signal: Signal)]>([])

    package init() {}

    /// The reconcilers, sorted by name.
    package var current: [any Reconciler] { reconcilers.withLock { $0.map { $0.reconciler } } }

    /// Replaces the reconcilers. Each `signal` wakes the loop of its reconciler.
    package func replace(with new: [(reconciler: any Reconciler, signal: Signal)]) {
        reconcilers.withLock { $0 = new.sorted { $0.reconciler.name < $1.reconciler.name } }
    }

    /// To be called when something may be owed: wakes all reconcilers.
    package func wake() { reconcilers.withLock { $0 }.forEach { $0.signal.send() } }
}
