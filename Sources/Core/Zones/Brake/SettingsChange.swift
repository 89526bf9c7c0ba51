package import Inventory
import Records

/// Whether the operator approved a settings change, which exempts it from the mass-change limit.
package enum SettingsChange: Sendable {
    /// Nobody has looked at what it does.
    case unreviewed
    /// A person has approved what it does.
    case approved
}

/// What a change of the settings does to one set, apart from what the brake held before.
private struct Effect {
    let key: RecordSetKey
    let published: RecordSet?
    /// The change to this set that the brake was already holding back, if any.
    let held: HeldSet?
    let wanted: RecordSet?

    /// The record data that the old settings called for, whether or not the brake held it back.
    var before: Set<[UInt8]> { Set((held == nil ? published : held?.wanted)?.data ?? []) }
    /// The record data that the new settings call for.
    var after: Set<[UInt8]> { Set(wanted?.data ?? []) }
    var gained: Set<[UInt8]> { after.subtracting(before) }

    /// Whether the new settings remove no record, and no earlier settings change is held here.
    var takesNothing: Bool { held?.isFromSettings != true && before.isSubset(of: after) }

    /// A name that has lost its address gets one, as when its guest's new network is mapped.
    var completesMove: Bool {
        (key.type == .a || key.type == .aaaa) && (published == nil || held != nil)
            && takesNothing && !gained.isEmpty
    }
}

extension ZoneSet {
    /// The names of a zone that would go under the present settings too, but for the brake.
    package func heldNames(in apex: DomainName) -> Set<DomainName> {
        guard let held = brakes[apex]?.held, let zone = zones[apex] else { return [] }
        return Set(held.keys.map(\.owner)).filter { name in
            let sets = zone.sets.sets(at: name).filter { !$0.key.type.isAuthority }
            return !sets.isEmpty && sets.allSatisfy { held[$0.key]?.isRemoval == true }
        }
    }

    /// The sets of rebuilt zones that no brake counts: those whose change was approved, and those
    /// of guests that have moved to a network which is mapped only now.
    func excused(by change: SettingsChange, since before: [DomainName: Zone]) -> Set<RecordSetKey> {
        let effects = effects(since: before)
        let moves = effects.filter(\.completesMove)
        let names = Set(moves.map(\.key.owner))
        let addresses = Set(moves.flatMap(\.gained))
        let excused = effects.filter { effect in
            if change == .approved, effect.before != effect.after { return true }
            let isOfMoved = names.contains(effect.published?.hostName ?? effect.key.owner)
            let isTheirService = !effect.gained.isEmpty && effect.gained.isSubset(of: addresses)
            return effect.takesNothing && (isOfMoved || isTheirService)
        }
        return Set(excused.map(\.key))
    }

    /// The record sets whose data in the rebuilt zones differs from `before`, in no order.
    private func effects(since before: [DomainName: Zone]) -> [Effect] {
        let former = before.values.flatMap { zone in
            zone.sets.sets(differentFrom: zones[zone.apex]?.sets ?? RecordSetTable()).map {
                Effect(
                    key: $0.key, published: $0, held: brakes[zone.apex]?.held[$0.key],
                    wanted: set($0.key))
            }
        }
        let known = Set(former.map(\.key))
        let added = zones.values.filter { $0.apex != catalog }.flatMap { zone in
            zone.sets.sets(differentFrom: before[zone.apex]?.sets ?? RecordSetTable())
        }.filter { !$0.key.type.isAuthority && !known.contains($0.key) }
        return former.filter { $0.published?.data != $0.wanted?.data }
            + added.map { Effect(key: $0.key, published: nil, held: nil, wanted: $0) }
    }
}
