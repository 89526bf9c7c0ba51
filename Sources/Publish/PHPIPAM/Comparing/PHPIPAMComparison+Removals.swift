import ForeignInventory
import Inventory
import Planning

// MARK: - Removals

extension PHPIPAMComparison {
    /// Removes addresses of ours that no guest has any more: those of a guest that is gone in one
    /// step, since the brake counts guests, and others one by one.
    mutating func removeLeftovers() {
        let asked = question.only.map { Set($0.map { mark(of: $0) }) }
        let left = rows.values.joined().filter { row in
            row.mark.map { mark in
                mark.guest.belongs(to: settings.cluster) && asked?.contains(mark.guest) ?? true
            } ?? false && !kept.contains(row.id)
        }.sorted { $0.id < $1.id }
        var gone: [GuestMark: [PHPIPAMRow]] = [:]
        for row in left {
            // The address of a claim stays until the claim ends.
            if question.purpose != .clean, let claim = row.mark?.guest.claim {
                plan.claimed[claim] = IPAMObjectName(kind: "address", name: "\(row.address)")
                continue
            }
            guard let mark = row.mark?.guest, row.isOurs(settings.cluster) else {
                reportCopy(row)
                continue
            }
            let guest = self.guest(of: mark).flatMap { question.guests[$0] }
            if let guest, question.purpose != .clean {
                if !mayBe(row, of: guest) { remove(row, of: guest) }
            } else {
                gone[mark, default: []].append(row)
            }
        }
        for (mark, rows) in gone.sorted(by: { $0.key.text < $1.key.text }) {
            remove(rows, ofGone: mark)
        }
    }

    private func guest(of mark: GuestMark) -> GuestID? {
        question.guest(named: mark, in: settings.cluster)
    }

    /// Somebody copied an object of ours with its mark, or gave it another address.
    private mutating func reportCopy(_ row: PHPIPAMRow) {
        plan.conflicts.append(
            IPAMConflict(
                IPAMObjectName(kind: "address", name: row.address.description), of: nil,
                reason: "it bears the mark of another address; empty its "
                    + (networks.markField ?? PHPIPAMField.owner.rawValue), current: [row.label]))
    }

    private mutating func remove(_ row: PHPIPAMRow, of guest: IPAMGuest) {
        let object = IPAMObjectName(kind: "address", name: "\(guest.label) \(row.address)")
        plan.steps.append(
            Plan.Step(
                // The brake does not count an address that a running guest was seen without.
                IPAMStep(
                    .remove, object, of: guest.id, isCounted: guest.runState != .running),
                [PHPIPAMOperation(action: .remove(row))]))
    }

    private mutating func remove(_ rows: [PHPIPAMRow], ofGone mark: GuestMark) {
        let name = rows.lazy.compactMap { $0.fields[.hostname] }.first { !$0.isEmpty } ?? "guest"
        plan.steps.append(
            Plan.Step(
                IPAMStep(
                    .remove, IPAMObjectName(kind: "guest", name: "\(name) (\(mark.number))"),
                    of: guest(of: mark),
                    fields: rows.map { .init("address", from: $0.address.description) },
                    isCounted: true), rows.map { PHPIPAMOperation(action: .remove($0)) }))
    }

    /// The guest still has the address, in the same VRF as far as that is known.
    private func mayBe(_ row: PHPIPAMRow, of guest: IPAMGuest) -> Bool {
        let subnet = networks.subnets[row.subnet]
        return guest.interfaces.flatMap(\.addresses).map(\.scoped).contains { address in
            let vrf = networks.vrf(of: address.routingDomain)
            return address.address == row.address
                && (subnet == nil || vrf == nil || subnet?.vrf == vrf)
        }
    }
}
