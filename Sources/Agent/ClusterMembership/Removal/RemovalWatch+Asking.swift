import ClusterState
import ConfigurationFiles
import Consensus
import Control
import Inventory
import NodeEnrolment
import PeerConnections
import StateStorage
import Synchronization
import Threads

/// Whom this node asks about its membership, and when.
extension RemovalWatch {
    /// How long a lone voter waits for answers at its start.
    private static let timeout = Duration.seconds(4)
    /// How often the only voter polls unconnected members. It needs no quorum, so nothing else
    /// would stop it after its removal.
    private static let loneInterval = Duration.seconds(2)
    /// The time between two requests to hosts that a recovery left behind; most are gone for good.
    private static let lostInterval = Duration.seconds(15)

    /// Runs until the task is cancelled. Call it once the state is restored.
    func run() async {
        await withDiscardingTaskGroup { group in
            // Only the first entry of its own term shows where a lone voter's log goes on.
            if await isLoneVoter(), !handle.isFenced {
                _ = await stateStore.waitForLead()
            } else {
                handle.clearance.open()
            }
            // A request cannot be cancelled, and may outlast the timeout.
            group.addTask { [self] in
                if await !firstRound.wait(within: Self.timeout), !Task.isCancelled { clear() }
            }
            var nextLost = ContinuousClock.now
            while !Task.isCancelled {
                // News of another home is soon forgotten, unless it is heard again.
                let asksLost = .now >= nextLost || otherHome != nil
                if asksLost { nextLost = .now + Self.lostInterval }
                let contacts = await contacts(withLost: asksLost)
                _ = await ask(contacts)
                guard !Task.isCancelled else { return }
                clear()
                await updateRecords()
                let own = stateStore.site.key
                if contacts.contains(where: { ($0.site ?? own) == own }), !handle.isFenced,
                    await isLoneVoter()
                {
                    await news.wait(until: .now + Self.loneInterval)
                } else {
                    await news.wait(untilBeat: Beat.interval)
                }
            }
        }
    }

    /// Polls the peers, and returns the name of one that has shut this node out and goes on.
    package func successor() async -> String? {
        await ask(await contacts(withLost: true))
    }

    /// Whether a member at another site says that this node's whole site was removed.
    package func isSiteRemoved() async -> Bool {
        guard let network = state.withLock({ $0.network }) else { return false }
        let own = stateStore.site.key
        let request = PeerRequest.membership(MembershipReport(name: ownName, isProbe: true)).octets
        let peers = network.peers
        return await withTaskGroup(of: Bool.self) { group in
            for contact in await network.members() where (contact.site ?? own) != own {
                for address in contact.addresses {
                    group.addTask {
                        let octets = try? await peers.request(
                            address: address, identity: contact.identity, request,
                            within: Self.timeout)
                        return PeerJSON.decode(MembershipReport.self, octets ?? [])?.hasRemovedSite
                            == true
                    }
                }
            }
            return await group.contains(true)
        }
    }

    /// Ends the membership check at startup, which lets this node propose changes.
    private func clear() {
        handle.clearance.open()
        firstRound.open()
    }

    private func isLoneVoter() async -> Bool {
        let replica = identity.replica.number
        return await stateStore.read { $0.voters == [replica] }
    }

    /// The nodes to poll: members without a connection to this node, those whose logs are to be
    /// compared, and enrolled strangers. `withLost`: a sole member also polls those that its
    /// recovery dropped, and every member the sites that are silent.
    private func contacts(withLost: Bool) async -> [JoinReply.Contact] {
        let (network, removal, successors, lost) = state.withLock {
            ($0.network, $0.removal, $0.successors, $0.recovery?.lost ?? [])
        }
        // A host that left by itself has no news for anybody.
        guard let network, removal == nil || removal?.toldBy != nil || isOldCopy else { return [] }
        let own = identity.replica.number
        var contacts = await network.members()
        let site = stateStore.site.key
        if withLost || removal != nil {
            // Another site may still be home for its own members.
            contacts += lost.map(\.contact).filter {
                contacts.count == 1 || ($0.site ?? site) != site
            }
        } else {
            let silent = await stateStore.read(\.sites).silent.map(\.key)
            contacts.removeAll { silent.contains($0.site) }
        }
        if !contacts.isEmpty, removal == nil { contacts += await enrolledStrangers() }
        contacts += [removal?.teller].compactMap(\.self)
        contacts = (successors + contacts).filter { $0.replica != own }
        guard !contacts.isEmpty else { return [] }
        let settled = Set(await network.peers.reachable().filter(isCompared).map(\.number))
        var seen: Set<String> = []
        let missing = contacts.filter {
            !settled.contains($0.replica) && seen.insert($0.identity).inserted
        }
        return missing.isEmpty ? [] : missing.map(KnownAddresses(configuration).completing)
    }

