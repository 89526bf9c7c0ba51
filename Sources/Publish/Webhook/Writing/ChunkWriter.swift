import ForeignZones
import Inventory
import Planning
import Records

/// Writes a chunk in three steps, each of which is read back before the next:
///
///     marks of what will be there ---> the sets themselves ---> marks of what is gone
///
/// If the host takes no marks, `store` keeps them. Its failure may have been a passing one, so they
/// are offered to it again whenever it has taken a change.
struct ChunkWriter {
    typealias Group = Plan<RecordSetKey, RecordSet>.Group
    typealias Step = Plan<RecordSetKey, RecordSet>.Step

    let store: any MarkStore
    let stamp: FencingStamp
    /// The sets as the provider would store them.
    let endpoints: [RecordSetKey: Endpoint]
    var sender: ChangeSender
    /// Whether the DNS host was seen to store TXT records in this zone.
    var storesTexts: Bool
    /// Whether one may be written to find that out, although `store` has marks.
    let triesTexts: Bool
    /// Marks that `store` has.
    var kept: [RecordSetKey: String]
    private(set) var outcome = ChunkOutcome<RecordSetKey>()
    /// Whether the host took a change, and then dropped a TXT record without an error.
    private(set) var wasTextDropped = false

    mutating func write(_ groups: [Group]) async throws(ProviderError) {
        let isUnlisted = { [unlisted = sender.records.unlisted] (group: Group) in
            group.steps.allSatisfy { unlisted.contains($0.key) }
        }
        try await writeUnlisted(groups.filter(isUnlisted).flatMap(\.steps))
        try await tryMarkOfPointer(among: groups)
        let marked = try await mark(groups.filter { !isUnlisted($0) })
        if marked.isEmpty { return }
        let open = marked.filter { isAsPlanned($0) }
        let changes = open.map { group in group.steps.compactMap(change) }
        let sent = try await sender.send(changes)
        var gone: [RecordSetKey] = []
        var taken: [RecordSet] = []
        for (place, group) in open.enumerated() {
            let keys = group.steps.map(\.key)
            if sent.unlisted.contains(place), let set = pointer(createdBy: group) {
                taken.append(set)
            } else if let reason = sent.refused[place] {
                for key in keys { outcome.refused[key] = reason }
            } else if sent.done.contains(place) {
                outcome.done += keys
                gone += group.steps.compactMap(\.removedKey)
            }
        }
        try await markAsSent(taken)
        try await unmark(gone)
        if !outcome.done.isEmpty { try await moveKeptMarks() }
    }

    /// False if somebody changed the records since the plan was made.
    private func isAsPlanned(_ group: Group) -> Bool {
        group.steps.allSatisfy { step in
            let found = sender.records.data(of: step.key).map { Set($0) }
            return switch step {
            case .create(let key, let set):
                sender.records.endpoints[key] == nil || found == Set(set.data)
            case .change(_, let old, let new):
                found == Set(old.data) || found == Set(new.data)
            case .remove(let key, let old):
                key.type == .txt || sender.records.endpoints[key] == nil || found == Set(old.data)
            case .adopt(_, let set): found == Set(set.data)
            }
        }
    }

    /// The record change to send for a step; `nil` if only marks change.
    private func change(_ step: Step) -> RecordChange? {
        let old = sender.records.endpoints[step.key] ?? []
        switch step {
        case .create(let key, let set), .change(let key, _, let set):
            return RecordChange(key: key, old: old, new: endpoints[key] ?? Endpoint(set))
        case .remove(let key, _):
            return key.type == .txt ? nil : RecordChange(key: key, old: old, new: nil)
        case .adopt: return nil
        }
    }
}

// MARK: - PTR records that the host does not list

// The providers of Cloudflare and Route 53 write PTR records, and leave them out of their lists.

extension ChunkWriter {
    /// The PTR set that a group creates, if the host lists its mark and so has the zone.
    private func pointer(createdBy group: Group) -> RecordSet? {
        guard group.steps.count == 1, case .create(let key, let set) = group.steps[0],
            key.type == .ptr, sender.records.markText(of: key) != nil
        else { return nil }
        return set
    }

    /// Changes or removes PTR records that the provider does not list. They cannot be read back, so
    /// its response is trusted.
    private mutating func writeUnlisted(_ steps: [Step]) async throws(ProviderError) {
        var taken: [RecordSet] = []
        var gone: [RecordSetKey] = []
        // Half of the time is left for the marks.
        let end = ContinuousClock.now + (sender.end - .now) / 2
        for step in steps where end > .now {
            guard let change = change(step) else { continue }
            if let failure = try await sender.postUnchecked([change]) {
                outcome.refused[step.key] =
                    "\(failure); if somebody deleted the record there, delete its mark too"
            } else if case .change(_, _, let set) = step {
                taken.append(set)
            } else {
                gone.append(step.key)
            }
        }
        try await markAsSent(taken)
        guard !gone.isEmpty else { return }
        try await unmark(gone)
        outcome.done += gone
    }

