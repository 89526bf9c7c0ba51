package import ClusterState
package import Consensus
package import Inventory
import Migration
package import Records
import Threads
import Zones

extension StateStore: StateMachine {
    /// Applies entries and publishes the zones that changed.
    @discardableResult
    package func apply(_ entries: [CommittedEntry]) throws -> SnapshotNeed {
        let wasLeading = lead.isOurs
        let zonesInPause = state.isPaused ? Set(state.zones.zones.keys) : nil
        var summary = AppliedChanges()
        var changes: [ZoneChange] = []
        var actions: [Submissions.Action] = []
        for entry in entries {
            let position = LogPosition(index: entry.index, term: entry.term)
            if entry.term > lastEntry.term { summary.begunTerms.append((position, lastEntry.term)) }
            lastEntry = position
            switch entry.content {
            case .command(let octets):
                let applied = try apply(octets, at: entry.index, &actions)
                summary.record(applied, held: state.zones.heldCounts)
                if applied.node == submissions.node, applied.refusal == nil {
                    summary.ownStarts.insert(applied.incarnation)
                }
                recordDigests(applied.changes.map(\.apex))
                changes += applied.changes
                if !applied.steps.allSatisfy(\.onlyMovesTime) { changedIndex = entry.index }
            case .configuration(_, let context, let now, let tookEffect):
                let change = try MembershipChange(
                    context: tookEffect ? context : [], voters: now.voters.map(\.number),
                    learners: now.learners.map(\.number))
                let effect = try state.apply(change, index: entry.index)
                recorder?.record(change, effect, in: state)
                summary.changesMembers = true
                changedIndex = entry.index
            case .empty:
                try state.skip(to: entry.index)
            }
            if entry.index == awaitedDigestIndex { beginHashing() }
        }
        updateSite()
        preparer?(state)
        if state.replay != nil || summary.isAdopted {
            // These zones differ from the published ones by more than the commands say.
            replaceZones(after: (zonesInPause ?? []).union(changes.map(\.apex)))
        } else {
            publishChanges(changes)
        }
        perform(actions)
        wakeReaders()
        wakeFollowers()
        summary.beginsLead = !wasLeading && lead.isOurs
        if summary.beginsLead { wakeLeaderWaiters() }
        if !summary.isEmpty { listener(summary) }
        return summary.commands.contains(where: \.body.changesRules) ? .now : .whenDue
    }

    private func apply(_ octets: [UInt8], at index: UInt64, _ actions: inout [Submissions.Action])
        throws -> Applied
    {
        let proposal = try Proposal(decoding: octets)
        let contexts = recorder?.contexts(of: proposal, at: index, in: state)
        let context =
            reportedSteps.isEmpty
            ? nil : contexts?.first ?? proposal.commands.first.map { CommandContext($0, in: state) }
        let applied = try Migration.apply(proposal, at: index, to: &state)
        recorder?.record(applied, contexts, in: state)
        let due = submissions.applied(applied, nowTicks: nowTicks)
        for case .resolve(let ticket, .applied(index, _)) in due where reportedSteps[ticket] != nil
        {
            guard let context, let step = applied.steps.first else { continue }
            reportedSteps[ticket] = AppliedStep(step, context, index: index, node: "", in: state)
        }
        actions += due
        return applied
    }

    /// Captures the present state for a snapshot; `nil` while it is from the replay of an old log.
    package func capture() -> SnapshotCapture? {
        guard state.replay == nil else { return nil }
        recorder?.captured(state.index)
        let chunks = SnapshotChunks(state.snapshotChunks())
        return SnapshotCapture(appliedIndex: state.index) { chunks.next() }
    }

    /// A copy of the state with the rest of this node's log applied, for a node that will never
    /// hear from a majority again. The history gets these commands too.
    package func completed(by commands: [StoredCommand]) throws -> ReplicatedState {
        var whole = state
        for command in commands where command.index > whole.index {
            let proposal = try Proposal(decoding: command.octets)
            let contexts = recorder?.contexts(of: proposal, at: command.index, in: whole)
            let applied = try Migration.apply(proposal, at: command.index, to: &whole)
            recorder?.record(applied, contexts, in: whole)
        }
        return Migration.finished(whole)
    }

