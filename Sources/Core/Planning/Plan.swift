/// What has to be done so that one zone of a provider has the entries that it should, and what
/// prevents that. A plan is a value: it is made, shown, and carried out or not. Everything in it is
/// sorted, so that equal plans print equally.
package struct Plan<Key: EntryKey, Content: Hashable & Sendable>: Hashable, Sendable {
    /// The change of one entry.
    package enum Step: Hashable, Sendable {
        /// Creates an entry where there is none, or where the same group removes one.
        case create(Key, Content)
        /// The entry is ours and gets other content.
        case change(Key, from: Content, to: Content)
        /// The entry is ours and is removed.
        case remove(Key, Content)
        /// The entry has the right content and no mark: it gets ours. Only in a plan that adopts.
        case adopt(Key, Content)

        package var key: Key {
            switch self {
            case .create(let key, _), .change(let key, _, _), .remove(let key, _),
                .adopt(let key, _):
                key
            }
        }

        /// What is there before a change or removal; `nil` for other steps.
        package var former: Content? {
            switch self {
            case .create, .adopt: nil
            case .change(_, let content, _), .remove(_, let content): content
            }
        }

        var isRemoval: Bool {
            if case .remove = self { true } else { false }
        }

        /// Whether the step is a change or removal, which counts towards the mass-change limit
        /// (`Brake`) unless its key is in `sightings`.
        package var isCounted: Bool {
            switch self {
            case .create, .adopt: false
            case .change, .remove: true
            }
        }
    }

    /// Steps that belong together: they reach the provider in one transaction, removals first.
    /// Sorted by key.
    package struct Group: Hashable, Sendable {
        /// The steps of the transaction; at least one.
        package let steps: [Step]

        /// Whether the group only creates or adopts entries.
        package var isCreation: Bool { steps.allSatisfy { $0.former == nil } }

        /// Whether the group only removes entries; such groups come last.
        package var isRemoval: Bool {
            steps.allSatisfy { $0.isRemoval }
        }

        /// How many steps count towards the mass-change limit (`Brake`): the changes and removals
        /// whose keys are not in the exempt set `sightings`.
        package func countedSteps(except sightings: Set<Key>) -> Int {
            steps.count { $0.isCounted && !sightings.contains($0.key) }
        }
    }

    /// An entry that cannot be made what it should be.
    package struct Conflict: Hashable, Sendable {
        package let key: Key
        /// What is in the way.
        package let reason: ConflictReason
        /// The entry that the provider has under this key; `nil` if it has none.
        package let found: FoundEntry<Content>?
        /// The content that the entry should have; `nil` if it should not exist.
        package let wanted: Content?

        package init(
            _ key: Key, _ reason: ConflictReason, found: FoundEntry<Content>? = nil,
            wanted: Content? = nil
        ) {
            self.key = key
            self.reason = reason
            self.found = found
            self.wanted = wanted
        }
    }

    /// The zone, as the provider names it.
    package let zone: String
    /// What to do, in order: creations, then changes, then removals.
    package let groups: [Group]
    /// The groups that the brake holds back, ordered like `groups`.
    package let held: [Group]
    /// Why the brake holds groups back; `nil` if it holds nothing.
    package let brake: Brake.Reason?
    /// The entries that cannot be brought up to date, sorted by key.
    package let conflicts: [Conflict]
    /// Entries of ours at the provider that are as they should be already.
    package let settled: [Key]
    /// The entries that changed because guests were seen with other addresses. They are exempt from
    /// the mass-change limit (`Brake`).
    let sightings: Set<Key>

    /// There is nothing to do, and no conflict.
    package var isEmpty: Bool { groups.isEmpty && held.isEmpty && conflicts.isEmpty }

    /// Entries that are not as they should be.
    package var openKeys: Set<Key> {
        Set((groups + held).flatMap(\.steps).map(\.key)).union(conflicts.map(\.key))
    }

    /// The plan with only those groups whose steps all fulfil a condition.
    package func filtered(_ isKept: (Step) -> Bool) -> Plan {
        Plan(
            zone: zone, groups: groups.filter { $0.steps.allSatisfy(isKept) },
            held: held.filter { $0.steps.allSatisfy(isKept) }, brake: brake,
            conflicts: conflicts, settled: settled, sightings: sightings)
    }

    /// How many of the steps to be done the brake counts.
    package var countedSteps: Int {
        groups.reduce(0) { $0 + $1.countedSteps(except: sightings) }
    }
}

/// Why an entry cannot be written.
package enum ConflictReason: Hashable, Sendable {
    /// An entry without our mark is there; `isEqual` if it has the content that ours would have.
    case unmarked(isEqual: Bool)
    /// An entry without our mark is there, and a DHCP server wrote it.
    case leased
    /// Somebody changed an entry of ours; `isWanted` is false if it should not be there any more.
    case edited(isWanted: Bool)
    /// The entry has the mark of another cluster.
    case another(String)
    /// An entry that is not ours to remove cannot exist beside it, such as a CNAME.
    case excluded(by: String)
    /// The provider cannot store the entry; the text names the reason and the remedy.
    case impossible(String)
}

extension ConflictReason: CustomStringConvertible {
    /// What is in the way and what to do.
    package var description: String {
        switch self {
        case .unmarked(isEqual: true):
            "a record made by hand has the same data; take it over with pipamctl adopt, or leave it"
        case .unmarked(isEqual: false):
            "a record made by hand is in the way; delete it there, or rename the guest"
        case .leased:
            "a DHCP server wrote the record (it has a DHCID); let either that server or pipam "
                + "publish this guest"
        case .edited(isWanted: true):
            "somebody changed pipam's record; delete it there, and pipam writes it again"
        case .edited(isWanted: false):
            "somebody changed pipam's record, which is no longer needed; delete it there"
        case .another(let owner):
            "it belongs to another cluster, \(owner); let one of the two publish the name"
        case .excluded(let key):
            "\(key), which is not pipam's, cannot exist beside it; delete that, or rename the guest"
        case .impossible(let reason): reason
        }
    }
}
