import Inventory
import JSON
import Problems
import ProxmoxGuests

/// Updates what is known from the answers to calls.
extension Collector {
    /// Handles the result of a call. `random` is 0..<1.
    mutating func receive(
        _ result: Result<JSONValue, ProxmoxError>, to call: Call, now: ContinuousClock.Instant,
        random: Double
    ) {
        end(call)
        switch result {
        case .success(let data):
            recordAnswer(of: call)
            handle(data, of: call, now: now, random: random)
        case .failure(let error):
            handle(error, of: call, now: now, random: random)
        }
    }

    /// The digest by which an answer can be recognised as unchanged; `nil` if the answer has to be
    /// read in any case.
    func knownDigest(of call: Call) -> String? {
        guard case .configuration(let place) = call, let guest = guests[place.vmid],
            guest.entry.place == place, !guest.wantsConfiguration
        else { return nil }
        return guest.configuration?.digest
    }

    /// Handles an answer that is the same as the last one.
    mutating func receiveSame(_ call: Call, now: ContinuousClock.Instant) {
        end(call)
        recordAnswer(of: call)
        guard case .configuration(let place) = call, guests[place.vmid]?.entry.place == place
        else { return }
        guests[place.vmid]?.confirmConfiguration(now: now)
        // Report it again, since the last report may have got lost.
        cycle.touched.insert(place.vmid)
        ask(place.vmid, now: now)
    }

    private mutating func end(_ call: Call) {
        queue.finish(call)
        survey?.calls.remove(call)
    }

    private mutating func recordAnswer(of call: Call) {
        if let node = call.node, health.succeed(node) { touchGuests(on: node) }
    }

    private mutating func handle(
        _ data: JSONValue, of call: Call, now: ContinuousClock.Instant, random: Double
    ) {
        switch call {
        case .configuration(let place): applyConfiguration(data, place, call, now: now)
        case .agentInterfaces(let place):
            let observation = Observation(agentAnswer: data)
            let isUrgent = guests[place.vmid]?.isUrgent ?? false
            recordPoll(observation, place, now: now, random: random)
            if case .interfaces = observation {
                queue.addNext(.agentHostName(place), isUrgent: isUrgent)
            }
        case .agentHostName(let place):
            let name = ReportedHostName.read(data)
            guard guests[place.vmid]?.entry.place == place, let name else { return }
            guests[place.vmid]?.hostName = name
            cycle.touched.insert(place.vmid)
        case .containerInterfaces(let place):
            recordPoll(Observation(containerAnswer: data), place, now: now, random: random)
        case .presence(let place):
            keep(place, "node \(place.node) has its configuration")
        case .vacancy(let place): prove(place)
        case .clusterStatus: applyStatus(data, call)
        case .permissions: applyPermissions(data, call)
        case .network(let node): applyNetwork(data, of: node, call)
        case .vnets:
            applySDN(call) { $0.updateVNets(data) }
            if !topology.sdn.vnets.isEmpty { askInSurvey(.assignedAddresses) }
            guard cycle.scope.includesHosts else { return }
            for vnet in subnets.due(in: topology.sdn) { askInSurvey(.subnets(vnet: vnet)) }
        case .subnets(let vnet): if !subnets.read(data, of: vnet) { misunderstood(call) }
        case .zones: applySDN(call) { $0.updateZones(data) }
        case .assignedAddresses: updateAssigned(data, call)
        case .version, .resources, .options: preconditionFailure("asked elsewhere: \(call)")
        }
    }

    private mutating func applyConfiguration(
        _ data: JSONValue, _ place: GuestPlace, _ call: Call, now: ContinuousClock.Instant
    ) {
        // It may have moved or gone while it was asked.
        guard guests[place.vmid]?.entry.place == place,
            let configuration = understood(
                GuestConfiguration(data, kind: place.kind), call, .guest(VMID(place.vmid, at: site))
            )
        else { return }
        guests[place.vmid]?.record(configuration, now: now)
        cycle.touched.insert(place.vmid)
        // If another guest has its VMID now, the former one is gone. A configuration without an
        // identity, as during a restore, is no other guest.
        let former = known[place.vmid]?.filter { $0.incarnation != configuration.incarnation }
        if let former, !former.isEmpty, !configuration.incarnation.isEmpty {
            cycle.gone.formUnion(former)
            known[place.vmid]?.removeAll { former.contains($0) }
        }
        // A name in doubt is read again by the next collection, not at once.
        ask(place.vmid, now: now, mayRead: guests[place.vmid]?.isNameInDoubt == false)
    }

    /// Whether the guest still runs at this place, so that a poll's result applies to it.
    func isPolled(at place: GuestPlace) -> Bool {
        guard let guest = guests[place.vmid] else { return false }
        return guest.entry.place == place && guest.entry.runState == .running
    }

