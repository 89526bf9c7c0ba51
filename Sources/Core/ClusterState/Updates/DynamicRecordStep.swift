import Inventory
package import Records
package import Zones

/// A change that the operator makes to one record set of an update key.
package struct DynamicRecordStep: Hashable, Sendable {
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

    var reversed: DynamicRecordStep {
        var step = self
        step.former = new
        step.new = former
        return step
    }
}

extension [EditStep] {
    /// The steps that change records of keys.
    package var keyed: [DynamicRecordStep] {
        compactMap { if case .keyed(let step) = $0 { step } else { nil } }
    }
}

/// The steps of an undo, without those at names that the key's client has written since, or may not
/// write any more. Clients write all the time, so one such name does not refuse the others.
struct DynamicRecordUndo {
    private(set) var steps: [EditStep] = []
    /// The names that stay as they are.
    private(set) var keptNames: Set<DomainName> = []
    /// The first step that is not possible.
    private(set) var firstBlockedStep: DynamicRecordStep?

    init() {}

    init(_ all: [EditStep], in state: ReplicatedState) {
        var keys = state.updateKeys
        for case .rights(_, let key) in all { keys[key.name] = key }
        let keyed = all.keyed
        let impossible = keyed.filter { !Self.isPossible($0, for: keys[$0.keyName], state.zones) }
        keptNames = Set(impossible.map(\.key.owner))
        firstBlockedStep = impossible.first
        // A PTR record shares the fate of its name.
        keptNames.formUnion(
            keyed.filter { ($0.new ?? $0.former)?.records.pointee.map(keptNames.contains) ?? false }
                .map(\.key.owner))
        steps = all.filter { [keptNames] step in
            if case .keyed(let step) = step { !keptNames.contains(step.key.owner) } else { true }
        }
    }

    private static func isPossible(_ step: DynamicRecordStep, for key: UpdateKey?, _ zones: ZoneSet)
        -> Bool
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
