package import ClusterState
import ConfigurationFiles
package import Consensus
import Control
import Inventory
import Logging
import NodeEnrolment
package import PeerConnections
import StateStorage
import Synchronization
import Threads

/// The nodes that this one connects to, and its credentials for them.
extension ClusterRuntime {
    /// Sends a request to another member and returns the answer. Throws if there is none.
    package func ask(
        _ replica: ReplicaID, _ octets: [UInt8], within timeout: Duration
    ) async throws(PeerError) -> [UInt8] {
        guard let network = current?.network else { throw .stopped }
        return try await network.request(to: replica, octets, within: timeout)
    }

    /// Sends a request to a member and returns the answer; `nil` if there is none in time.
    package func answer(of member: Member, to request: [UInt8]) async -> [UInt8]? {
        guard let replica = ReplicaID(member.replica) else { return nil }
        return try? await ask(replica, request, within: Self.answerTimeout)
    }

    /// Sends a request to the members that can be reached, and ignores their answers.
    package func broadcast(_ request: PeerRequest, within timeout: Duration = .seconds(1)) async {
        let replicas = await current?.network.reachable() ?? []
        let octets = request.octets
        await withDiscardingTaskGroup { group in
            for replica in replicas {
                group.addTask { _ = try? await self.ask(replica, octets, within: timeout) }
            }
        }
    }

    private static let answerTimeout = Duration.seconds(5)

    /// Connects to the members of the state, and disconnects from former ones.
    func updatePeers() async {
        guard let current, !handle.isFenced else { return }
        let cluster = current.cluster
        let (contacts, members, former) = await stateStore.read { state in
            (
                JoinReply.everybody(state, in: cluster), Set(state.members.keys),
                Set(state.formerMembers)
            )
        }
        let peers = movedMembers.withLock { $0.apply(to: contacts) }.compactMap(\.peer)
        // Until this node is a member, it stays connected to those that are letting it in.
        guard peers.contains(where: { $0.replica.number == identity.replica.number }) else {
            return
        }
        let reported = introductions.withLock { $0.left(members: members, former: former) }
        current.network.update(peers: peers + reported)
    }

    /// The members in the state, also at the addresses that no leader has recorded yet.
    func memberContacts(in cluster: ClusterID) async -> [JoinReply.Contact] {
        let contacts = await stateStore.read { JoinReply.everybody($0, in: cluster) }
        return movedMembers.withLock { $0.apply(to: contacts) }
    }

    /// Connects to a member at the addresses that it reported, while no leader can record them.
    func reach(_ replica: ReplicaID, at addresses: [String]) async {
        guard let cluster = current?.cluster,
            let contact = await stateStore.read({ JoinReply.everybody($0, in: cluster) })
                .first(where: { $0.replica == replica.number }),
            movedMembers.withLock({ $0.record(addresses, of: contact) })
        else { return }
        await updatePeers()
    }

    /// Regularly sends the list of members to those that do not answer, at every known address.
    /// One that was away for long may not know this node, or look for it at a former address.
    func introduceMyself() async {
        while !Task.isCancelled {
            await Task.pause(untilBeat: Self.introductionInterval)
            guard !Task.isCancelled, let current, !handle.isFenced, await isMember() else {
                continue
            }
            let own = identity.replica.number
            let reachable = Set(await current.network.reachable().map(\.number) + [own])
            let cluster = current.cluster
            let silent = silentMembers.keys.map { MemberURI(cluster: cluster, node: $0).text }
            var contacts = await stateStore.read { JoinReply.everybody($0, in: cluster) }
            let hasLeader = await stateStore.lead.leader != nil
            let missing = contacts.filter {
                $0.replica != own
                    && (!hasLeader || !reachable.contains($0.replica)
                        || silent.contains($0.identity))
            }
            guard !missing.isEmpty else { continue }
            if let index = contacts.firstIndex(where: { $0.replica == own }),
                let member = try? start.member(configuration)
            {
                contacts[index].addresses = member.addresses
            }
            await introduce(contacts, to: missing, over: current.network)
        }
    }

