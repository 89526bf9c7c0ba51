package import AddressAllocation
import AgentStatus
package import ClusterState
package import Inventory
package import Monitor

/// Host-local network data that is not replicated, and the means to probe and scan for devices.
package struct LocalNetwork: Sendable {
    /// The routers that this host uses.
    package var routers: @Sendable () -> [IPAddress] = KernelRoutes.routers
    /// Probes an address for a device, also through routers; `nil` unless the Smart Proxy probes.
    package var probe: DeviceProbe?
    /// Asks on this host's own link in a network whether a device has an address; `nil` in a
    /// command that runs without an agent. A fresh result rests on no earlier answer.
    package var askNeighbour: (@Sendable (IPAddress, CIDR, _ isFresh: Bool) async -> ProbeResult)?
    /// Scans a range of a network from this host, and records the devices.
    package var scan: @Sendable (AddressRange, ClaimPool) async -> ScanResult = { _, _ in
        .noAddress
    }
    /// The SDN zone of a vnet, as this host's files have it.
    package var zoneOfVNet: @Sendable (String) -> String? = { _ in nil }
    /// Whether this host's resolvers are asked about new domains, and routers about devices.
    package var asksResolvers = false
    package var hints = DeviceHints()
    let inquiry = RouterInquiry()
    let probeMemory = ProbeMemory()
}
