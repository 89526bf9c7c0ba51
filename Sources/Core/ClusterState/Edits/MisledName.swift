package import Inventory
import Records
import Zones

/// A name that an undo would lead back to an address which somebody else has got in the meantime.
/// The proposer looks for one; `apply` does not.
package struct MisledName: Sendable {
    package let name: DomainName
    package let address: ScopedAddress
    /// Who has the address now.
    package let use: AddressUse

    /// The first name that undoing a revision would mislead; `nil` if there is none, or if the undo
    /// is refused for another reason.
    package static func first(undoing revision: Revision, in state: ReplicatedState) -> Self? {
        guard !revision.isUndone, let plan = try? UndoPlan(revision, in: state) else { return nil }
        let check = UndoCheck(revision, in: state)
        let since = ChangeMoment(state: state, order: revision.order, seconds: revision.seconds) {
            check.isNew($0, for: .guest(vmid: $1.vmid))
        }
        switch plan {
        case .steps(let undo), .imported(let undo, _):
            for case .record(_, let present, let new?) in undo.steps {
                if let name = since.misledName(by: new.set, replacing: present?.set) { return name }
            }
            return nil
        case .zone(let plan): return since.misledName(by: plan)
        case .network, .withdrawal: return nil
        }
    }

    /// The first name that undoing or redoing a zone's last change would mislead.
    package static func first(in plan: ZoneReversalPlan, _ state: ReplicatedState) -> Self? {
        let order = plan.version + state.orderOffset
        return ChangeMoment(state: state, order: order, seconds: plan.seconds) { got, _ in
            got > order
        }
        .misledName(by: plan)
    }
}

/// When a change was made, to tell the holders of addresses that came later from earlier ones.
struct ChangeMoment {
    let state: ReplicatedState
    let order: UInt64
    let seconds: UInt64
    let isNewcomer: ReplicatedState.IsNewcomer

    fileprivate func misledName(by plan: ZoneReversalPlan) -> MisledName? {
        for (key, set) in plan.changes.sorted(by: { $0.key < $1.key }) {
            let present = state.zones.statics[state.zones.place(of: key, in: plan.apex)]
            if let set, let name = misledName(by: set, replacing: present) { return name }
        }
        return nil
    }

    fileprivate func misledName(by set: RecordSet, replacing present: RecordSet?) -> MisledName? {
        for data in set.data where present?.data.contains(data) != true {
            let address: IPAddress?
            var name = set.key.owner
            if [.a, .aaaa].contains(set.key.type) {
                address = IPAddress(octets: data)
            } else if set.key.type == .ptr, present == nil, let target = DomainName(wire: data) {
                address = IPAddress(reverseName: name, by: state.rules)
                name = target
            } else {
                return nil
            }
            guard let scoped = address.map({ ScopedAddress($0) }),
                let use = state.addressTable.newcomer(at: scoped, besides: name, since: self)
            else { continue }
            return MisledName(name: name, address: scoped, use: use)
        }
        return nil
    }
}
