import ClusterState
import ConfigurationFiles
import GuardedFiles
import Inventory
import Logging
import NodeEnrolment
import OpenSSL
import PeerConnections
import Problems
import StateStorage
import Synchronization
import Threads

/// Joining a cluster, and reporting changes of this node to the others.
extension ClusterRuntime {
    /// Founds the cluster, or asks to join it. Then reports changes of this node until it ends.
    func belong(_ view: ClusterView, _ decision: StartDecision, _ handlers: ClusterHandlers)
        async throws
    {
        // With a log, the node starts with the state that it has, even if no other member answers.
        if decision == .resume { ready.open() }
        // An empty state would make a member ask to join, and take a refusal for its removal.
        guard await restoration.wait() else { return }
        if view.bootstrapNode == identity.node { await found(view) }
        // Hosts that share a directory are of one installation.
        let isByToken =
            ClusterDirectory.configured(configuration.cluster.directory) == nil
            && configuration.cluster.role == .full
        var installation: ProxmoxInstallation?
        while !Task.isCancelled, !handle.isFenced, await !isMember() {
            if isByToken, installation == nil { installation = await handlers.installation() }
            await askToJoin(view, reading: installation)
            let isDenied = joinReply?.state == .refused
            isRefused.withLock { $0 = isDenied }
            if isDenied { current?.network.update(peers: []) }
            await Task.pause(for: .seconds(2))
        }
        ready.open()
        // A cluster that was recovered without knowing this node would let it in with its old log.
        _ = await removals.firstRound.wait()
        var nextRenewal = ContinuousClock.now
        while !Task.isCancelled {
            if !handle.isFenced { await reportMyself() }
            if .now >= nextRenewal, !handle.isFenced {
                nextRenewal = .now + (await CertificateRenewal(runtime: self).perform())
            }
            await Task.pause(untilBeat: .seconds(10))
        }
    }

    /// Follows whether this node has become a member, and whether it still is one, until it ends.
    func watchMembership() async {
        defer { handle.clearance.abandon() }
        guard await restoration.wait() else { return }
        // Cancelled when this scope is left.
        async let _ = awaitState()
        async let _ = roster.run(following: stateStore, as: identity.node, logger: logger) {
            // The same credentials were accepted before, and other sites' CAs are not checked.
            try? current?.network.reload()
        }
        async let _ = split.run()
        async let _ = stateStore.requestAdoptions()
        await removals.run()
    }

    /// Opens `loading` once the state is the cluster's: a joining node first has to get it.
    private func awaitState() async {
        let node = identity.node
        while !Task.isCancelled {
            let isLoaded = await stateStore.wait(within: .seconds(3_600)) { state in
                state.cluster != nil
                    && (state.members[node] != nil || state.formerMembers.contains(node))
            }
            if isLoaded { return loading.open() }
            await Task.pause(for: .seconds(1))
        }
    }

    func isMember() async -> Bool {
        let node = identity.node
        return await stateStore.read { $0.members[node] != nil }
    }

    /// Commits the new cluster's ID and first settings unless it has them, retrying until that
    /// succeeds.
    func found(_ view: ClusterView) async {
        // A founder that starts again may have to send the others its new address first.
        while !Task.isCancelled, await stateStore.read({ $0.cluster == nil }) {
            do {
                try await stateStore.catchUp()
                guard await stateStore.read({ $0.cluster == nil }) else { return }
                let departure = try await stageDeparture(for: view.cluster)
                try await stateStore.propose(
                    [.found(view.cluster, founder: try start.member(configuration))] + departure
                        + [.configure(ClusterSettings(configuration))],
                    atSeconds: WallClock.nowSeconds())
                guard !departure.isEmpty else { return }
                try? DataDirectory.open(configuration.dataDirectory).remove(
                    ClusterSwitch.departureName)
                return
            } catch {
                logger.debug("cannot found the cluster: \(error), retrying")
                try? await Task.sleep(for: .seconds(1))
            }
        }
    }

    /// Puts the state that this host's site has taken along when it left into the log. Returns the
    /// command that goes on from it; none if the cluster begins empty.
    private func stageDeparture(for cluster: ClusterID) async throws -> [Command.Body] {
        let data = try DataDirectory.open(configuration.dataDirectory)
        guard let file = try data.read(ClusterSwitch.departureName, maximumOctets: 256 << 20) else {
            return []
        }
        // One from a command that did not finish is for another cluster.
        guard let state = try? ReplicatedState(snapshot: file.octets), state.cluster == cluster
        else {
            logger.warning(
                "departure.state is not for this cluster")
            return []
        }
        let commands = state.restoringCommands(as: .random(in: 1 ... .max))
        for part in commands.dropLast() {
            try await stateStore.propose([part], atSeconds: WallClock.nowSeconds())
        }
        return commands.suffix(1)
    }

    func askToJoin(_ view: ClusterView, reading installation: ProxmoxInstallation? = nil) async {
        let place = await split.ownPlace()
        guard let network = current?.network, let candidate = try? candidate(installation, place)
        else {
            return
        }
        let own = (try? start.member(configuration).addresses) ?? []
        for peer in await candidates(view) {
            // This host may have been another member before its data_dir was emptied.
            for address in peer.addresses where !own.contains(address) {
                let octets: [UInt8]
                do throws(PeerError) {
                    octets = try await network.request(
                        address: address, identity: peer.identity, candidate, within: .seconds(5))
                } catch {
                    recordPeerError(error)
                    continue
                }
                guard let reply = PeerJSON.decode(JoinReply.self, octets) else { continue }
                joinObstacle.withLock { $0 = nil }
                apply(reply, network)
                if reply.state != .leaderless { return }
            }
        }
    }

