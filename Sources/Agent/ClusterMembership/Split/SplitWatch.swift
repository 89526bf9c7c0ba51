import ClusterState
import ConfigurationFiles
import Consensus
package import Inventory
import NodeEnrolment
import PeerConnections
import StateStorage
import Synchronization
import Threads

/// Finds the members that run, but are no longer in one Proxmox cluster with this host.
///
/// It compares places only with members that Proxmox does not list, so a healthy cluster sends
/// nothing. A member that is silent is not taken for split off: the guests of a dead host move on.
package final class SplitWatch: Sendable {
    private struct State {
        var network: PeerNetwork?
        var listHosts: @Sendable () async -> ProxmoxHostList? = { nil }
        /// The hosts as the API has last listed them.
        var lastList: ProxmoxHostList?
        /// The members that read the same hosts from a computer outside Proxmox.
        var outsiders: Set<NodeID> = []
        /// For each member that is apart: which of the two has left.
        var leavers = RecentCalls<NodeID, (name: String, since: ContinuousClock.Instant)>()
    }

    /// How long a member has to answer.
    private static let timeout = Duration.seconds(2)
    /// A split is reported after this time. While a host is added, the lists differ for a moment.
    private static let grace = Duration.seconds(6)

    private let state = Mutex(State())
    private let node: NodeID
    private let name: String
    private let isWitness: Bool
    /// Where the file system is mounted that this host shares with the members; `nil` if the hosts
    /// are known from the API alone.
    private let proxmoxRoot: String?
    private let stateStore: StateStore
    private let roster: RosterKeeper

    init(node: NodeID, configuration: Configuration, stateStore: StateStore, roster: RosterKeeper) {
        self.node = node
        name = configuration.cluster.node ?? LocalHost.name()
        isWitness = configuration.cluster.role == .witness
        proxmoxRoot = ClusterDirectory.configured(configuration.cluster.directory)?.proxmoxRoot
        self.stateStore = stateStore
        self.roster = roster
    }

    func attach(_ network: PeerNetwork, _ handlers: ClusterHandlers) {
        state.withLock { ($0.network, $0.listHosts) = (network, handlers.listHosts) }
    }

    /// The names of the members that have left the others' Proxmox cluster, this one included. One
    /// that no longer answers has to be removed as any silent member.
    package var leavers: Set<String> {
        let known = state.withLock { $0.leavers.all(at: .now) }
        let lasting = roster.current.apart.compactMap { known[$0] }
            .filter { .now - $0.since >= Self.grace }
        return Set(lasting.map(\.name))
    }

    /// The hosts beyond a split; `nil` if none is known.
    package var otherSide: OtherSide? {
        let roster = roster.current
        let names = roster.members.filter { roster.apart.contains($0.node) }.map(\.name)
        return names.isEmpty ? nil : OtherSide(members: Set(names), ownHosts: knownHosts)
    }

    /// Notes the hosts that a collection from the API has found.
    package func record(_ list: ProxmoxHostList) { state.withLock { $0.lastList = list } }

    /// Runs until the task is cancelled.
    func run() async {
        while !Task.isCancelled {
            await check()
            await Task.pause(untilBeat: Beat.interval)
        }
    }

    /// Waits until the list of hosts is no older than this call. The agent may read only a copy.
    package func awaitPresentHosts() async {
        if let proxmoxRoot { await FileCopies.awaitNextCopy(of: "\(proxmoxRoot)/.members") }
    }

    /// Compares places with the members that may be apart, and with those of these names.
    package func check(including names: Set<String> = []) async {
        let others = await stateStore.read { [node] state in
            state.members.values.filter {
                $0.node != node && $0.kind == .full && $0.host.site == state.site(of: node)
            }
        }
        let (network, outsiders) = state.withLock { ($0.network, $0.outsiders) }
        guard !isWitness, !others.isEmpty, let network else { return }
        let (hosts, apart) = (knownHosts, roster.current.apart)
        let suspects = others.filter {
            names.contains($0.host.name) || apart.contains($0.node)
                || hosts?.lacks($0.host.name) == true && !outsiders.contains($0.node)
        }
        guard !suspects.isEmpty else { return }
        let connected = await network.reachable()
        await withDiscardingTaskGroup { group in
            for member in suspects {
                guard let replica = connected.first(where: { $0.number == member.replica }) else {
                    continue
                }
                group.addTask { await self.ask(member, as: replica, over: network) }
            }
        }
    }

    /// Learns from another member's place, and returns this one's.
    func answer(_ place: ProxmoxPlace, of member: NodeID) async -> ProxmoxPlace {
        let own = await ownPlace()
        compare(own, with: place, of: member)
        return own
    }

    /// This node's place as it is now. The API is asked only if it has listed hosts before.
    func ownPlace() async -> ProxmoxPlace {
        guard !isWitness else { return ProxmoxPlace(name: name, hosts: nil) }
        guard proxmoxRoot == nil, knownHosts != nil else {
            return ProxmoxPlace(name: name, hosts: knownHosts)
        }
        let list = await state.withLock { $0.listHosts }()
        if let list { record(list) }
        return ProxmoxPlace(name: name, hosts: list)
    }

    /// The hosts, as far as they are known without a request to the API.
    private var knownHosts: ProxmoxHostList? {
        guard let proxmoxRoot else { return state.withLock { $0.lastList } }
        return ProxmoxFileSystem(root: proxmoxRoot).hostList
    }

    private func ask(_ member: Member, as replica: ReplicaID, over network: PeerNetwork) async {
        let own = await ownPlace()
        let request = PeerRequest.place(own).octets
        let octets = try? await network.request(to: replica, request, within: Self.timeout)
        if let place = PeerJSON.decode(ProxmoxPlace.self, octets ?? []) {
            return compare(own, with: place, of: member.node)
        }
        // The member is busy. It is a Proxmox host if it has guests.
        let isApart = await stateStore.read { state in
            own.hosts?.lacks(member.host.name) == true
                && state.guests.values.contains { $0.guest.host == member.host }
        }
        guard isApart || octets != nil else { return }
        let assumed = ProxmoxHostList(names: [member.host.name], isCluster: true, isCertain: false)
        let place = ProxmoxPlace(name: member.host.name, hosts: isApart ? assumed : own.hosts)
        compare(own, with: place, of: member.node)
    }

    private func compare(_ own: ProxmoxPlace, with other: ProxmoxPlace, of member: NodeID) {
        guard let isApart = own.isApart(from: other) else { return }
        let leaver = own.hasLeft(other) ? name : String(other.name.unicodeScalars.prefix(63))
        state.withLock { state in
            if !isApart, !other.isHost { state.outsiders.insert(member) }
            let since = state.leavers.all(at: .now)[member]?.since ?? .now
            state.leavers.record(isApart ? (leaver, since) : nil, of: member, at: .now)
        }
        roster.update { roster in
            roster.apart = (roster.apart.filter { $0 != member } + (isApart ? [member] : []))
                .sorted()
        }
    }
}
