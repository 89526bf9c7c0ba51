import ForeignInventory
import Inventory
import JSON
import Planning

// MARK: - Removals and releases

extension NetBoxComparison {
    /// Plans to delete or release (unmark) our objects that no guest needs any more; see
    /// `ObjectEnd`.
    mutating func endLeftovers() {
        let asked = request.only.map { Set($0.map { mark(of: $0) }) }
        let isAsked = { [self] (row: NetBoxRow) in
            isOurs(row) && row.mark.map { asked?.contains($0) ?? true } ?? false
        }
        var deleted: Set<Int> = []
        var released: Set<Int> = []
        setReplacedVMsAside()
        let vms = index.vms.values.filter { row in
            isAsked(row) && view.replacedVMs[row.id] == nil
                && (request.purpose != .bringIntoStep || shownGuest(of: row) == nil)
        }
        for row in vms.sorted(by: { $0.id < $1.id }) {
            switch endVM(row) {
            case .remove?: deleted.insert(row.id)
            case .release?: released.insert(row.id)
            default: break
            }
        }
        let vm = { [index] (interface: Int?) in
            interface.flatMap { index.interfaces[$0]?.parent } ?? 0
        }
        var leaving: Set<Int> = []
        for row in view.addresses
        where isAsked(row) && !keptAddresses.contains(row.id)
            && !deleted.contains(vm(row.parent))
        {
            if endAddress(row, withVM: released.contains(vm(row.parent))) {
                leaving.insert(row.id)
            }
        }
        for row in view.interfaces
        where isAsked(row) && !keptInterfaces.contains(row.id) && !deleted.contains(vm(row.id))
            && view.replacedVMs[vm(row.id)] == nil
        {
            endInterface(row, withVM: released.contains(vm(row.id)), without: leaving)
        }
        reportCopies()
    }

    /// Frees the names of the VMs that others replace. A later plan ends them, when their addresses
    /// have moved.
    private mutating func setReplacedVMsAside() {
        for (id, guest) in view.replacedVMs.sorted(by: { $0.key < $1.key }) {
            guard let row = index.vmsByNumber[id], let mark = row.mark else { continue }
            let former = row.fields[.name] ?? ""
            let name = "replaced (\(guest.vmid.number)) \(id)"
            var written = row.written
            written[NetBoxField.name.rawValue] = NetBoxField.digest(name)
            var operation = NetBoxOperation(.release, .machine, .change(.known(id)))
            operation.body = [NetBoxField.name.rawValue: .string(name)]
            operation.mark(mark, written)
            let below = (index.interfacesByVM[id] ?? []).filter { $0.mark == mark }.map { nic in
                var change = NetBoxOperation(.interface, .interface, .change(.known(nic.id)))
                change.mark(mark, nic.written)
                return change
            }
            plan.add(
                .change,
                IPAMObjectName(kind: NetBoxModel.machine.word, name: "\(former) (\(guest))"),
                of: guest, fields: [.init(NetBoxField.name.rawValue, from: former, to: name)],
                [operation] + below)
        }
    }

    /// Adds a conflict for each VM that duplicates another VM's ownership mark.
    private mutating func reportCopies() {
        for copy in index.copies {
            plan.conflicts.append(
                IPAMConflict(
                    IPAMObjectName(
                        kind: NetBoxModel.machine.word, name: copy.fields[.name] ?? ""), of: nil,
                    reason: "it bears the mark of another VM; empty its \(GuestMark.field)",
                    current: ["VM \(copy.id)"]))
        }
    }

    /// Plans to delete or release (unmark) a leftover VM. Returns the action; `nil` if there is
    /// none.
    private mutating func endVM(_ row: NetBoxRow) -> IPAMStep.Action? {
        guard let end = end(of: row) else { return nil }
        let object = IPAMObjectName(
            kind: NetBoxModel.machine.word,
            name: "\(row.fields[.name] ?? "") (\(row.mark?.number ?? "?"))")
        // NetBox deletes everything below a VM with it.
        let interfaces = index.interfacesByVM[row.id] ?? []
        let addresses = interfaces.flatMap { index.addressesByInterface[$0.id] ?? [] }
        for interface in interfaces { ask(about: interface, .interface, end) }
        for address in addresses { ask(about: address, .address, end) }
        let below =
            interfaces.first(where: isOnOtherVM).map {
                "somebody added interface \($0.fields[.name] ?? "")"
            } ?? view.inspection?.addition(below: interfaces, addresses, of: settings.cluster)
        let offline = FieldMerge(
            current: row.fields, wanted: end == .gone ? wanted.chosen([.status: "offline"]) : [:],
            written: row.written)
        if let reason = reasonToRelease(row, .machine, end, below: below) {
            var operation = release(
                row, .machine, at: .removeVM, end, written: offline.written)
            operation.body.merge(offline.writes.body) { $1 }
            let fields = [.releasing(since: reason)] + shown(offline.writes, from: row.fields)
            add(.release, object, row, fields, isCounted: end == .gone, [operation])
            return .release
        }
        guard end != .disowned else { return nil }
        var operation = removal(row, .machine, at: .removeVM, end)
        if !offline.writes.isEmpty, let mark = row.mark {
            var change = NetBoxOperation(.vmChange, .machine, .change(.known(row.id)))
            change.body = offline.writes.body
            change.mark(mark, offline.written)
            operation.otherwise = change.body
        }
        add(.remove, object, row, [], isCounted: true, [operation])
        return .remove
    }

