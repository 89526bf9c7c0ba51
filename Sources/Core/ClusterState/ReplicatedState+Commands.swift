import Inventory
package import Zones

extension ReplicatedState {
    /// Throws if the command raises the level above those that this program knows. Changes nothing.
    func checkLevel(_ command: Command) throws(ClusterStateError) {
        let wanted: UInt32? =
            switch command.body {
            case .raiseLevel(let level): refusal(ofLevel: level) == nil ? level : nil
            case .found(_, let founder): cluster == nil ? founder?.level : nil
            default: nil
            }
        guard let wanted, wanted > knownLevels.upperBound else { return }
        throw .levelTooHigh(wanted, supported: knownLevels.upperBound)
    }

    /// Carries out one command.
    ///
    /// - Parameter node: who proposed it; `nil` outside a log.
    package mutating func execute(_ command: Command, by node: NodeID?) -> CommandResult {
        defer {
            processChangedAddresses()
            updateReassignedNames()
            markPendingForFilteredViews(after: command.body)
        }
        lastSteps = []
        var steps = undoableSteps(of: command.body)
        let before = IdempotentEffect(of: command.body, in: self)
        let result = perform(command, by: node)
        if rules.knowsOwnCopies { transferVerdicts.trackZoneChanges(result.changes, among: zones) }
        if let before, before == IdempotentEffect(of: command.body, in: self) { return result }
        if case .editRecords(let edit) = command.body, !edit.isImport { steps += lastSteps }
        if result.outcome.refusal == nil { recordRevision(of: steps, command) }
        return result
    }

    /// Checks that the proposer may issue the command, then dispatches it to its handler.
    private mutating func perform(_ command: Command, by node: NodeID?) -> CommandResult {
        if let refusal = refusal(of: command, by: node) { return (.refused(refusal), []) }
        leaderTerm = max(leaderTerm, command.term ?? 0)
        switch command.body {
        case .configure(let settings, let terms): return configure(settings, terms)
        case .settleSettings(let version, let isApproved):
            return resolvePendingSettings(version: version, isApproved: isApproved)
        case .changeNetwork(let change): return apply([change])
        case .edit(let edit): return apply(edit, of: command, by: node)
        case .reportHosts(let reported): return (.done, setHosts(reported, at: site(of: node)))
        case .advance:
            if node != nil { advanceLeaderClock(to: command.timeSeconds) }
            // The end of a zone gets a command of its own: the brake lets an operator's change
            // pass, and whatever changes with it. The rest is still due, and follows with the next
            // command.
            if let end = nextZoneExpiry, end.seconds <= leaderClockSeconds {
                claimStore.lastExpired = []
                expireDevices()
                return expireZone(end.apex)
            }
            removeExpired()
            return (.done, commitZones())
        case .raiseLevel(let level): return (.done, raiseLevel(to: level))
        case .releaseBrake(.zones):
            let changes = zones.releaseBrake(atSeconds: clockSeconds)
            markPending(changes)
            return (.done, changes)
        case .importZone(let zoneImport): return apply(zoneImport, by: node)
        case .removeZone(let removal): return apply(removal, by: node)
        case .reverseZone(let reversal): return apply(reversal, by: node)
        case .publishZone(let publication): return apply(publication)
        case .unsignZone(let apex, let base): return unsign(apex, base: base)
        case .restoreState(let restoration): return apply(restoration)
        case .stageBackup(let part): return (stage(part), [])
        case .restoreBackup(let number, let parts): return restoreBackup(number, parts: parts)
        case .adopt(let step): return apply(step)
        case .addSite(let addition): return apply(addition)
        case .changeSite(let change): return apply(change)
        case .turnClockBack: return (.done, turnClockBack(to: command.timeSeconds))
        default:
            let outcome = performWithoutZoneRebuild(command, by: node)
            return (outcome, commitZones())
        }
    }

