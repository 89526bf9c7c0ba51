import Bridging
import ClusterState
import Inventory
import Monitor
import Problems
import StateStorage

extension NICProposal.Question {
    /// What the state knows of a network, for the NIC of a new guest there.
    init(
        _ known: KnownNetwork, gateway: IPAddress?, networks: NetworkResolver,
        in state: ReplicatedState
    ) {
        self.init(likely: networks.bridgeAndTag(in: known))
        let pool = known.network.pool
        let stated = known.values(from: Set(KnownNetwork.Origin.allCases).subtracting([.seen]))
        followsGuest = known.isTemplateFromGuest
        statedBridges = stated.bridges
        statedVLAN = stated.vlan
        prefix = pool.routingDomain == .global ? pool.subnet : nil
        hasOutsideRouter =
            gateway.map {
                !state.addressTable.isOnProxmox(ScopedAddress($0, in: pool.routingDomain))
            } ?? false
        hosts = networks.links.map(\.value)
        hasAllHosts = networks.hosts.allSatisfy { state.links[$0.id] != nil }
    }
}

extension NICProposal {
    /// The proposal for a network. A running guest without a known address may be the router of a
    /// VLAN that stays on its host.
    init(_ question: Question, in state: ReplicatedState) {
        self = NICProposal(question)
        guard case .fault(.vlanNotCarried, let place, _) = obstacle else { return }
        let mayHaveRouter = state.guests.values.contains { entry in
            entry.guest.runState == .running
                && entry.guest.interfaces.contains {
                    $0.bridge == place.bridge && $0.configuredTag == place.tag
                        && $0.addresses.allSatisfy(\.address.address.isLinkLocal)
                }
        }
        guard mayHaveRouter else { return }
        var inside = question
        inside.hasOutsideRouter = false
        self = NICProposal(inside)
    }

    /// Whether the proposed NIC would cut off this host, or else all that have reported links.
    func cutsOff(_ host: String, amongHosts count: Int) -> Bool {
        guard bridge != nil, case .fault(.cutsOffHost, _, let hosts) = obstacle else {
            return false
        }
        return hosts.contains(host) || hosts.count == count
    }

    /// What keeps a new guest from the network, with the remedy; `nil` if nothing is known to.
    func warning(in known: KnownNetwork) -> String? {
        let nameIt = { (what: String, option: String) in
            commandAdvice(
                onPage: "enter \(what) under Edit network",
                "name \(what) with \(known.setCommand) \(option)")
        }
        switch obstacle {
        case nil: return nil
        case .missingBridge(let bridge):
            return "no host has the bridge \(bridge): create it in Proxmox, or "
                + nameIt("another", "--bridge BRIDGE")
        case .noBridge(let link, let host):
            return
                "no bridge is proposed, since \(host) is in this network by \(link), which leads "
                + "to none: put \(link) into a new bridge and move its address there, or "
                + nameIt("a bridge that reaches the network", "--bridge BRIDGE")
        case .fault(let fault, let place, let hosts):
            let nic =
                "a guest on \(place.bridge) "
                + (place.tag.map { "with tag \($0)" } ?? "without a tag")
            let remedy = fault.remedy(
                at: place, orElse: nameIt("the network's VLAN", "--vlan VLAN"))
            return "on \(hosts.joined(separator: ", ")), \(nic) \(fault.effect)"
                + (bridge == nil ? ", so no bridge is proposed" : "") + ": \(remedy)"
        }
    }
}

extension NICFault {
    /// The rest of a sentence that begins with the guest.
    fileprivate var effect: String {
        switch self {
        case .cutsOffHost(let link):
            "would cut the host off at \(link), because Proxmox moves that VLAN to a new bridge"
        case .repliesTaken(let link): "gets no replies, because \(link) takes them from the bridge"
        case .repliesInOtherVLAN(let uplink):
            "gets no replies, because \(uplink) puts them into another VLAN"
        case .vlanNotCarried(let vlan, let port):
            "does not get out of the host, because \(port) does not carry "
                + (vlan == 0 ? "frames without a tag" : "VLAN \(vlan)")
        case .noNICForTag: "cannot start, because the bridge has no NIC and is not VLAN aware"
        case .vlanLinkInUse(let link): "cannot start, because \(link) has that VLAN already"
        case .nameTooLong(let name): "cannot start, because \(name) is too long a name for a link"
        }
    }

    /// - Parameter nameVLAN: how to tell pipam the network's VLAN.
    fileprivate func remedy(at place: NICPlace, orElse nameVLAN: String) -> String {
        let bridge = place.bridge
        let own = bridge + (place.tag.map { ".\($0)" } ?? "")
        return switch self {
        case .cutsOffHost(let link) where link == own: "make \(bridge) VLAN aware first"
        case .cutsOffHost(let link):
            "first make \(bridge) VLAN aware, and replace \(link) with \(own)"
        case .repliesTaken(let link): "replace \(link) with a VLAN on top of the bridge"
        case .repliesInOtherVLAN: "check the bridge's bridge-pvid, or \(nameVLAN)"
        case .vlanNotCarried(let vlan, _) where vlan <= 1 && place.tag == nil: nameVLAN
        case .vlanNotCarried(let vlan, _):
            "unless that is meant, add \(vlan) to the bridge's VLAN IDs (bridge-vids)"
        case .noNICForTag, .nameTooLong: "make \(bridge) VLAN aware"
        case .vlanLinkInUse(let link): "use a bridge that has \(link) as its port, without a tag"
        }
    }
}