    /// Plans to delete or release (unmark) a leftover address. Returns whether it leaves its
    /// interface.
    ///
    /// - Parameter withVM: its VM is released.
    private mutating func endAddress(_ row: NetBoxRow, withVM: Bool) -> Bool {
        let name = row.host.map { "\($0)" } ?? ""
        // The address of a claim stays until the claim ends.
        if !request.purpose.isCleaning, let claim = row.mark?.claim {
            plan.claimed[claim] = IPAMObjectName(kind: NetBoxModel.address.word, name: name)
            return false
        }
        guard let end = end(of: row), !isAwaited(row) else { return false }
        let object = IPAMObjectName(
            kind: NetBoxModel.address.word, name: "\(label(of: row)) \(name)")
        let interface = row.parent.flatMap { index.interfaces[$0] }
        let isElsewhere =
            row.fields[.interface] != ""
            && (interface.map(isOurs) != true || row.isEdited(.interface))
        let reason = reasonToRelease(
            row, .address, end, withVM: withVM,
            below: isElsewhere ? "somebody assigned it to something else" : nil)
        let isCounted = end == .gone && !withVM && !isKnownLost(row)
        guard let reason else {
            guard end != .disowned else { return false }
            add(
                .remove, object, row, [], isCounted: isCounted || withVM,
                [removal(row, .address, at: .removeAddress, end)])
            return true
        }
        guard end == .gone, !isElsewhere, let interface else {
            let operation = release(row, .address, at: .removeAddress, end, written: row.written)
            add(.release, object, row, [.releasing(since: reason)], isCounted: false, [operation])
            return false
        }
        add(
            .release, object, row,
            [
                .releasing(since: reason),
                .init("assigned_object", from: interface.fields[.name] ?? ""),
            ],
            isCounted: isCounted || withVM,
            [clearingPrimary(row), unassigning(row, end)].compactMap(\.self))
        return true
    }

    /// Plans to delete or release (unmark) a leftover interface.
    ///
    /// - Parameter leaving: the addresses that leave their interfaces.
    private mutating func endInterface(
        _ row: NetBoxRow, withVM: Bool, without leaving: Set<Int>
    ) {
        let addresses = index.addressesByInterface[row.id] ?? []
        guard let end = end(of: row), !addresses.contains(where: isAwaited)
        else { return }
        let object = IPAMObjectName(
            kind: NetBoxModel.interface.word, name: "\(label(of: row)) \(row.fields[.name] ?? "")")
        let left = addresses.first { !leaving.contains($0.id) && !keptAddresses.contains($0.id) }
        let reason = reasonToRelease(
            row, .interface, end, withVM: withVM,
            below: isOnOtherVM(row)
                ? "somebody moved it to another VM"
                : left.map { "it has the address \($0.fields[.address] ?? "")" })
        let isCounted = !isSeen(row) && (addresses.isEmpty || !addresses.allSatisfy(isKnownLost))
        if let reason {
            let operation = release(
                row, .interface, at: .removeInterface, end, written: row.written)
            // The brake holds it together with its addresses.
            add(
                .release, object, row, [.releasing(since: reason)],
                isCounted: end == .gone && isCounted, [operation])
        } else if end != .disowned {
            add(
                .remove, object, row, [], isCounted: isCounted,
                [removal(row, .interface, at: .removeInterface, end)])
        }
    }
}

// MARK: - Deciding

extension NetBoxComparison {
    /// Why a leftover object ends; `nil` if it has to stay for now. The objects of a VM that has
    /// moved to another cluster end like those of a guest that is left out, once theirs is gone.
    private func end(of row: NetBoxRow) -> ObjectEnd? {
        let end = request.end(of: guest(of: row))
        guard end == .gone, isMovedAway(row) else { return end }
        return shownGuest(of: row) == nil ? .leftOut : nil
    }

    /// Whether the object's VM is in another cluster, and its guest does not run here.
    func isMovedAway(_ row: NetBoxRow) -> Bool {
        guard let mark = row.mark, movedAway.contains(mark) else { return false }
        return shownGuest(of: row).map { $0.runState == .stopped } ?? true
    }

    /// Whether one of our interfaces is on another VM than its guest's.
    private func isOnOtherVM(_ interface: NetBoxRow) -> Bool {
        let vm = interface.parent.flatMap { index.vmsByNumber[$0] }
        return isOurs(interface) && (vm?.mark ?? vm?.releasedMark) != interface.mark
    }