    mutating func recordPoll(
        _ observation: Observation, _ place: GuestPlace, now: ContinuousClock.Instant,
        random: Double
    ) {
        guard isPolled(at: place) else { return }
        guests[place.vmid]?.record(
            observation, now: now, settings: settings, stretch: stretch, random: random)
        cycle.touched.insert(place.vmid)
    }

    // MARK: The cluster

    private mutating func applyStatus(_ data: JSONValue, _ call: Call) {
        guard let new = understood(ClusterStatus(data), call) else { return }
        status = new
        survey?.hasStatus = true
        if !new.isQuorate {
            cycle.problems.insert(
                .proxmoxNoQuorum(offline: new.nodes.filter { !$0.value.isOnline }.keys.sorted()))
        }
        for (name, node) in new.nodes {
            guard cycle.scope.includesHosts || cycle.scope.contains(name) else { continue }
            if node.isOnline {
                // This also shows whether the node answers.
                askInSurvey(.network(node: name))
            } else {
                cycle.problems.insert(.hostOffline(HostID(name, at: site)))
            }
        }
        beginProofs()
    }

    private mutating func applyNetwork(_ data: JSONValue, of node: String, _ call: Call) {
        guard let network = understood(NodeNetwork(data), call, subject(ofNode: node)) else {
            return
        }
        let known = topology.networks[node]
        if !network.isStaged { topology.outdatedNetworks.remove(node) }
        // If there are changes that are not applied, what was read before them still holds.
        guard known != network, known == nil || !network.isStaged else { return }
        topology.networks[node] = network
        // The VLANs of its guests may have changed too.
        touchGuests(on: node)
    }

    private mutating func applySDN(_ call: Call, _ update: (inout SDN) -> Bool) {
        let earlier = topology.sdn
        guard update(&topology.sdn) else { return misunderstood(call) }
        if topology.sdn != earlier { cycle.touched.formUnion(guests.keys) }
    }

    private mutating func updateAssigned(_ data: JSONValue, _ call: Call) {
        let earlier = topology.sdn
        guard topology.sdn.updateAssigned(data) else { return misunderstood(call) }
        guard topology.sdn.assigned != earlier.assigned else { return }
        for (vmid, guest) in guests {
            guard let configuration = guest.configuration else { continue }
            if topology.sdn.assigned(to: configuration) != earlier.assigned(to: configuration) {
                cycle.touched.insert(vmid)
            }
        }
    }

    private mutating func applyPermissions(_ data: JSONValue, _ call: Call) {
        guard let new = understood(Permissions(data), call) else { return }
        permissions = new
        survey?.hasPermissions = true
        if baseline == nil { baseline = new }
        beginProofs()
    }

    // MARK: Missing guests

    /// Queues the calls that verify whether unlisted guests were deleted, once the cluster's status
    /// and the token's privileges have been read.
    private mutating func beginProofs() {
        guard let survey, survey.hasStatus, survey.hasPermissions, let status, let permissions,
            let baseline
        else { return }
        let proofs = survey.departures.proofs(
            status: status, permissions: permissions, baseline: baseline, after: lastProof)
        lastProof = proofs.last
        proofs.calls.forEach { askInSurvey($0) }
        cycle.problems.formUnion(proofs.problems)
    }

    /// Queues a call that the running full collection has to wait for.
    mutating func askInSurvey(_ call: Call) {
        queue.add(call)
        survey?.calls.insert(call)
    }

    /// Marks missing guests as gone, since nothing is at their last place.
    mutating func prove(_ place: GuestPlace) {
        cycle.gone.formUnion(survey?.departures.gone(from: place) ?? [])
    }

    /// Keeps a guest that exists but is not listed, and reports the problem.
    mutating func keep(_ place: GuestPlace, _ evidence: String) {
        cycle.problems.insert(.guestNotListed(VMID(place.vmid, at: site), doubt: "but \(evidence)"))
    }

    // MARK: Helpers

    /// Marks all guests of a node to be reported in this collection.
    mutating func touchGuests(on node: String) {
        for (vmid, guest) in guests where guest.entry.place.node == node {
            cycle.touched.insert(vmid)
        }
    }

    /// Returns a parsed answer, and records a malformed-answer problem if it is `nil`.
    private mutating func understood<Value>(
        _ value: Value?, _ call: Call, _ scope: Problem.Subject = .api
    ) -> Value? {
        if value == nil { misunderstood(call, scope) }
        return value
    }

    /// Records the problem that a call's answer was malformed.
    private mutating func misunderstood(_ call: Call, _ scope: Problem.Subject = .api) {
        let error = ProxmoxError.malformed(call: call.path, reason: "not of the documented form")
        cycle.problems.insert(Problem(scope, error))
    }
}
