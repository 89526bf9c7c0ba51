import ForeignInventory
import HTTPClient
import Inventory
import Planning

// MARK: - Removals

extension NetBoxComparison {
    /// Our machines whose guests are gone, as far as the question includes them.
    func leavingMachines() -> [NetBoxRow] {
        guard question.purpose == .bringIntoStep else { return [] }
        let wanted = Set(question.guests.keys.map { mark(of: $0) })
        let asked = question.only.map { Set($0.map { mark(of: $0) }) }
        return index.machines.filter { mark, _ in
            !wanted.contains(mark) && asked?.contains(mark) ?? true
        }.map(\.value.row).sorted { $0.id < $1.id }
    }

    /// Notes machines that have to be deleted first, since new ones get their names.
    mutating func findRoom(among leaving: [NetBoxRow]) {
        let names = Set(
            question.guests.values.filter { index.machines[mark(of: $0.id)] == nil }
                .map { wanted.name(of: $0).lowercased() })
        for row in leaving where names.contains((row.fields[.name] ?? "").lowercased()) {
            if obstacle(toRemoving: row) == nil { makingRoom.insert(row.id) }
        }
    }

    mutating func removeMachines(_ rows: [NetBoxRow]) {
        for row in rows.sorted(by: { $0.id < $1.id }) {
            let number = row.mark?.number ?? "?"
            let object = IPAMObjectName(
                kind: NetBoxModel.machine.word, name: "\(row.fields[.name] ?? "") (\(number))")
            let guest = guest(of: row)
            let ended = end(of: row)
            if let obstacle = obstacle(toRemoving: row) {
                plan.conflicts.append(IPAMConflict(object, of: guest, reason: obstacle))
                if let ended {
                    let status = IPAMStep.Field(
                        "status", from: row.fields[.status] ?? "", to: "offline")
                    plan.steps.append(
                        Plan.Step(
                            IPAMStep(.change, object, of: guest, fields: [status]), [ended]))
                }
                continue
            }
            var operation = NetBoxOperation(
                makingRoom.contains(row.id) ? .makeRoom : .removeMachine, .machine,
                .remove(row.id), lastUpdated: row.lastUpdated)
            operation.otherwise = ended?.body
            plan.steps.append(
                Plan.Step(
                    IPAMStep(.remove, object, of: guest, isCounted: true), [operation]))
        }
        for copy in index.copies {
            plan.conflicts.append(
                IPAMConflict(
                    IPAMObjectName(
                        kind: NetBoxModel.machine.word, name: copy.fields[.name] ?? ""), of: nil,
                    reason: "it bears the mark of another VM; empty its \(GuestMark.field)",
                    current: ["VM \(copy.id)"]))
        }
    }

    /// Sets a machine that has to stay without its guest to offline; `nil` if it is.
    private func end(of row: NetBoxRow) -> NetBoxOperation? {
        guard question.purpose == .bringIntoStep, let mark = row.mark else { return nil }
        let merge = FieldMerge(
            current: row.fields, wanted: wanted.chosen([.status: "offline"]), written: row.written)
        guard !merge.writes.isEmpty else { return nil }
        var operation = NetBoxOperation(
            .machineChange, .machine, .change(.known(row.id)), lastUpdated: row.lastUpdated)
        operation.body = merge.writes.body
        operation.mark(mark, merge.written)
        return operation
    }

    /// The guest that an object's mark names.
    private func guest(of row: NetBoxRow) -> GuestID? {
        row.mark.flatMap { question.guest(named: $0, in: settings.cluster) }
    }

    /// NetBox deletes everything below a machine with it, also what others put there.
    func obstacle(toRemoving machine: NetBoxRow) -> String? {
        Self.obstacle(
            toRemoving: machine, interfaces: index.interfacesByMachine[machine.id] ?? [],
            addresses: { index.addressesByInterface[$0] ?? [] }, cluster: settings.cluster)
    }

    /// The same for rows that were read again.
    static func obstacle(
        toRemoving machine: NetBoxRow, interfaces: [NetBoxRow],
        addresses: (Int) -> [NetBoxRow], cluster: ClusterID
    ) -> String? {
        let isForeign = { (row: NetBoxRow) in !(row.mark?.belongs(to: cluster) ?? false) }
        var strangers: [String] = []
        if machine.attachments > 0 { strangers.append("\(machine.attachments) disks") }
        for interface in interfaces {
            let name = interface.fields[.name] ?? ""
            if isForeign(interface) { strangers.append("interface \(name)") }
            if interface.attachments > 0 { strangers.append("further MACs of \(name)") }
            strangers += addresses(interface.id).filter(isForeign).map {
                "address \($0.fields[.address] ?? "")"
            }
        }
        guard !strangers.isEmpty else { return nil }
        let more = strangers.count > 3 ? " and \(strangers.count - 3) more" : ""
        return "its guest is gone, and NetBox would delete what others put below it: "
            + strangers.prefix(3).joined(separator: ", ") + more
            + "; move or delete that there"
    }