    /// Stores the targets of unlisted PTR records in their marks, so that they can be removed
    /// later.
    private mutating func markAsSent(_ sets: [RecordSet]) async throws(ProviderError) {
        var sealer = Sealer(cluster: sender.settings.cluster)
        var changes: [ChangeSender.Group] = []
        for set in sets {
            var mark = WrittenMark(.init(of: set, &sealer), after: nil, cluster: sealer.clusterText)
            mark.sent = set.data.first.flatMap { DomainName(wire: $0) }
            changes.append([sender.records.markChange(set.key, mark.text)].compactMap(\.self))
        }
        let sent = try await sender.send(changes)
        outcome.done += sent.done.map { sets[$0].key }
        for (place, reason) in sent.refused {
            outcome.refused[sets[place].key] = "its mark cannot be written: \(reason)"
        }
    }
}

// MARK: - Marks

extension ChunkWriter {
    /// Writes the marks of the groups. Returns those that have them, and so may be written.
    private mutating func mark(_ groups: [Group]) async throws(ProviderError) -> [Group] {
        var sealer = Sealer(cluster: sender.settings.cluster)
        var texts: [[RecordSetKey: String]] = []
        for group in groups {
            var wanted: [RecordSetKey: String] = [:]
            for step in group.steps {
                if let text = markText(for: step, &sealer) { wanted[step.key] = text }
            }
            texts.append(wanted)
        }
        let changes = texts.map {
            $0.sorted { $0.key < $1.key }.compactMap(sender.records.markChange)
        }
        let open = changes.indices.filter { !sender.isDone(changes[$0]) }
        guard !open.isEmpty else { return groups }
        guard try await storesMarks(open.flatMap { changes[$0] }) else {
            try await keep(texts.reduce(into: [:]) { $0.merge($1) { $1 } })
            return groups
        }
        storesTexts = true
        let missing = open.filter { !sender.isDone(changes[$0]) }
        let sent = try await sender.send(missing.map { changes[$0] })
        for (place, reason) in sent.refused {
            for step in groups[missing[place]].steps {
                outcome.refused[step.key] = "its mark cannot be written: \(reason)"
            }
        }
        return groups.indices.filter { sender.isDone(changes[$0]) }.map { groups[$0] }
    }

    /// Whether the host stores marks. Writing the first ones shows it.
    private mutating func storesMarks(
        _ first: [RecordChange]
    ) async throws(ProviderError) -> Bool {
        if storesTexts || sender.records.hasMarks { return true }
        for _ in 1...2 where kept.isEmpty {
            let failure = try await sender.post(first)
            if sender.records.hasMarks { return true }
            guard let failure else { break }
            if sender.retriesFailures { throw failure }
        }
        try await checkSight()
        return false
    }

    /// Throws if the provider cannot read the zone, since we would then overwrite others' sets. If
    /// it lists no records, writes a test record to find out, and removes it.
    private mutating func checkSight() async throws(ProviderError) {
        let apex = sender.records.apex
        guard sender.records.endpoints.isEmpty,
            let owner = DomainName(label: "pipam-test".utf8, in: apex)
        else { return }
        // An address that leads nowhere (RFC 5737).
        let set = RecordSet(owner: owner, type: .a, ttlSeconds: 60, data: [[192, 0, 2, 1]])
        let probe = Endpoint(set)
        let removal = RecordChange(key: set.key, old: [probe], new: nil)
        let failure: ProviderError?
        do throws(ProviderError) {
            failure = try await sender.post([RecordChange(key: set.key, old: [], new: probe)])
        } catch {
            // It may have been written all the same.
            _ = try? await sender.post([removal])
            throw error
        }
        let isSeen = sender.records.endpoints[set.key] != nil
        if isSeen {
            // With a mark, a test record that stays is reported, and removed by a later plan.
            var sealer = Sealer(cluster: sender.settings.cluster)
            let mark = WrittenMark(.init(of: set, &sealer), after: nil, cluster: sealer.clusterText)
            try await keep([set.key: mark.text])
        }
        _ = try await sender.post([removal])
        if isSeen, sender.records.endpoints[set.key] == nil { try await keep([set.key: ""]) }
        if isSeen { return }
        throw failure
            ?? ProviderError(
                "\(sender.settings.place) reports no records in \(apex), not even one that "
                    + "was just written there",
                remedy: "let the provider read what its DNS host has; its log says why it does not")
    }