    /// Whether a connected member's log need not be compared with this node's now.
    private func isCompared(_ replica: ReplicaID) -> Bool {
        let lead = handle.lead
        guard firstRound.isOpen, let leader = lead.leader else { return false }
        return replica != leader || state.withLock { $0.comparedTerm } == lead.term
    }

    /// The enrolled nodes that the state has never had. It may be from before they joined, or they
    /// may have a log of their own.
    private func enrolledStrangers() async -> [JoinReply.Contact] {
        let former = await stateStore.read { $0.formerMembers + $0.members.keys } + [identity.node]
        return KnownAddresses(configuration).enrolled.filter { contact in
            MemberURI(contact.identity).map { !former.contains($0.node) } == true
        }
    }

    /// Polls all contacts at once. Returns the name of one that removed this node and is still a
    /// member.
    private func ask(_ contacts: [JoinReply.Contact]) async -> String? {
        await withTaskGroup(of: String?.self) { group in
            for contact in contacts { group.addTask { [self] in await ask(contact) } }
            return await group.reduce(nil) { $0 ?? $1 }
        }
    }

    /// Asks a member over its connection if it has one, and else at each of its addresses.
    private func ask(_ contact: JoinReply.Contact) async -> String? {
        if let peers = state.withLock({ $0.network?.peers }),
            let node = MemberURI(contact.identity)?.node, let replica = ReplicaID(contact.replica),
            await peers.reachable().contains(replica)
        {
            let request = PeerRequest.membership(await report(for: node)).octets
            if let octets = try? await peers.request(to: replica, request, within: Self.timeout) {
                return await successor(node, answering: octets)
            }
        }
        guard !Task.isCancelled else { return nil }
        return await withTaskGroup(of: String?.self) { group in
            for address in contact.addresses {
                group.addTask { [self] in await ask(contact.identity, at: address) }
            }
            return await group.reduce(nil) { $0 ?? $1 }
        }
    }

    /// Learns from a node's answer. Returns its name if it has shut this node out, and goes on.
    private func successor(_ node: NodeID, answering octets: [UInt8]) async -> String? {
        guard let report = PeerJSON.decode(MembershipReport.self, octets) else { return nil }
        let isRemoved = await apply(report, of: node)
        let goesOn = isRemoved || isOldCopy && report.standing?.hasLeader == true
        return goesOn && !report.isRemoved ? report.shownName : nil
    }

    /// Exchanges membership reports with one node. Returns its name if it has removed this node and
    /// is still a member itself.
    private func ask(_ uri: String, at address: String) async -> String? {
        guard let network = state.withLock({ $0.network }), let node = MemberURI(uri)?.node
        else { return nil }
        let request = PeerRequest.membership(await report(for: node)).octets
        // Neither silence nor a refusal says anything about this node.
        guard
            let octets = try? await network.peers.request(
                address: address, identity: uri, request, within: Self.timeout)
        else { return nil }
        return await successor(node, answering: octets)
    }

    /// Whether a leader's snapshot may replace this node's state. One from an old copy would
    /// overwrite changes that only this node has.
    func acceptsSnapshot(from leader: ReplicaID) async -> Bool {
        let own = await terms
        guard own.latest.index > 0, let peers = state.withLock({ $0.network?.peers }) else {
            return true
        }
        var question = MembershipReport(name: configuration.cluster.node ?? LocalHost.name())
        question.isProbe = true
        let request = PeerRequest.membership(question).octets
        guard let octets = try? await peers.request(to: leader, request, within: Self.timeout),
            let report = PeerJSON.decode(MembershipReport.self, octets)
        else { return false }
        return report.standing?.terms?.hasDiverged(from: own) != true
    }
}
