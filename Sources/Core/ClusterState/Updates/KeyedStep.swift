import Inventory
package import Records
package import Zones

/// A change that the operator makes to one record set of an update key.
package struct KeyedStep: Hashable, Sendable {
    let keyName: String
    package let key: RecordSetKey
    package private(set) var former: KeyedSet?
    package private(set) var new: KeyedSet?

    /// Changes a set, or removes it if `new` is `nil`.
    init(_ set: KeyedSet, to new: KeyedSet? = nil) {
        keyName = set.keyName
        key = set.records.key
        former = set
        self.new = new
    }

    var reversed: KeyedStep {
        var step = self
        step.former = new
        step.new = former
        return step
    }
}

extension [EditStep] {
    /// The steps that change records of keys.
    package var keyed: [KeyedStep] {
        compactMap { if case .keyed(let step) = $0 { step } else { nil } }
    }
}

/// The steps of an undo, without those at names that the key's client has written since, or may not
/// write any more. Clients write all the time, so one such name does not refuse the others.
struct KeyedUndo {
    private(set) var steps: [EditStep] = []
    /// The names that stay as they are.
    private(set) var kept: Set<DomainName> = []
    /// The first step that is not possible.
    private(set) var obstacle: KeyedStep?

    init() {}

    init(_ all: [EditStep], in state: ReplicatedState) {
        var keys = state.updateKeys
        for case .rights(_, let key) in all { keys[key.name] = key }
        let keyed = all.keyed
        let impossible = keyed.filter { !Self.isPossible($0, for: keys[$0.keyName], state.zones) }
        kept = Set(impossible.map(\.key.owner))
        obstacle = impossible.first
        // A PTR record shares the fate of its name.
        kept.formUnion(
            keyed.filter { ($0.new ?? $0.former)?.records.pointee.map(kept.contains) ?? false }
                .map(\.key.owner))
        steps = all.filter { [kept] step in
            if case .keyed(let step) = step { !kept.contains(step.key.owner) } else { true }
        }
    }

    private static func isPossible(_ step: KeyedStep, for key: UpdateKey?, _ zones: ZoneSet) -> Bool
    {
        let name = step.key.owner
        let type = step.key.type
        let present = zones.provisioned.keyed.sets(at: name, of: step.keyName).first {
            $0.records.key.type.clashes(with: type)
        }
        if present == nil, step.new == nil { return true }
        return present?.records == step.former?.records
            && present?.isImported == step.former?.isImported
            && key?.mayWrite(type, at: name, in: zones.apex(of: name) ?? .root, by: zones.rules)
                == true
    }
}
