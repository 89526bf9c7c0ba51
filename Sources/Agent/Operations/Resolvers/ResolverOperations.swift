import AgentStatus
import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import NodeEnrolment
import Records
import ResolverSetup
import StateStorage
import Threads
import Zones

/// Says what resolvers need to forward queries to this cluster: its zones and name servers.
struct ResolverOperations: Sendable {
    /// How long another member may take to report its addresses.
    private static let endpointTimeout = Duration.seconds(2)

    let store: ControlStore
    let peers: Peers
    let cluster: ClusterRuntime?
    let parts: PartStatus
    let providers: ProviderListOperations

    var routes: [Route] {
        [
            Route(ZoneAPI.forwarding, forwarding), Route(ResolverAPI.recipes, recipes),
            Route(ResolverAPI.firewall, firewall),
        ]
    }

    func forwarding() async -> ForwardingAnswer {
        let servers = await servers()
        let state = await store.state
        var answer = ForwardingAnswer(
            index: state.index, zones: ForwardedZone.all(in: state), servers: servers)
        var seen: Set<DomainName> = []
        let domains =
            [state.mainDomain].compactMap(\.self) + state.settings.naming.mappings.map(\.domain)
        answer.domains = domains.filter { seen.insert($0).inserted }.map(\.description)
        answer.watched = state.resolvers.all.map { "\($0.endpoint)" }
        let foreign = await providers.foreignNames()
        answer.foreignNames = foreign.isEmpty ? nil : foreign
        return answer
    }

    /// The configuration that forwards pipam's zones, for each supported kind of resolver.
    func recipes() async throws(ControlError) -> RecipeListAnswer {
        let forwarding = await forwarding()
        let plan = try ForwardingPlan(forwarding, guestsOnly: [])
        return RecipeListAnswer(
            index: forwarding.index,
            recipes: ResolverKind.allCases.map { kind in
                let refusal = kind.objection(to: plan).map { "# Not shown, since \($0).\n" }
                return .init(
                    name: kind.rawValue, title: kind.title, text: refusal ?? kind.recipe(plan))
            })
    }

    /// The commands that let the resolver at this address through Proxmox's firewall.
    func firewall(_ address: String) async throws(ControlError) -> ResolverFirewallAnswer {
        let resolver = try Endpoint(resolver: address).address
        return ResolverFirewallAnswer(
            commands: FirewallCheck.commands(
                admitting: resolver, node: peers.nodeName, parts: parts.current))
    }

    /// The members' name servers. Each member is asked, since only it knows where it listens.
    func servers() async -> [ForwardingServer] {
        let members = await store.read(\.memberList).filter {
            $0.kind == .full && $0.successor == nil && !$0.isUninstalled
        }
        let own = parts.current.nameserver?.endpoints ?? []
        let ownPort = own.lazy.compactMap { MemberAddress($0)?.port }.first
        guard let cluster, !members.isEmpty else {
            return own.isEmpty
                ? [] : [ForwardingServer(node: peers.host, endpoints: own, isAnswering: true)]
        }
        let servers = await members.concurrentMap { member in
            let isOwn = member.node == cluster.identity.node
            let reported = isOwn ? own : await endpoints(of: member)
            return ForwardingServer(member, reported: reported, port: ownPort, isOwn: isOwn)
        }
        return servers.compactMap(\.self).sorted { $0.node < $1.node }
    }

    /// The addresses that a member's name server listens on; `nil` if it does not answer in time.
    private func endpoints(of member: Member) async -> [String]? {
        let status = try? await peers.ask(member, StatusAPI.status(), within: Self.endpointTimeout)
        return status.map { $0.nameServer?.endpoints ?? [] }
    }
}

extension ForwardingServer {
    /// A member's name server as others can reach it; `nil` if they cannot.
    ///
    /// - Parameter reported: the addresses that the member reported; `nil` if it did not answer.
    ///   Its addresses among the members are used then, with another member's port.
    /// - Parameter isOwn: it is this host, for which addresses that only it can reach are useful
    ///   too.
    init?(_ member: Member, reported: [String]?, port: UInt16?, isOwn: Bool) {
        let hosts = member.addresses.compactMap { MemberAddress($0) }
            .compactMap { IPAddress($0.host) }
        guard let reported else {
            let places = hosts.map { MemberAddress($0, port: port ?? Self.usualPort).text }
            self.init(node: member.name, endpoints: places, isAnswering: false)
            return
        }
        // DNS over TLS is left out: its endpoints have a word after the port, and so do not parse.
        let places = reported.compactMap { MemberAddress($0) }.flatMap { place -> [MemberAddress] in
            guard let address = IPAddress(place.host) else { return [] }
            guard address.isWildcard else {
                return isOwn || AddressClass.rejection(of: address) == nil ? [place] : []
            }
            // It listens on all addresses, so the members' addresses for it work too.
            return hosts.filter { $0.bitWidth <= address.bitWidth }
                .map { MemberAddress($0, port: place.port) }
        }
        guard !places.isEmpty else { return nil }
        self.init(node: member.name, endpoints: places.map(\.text), isAnswering: true)
    }

    private static let usualPort: UInt16 = 53
}

extension ForwardedZone {
    /// All zones except the catalog, which only secondaries need.
    static func all(in state: ReplicatedState) -> [ForwardedZone] {
        let zones = state.zones.zones.values.filter { $0.apex != state.zones.catalog }
        return zones.sorted { $0.apex < $1.apex }.map { ForwardedZone($0, in: state) }
    }

    private init(_ zone: Zone, in state: ReplicatedState) {
        let apex = zone.apex
        let signed = state.zones.signed[zone.apex]
        let isKnown = signed?.keys.contains { $0.parentSinceSeconds != 0 } ?? false
        self.init(
            name: "\(apex)", isReverse: apex.isReverse,
            isSecure: signed?.isServed == true && isKnown)
        primary = "\(zone.authority.primary)"
        guard !isReverse else { return }
        samples = state.zones.samples(of: zone).map { set in
            let addresses = set.data.compactMap { IPAddress(octets: $0)?.description }
            return SampleName(name: "\(set.key.owner)", addresses: addresses)
        }
        hasWildcard = state.zones.hasWildcard(below: apex)
        hasOutsideAlias = state.zones.hasOutsideAlias(in: zone)
        let published = state.settings.providers.keys.flatMap { provider in
            (state.providers[provider]?.zones ?? [:]).keys.compactMap { DomainName($0) }
                .filter(apex.isAtOrBelow).map { (provider: provider, zone: "\($0)") }
        }
        providerZones = Set(published.map(\.zone)).sorted()
        hasWebhook = published.contains { $0.provider.hasPrefix("webhook.") }
    }
}