    /// Carries out the commands that do not change the settings of zones.
    private mutating func performWithoutZoneRebuild(_ command: Command, by node: NodeID?) -> Outcome
    {
        switch command.body {
        case .found(let id, let founder):
            guard cluster == nil else { return .done }
            cluster = id
            initializeCluster(founder, atSeconds: command.timeSeconds)
        case .reportGuests(let reports): return apply(reports, command, by: node)
        case .reportGone(let ids): return apply(gone: ids, command, by: node)
        case .recordWrites(let report): apply(report)
        case .markPending(let provider, let keys): markPending(keys, to: provider)
        case .approve(let provider, let zone): approve(zone, at: provider)
        case .releaseBrake(.provider(let provider, let zone)):
            resetBrakeWindow(of: zone, at: provider)
        case .pausePublishing(let isPaused): pausePublishing(isPaused)
        case .reportSDN(let publishing): sdn.setPublishing(publishing, at: site(of: node))
        case .changeSDN(let change): apply(change, at: site(of: node))
        case .reportMember(let report): return apply(report, by: node)
        case .requestJoin(let request): return apply(request)
        case .allowReplacement(let name):
            return allowReplacement(of: HostID(name, usual: sites.home))
        case .claim(let request): return apply(request)
        case .settleClaim(let action): return claimStore.apply(action, claimContext)
        case .editRecords(let edit): return apply(edit, by: node)
        case .stageRecords(let number, let sets): return stage(sets, as: number)
        case .signZone(let order): return apply(order)
        case .settleTransfers(let verdicts, let isApproval):
            transferVerdicts.merge(verdicts, isApproval: isApproval, among: zones)
        case .keepSecret(let offer): return keep(offer)
        case .shareSecret(let offer): return share(offer)
        case .markGuestsPending(let server, let ids): markPending(ids, to: server)
        case .recordGuests(let report): apply(report)
        case .reportLinks(let links): return apply(links, command, by: node)
        case .reportDevices(let report): record(report, by: node)
        case .reportResolver(let passed): resolvers.record(passed, among: zones)
        case .hideGuest(let hiding): return apply(hiding)
        case .keepMarks(let provider, let marks): storeMarks(marks, for: provider)
        case .forgetProvider(let name):
            formerProviders[name] = nil
            awaitedProviders.remove(name)
        case .provisionRecord(let provision): return apply(provision)
        case .reserveAddress(let reservation, let acceptsOffer):
            return reserve(reservation, acceptsOffer: acceptsOffer)
        case .freeAddress(let end): return apply(end)
        case .allocate(let step): return apply(step)
        case .keyed(let change): return apply(change)
        case .configure, .settleSettings, .reportHosts, .advance, .raiseLevel,
            .releaseBrake(.zones), .importZone, .removeZone, .reverseZone, .publishZone,
            .unsignZone, .restoreState, .stageBackup, .restoreBackup, .turnClockBack,
            .changeNetwork, .edit, .adopt, .addSite, .changeSite:
            preconditionFailure("\(command.body) changes the zones' settings")
        }
        return .done
    }

    /// Derives the zones by the rules of a higher level.
    package mutating func raiseLevel(to level: UInt32) -> [ZoneChange] {
        let former = rules
        self.level = level
        updateHostDomain(under: settings)
        reserveClaimedPTRRecords()
        zones.dateKeyedSets(atSeconds: clockSeconds)
        let changes = rederive()
        if rules.knowsOwnCopies, !former.knowsOwnCopies {
            transferVerdicts.beginLineages(among: zones)
        }
        return changes
    }

    /// Starts a new cluster: sets its clock and feature level, and admits the founder, if any.
    private mutating func initializeCluster(_ founder: Member?, atSeconds seconds: UInt64) {
        advanceClockUnchecked(seconds)
        guard let founder else {
            // Outside a log there is no other member that might not know the level.
            level = knownLevels.upperBound
            return
        }
        admitFounder(founder)
        members[founder.node]?.lastProposalSeconds = seconds
        level = founder.level
    }

    /// Removes what has expired, except zones.
    private mutating func removeExpired() {
        processDueGuests()
        claimStore.expire(bySeconds: leaderClockSeconds, claimContext)
        staticIndex.expire(atSeconds: leaderClockSeconds)
        expirePendingJoins()
        expireDevices()
        expireStagedBackup()
    }
}

// MARK: - Who may propose what

extension ReplicatedState {
    /// Why a command is refused for its term, its proposer, its level or a pause, if it is.
    package func refusal(of command: Command, by node: NodeID?) -> Refusal? {
        if let term = command.term, term < leaderTerm { return .deposed(term: leaderTerm) }
        if command.body.isLeaderOnly, command.term == nil, node != nil, !members.isEmpty {
            return .notLeader
        }
        if adoptionIndex != nil, !command.body.isAllowedWhilePaused {
            return .levelUnsupported(.level(level))
        }
        if sites.closedUntilSeconds > clockSeconds, command.body.storesOwnData {
            return .unusableSite(.joiningAsSite)
        }
        if case .raiseLevel(let level) = command.body { return refusal(ofLevel: level) }
        return nil
    }

    /// Why the level cannot become this one: it is not higher, or a member does not know it.
    private func refusal(ofLevel level: UInt32) -> Refusal? {
        guard level > self.level else { return .levelNotHigher(current: self.level) }
        let outdated = memberList.filter { $0.successor == nil && $0.level < level }.first
        return outdated.map { .levelUnsupported(.member($0.name)) }
    }
}

extension Command.Body {
    /// Whether only the leader may propose the command. Only the leader writes to providers, and
    /// only its clock decides what expires.
    fileprivate var isLeaderOnly: Bool {
        switch self {
        case .advance, .recordWrites, .markPending, .raiseLevel, .publishZone, .keepSecret,
            .markGuestsPending,
            .recordGuests, .keepMarks, .allocate(.end), .turnClockBack, .adopt(.finish),
            .changeSite(.attendance):
            true
        case .found, .configure, .settleSettings, .reportGuests, .reportHosts, .reportGone,
            .approve, .releaseBrake, .pausePublishing, .reportSDN, .reportMember, .requestJoin,
            .changeSDN,
            .allowReplacement, .claim, .settleClaim, .editRecords, .stageRecords, .importZone,
            .removeZone, .reverseZone, .signZone, .unsignZone, .shareSecret, .hideGuest,
            .reportDevices, .reportResolver, .settleTransfers,
            .restoreState, .reportLinks, .forgetProvider, .provisionRecord, .reserveAddress,
            .freeAddress, .allocate, .stageBackup, .restoreBackup, .changeNetwork, .edit, .keyed,
            .adopt(.request), .addSite, .changeSite:
            false
        }
    }
}