    /// Adds the object to `ending` if it has to be inspected before it is deleted or released.
    private mutating func ask(about row: NetBoxRow, _ model: NetBoxModel, _ end: ObjectEnd) {
        let matters = end == .gone || end == .cleaned || end == .disowned && row.origin == nil
        if matters, isOurs(row), row.origin != .adopted {
            ending.insert(NetBoxObject(model, row.id))
        }
    }

    /// Why a leftover object is only unmarked instead of deleted; `nil` if there is no reason.
    ///
    /// - Parameter below: what else speaks against deleting it.
    private mutating func reasonToRelease(
        _ row: NetBoxRow, _ model: NetBoxModel, _ end: ObjectEnd, withVM: Bool = false,
        below: String?
    ) -> String? {
        ask(about: row, model, end)
        if end == .disowned, withVM { return "its VM was adopted" }
        if end == .leftOut || end == .cleaned, isMovedAway(row) {
            return "somebody moved \(model == .machine ? "it" : "its VM") to another cluster"
        }
        let inspection = view.inspection ?? NetBoxInspection()
        return end.reasonToRelease(
            adoption: inspection.adoption(of: row, model),
            addition: inspection.additions[NetBoxObject(model, row.id)] ?? below)
    }

    /// Whether the guest lost the address so recently that it is kept for now.
    private func isAwaited(_ address: NetBoxRow) -> Bool {
        guard request.purpose == .bringIntoStep, let host = address.host else { return false }
        return shownGuest(of: address)?.missingAddresses.contains(host) ?? false
    }

    /// Whether the address's guest is known not to have it any more.
    private func isKnownLost(_ address: NetBoxRow) -> Bool {
        address.host.flatMap { shownGuest(of: address)?.isKnownToLack($0) } ?? isSeen(address)
    }

    /// Whether the object's guest is running, so that it was actually observed without the object.
    private func isSeen(_ row: NetBoxRow) -> Bool { shownGuest(of: row)?.runState == .running }

    /// The guest that an object's mark names.
    private func guest(of row: NetBoxRow) -> GuestID? {
        row.mark.flatMap { request.guest(named: $0, in: settings.cluster) }
    }

    /// The guest that an object's mark names, if NetBox should show that guest.
    func shownGuest(of row: NetBoxRow) -> IPAMGuest? {
        guest(of: row).flatMap { request.guests[$0] }
    }

    private func label(of row: NetBoxRow) -> String {
        if let guest = shownGuest(of: row) { return guest.label }
        let vm = row.mark.flatMap { index.vms[$0]?.fields[.name] }
        return "\(vm ?? "guest") (\(row.mark?.number ?? "?"))"
    }
}

// MARK: - Steps

extension NetBoxComparison {
    private mutating func add(
        _ action: IPAMStep.Action, _ object: IPAMObjectName, _ row: NetBoxRow,
        _ fields: [IPAMStep.Field], isCounted: Bool, _ operations: [NetBoxOperation]
    ) {
        plan.add(
            action, object, of: guest(of: row), fields: fields, isCounted: isCounted, operations)
    }

    /// An operation that releases an address and takes it off its interface.
    private func unassigning(_ row: NetBoxRow, _ end: ObjectEnd) -> NetBoxOperation {
        var written = row.written
        written[NetBoxField.interface.rawValue] = nil
        var operation = release(row, .address, at: .removeAddress, end, written: written)
        operation.body["assigned_object_type"] = .null
        operation.body["assigned_object_id"] = .null
        return operation
    }

    private func removal(
        _ row: NetBoxRow, _ model: NetBoxModel, at stage: NetBoxOperation.Stage, _ end: ObjectEnd
    ) -> NetBoxOperation {
        var operation = NetBoxOperation(stage, model, .remove(row.id), lastUpdated: row.lastUpdated)
        operation.isInspected = end != .purged
        return operation
    }

    /// An operation that removes our mark from an object. Unless the operator asked for that, the
    /// old mark is saved in `pipam_written`, so that its guest can have the object back.
    private func release(
        _ row: NetBoxRow, _ model: NetBoxModel, at stage: NetBoxOperation.Stage, _ end: ObjectEnd,
        written: [String: String]
    ) -> NetBoxOperation {
        var written = written
        written[NetBoxRow.releasedName] = row.mark?.text
        if row.origin == nil, view.inspection?.created.contains(NetBoxObject(model, row.id)) == true
        {
            written[NetBoxRow.originName] = NetBoxRow.Origin.created.rawValue
        }
        var operation = NetBoxOperation(stage, model, .change(.known(row.id)))
        operation.body["custom_fields"] = .object([
            GuestMark.field: .null,
            GuestMark.writtenField: end == .gone || end == .leftOut
                ? .object(written.mapValues(JSONValue.string)) : .null,
        ])
        return operation
    }
}