    /// A snapshot of the state with this node as the only member, and its log index.
    ///
    /// - Parameter commands: those of this node's log that are not applied yet.
    /// - Parameter serials: the serials that secondaries have, so that the zones continue with
    ///   later ones.
    package func alone(
        as node: NodeID, replica: UInt64, after commands: [StoredCommand],
        serials: [DomainName: SerialNumber], atSeconds seconds: UInt64
    ) throws -> (index: UInt64, chunks: SnapshotChunks) {
        var alone = try completed(by: commands)
        alone.becomeSoleMember(as: node, replica: replica, serials: serials, atSeconds: seconds)
        if let own = state.members[node] {
            let lost = state.members.values.filter { $0.node != node }.sorted { $0.name < $1.name }
            recorder?.record(
                MembershipStep(
                    own, without: lost, index: alone.index, atSeconds: seconds, author: .current))
        }
        return (alone.index, SnapshotChunks(alone.snapshotChunks()))
    }

    /// Replaces the state by a snapshot, from another node or an earlier run.
    package func restore(
        _ descriptor: SnapshotDescriptor,
        nextChunk: @escaping @Sendable () throws -> [UInt8]?
    ) throws {
        var reader = Migration.snapshotReader()
        while let chunk = try nextChunk() { try reader.append(chunk) }
        let before = Set(state.zones.zones.keys)
        state = Migration.opened(try reader.finish())
        lastEntry = LogPosition(index: descriptor.index, term: descriptor.term)
        changedIndex = state.index
        recorder?.restored(state, atSeconds: WallClock.nowSeconds())
        updateSite()
        preparer?(state)
        replaceZones(after: before)
        wakeReaders()
        wakeFollowers()
        listener(
            AppliedChanges(
                changesMembers: true, isRestored: true,
                hasFormerCluster: !state.formerClusters.isEmpty,
                ownStarts: state.incarnation(of: submissions.node).map { [$0] } ?? []
            ))
    }

    /// Publishes all zones anew, and removes those of `former` that are gone.
    private func replaceZones(after former: Set<DomainName>) {
        digests = DigestHistory()
        recordDigests(state.zones.zones.keys)
        removedZones.formUnion(former)
        publishAllZones()
    }

    private func recordDigests(_ apexes: some Collection<DomainName>) {
        // After the replay of an old log, a zone's journal is not that of other members.
        guard state.replay == nil else { return }
        for apex in apexes { digests.recordDigest(apex, state.zones.digest(of: apex)) }
    }

    private func wakeReaders() {
        for reader in readers where reader.index <= state.index {
            reader.continuation.resume(returning: true)
        }
        readers.removeAll { $0.index <= state.index }
    }

    private func wakeFollowers() {
        for signal in changeSignals { signal.send() }
        followers.removeAll { follower in
            if case .terminated = follower.yield() { true } else { false }
        }
    }

    /// Publishes zone changes. If the last attempt failed, this publishes all zones instead, since
    /// the missed changes are not stored.
    private func publishChanges(_ changes: [ZoneChange]) {
        for case .removed(let apex) in changes { removedZones.insert(apex) }
        guard publishingProblem == nil else { return publishAllZones() }
        guard !changes.isEmpty else { return }
        tryPublishing(changes)
    }

    private func publishAllZones() {
        tryPublishing(
            removedZones.sorted().filter { state.zones.zones[$0] == nil }
                .map { .removed(apex: $0) } + state.zones.replacements)
    }

    private func tryPublishing(_ changes: [ZoneChange]) {
        var journals: [DomainName: ZoneJournal?] = [:]
        for change in changes {
            journals[change.apex] = .some(state.zones.journals[change.apex])
        }
        keepJournals(journals)
        do {
            try publish(changes)
            publishingProblem = nil
            removedZones = []
        } catch {
            publishingProblem = "\(error)"
        }
    }
}