    /// Records and logs that a member refused this node's connection. Other errors are ignored: an
    /// unreachable member says nothing about this node.
    private func recordPeerError(_ error: PeerError) {
        guard case .refused = error else { return }
        let isChanged = joinObstacle.withLock { obstacle in
            defer { obstacle = "\(error)" }
            return obstacle != "\(error)"
        }
        // The connection has logged the other case, with its remedy.
        guard isChanged, !isTooNew else { return }
        logger.error("joining the cluster: \(error); \(obstacleRemedy)")
    }

    /// Whether the last member that this node has asked is of a release that it cannot work with.
    package var isTooNew: Bool { obstacle?.hasSuffix(PeerError.oldVersionReason) == true }

    /// What to do when members refuse this node's certificate.
    private var obstacleRemedy: String { CertificateIssuer(configuration).refusalRemedies.line }

    /// The nodes that may know whether this one is a member: those in its state, those of its
    /// enrolment, those that `pipam reset` found, and those of other sites.
    private func candidates(_ view: ClusterView) async -> [JoinReply.Contact] {
        let members = await memberContacts(in: view.cluster)
        var seen: Set = [identity.uri(in: view.cluster)]
        let addresses = KnownAddresses(configuration)
        let elsewhere = roster.sites?.others.flatMap(\.members) ?? []
        let found = (roster.current.members + elsewhere).map {
            JoinReply.Contact(
                replica: 0, identity: MemberURI(cluster: view.cluster, node: $0.node).text,
                addresses: $0.addresses)
        }
        let known = (members + addresses.enrolled + found).map(addresses.completing)
        return known.filter { seen.insert($0.identity).inserted }
    }

    func apply(_ reply: JoinReply, _ network: PeerNetwork) {
        defer { lastJoinReply.withLock { $0 = reply } }
        switch reply.state {
        case .member, .joining:
            let contacts = movedMembers.withLock { $0.apply(to: reply.contacts) }
            if !handle.isFenced { network.update(peers: contacts.compactMap(\.peer)) }
        case .waiting, .refused:
            if joinReply?.reason != reply.reason {
                logger.error("joining the cluster: \(reply.reason)")
            }
        case .leaderless: return
        }
    }

    /// The encoded request with which this node asks to join.
    func candidate(_ installation: ProxmoxInstallation?, _ place: ProxmoxPlace) throws -> [UInt8] {
        let member = try start.member(configuration)
        return PeerRequest.join(
            JoinCandidate(
                node: "\(member.node)", replica: member.replica, name: member.name,
                isWitness: member.kind == .witness, addresses: member.addresses,
                version: member.version, level: member.level,
                author: joinAuthor.withLock { $0 }, installation: installation, place: place,
                predecessor: identity.predecessor)
        ).octets
    }

    /// This node as it reports itself; `nil` if it has no address, which is a failure.
    private func ownMember() -> Member? {
        do {
            let member = try start.member(configuration)
            stateStore.failures.clear(.reportingMember)
            return member
        } catch {
            stateStore.failures.set([.ownAddressUnknown(reason: "\(error)")], of: .reportingMember)
            return nil
        }
    }

    /// Proposes a report about this node if the one in the state is out of date.
    func reportMyself() async {
        guard let member = ownMember() else { return }
        let node = identity.node
        let sealingKey = sealingKey?.publicKey ?? []
        // Voters also report their time: the leader cannot advance the state's time alone.
        let now = WallClock.nowSeconds()
        let (isOldLog, isUnlisted) = await stateStore.read { [host] in
            ($0.isOldLog, $0.member(on: host) == nil)
        }
        let isUninstalled = isBeingUninstalled && !isOldLog
        let isRenamed = isUnlisted && !isOldLog
        let isReported = await stateStore.read { state in
            guard let known = state.members[node] else { return true }
            if state.isReportDue(from: node, atSeconds: now) { return false }
            return known.version == member.version && known.level == member.level
                && known.addresses == member.addresses && known.sealingKey == sealingKey
                && known.isUninstalled == isUninstalled && !isRenamed
        }
        // After a failure, the report finds out whether proposals work again.
        guard !isReported || stateStore.failures.isFailing(.proposing) else { return }
        // A leader that does not reach this node at its new address learns it from this request.
        if let view = start.view, await stateStore.lead.leader == nil,
            await stateStore.read({ $0.members.count > 1 })
        {
            return await askToJoin(view)
        }
        var report = MemberReport(
            node: node, version: member.version, level: member.level, addresses: member.addresses,
            sealingKey: sealingKey)
        report.isUninstalled = isUninstalled
        if isRenamed { report.name = host.name }
        // The next round tries again.
        try? await stateStore.propose([.reportMember(report)], atSeconds: WallClock.nowSeconds())
    }

    /// Whether other members say that this node was removed. It has to ask, since they no longer
    /// connect to it.
    package func isTakenOut() async -> Bool {
        guard let view = start.view else { return false }
        for _ in 0..<5 {
            await askToJoin(view)
            if joinReply?.state == .refused || handle.isFenced { return true }
            try? await Task.sleep(for: .seconds(1))
        }
        return false
    }
}
