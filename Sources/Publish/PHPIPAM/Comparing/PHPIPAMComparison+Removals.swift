import ForeignInventory
import HTTPClient
import Inventory
import Planning

// MARK: - Removals and releases

extension PHPIPAMComparison {
    /// Plans to delete or release (unmark) our addresses that no guest needs any more; see
    /// `ObjectEnd`. Those of a deleted guest share one step, since the brake on mass removals
    /// counts guests.
    mutating func endLeftovers() {
        let asked = request.only.map { Set($0.map { mark(of: $0) }) }
        var gone: [GuestMark: [PHPIPAMRow]] = [:]
        for row in rows.values.joined().sorted(by: { $0.id < $1.id }) where !kept.contains(row.id) {
            guard let mark = row.guestMark(settings), asked?.contains(mark) ?? true else {
                continue
            }
            // The address of a claim stays until the claim ends.
            if !request.purpose.isCleaning, let claim = mark.claim {
                plan.claimed[claim] = IPAMObjectName(kind: "address", name: "\(row.address)")
                continue
            }
            guard row.isOurs(settings, request.claims) else {
                reportCopy(row)
                continue
            }
            guard let end = request.end(of: guest(of: mark)) else { continue }
            let guest = end == .gone ? guest(of: mark).flatMap { request.guests[$0] } : nil
            if let guest, mayBe(row, of: guest) || guest.missingAddresses.contains(row.address) {
                continue
            }
            let reason = end.reasonToRelease(
                adoption: row.mark?.isCreated ?? false ? nil : "it may have been adopted",
                addition: row.addition(request.claims, names(of: self.guest(of: mark), in: row)))
            if let reason {
                release(row, of: mark, end, since: reason)
            } else if let guest {
                remove(row, of: guest)
            } else if end != .disowned {
                gone[mark, default: []].append(row)
            }
        }
        for (mark, rows) in gone.sorted(by: { $0.key.text < $1.key.text }) {
            remove(rows, ofGone: mark)
        }
    }

    /// Removes the mark. An address that its guest no longer has gets the tag Offline, and loses
    /// the MAC address that we wrote, which would keep every other guest from having it.
    private mutating func release(
        _ row: PHPIPAMRow, of mark: GuestMark, _ end: ObjectEnd, since reason: String
    ) {
        let left: FieldValues = end == .gone ? [.tag: Self.offline, .mac: ""] : [:]
        let merge = FieldMerge(
            current: row.fields, wanted: left.filter { settings.fields.contains($0.key) },
            written: row.mark?.written ?? [:])
        var operation = PHPIPAMOperation(action: .change(row), body: merge.writes.body)
        operation.body.merge(row.unmarking(networks)) { $1 }
        let shown = guest(of: mark).flatMap { request.guests[$0] }
        let label = shown?.label ?? "\(row.fields[.hostname] ?? "") (\(mark.number))"
        plan.add(
            .release, IPAMObjectName(kind: "address", name: "\(label) \(row.address)"),
            of: guest(of: mark),
            fields: [.releasing(since: reason)] + self.shown(merge.writes, from: row.fields),
            isCounted: end == .gone && shown?.isKnownToLack(row.address) != true, [operation])
    }

    /// A note for the plan that lists the unmarked addresses left by former claims and guests,
    /// since they cannot be claimed again.
    var noteOnReleased: String? {
        guard request.only == nil else { return nil }
        let used = Set(request.guests.values.flatMap(\.ipAddresses))
        let left = rows.values.joined().filter { $0.isLeftOver && !used.contains($0.address) }
        guard !left.isEmpty else { return nil }
        let names = left.sorted { $0.address < $1.address }.map { row in
            let fields = row.othersFields.joined(separator: ", ")
            return "\(row.address)" + (fields.isEmpty ? "" : " (somebody set \(fields))")
        }
        return "former claims and guests have left addresses that stay in use until you delete "
            + "them in phpIPAM: \(names.sample(20))"
    }

    /// The names that phpIPAM may have looked up for a guest's row. Where pipam has written the
    /// host name itself, only a person puts a former one there.
    func names(of guest: GuestID?, in row: PHPIPAMRow) -> PointerNames? {
        guard var names = guest.flatMap({ request.names[$0] }) else { return nil }
        let written = row.mark?.written ?? [:]
        let owner = row.fields[.owner] ?? ""
        if settings.fields.contains(.hostname), row.mark?.guest.isClaim == false,
            written[PHPIPAMField.hostname.rawValue] != nil
        {
            names.former = []
        } else if written[PHPIPAMField.owner.rawValue] == PHPIPAMField.digest(owner) {
            // The state forgets a guest's name when it is renamed, but `owner` still has it.
            let label = owner.prefix { $0 != " " }.lowercased()
            names.former.formUnion(names.former.map { label + $0.drop { $0 != "." } })
        }
        return names
    }

    private func guest(of mark: GuestMark) -> GuestID? {
        request.guest(named: mark, in: settings.cluster)
    }

    /// Adds a conflict for a row with another address's mark: somebody copied or renumbered it.
    private mutating func reportCopy(_ row: PHPIPAMRow) {
        plan.conflicts.append(
            IPAMConflict(
                IPAMObjectName(kind: "address", name: row.address.description), of: nil,
                reason: "it bears the mark of another address; empty its "
                    + (networks.markField ?? PHPIPAMField.owner.rawValue), current: [row.label]))
    }

    private mutating func remove(_ row: PHPIPAMRow, of guest: IPAMGuest) {
        let object = IPAMObjectName(kind: "address", name: "\(guest.label) \(row.address)")
        plan.add(
            .remove, object, of: guest.id, isCounted: !guest.isKnownToLack(row.address),
            [PHPIPAMOperation(action: .remove(row))])
    }

    private mutating func remove(_ rows: [PHPIPAMRow], ofGone mark: GuestMark) {
        let name = rows.lazy.compactMap { $0.fields[.hostname] }.first { !$0.isEmpty } ?? "guest"
        plan.add(
            .remove, IPAMObjectName(kind: "guest", name: "\(name) (\(mark.number))"),
            of: guest(of: mark),
            fields: rows.map { .init("address", from: $0.address.description) }, isCounted: true,
            rows.map { PHPIPAMOperation(action: .remove($0)) })
    }

    /// The guest still has the address, in the same VRF as far as that is known.
    func mayBe(_ row: PHPIPAMRow, of guest: IPAMGuest) -> Bool {
        guest.interfaces.flatMap(\.addresses).map(\.scoped).contains {
            $0.address == row.address && mayLie(row, in: $0.routingDomain)
        }
    }
}
