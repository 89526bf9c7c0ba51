/// Computes a zone's plan from its desired and found entries. Pure: equal inputs give equal plans.
package struct Planner<Key: EntryKey, Content: Hashable & Sendable>: Sendable {
    /// The plan for one zone, with this planner's key and content types.
    package typealias ZonePlan = Plan<Key, Content>

    /// A plan's inputs besides the entries: the data for the mass-change limit (`Brake`), and the
    /// operator's options.
    package struct ZoneContext: Hashable, Sendable {
        package var brake = Brake()
        /// Removals and changes done within the brake's window.
        package var recent = 0
        /// How many entries the whole zone should have, even if only a part of it is planned. With
        /// `guests`, how many guests.
        package var wantedInZone = 0
        /// The guest that each changed or removed entry is about, so that the brake counts guests.
        /// If it is empty, the brake counts entries.
        package var guests: [Key: Key.Place] = [:]
        /// Entries that changed in our own zones because guests were seen with other addresses: the
        /// brake neither counts nor holds them.
        package var sightings: Set<Key> = []
        /// A person wants the plan carried out, so that the brake holds nothing.
        package var isForced = false
        /// Whether to take ownership of unmarked entries that already have the desired content.
        package var adopts = false

        package init() {}
    }

    /// The zone, as the provider names it.
    package let zone: String
    /// The entries that the provider should have, at the places that are planned.
    package let desired: [Key: Content]
    /// The entries that the provider has at the planned places, whoever owns them.
    package let found: [Key: FoundEntry<Content>]
    /// Entries that the provider cannot have, with the reason.
    package let impossible: [Key: String]

    package init(
        zone: String, desired: [Key: Content], found: [Key: FoundEntry<Content>],
        impossible: [Key: String] = [:]
    ) {
        self.zone = zone
        self.desired = desired
        self.found = found
        self.impossible = impossible
    }

    /// Compares what is there with what should be, and separates what the brake holds.
    package func plan(_ context: ZoneContext) -> ZonePlan {
        let draft = draft(adopts: context.adopts)
        let reason = context.isForced ? nil : objection(to: draft.groups, context)
        let isHeld: (ZonePlan.Group) -> Bool = { group in
            reason != nil && group.countedSteps(except: context.sightings) > 0
        }
        return ZonePlan(
            zone: zone, groups: draft.groups.filter { !isHeld($0) },
            held: draft.groups.filter(isHeld), brake: reason,
            conflicts: draft.conflicts.sorted(byKey: { $0.key }), settled: draft.settled.sorted(),
            sightings: context.sightings)
    }

    /// Why the planned changes and removals exceed the mass-change limit; `nil` if they may pass.
    private func objection(
        to groups: [ZonePlan.Group], _ context: ZoneContext
    ) -> Brake.Reason? {
        let steps = groups.flatMap(\.steps).filter { $0.isCounted }
        let asked = steps.filter { !context.sightings.contains($0.key) }
        let count = { (steps: [ZonePlan.Step]) in
            context.guests.isEmpty ? steps.count : Set(steps.map { context.guests[$0.key] }).count
        }
        let wanted = max(context.wantedInZone, context.guests.isEmpty ? desired.count : 0)
        // One guest may be the last to go.
        let mayEmpty = !context.guests.isEmpty && count(asked) == 1
        return context.brake.objection(
            asked: count(asked), recent: context.recent,
            entries: wanted + count(steps.filter { $0.isRemoval }) + context.recent,
            remaining: asked.contains { $0.isRemoval } && !mayEmpty ? wanted : 1)
    }
}

// MARK: - Entry by entry

extension Planner {
    /// A plan's steps, conflicts and up-to-date entries, before the brake is applied.
    private struct Draft {
        var groups: [ZonePlan.Group] = []
        var conflicts: [ZonePlan.Conflict] = []
        var settled: [Key] = []
    }

    /// Compares desired and found entries, and orders the steps: creations, changes, removals.
    private func draft(adopts: Bool) -> Draft {
        var draft = Draft()
        let open = openPlaces(adopts: adopts, &draft.settled)
        guard !open.isEmpty else { return draft }
        let known = Set(desired.keys).union(found.keys).filter { open.contains($0.place) }
        var phases: [[ZonePlan.Group]] = [[], [], []]
        // The order does not matter here: each phase is sorted at the end.
        for keys in Dictionary(grouping: known, by: \.place).values {
            for group in Self.grouped(steps(at: keys.sorted(), adopts: adopts, &draft)) {
                phases[group.phase].append(group)
            }
        }
        draft.groups = phases.flatMap { groups in groups.sorted(byKey: { $0.steps[0].key }) }
        return draft
    }

