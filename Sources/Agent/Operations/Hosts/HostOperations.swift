import Bridging
import ClusterState
import Control
import ControlServing
import Inventory
import StateStorage

/// Lists Proxmox's hosts, and their bridges with the guests on them.
struct HostOperations: Sendable {
    let store: ControlStore
    let memberList: MemberListOperations

    var routes: [Route] { [Route(HostAPI.list, list), Route(HostAPI.topology, topology)] }

    func topology(_ query: TopologyQuery) async throws(ControlError) -> TopologyAnswer {
        let chosen = query.node.map { HostID($0, usual: store.site) }
        let state = await store.state
        let guests = Dictionary(
            grouping: state.guests.values.filter { $0.goneAtSeconds == nil }.map(\.guest),
            by: \.host)
        let known = Set(state.hosts.map(\.id)).union(state.links.keys).union(guests.keys)
        if let chosen, !known.contains(chosen) {
            throw .notFound(
                "no host \(chosen) is known",
                remedy: commandHint("pipamctl topology without a name lists all hosts"))
        }
        let hosts = known.sorted().filter { (chosen ?? $0) == $0 }.map { host in
            TopologyAnswer.Host("\(host)", state.links[host], guests[host] ?? [])
        }
        let duplicates = state.duplicateAddresses.filter { duplicate in
            chosen == nil
                || duplicate.holders.contains { state.guests[$0.guest]?.guest.host == chosen }
        }
        let whole = TopologyAnswer(
            index: state.index, hosts: hosts,
            duplicates: duplicates.map { TopologyAnswer.Duplicate($0, in: state) })
        return query.perGroup.map(whole.keeping) ?? whole
    }

    func list() async throws(ControlError) -> HostListAnswer {
        let members = await memberList.knownToLeader()
        return await store.read { state in
            var hosts: [String: HostListAnswer.Host] = [:]
            for host in state.hosts {
                let name = "\(host.id)"
                hosts[name, default: .init(name: name)].addresses = host.addresses.map(
                    \.description)
            }
            for member in state.memberList where member.successor == nil {
                hosts[member.name, default: .init(name: member.name)].isMember = true
                let seen = members.first { $0.id == "\(member.node)" }?.state
                hosts[member.name]?.isLeader = seen == .leader
                hosts[member.name]?.state = seen
            }
            for entry in state.guests.values where entry.goneAtSeconds == nil {
                let name = "\(entry.guest.host)"
                hosts[name, default: .init(name: name)].guests += 1
            }
            return HostListAnswer(
                index: state.index, hosts: hosts.values.sorted { $0.name < $1.name })
        }
    }
}

extension TopologyAnswer.Host {
    fileprivate init(_ name: String, _ links: HostLinks?, _ guests: [Guest]) {
        let traced = links.flatMap(TracedHost.init)
        var tried: [NICPlace: Attachment?] = [:]
        // How a NIC that the kernel does not have would be connected.
        func attachment(ofIdle interface: GuestInterface) -> Attachment? {
            guard let bridge = interface.bridge else { return nil }
            let place = NICPlace(bridge: bridge, tag: interface.configuredTag)
            if let known = tried[place] { return known }
            let found = traced?.attachment(at: place)
            tried.updateValue(found, forKey: place)
            return found
        }
        self.init(
            name: name, isReported: links != nil,
            hasPendingChanges: links?.hasPendingChanges ?? false,
            links: links?.links.map(TopologyAnswer.Link.init) ?? [],
            interfaces: guests.sorted { $0.id < $1.id }.flatMap { guest in
                let drifts = Dictionary(guest.networkDrift(on: links).map { ($0, $1) }) { $1 }
                return guest.interfaces.filter { !$0.isOtherNIC }.map { interface in
                    var shown = TopologyAnswer.Interface(
                        interface, of: guest, drifts[interface.key])
                    let way =
                        guest.runState == .stopped
                        ? attachment(ofIdle: interface) : interface.attachment
                    shown.lostReplies = way?.lostRepliesText
                    shown.hasUplink = shown.lostReplies == nil ? way?.hasUplink : false
                    return shown
                }
            })
    }
}

extension TopologyAnswer.Link {
    fileprivate init(_ link: HostLink) {
        let (type, number): (TopologyAnswer.LinkType, UInt32?) =
            switch link.kind {
            case .nic: (.card, nil)
            case .bridge(let hasVLANs): (hasVLANs ? .vlanBridge : .bridge, nil)
            case .bond: (.bond, nil)
            case .vlan(let id): (.vlan, UInt32(id.number))
            case .vxlan(let network): (.vxlan, network)
            case .other: (.other, nil)
            }
        self.init(
            name: link.name, type: type, number: number, master: link.master, below: link.below)
    }
}

extension TopologyAnswer.Interface {
    fileprivate init(_ interface: GuestInterface, of guest: Guest, _ drift: NetworkDrift?) {
        // Where Open vSwitch's state is uncertain, the configured values are shown.
        let isLive = guest.runState != .stopped && interface.attachment?.doubt == nil
        let live = isLive ? interface.attachment : nil
        self.init(
            vmid: guest.id.vmid, name: guest.name, status: guest.runState.rawValue,
            key: interface.key, bridge: live.map(\.bridge) ?? interface.bridge,
            vlan: interface.vlan.map { Int($0.number) }, trunks: live?.trunkTexts ?? [],
            uplinks: live?.uplinks ?? [], path: live?.path ?? [],
            addresses: Set(interface.addresses.map(\.address.address)).filter { !$0.isLinkLocal }
                .sorted().map(\.description),
            drift: drift?.description)
    }
}

extension Attachment {
    /// Why replies do not reach the guest; `nil` if they do.
    var lostRepliesText: String? {
        linkLosingReplies.map { link in
            uplinks.contains(link)
                ? "\(link) puts the replies into another VLAN"
                : "\(link) takes the replies before they reach the bridge"
        }
    }

    /// The VLANs as text, such as `10` and `20-29`.
    var trunkTexts: [String] {
        trunks.map {
            $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)"
        }
    }
}

extension TopologyAnswer.Duplicate {
    init(_ duplicate: DuplicateAddress, in state: ReplicatedState) {
        let address =
            switch duplicate.subject {
            case .mac(let mac): mac.description
            case .address(let address): address.description
            }
        self.init(
            address: address, isInUseTwice: duplicate.isUsedByRunningGuests,
            holders: duplicate.holders.compactMap { holder in
                guard let guest = state.guests[holder.guest]?.guest else { return nil }
                return TopologyAnswer.Holder(
                    vmid: guest.id.vmid, name: guest.name, node: guest.node,
                    interface: holder.interface, isRunning: holder.isRunning)
            })
    }
}
