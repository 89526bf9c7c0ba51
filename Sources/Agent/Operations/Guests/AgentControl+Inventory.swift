import ClusterState
package import Control
import Inventory
import StateStorage
import Zones

extension AgentControl {
    package func hosts() async throws(ControlError) -> HostListAnswer {
        let members = await membersKnownToLeader()
        return await store.read { state in
            var hosts: [String: HostListAnswer.Host] = [:]
            for host in state.hosts {
                hosts[host.name, default: .init(name: host.name)].addresses = host.addresses.map(
                    \.description)
            }
            for member in state.memberList where member.successor == nil {
                hosts[member.name, default: .init(name: member.name)].isMember = true
                let seen = members.first { $0.id == "\(member.node)" }?.state
                hosts[member.name]?.isLeader = seen == .leader
                hosts[member.name]?.state = seen
            }
            for entry in state.guests.values where entry.goneAtSeconds == nil {
                hosts[entry.guest.node, default: .init(name: entry.guest.node)].guests += 1
            }
            return HostListAnswer(
                index: state.index, hosts: hosts.values.sorted { $0.name < $1.name })
        }
    }

    package func inventory(_ choice: GuestChoice) async -> AnsibleInventory {
        AnsibleInventory(await namedGuests(choice))
    }

    package func targets(_ choice: GuestChoice) async -> [PrometheusTarget] {
        await namedGuests(choice).filter { $0.status == "running" }.map {
            PrometheusTarget($0, port: choice.port)
        }
    }

    /// The guests that have a name, sorted by VMID.
    private func namedGuests(_ choice: GuestChoice) async -> [NamedGuest] {
        let filter = GuestFilter(
            onlyTags: choice.tag.map { [$0] } ?? [], onlyPools: choice.pool.map { [$0] } ?? [])
        return await store.read { state in
            let labels = choice.includesUnnamed ? state.singleLabels : []
            return state.guests.values.compactMap { entry -> NamedGuest? in
                let guest = entry.guest
                guard filter.objection(to: guest) == nil,
                    let (address, name) = state.primaryAddress(of: guest.id),
                    name != nil || choice.includesUnnamed
                else { return nil }
                let label = guest.name.flatMap { HostLabel($0) }.flatMap {
                    labels.contains($0) ? $0.text : nil
                }
                var shown = NamedGuest(
                    vmid: guest.id.vmid,
                    name: name.map { String("\($0)".dropLast()) } ?? label
                        ?? "guest_\(guest.id.vmid)", address: "\(address)")
                (shown.type, shown.node, shown.status) = (
                    guest.kind.rawValue, guest.node, guest.runState.rawValue
                )
                (shown.tags, shown.pool) = (guest.tags, guest.pool)
                return shown
            }.sorted { $0.vmid < $1.vmid }
        }
    }
}

extension ReplicatedState {
    /// The names in Proxmox that one guest alone has, and that mean nothing else to Ansible.
    fileprivate var singleLabels: Set<HostLabel> {
        let living = guests.values.filter { $0.goneAtSeconds == nil }
        let labels = living.compactMap { $0.guest.name.flatMap { HostLabel($0) } }
        let taken: Set = [
            "localhost", "all", "ungrouped", "running", "stopped", "paused", "unknown",
        ]
        return Set(
            Dictionary(grouping: labels, by: \.self)
                .filter { $0.value.count == 1 && !taken.contains($0.key.text) }.keys)
    }
}
