import ClusterState
package import Control
import Inventory
import StateStorage
import Zones

extension AgentControl {
    package func hosts() async throws(ControlError) -> HostListAnswer {
        let members = await membersKnownToLeader()
        return await stateStore.read { state in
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

    package func namedGuests(_ choice: GuestChoice) async throws(ControlError) -> [NamedGuest] {
        let filter = GuestFilter(
            onlyTags: choice.tag.map { [$0] } ?? [], onlyPools: choice.pool.map { [$0] } ?? [])
        return await stateStore.read { state in
            let zones = state.zones
            return state.guests.values.compactMap { entry -> NamedGuest? in
                let guest = entry.guest
                guard entry.goneAtSeconds == nil, filter.objection(to: guest) == nil else {
                    return nil
                }
                let named = entry.addressStamps.keys.sorted { $0.address < $1.address }.lazy
                    .compactMap { address in
                        zones.name(of: address, for: guest.id).map { ($0, address.address) }
                    }
                guard let (name, address) = named.first else { return nil }
                var shown = NamedGuest(
                    vmid: guest.id.vmid, name: String("\(name)".dropLast()), address: "\(address)")
                (shown.type, shown.node, shown.status) = (
                    guest.kind.rawValue, guest.node, guest.runState.rawValue
                )
                (shown.tags, shown.pool) = (guest.tags, guest.pool)
                return shown
            }.sorted { $0.vmid < $1.vmid }
        }
    }
}