    /// The mark that has to be there before a step; `nil` if it is there, or none is needed.
    private func markText(for step: Step, _ sealer: inout Sealer) -> String? {
        let known = sender.records.markText(of: step.key) ?? (storesTexts ? nil : kept[step.key])
        let mark = known.flatMap(WrittenMark.init)
        let wanted: WrittenMark
        switch step {
        case .remove: return nil
        case .create(_, let set), .adopt(_, let set):
            wanted = WrittenMark(.init(of: set, &sealer), after: nil, cluster: sealer.clusterText)
            if mark?.present == wanted.present { return nil }
        case .change(_, let old, let new):
            wanted = WrittenMark(
                .init(of: new, &sealer), after: .init(of: old, &sealer), cluster: sealer.clusterText
            )
            if mark == wanted { return nil }
        }
        return wanted.text
    }

    /// Saves marks in the `MarkStore`; an empty text deletes one.
    private mutating func keep(_ marks: [RecordSetKey: String]) async throws(ProviderError) {
        guard !marks.isEmpty else { return }
        try await store.keep(marks, stamp: stamp)
        kept.merge(marks) { $1 }
    }

    /// Removes the marks of sets that are gone. If a mark remains, the next plan removes it.
    private mutating func unmark(_ keys: [RecordSetKey]) async throws(ProviderError) {
        let gone = keys.filter {
            sender.records.endpoints[$0] == nil || sender.records.unlisted.contains($0)
        }
        let changes = gone.compactMap { key -> RecordChange? in
            guard sender.records.markText(of: key) != nil, let mark = key.markKey else {
                return nil
            }
            return RecordChange(key: mark, old: sender.records.endpoints[mark] ?? [], new: nil)
        }
        _ = try await sender.send(changes.map { [$0] })
        try await keep(
            Dictionary(uniqueKeysWithValues: Set(gone).filter { kept[$0] != nil }.map { ($0, "") }))
    }
}

// MARK: - Marks that the host did not take

extension ChunkWriter {
    /// The most kept marks that are sent to the host together.
    private static let movedTogether = 50

    /// Writes kept marks to the host while there is time, and forgets those that it has.
    private mutating func moveKeptMarks() async throws(ProviderError) {
        guard !kept.isEmpty, storesTexts || triesTexts else { return }
        // Another mark is tried each time, since the host may refuse one for its name.
        let done = Set(outcome.done)
        let keys = kept.keys.sorted()
        var sealer = Sealer(cluster: sender.settings.cluster, former: sender.settings.former)
        var changes = (keys.filter(done.contains) + keys.filter { !done.contains($0) })
            .filter { describes(kept[$0], $0, &sealer) }.compactMap(keptMarkChange)[...]
        if !storesTexts, sender.end > .now, let first = changes.popFirst() {
            let failure = try await sender.post([first])
            storesTexts = sender.records.hasMarks
            wasTextDropped = failure == nil && !storesTexts
        }
        while storesTexts, !changes.isEmpty, sender.end > .now {
            let portion = changes.prefix(Self.movedTogether)
            changes.removeFirst(portion.count)
            _ = try await sender.send(portion.map { [$0] })
        }
        let moved = keys.filter { sender.records.markText(of: $0) != nil }
        try await keep(Dictionary(uniqueKeysWithValues: moved.map { ($0, "") }))
    }

    /// Offers the host the kept mark of a PTR set that is still to be created: if the host does not
    /// list the set, only a mark there can show that it was written.
    private mutating func tryMarkOfPointer(among groups: [Group]) async throws(ProviderError) {
        guard !storesTexts, triesTexts else { return }
        let pointers = groups.filter(\.isCreation).flatMap(\.steps).map(\.key)
            .filter { $0.type == .ptr }
        guard let change = pointers.compactMap(keptMarkChange).first else { return }
        _ = try await sender.post([change])
        storesTexts = sender.records.hasMarks
    }

    /// Whether a mark is ours, and fits what the host has.
    private func describes(_ text: String?, _ key: RecordSetKey, _ sealer: inout Sealer) -> Bool {
        guard let mark = text.flatMap(WrittenMark.init), let data = sender.records.data(of: key)
        else { return false }
        return mark.content(key, data, &sealer) != nil
    }

    /// The creation of a kept mark at the host; `nil` if there is none, or its name is taken.
    private func keptMarkChange(_ key: RecordSetKey) -> RecordChange? {
        guard let text = kept[key], let change = sender.records.markChange(key, text),
            change.old.isEmpty
        else {
            return nil
        }
        return change
    }
}

extension ChunkWriter.Step {
    /// The record set whose mark has to be deleted after this step; `nil` unless the step is a
    /// removal.
    fileprivate var removedKey: RecordSetKey? {
        guard case .remove(let key, _) = self else { return nil }
        return key.type == .txt ? key.markedKey : key
    }
}