    /// Returns the places (in DNS, owner names) that need a step or have a conflict. Usually these
    /// are few; our entries at all other places go to `settled` and need no second check.
    private func openPlaces(adopts: Bool, _ settled: inout [Key]) -> Set<Key.Place> {
        var open = Set(desired.keys.filter { found[$0] == nil }.map(\.place))
        var quiet: [Key] = []
        for (key, entry) in found {
            switch step(for: key, entry, adopts: adopts) {
            case .settled: quiet.append(key)
            case .ignored: break
            case .step, .conflict: open.insert(key.place)
            }
        }
        settled = open.isEmpty ? quiet : quiet.filter { !open.contains($0.place) }
        return open
    }

    /// The steps at one place. Conflicts and settled entries are added to the draft.
    private func steps(
        at keys: [Key], adopts: Bool, _ draft: inout Draft
    ) -> [ZonePlan.Step] {
        var steps: [ZonePlan.Step] = []
        // Entries that stay there: nothing that one of them excludes can be created.
        var staying: [Key] = []
        let isLeased = keys.contains { $0.marksLease && found[$0] != nil }
        for key in keys {
            guard let entry = found[key] else { continue }
            switch step(for: key, entry, adopts: adopts) {
            case .step(let step):
                steps.append(step)
                if case .remove = step { continue }
            case .conflict(.unmarked) where isLeased:
                draft.conflicts.append(.init(key, .leased, found: entry, wanted: desired[key]))
            case .conflict(let reason):
                draft.conflicts.append(
                    .init(key, reason, found: entry, wanted: desired[key]))
            case .settled: draft.settled.append(key)
            case .ignored: break
            }
            staying.append(key)
        }
        for key in keys where found[key] == nil {
            guard let content = desired[key] else { continue }
            if let reason = impossible[key] {
                draft.conflicts.append(.init(key, .impossible(reason), wanted: content))
            } else if let obstacle = staying.first(where: key.excludes) {
                let label = found[obstacle]?.label ?? obstacle.description
                draft.conflicts.append(.init(key, .excluded(by: label), wanted: content))
            } else {
                steps.append(.create(key, content))
                staying.append(key)
            }
        }
        return steps
    }

    /// The result of comparing one existing entry with the desired one.
    private enum Finding {
        case step(ZonePlan.Step), conflict(ConflictReason), settled, ignored
    }

    /// What to do about an entry that is there.
    private func step(
        for key: Key, _ entry: FoundEntry<Content>, adopts: Bool
    ) -> Finding {
        let wanted = desired[key]
        if wanted != nil, let reason = impossible[key] { return .conflict(.impossible(reason)) }
        switch entry.ownership {
        case .unmarked:
            guard let wanted else { return .ignored }
            let isEqual = entry.content == wanted
            return adopts && isEqual
                ? .step(.adopt(key, wanted)) : .conflict(.unmarked(isEqual: isEqual))
        case .another(let owner):
            return wanted == nil ? .ignored : .conflict(.another(owner))
        case .ours(isIntact: false):
            return .conflict(.edited(isWanted: wanted != nil))
        case .ours(isIntact: true):
            guard let content = entry.content else {
                return .conflict(.edited(isWanted: wanted != nil))
            }
            guard let wanted else { return .step(.remove(key, content)) }
            return content == wanted
                ? .settled : .step(.change(key, from: content, to: wanted))
        }
    }

    /// Groups steps into transactions. A removal and the creation that it makes room for share one;
    /// every other step gets its own.
    private static func grouped(_ steps: [ZonePlan.Step]) -> [ZonePlan.Group] {
        let isTied: (ZonePlan.Step) -> Bool = { step in
            steps.contains { $0.key.excludes(step.key) }
        }
        let tied = steps.filter(isTied).sorted { $0.key < $1.key }
        return (tied.isEmpty ? [] : [ZonePlan.Group(steps: tied)])
            + steps.filter { !isTied($0) }.map { ZonePlan.Group(steps: [$0]) }
    }
}

extension Plan.Group {
    /// 0 for creations, 1 for changes, 2 for removals: a name that moves is created before it is
    /// removed.
    fileprivate var phase: Int {
        if isRemoval { return 2 }
        // A closure and no key path, since generic code builds a key path again at each use.
        return steps.contains { $0.isCounted } ? 1 : 0
    }
}