    /// Removes interfaces and addresses with our mark that no guest has any more.
    ///
    /// - `machines`: machines that are removed with everything below them.
    mutating func removeLeftovers(except machines: Set<Int>) {
        let isClean = question.purpose == .clean
        let asked = question.only.map { Set($0.map { mark(of: $0) }) }
        var gone: Set<Int> = []
        let leaving = isClean ? Set(index.machines.values.map(\.row.id)) : machines
        let interfaces = view.interfaces.filter {
            isAsked($0, asked) && !keptInterfaces.contains($0.id) && !isBelow($0, leaving)
        }
        for row in view.addresses
        where isAsked(row, asked) && !keptAddresses.contains(row.id) {
            // The address of a claim stays until the claim ends.
            if !isClean, let claim = row.mark?.claim {
                plan.claimed[claim] = IPAMObjectName(
                    kind: NetBoxModel.address.word, name: row.host.map { "\($0)" } ?? "")
                continue
            }
            let interface = row.parent.flatMap { index.interfaces[$0] }
            if let interface, isBelow(interface, leaving) { continue }
            gone.insert(row.id)
            removeAddress(row, interface)
        }
        for row in interfaces { removeInterface(row, without: gone) }
    }

    /// The row is ours, and the question includes its guest.
    private func isAsked(_ row: NetBoxRow, _ asked: Set<GuestMark>?) -> Bool {
        isOurs(row) && row.mark.map { asked?.contains($0) ?? true } ?? false
    }

    /// The interface is deleted with its machine.
    private func isBelow(_ interface: NetBoxRow, _ machines: Set<Int>) -> Bool {
        interface.parent.map(machines.contains) ?? false
    }

    private mutating func removeAddress(_ row: NetBoxRow, _ interface: NetBoxRow?) {
        let object = IPAMObjectName(
            kind: NetBoxModel.address.word,
            name: "\(label(of: row)) \(row.host.map { "\($0)" } ?? "")")
        let isElsewhere = row.fields[.interface] != "" && interface.map(isOurs) != true
        guard !isElsewhere else {
            plan.conflicts.append(
                IPAMConflict(
                    object, of: guest(of: row),
                    reason: "its guest does not have it any more, and somebody assigned it to "
                        + "something else; empty its \(GuestMark.field)"))
            return
        }
        let operation = NetBoxOperation(
            .removeAddress, .address, .remove(row.id), lastUpdated: row.lastUpdated)
        plan.steps.append(
            Plan.Step(
                IPAMStep(.remove, object, of: guest(of: row), isCounted: !isSeen(row)), [operation]
            ))
    }

    private mutating func removeInterface(_ row: NetBoxRow, without gone: Set<Int>) {
        let object = IPAMObjectName(
            kind: NetBoxModel.interface.word,
            name: "\(label(of: row)) \(row.fields[.name] ?? "")")
        let left = (index.addressesByInterface[row.id] ?? []).filter {
            !gone.contains($0.id) && !keptAddresses.contains($0.id)
        }
        guard left.isEmpty, row.attachments == 0 else {
            plan.conflicts.append(
                IPAMConflict(
                    object, of: guest(of: row),
                    reason: "its guest does not have it any more, and others put something on it; "
                        + "move or delete that there",
                    current: left.compactMap { $0.fields[.address] }))
            return
        }
        let operation = NetBoxOperation(
            .removeInterface, .interface, .remove(row.id), lastUpdated: row.lastUpdated)
        plan.steps.append(
            Plan.Step(
                IPAMStep(.remove, object, of: guest(of: row), isCounted: !isSeen(row)), [operation]
            ))
    }

    /// The guest runs, and was seen without the object.
    private func isSeen(_ row: NetBoxRow) -> Bool {
        guest(of: row).flatMap { question.guests[$0] }?.runState == .running
    }

    private func label(of row: NetBoxRow) -> String {
        if let guest = guest(of: row).flatMap({ question.guests[$0] }) { return guest.label }
        let machine = row.mark.flatMap { index.machines[$0]?.row.fields[.name] }
        return "\(machine ?? "guest") (\(row.mark?.number ?? "?"))"
    }
}
