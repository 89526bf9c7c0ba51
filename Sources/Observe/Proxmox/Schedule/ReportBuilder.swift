import Inventory
import ProxmoxGuests

/// Makes reports from what is known of guests.
struct ReportBuilder {
    let site: SiteID
    let topology: Topology
    let health: NodeHealth

    /// Builds a guest's report; `nil` before its configuration, with the incarnation, was read.
    func report(_ tracked: TrackedGuest) -> GuestReport? {
        guard let configuration = tracked.configuration else { return nil }
        let entry = tracked.entry
        var guest = Guest(
            id: GuestID(
                vmid: VMID(entry.place.vmid, at: site), incarnation: configuration.incarnation),
            kind: entry.place.kind, node: entry.place.node)
        guest.name = configuration.name
        guest.hostName = tracked.hostName
        guest.runState = entry.runState
        if case .nodeUnreachable? = health.silence(of: entry.place.node) {
            guest.runState = .unknown
        }
        guest.isTemplate = configuration.isTemplate || entry.isTemplate
        guest.lock = configuration.lock ?? entry.lock
        guest.virtualCPUs =
            configuration.virtualCPUs > 0 ? configuration.virtualCPUs : entry.virtualCPUs
        guest.memoryBytes =
            configuration.memoryBytes > 0 ? configuration.memoryBytes : entry.memoryBytes
        guest.diskBytes = configuration.diskBytes > 0 ? configuration.diskBytes : entry.diskBytes
        guest.pool = entry.pool
        guest.tags = configuration.tags
        guest.comment = configuration.comment
        let (interfaces, knowledge) = interfaces(tracked, configuration)
        guest.interfaces = interfaces.map { topology.placed($0, on: entry.place.node) }
        return GuestReport(guest: guest, addresses: knowledge)
    }

    private func interfaces(
        _ tracked: TrackedGuest, _ configuration: GuestConfiguration
    ) -> ([GuestInterface], GuestReport.AddressKnowledge) {
        let given = topology.sdn.assigned(to: configuration)
        let configured = configuration.interfaces.map { $0.assigned(given[$0.key] ?? []) }
        if let reason = silence(tracked, configuration) {
            return (configured, .unknown(reason: reason))
        }
        switch tracked.observation {
        case nil where tracked.entry.place.kind == .qemu && tracked.entry.lock != nil:
            return (configured, .unknown(reason: .locked))
        case nil:
            return (configured, .unknown(reason: .notAskedYet))
        case .unknown(let reason):
            return (configured, .unknown(reason: reason))
        case .interfaces where tracked.isStarting:
            return (configured, .unknown(reason: .starting))
        case .interfaces(let seen):
            // The host reads containers' interfaces; those of VMs come from their agents.
            let origin: GuestAddress.Origin = tracked.entry.place.kind == .lxc ? .host : .agent
            return (AddressMatch.attach(seen, to: configured, origin: origin), .observed)
        }
    }

    /// Why the guest's addresses cannot be known now; `nil` if they can.
    private func silence(_ tracked: TrackedGuest, _ configuration: GuestConfiguration)
        -> AddressSilence?
    {
        let entry = tracked.entry
        if let error = health.silence(of: entry.place.node) { return "\(error)" }
        switch entry.runState {
        case .stopped: return .stopped
        case .paused: return AddressSilence(entry.pause ?? "paused")
        case .unknown: return "node \(entry.place.node) reports no state of it"
        case .running: break
        }
        if entry.place.kind == .qemu, !configuration.isAgentEnabled {
            return .agentDisabled
        }
        return nil
    }
}
