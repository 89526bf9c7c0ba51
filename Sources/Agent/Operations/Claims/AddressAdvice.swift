import Bridging
package import ClusterState
package import Control
package import Inventory
import Monitor
import Problems
import StateStorage

/// Host-local advice for claims in one network: addresses to avoid that the replicated state does
/// not know of, warnings for the operator, and the network settings for a new guest.
package struct AddressAdvice: Sendable {
    /// Addresses to avoid unless a guest has them: this host's routers, and the gateways and name
    /// servers in its Smart Proxy settings.
    package let spared: [AddressRange]
    /// The range to allocate from, if only this host's file declares the network.
    package let range: AddressRange?

    /// The usual addresses of a gateway, avoided if none is known and the request has no range.
    private let likelyGateways: [AddressRange]

    private let known: KnownNetwork
    private let naming: NamingPolicy
    /// Whether `pipamctl network set` can change this network even if no command has added it.
    private let canAmend: Bool
    private let gateway: IPAddress?
    /// The bridge and VLAN tag that a new guest's NIC needs to be in this network.
    private let proposal: NICProposal
    /// Whether a guest with that NIC would cut this host off the network.
    private let cutsOffHost: Bool

    /// How many host bits a network needs to have room for a router.
    private static let leastHostBits = 3

    /// Collects the advice for the network `pool`.
    /// - Parameter routers: all routers that this host knows, in any network.
    /// - Parameter host: this host.
    /// - Parameter site: the one whose bridges count.
    package init(
        _ pool: ClaimPool, knowing routers: [IPAddress], file: LocalNetworkSettings,
        on host: HostID, at site: SiteID,
        in state: borrowing ReplicatedState
    ) {
        let networks = NetworkResolver(copy state, file: file).at(site)
        known = networks[pool]
        naming = state.settings.naming
        canAmend = known.source != .seen || !known.ports.isEmpty
        let near = routers.filter { pool.routingDomain == .global && pool.subnet.contains($0) }
        gateway = known.network.gateways.first ?? near.first
        let question = NICProposal.Question(
            known, gateway: gateway, networks: networks, in: copy state)
        proposal = NICProposal(question, in: copy state)
        cutsOffHost = proposal.cutsOff(
            host.site == site ? host.name : "", amongHosts: networks.links.count)
        let local = known.values(from: [.foreman])
        range = local.ranges.first
        let unused = (near + local.gateways + local.nameServers).filter {
            state.guests(using: ScopedAddress($0, in: pool.routingDomain)).isEmpty
        }
        let ends = near.isEmpty ? known.likelyGateways : []
        // What a guest has, or a key has had, is no router's.
        likelyGateways = ends.map { ScopedAddress($0, in: pool.routingDomain) }
            .filter { state.guests(using: $0).isEmpty && state.endedClaim(on: $0) == nil }
            .map { AddressRange($0.address) }
        spared = unused.prefix(ClaimRequest.excludedLimit).map { AddressRange($0) }
    }

    /// Adds the local range and the addresses to avoid to a request, if pipam picks the address.
    package func narrowing(_ request: ClaimRequest) -> ClaimRequest {
        guard request.isAutomatic else { return request }
        return request.with(
            range: request.range ?? range,
            excluded: spared + (request.range == nil ? likelyGateways : []))
    }

    /// What the user should check before using an address that pipam chose; `nil` if nothing.
    ///
    /// - Parameter hasRange: the request named a range.
    package func warning(of claim: Claim, hasRange: Bool) -> String? {
        // A confirmed claim was checked before.
        guard claim.expiresAtSeconds != nil else { return nil }
        let network = known.network
        let pool = claim.pool
        var parts: [String] = []
        if !known.isMapped, !known.isDeclared, known.command == nil, network.zone == nil {
            parts.append(
                "\(pool) is in no [mapping] of the settings, so check that it is the network you "
                    + "mean"
            )
        }
        let hasRoom = pool.subnet.network.bitWidth - pool.subnet.prefixLength >= Self.leastHostBits
        if gateway == nil, hasRoom, pool.ends.contains(claim.address) {
            parts.append(
                "many networks have their router at \(claim.address), and this host knows none "
                    + "in \(pool): if it is there, free the address"
                    + commandHint(
                        """
                         with pipamctl address release \(pool.subnet) --key KEY, and claim another \
                        one with --range
                        """
                    )
            )
        }
        if !hasRange, lacksRanges { parts.append(rangeAdvice(for: pool)) }
        return parts.isEmpty ? nil : parts.joined(separator: "; ")
    }

    /// The warning for a network without ranges, where pipam sees no sign of a DHCP server.
    private func rangeAdvice(for pool: ClaimPool) -> String {
        guard let zone = known.network.zone else {
            return "\(pool) has no declared range, so a DHCP server may use the same addresses: "
                + rangeRemedy
        }
        return "\(pool) has no DHCP range, so Proxmox may give the same address to a new "
            + "guest: if zone \(zone) has DHCP, give the subnet a DHCP range in Proxmox"
    }

    /// Whether nobody has said which addresses are for claims, or which are for DHCP.
    var lacksRanges: Bool { known.network.ranges.isEmpty && known.network.dhcpRanges.isEmpty }

    /// For a network that `lacksRanges`, the refusal of a new address if a DHCP server is known to
    /// give out addresses there.
    ///
    /// - Parameter mayRead: the caller may know of guests and records.
    func unknownPool(in state: ReplicatedState, mayRead: Bool) -> ControlError? {
        let pool = known.network.pool
        let conflict = AddressConflict(.unknownPool)
        let layouts = state.sites.all.map(state.sdn.layout)
        if let zone = layouts.compactMap({ $0.zoneWithDHCP(of: known.network) }).first {
            // Without a range, Proxmox gives a new guest the lowest address that its IPAM lacks.
            return .addressConflict(
                "the SDN zone \(zone.name) has DHCP and \(pool) has no DHCP range, so Proxmox may "
                    + "give any of its addresses to a new guest",
                remedy: commandAdvice(
                    onPage: "give the subnet a DHCP range in Proxmox, and apply that",
                    """
                    give the subnet a DHCP range: `pvesh set \(zone.path) --dhcp-range \
                    start-address=FIRST,end-address=LAST && pvesh set /cluster/sdn`
                    """), conflict)
        }
        guard let lease = state.addressTable.leaseOutsideRanges(in: pool) else { return nil }
        let example = mayRead ? ", such as \(lease.address) to \(lease.use)" : ""
        let remedy =
            if isEditable {
                commandAdvice(
                    onPage: "enter the server's pool under Edit network",
                    "give the server's pool: `\(known.setCommand) --dhcp FIRST-LAST`")
            } else {
                rangeRemedy
            }
        return .addressConflict(
            "a DHCP server gives out addresses of \(pool)\(example), and pipam does not know which",
            remedy: remedy, conflict)
    }

    private var isEditable: Bool { canAmend || known.source == .command }

    /// How to declare the network's ranges.
    private var rangeRemedy: String {
        if isEditable {
            commandAdvice(
                onPage: "enter it under Edit network",
                "declare it with \(known.setCommand) and --range or --dhcp")
        } else if known.isDeclared {
            "set ranges or dhcp in [network.NAME]"
        } else {
            "declare it with pipamctl network add and --range or --dhcp"
        }
    }

    /// The network settings for a guest at this address, also as Proxmox's `ipconfigN` and `netN`.
    package func settings(at address: IPAddress, in pool: ClaimPool) -> GuestNetworkSettings {
        let network = known.network
        let length = pool.subnet.prefixLength
        var guest = GuestNetworkSettings(address: "\(address)/\(length)", prefixLength: length)
        guest.gateway = gateway?.description
        guest.nameServers = network.nameServers.map(\.description)
        let named = naming.mapping(for: ScopedAddress(address, in: pool.routingDomain))?.domain
        guest.domain = network.domain ?? known.domain ?? named.map(\.undotted)
        guest.bridge = proposal.bridge
        guest.vlan = proposal.tag.map { Int($0.number) }
        guest.warning = proposal.warning(in: known)
        guest.cutsOffHost = cutsOffHost ? true : nil
        let six = address.isIPv6 ? "6" : ""
        guest.ipconfig = "ip\(six)=\(guest.address)" + (gateway.map { ",gw\(six)=\($0)" } ?? "")
        let port = [guest.bridge.map { "bridge=\($0)" }, guest.vlan.map { "tag=\($0)" }]
        guest.net = (["name=eth0"] + port.compactMap(\.self) + [guest.ipconfig]).joined(
            separator: ",")
        return guest
    }
}

extension SDNLayout {
    /// The zone with DHCP in which an IPv4 network is a subnet, and the subnet's path in the API.
    fileprivate func zoneWithDHCP(of network: Network) -> (name: String, path: String)? {
        guard network.prefix.network.isIPv4 else { return nil }
        for subnet in subnets where subnet.prefix.contains(network.prefix) {
            guard let vnet = vnets[subnet.vnet], !vnet.lacksDHCP, subnet.dhcpRanges.isEmpty,
                self.network(subnet).routingDomain == network.routingDomain
            else { continue }
            let id = "\(vnet.zone)-\(subnet.prefix.network)-\(subnet.prefix.prefixLength)"
            return (vnet.zone, "/cluster/sdn/vnets/\(subnet.vnet)/subnets/\(id)")
        }
        return nil
    }
}