    private func introduce(
        _ members: [JoinReply.Contact], to missing: [JoinReply.Contact], over network: PeerNetwork
    ) async {
        let request = PeerRequest.introduction(members).octets
        let known = KnownAddresses(configuration)
        await withDiscardingTaskGroup { group in
            for contact in missing {
                for address in known.completing(contact).addresses {
                    group.addTask { [self] in
                        // A member that is down gets it later.
                        let answer = try? await network.request(
                            address: address, identity: contact.identity, request,
                            within: Self.answerTimeout)
                        guard answer != nil, !contact.addresses.contains(address),
                            let replica = ReplicaID(contact.replica),
                            await !network.reachable().contains(replica)
                        else { return }
                        await reach(replica, at: [address])
                    }
                }
            }
        }
    }

    /// Stores members that this node may not know, as another node reported them. `identity` is
    /// from that node's certificate, which a CA of the cluster has issued: that of `site`, or else
    /// of this host's.
    func record(_ contacts: [JoinReply.Contact], from identity: String, at site: String?) async {
        guard let current,
            site == nil || contacts.contains(where: { $0.identity == identity && $0.site == site })
        else { return }
        let own = (node: self.identity.node, replica: self.identity.replica.number)
        let timeout = configuration.cluster.electionTimeout * Self.elections
        let hasLeader = leaderless.withLock { $0.map { .now - $0 < timeout } ?? true }
        let (members, former) = await stateStore.read {
            (Set($0.members.keys), Set($0.formerMembers))
        }
        let knowledge = PeerIntroductions.Knowledge(
            own: own, cluster: current.cluster, hasLeader: hasLeader, members: members,
            former: former, enrolled: enrolledNodes(), site: stateStore.site.key)
        guard introductions.withLock({ $0.record(contacts, from: identity, knowledge) }) else {
            return
        }
        logger.notice(
            "this node was away while others joined; it follows them",
            metadata: ["from": "\(identity)"])
        await updatePeers()
    }

    /// Forgets introduced members once the leader is a member in this node's state: from then on,
    /// the log brings all changes of the members.
    func forgetIntroducedPeers(under leader: ReplicaID?) async {
        guard let leader,
            await stateStore.read({ state in
                state.members.values.contains { $0.replica == leader.number }
            })
        else { return }
        let hadAny = introductions.withLock { held in
            defer { held = PeerIntroductions() }
            return !held.isEmpty
        }
        if hadAny { await updatePeers() }
    }

    /// The nodes that root has enrolled, as of the last `pipam enroll`; `nil` unless the hosts
    /// share a directory.
    private func enrolledNodes() -> Set<NodeID>? {
        guard ClusterDirectory.configured(configuration.cluster.directory) != nil else {
            return nil
        }
        guard let data = try? DataDirectory.open(configuration.dataDirectory),
            let view = try? ClusterView.read(in: data)
        else { return [] }
        return Set(view.nodes.map(\.node))
    }

    private static let introductionInterval = Duration.seconds(10)
    /// How many election timeouts without a leader must pass before introductions from unknown
    /// members are accepted. A healthy cluster needs only one or two.
    private static let elections = 4

    /// Reloads the peer network's TLS credentials whenever their files change.
    func keepCredentials(_ network: PeerNetwork) async {
        guard
            let credentials = try? NodeCredentials(dataDirectory: configuration.dataDirectory)
        else { return }
        await credentials.watch { [logger, failures = stateStore.failures] change in
            switch change {
            case .none: failures.clear(.usingCredentials)
            case .unusable(let reason):
                failures.set([.credentialsUnusable(reason: reason)], of: .usingCredentials)
                logger.error("cannot use the new credentials, keeping the old ones: \(reason)")
            case .renewed:
                do {
                    try network.reload()
                    failures.clear(.usingCredentials)
                    logger.notice("the credentials were renewed")
                } catch {
                    failures.set([.credentialsUnusable(reason: "\(error)")], of: .usingCredentials)
                    logger.error("cannot use the new credentials, ignoring them: \(error)")
                }
            }
        }
    }
}

extension JoinReply.Contact {
    /// The member as a peer; `nil` if its replica number is 0.
    var peer: Peer? {
        ReplicaID(replica).map {
            Peer(replica: $0, identity: identity, addresses: addresses, site: site)
        }
    }
}

extension PublishedNode {
    /// The node as a peer; `nil` if its replica number is 0.
    func peer(in cluster: ClusterID) -> Peer? {
        ReplicaID(replica.number).map {
            Peer(
                replica: $0, identity: MemberURI(cluster: cluster, node: node).text,
                addresses: addresses.map(\.text))
        }
    }
}
