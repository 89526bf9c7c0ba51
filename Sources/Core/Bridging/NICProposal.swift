package import Inventory

/// The bridge and tag for a new guest in a network, tried on the links of every host.
package struct NICProposal: Hashable, Sendable {
    /// What is known of the network before any frame is followed.
    package struct Question: Sendable {
        /// The bridge and tag that the settings, other guests or the hosts' links suggest.
        package var likely: (bridge: String?, tag: VLANID?)
        /// Whether another guest of the network is connected like that.
        package var followsGuest = false
        /// The bridges and the VLAN that somebody has stated, and that are never replaced.
        package var statedBridges: [String] = []
        package var statedVLAN: VLANID?
        /// The network's prefix; `nil` in a routing domain in which the hosts have no addresses.
        package var prefix: CIDR?
        /// Whether the network's gateway is neither a guest nor a host.
        package var hasOutsideRouter = false
        /// The links of the hosts that have reported them, sorted by the host's name.
        package var hosts: [HostLinks] = []
        /// Whether `hosts` has all of them.
        package var hasAllHosts = false

        package init(likely: (bridge: String?, tag: VLANID?)) {
            self.likely = likely
        }
    }

    /// What stands in the way of a new guest.
    package enum Obstacle: Hashable, Sendable {
        /// The place has this fault on the first of the hosts, and some fault on the others.
        case fault(NICFault, at: NICPlace, hosts: [String])
        /// No host has the stated bridge.
        case missingBridge(String)
        /// A host is in the network by this link, and no bridge shares it.
        case noBridge(link: String, host: String)
    }

    package private(set) var bridge: String?
    package private(set) var tag: VLANID?
    package private(set) var obstacle: Obstacle?

    package init(_ question: Question) {
        (bridge, tag) = question.likely
        let hosts = question.hosts.compactMap(TracedHost.init)
        let faults = { (place: NICPlace) in
            hosts.compactMap { host in
                host.fault(
                    at: place, in: question.prefix, hasOutsideRouter: question.hasOutsideRouter
                ).map { (host: host.node, fault: $0) }
            }
        }
        // Another place must not take the network from the hosts on which the best one works.
        let all = question.candidates(on: hosts)
        let served = hosts.filter { host in
            all.first.map { place in
                host.hasUplink(at: place) && !faults(place).contains { $0.host == host.node }
            } ?? false
        }
        let candidates = all.filter { place in served.allSatisfy { $0.hasUplink(at: place) } }
        let cutsOffHost = { (place: NICPlace) in faults(place).contains(where: \.fault.cutsOffHost)
        }
        guard
            let place = candidates.first(where: { faults($0).isEmpty })
                ?? candidates.first(where: { !cutsOffHost($0) }) ?? candidates.first
        else {
            explainMissingBridge(question, hosts)
            return
        }
        (bridge, tag) = (place.bridge, place.tag)
        let found = faults(place)
        let cuts = found.filter(\.fault.cutsOffHost)
        let worst = cuts.isEmpty ? found : cuts
        obstacle = worst.first.map { .fault($0.fault, at: place, hosts: worst.map(\.host)) }
        if !cuts.isEmpty, question.statedBridges.isEmpty || question.statedVLAN == nil {
            (bridge, tag) = (nil, nil)
        }
    }

    /// Says why no host has a bridge for the network, if the links of all hosts are known.
    private mutating func explainMissingBridge(_ question: Question, _ hosts: [TracedHost]) {
        // The guest whose bridge it is may be on a host that nobody has listed.
        guard question.hasAllHosts, !question.followsGuest, !hosts.isEmpty,
            hosts.count == question.hosts.count
        else { return }
        if let bridge, !question.statedBridges.isEmpty {
            obstacle = .missingBridge(bridge)
            return
        }
        for host in hosts {
            guard let link = question.prefix.flatMap({ host.links(in: $0).first }) else { continue }
            bridge = nil
            obstacle = .noBridge(link: link.name, host: host.node)
            return
        }
    }
}

extension NICProposal.Question {
    /// The places that may lead to the network and that a host has, the best first.
    fileprivate func candidates(on hosts: [TracedHost]) -> [NICPlace] {
        var seen: Set<NICPlace> = []
        let reached = hosts.flatMap { prefix.map($0.places) ?? [] }
        let others = reached.filter { place in
            (statedBridges.isEmpty || statedBridges.contains(place.bridge))
                && (statedVLAN == nil || statedVLAN == place.tag) && seen.insert(place).inserted
        }
        guard let bridge = likely.bridge, hosts.contains(where: { $0.bridge(named: bridge) != nil })
        else { return others }
        // The name of a host's link only suggests a place. Its frames show where the network is.
        let guess = NICPlace(bridge: bridge, tag: likely.tag)
        return followsGuest || reached.contains(guess) || others.isEmpty ? [guess] + others : others
    }
}
