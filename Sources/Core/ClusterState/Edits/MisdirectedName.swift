package import Inventory
import Records
import Zones

/// A name that an undo would lead back to an address which somebody else has got in the meantime.
/// The proposer looks for one; `apply` does not.
package struct MisdirectedName: Sendable {
    package let name: DomainName
    package let address: ScopedAddress
    /// Who has the address now.
    package let use: AddressUse

    /// The first name that undoing a revision would mislead; `nil` if there is none, or if the undo
    /// is refused for another reason.
    package static func first(undoing revision: Revision, in state: ReplicatedState) -> Self? {
        guard !revision.isUndone, let plan = try? UndoPlan(revision, in: state) else { return nil }
        let check = UndoCheck(revision, in: state)
        let since = ChangeTime(state: state, order: revision.order, seconds: revision.seconds) {
            check.isNew($0, for: .guest(vmid: $1.vmid))
        }
        switch plan {
        case .steps(let undo), .imported(let undo, _):
            for case .record(_, let present, let new?) in undo.steps {
                if let name = since.misdirectedName(by: new.set, replacing: present?.set) {
                    return name
                }
            }
            return nil
        case .zone(let plan): return since.misdirectedName(by: plan)
        case .network, .withdrawal: return nil
        }
    }

    /// The first name that undoing or redoing a zone's last change would mislead.
    package static func first(in plan: ZoneUndoPlan, _ state: ReplicatedState) -> Self? {
        let order = plan.version + state.orderOffset
        return ChangeTime(state: state, order: order, seconds: plan.seconds) { acquiredOrder, _ in
            acquiredOrder > order
        }
        .misdirectedName(by: plan)
    }
}

/// When a change was made, to tell the holders of addresses that came later from earlier ones.
struct ChangeTime {
    let state: ReplicatedState
    let order: UInt64
    let seconds: UInt64
    let isAcquiredLater: ReplicatedState.IsAcquiredLater

    fileprivate func misdirectedName(by plan: ZoneUndoPlan) -> MisdirectedName? {
        for (key, set) in plan.changes.sorted(by: { $0.key < $1.key }) {
            let present = state.zones.statics[state.zones.place(of: key, in: plan.apex)]
            if let set, let name = misdirectedName(by: set, replacing: present) { return name }
        }
        return nil
    }

    fileprivate func misdirectedName(by set: RecordSet, replacing present: RecordSet?)
        -> MisdirectedName?
    {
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
                let use = state.addressTable.newHolder(at: scoped, besides: name, since: self)
            else { continue }
            return MisdirectedName(name: name, address: scoped, use: use)
        }
        return nil
    }
}
