import AgentStatus
import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import NodeEnrolment
import Records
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

    var routes: [Route] { [Route(ZoneAPI.forwarding, forwarding)] }

    func forwarding() async throws(ControlError) -> ForwardingAnswer {
        let (index, zones, members) = await store.read { state in
            (
                state.index, ForwardedZone.all(in: state.zones),
                state.memberList.filter {
                    $0.kind == .full && $0.successor == nil && !$0.isUninstalled
                }
            )
        }
        return ForwardingAnswer(index: index, zones: zones, servers: await servers(members))
    }

    /// The members' name servers. Each member is asked, since only it knows where it listens.
    private func servers(_ members: [Member]) async -> [ForwardingServer] {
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
    /// - `reported`: the addresses that the member reported; `nil` if it did not answer. Its
    ///   addresses among the members are used then, with another member's port.
    /// - `isOwn`: it is this host, for which addresses that only it can reach are useful too.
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
    static func all(in zones: borrowing ZoneSet) -> [ForwardedZone] {
        zones.zones.keys.filter { $0 != zones.catalog }.sorted().map { apex in
            let signed = zones.signed[apex]
            let isKnown = signed?.keys.contains { $0.parentSinceSeconds != 0 } ?? false
            return ForwardedZone(
                name: apex.description, isReverse: apex.isReverse,
                isSecure: signed?.isServed == true && isKnown)
        }
    }
}
