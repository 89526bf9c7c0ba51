import ForeignInventory
import Inventory
import Planning

// MARK: - What people made already

extension NetBoxComparison {
    /// Adds a conflict for unmarked VMs that match the guest, saying what adopting one would
    /// change.
    mutating func report(_ foreignRows: [NetBoxRow], insteadOf guest: IPAMGuest) {
        let current = foreignRows.map { "VM \($0.fields[.name] ?? "") (\($0.id))" }
        guard foreignRows.count == 1, let foreignRow = foreignRows.first else {
            plan.conflicts.append(
                IPAMConflict(
                    object(guest), of: guest.id,
                    reason: "\(foreignRows.count) VMs in NetBox match this guest; rename or delete "
                        + "all but one there", current: current))
            return
        }
        let name = (foreignRow.fields[.name] ?? "").lowercased()
        let isNamed =
            name == wanted.name(of: guest).lowercased()
            || name.hasPrefix("\(guest.name.lowercased()).")
        plan.conflicts.append(
            IPAMConflict(
                object(guest), of: guest.id,
                reason: "somebody made \(isNamed ? "this VM" : "a VM with its MAC address"); "
                    + "pipamctl adopt \(plan.place) takes it over"
                    + consequences(of: guest, in: foreignRow),
                isAdoptable: true, current: current))
    }

    /// Describes which fields adopting the VM would change and which would stay, for a message.
    private func consequences(of guest: IPAMGuest, in row: NetBoxRow) -> String {
        let merge = FieldMerge(
            current: row.fields, wanted: fields(of: guest, in: row), written: row.written,
            isTakenOver: true)
        let changes = NetBoxField.allCases.compactMap { field -> String? in
            guard let value = merge.writes[field].map(Self.line) else { return nil }
            let now = Self.line(row.fields[field] ?? "")
            return "\(field.rawValue) \(value)" + (now.isEmpty ? "" : " (now \(now))")
        }
        let kept = merge.kept.map(\.rawValue)
        return (changes.isEmpty ? " as it is" : " and sets \(changes.joined(separator: ", "))")
            + (kept.isEmpty ? "" : "; these stay: \(kept.joined(separator: ", "))")
    }

    /// Notes VMs that seem to be the guest, in another cluster or in none.
    mutating func addOtherClusterNote(of guest: IPAMGuest) {
        let keys = view.context.keys(of: guest.interfaces)
        for row in index.foreignRows(elsewhere: guest, at: keys) {
            let other = row.fields[.cluster] ?? ""
            guard other != cluster.map({ "\($0.row.id)" }) else { continue }
            guestsElsewhere[other, default: []].insert(row.fields[.name] ?? "")
        }
    }

    /// Notes for people who read the plan, the most important first.
    var notes: [String] {
        var notes = clusterNotes
        let count = plan.conflicts.count(where: \.isAdoptable)
        if count > 0 {
            notes.append(
                "people made \(count) of these objects already: pipamctl adopt \(plan.place) "
                    + "--dry-run lists what pipam can take over")
        }
        let places = [("", "")] + view.context.clusters.map { ("\($0.row.id)", $0.name) }
        for (number, name) in places {
            guard let vms = guestsElsewhere[number] else { continue }
            notes.append(
                "NetBox seems to have some of these guests "
                    + (number.isEmpty ? "in no cluster" : "in the cluster \(name)")
                    + ": \(vms.sorted().sample(3)); before you approve this plan, "
                    + "put them into the cluster \(ownClusterName) there"
                    + (number.isEmpty ? "" : ", or name \(name) as ipam.netbox.cluster")
                    + ", or pipam makes them a second time")
        }
        if !keptFields.isEmpty {
            notes.append("left as people set them: \(keptFields.sample(5))")
        }
        return notes + vlanNotes
    }

    private var vlanNotes: [String] {
        unmatchedVLANs.sorted { $0.key < $1.key }.map { number, unmatched in
            "no VLAN for \(unmatched.interfaces.sample(3)): NetBox has "
                + (unmatched.candidates == 0
                    ? "no VLAN \(number) for this cluster or without a scope; create one there"
                    : "VLAN \(number) \(unmatched.candidates) times, and none is nearer to this "
                        + "cluster; put one into a VLAN group whose scope is the cluster")
        }
    }
}
