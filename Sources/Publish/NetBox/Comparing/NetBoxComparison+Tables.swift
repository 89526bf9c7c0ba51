import ForeignInventory
import Inventory
import Planning

// MARK: - Addresses in other routing tables

extension NetBoxComparison {
    /// The guest's row for an address, if somebody has or may have moved it out of the table that
    /// it belongs in. One that is where pipam put it only follows a change of the routing domains.
    func movedAddress(_ key: NetBoxAddressKey, of guest: IPAMGuest) -> NetBoxRow? {
        rows(with: key.address, of: guest).first { row in
            holders[NetBoxAddressKey(vrf: row.vrf, address: key.address)] != guest.id
                && isMoved(row) != false
        }
    }

    /// Keeps an address in the table that somebody moved it to, and adds a conflict.
    mutating func report(moved row: NetBoxRow, _ address: IPAMGuest.Address, _ guest: IPAMGuest) {
        keptAddresses.insert(row.id)
        if row.needsMark, request.purpose == .bringIntoStep {
            // With the mark of the VM's former guest, the next plan would take it off the VM.
            var operation = NetBoxOperation(
                .address, .address, .change(.known(row.id)), lastUpdated: row.lastUpdated)
            operation.mark(mark(of: guest.id), row.written)
            plan.add(
                .change, object(address, guest), of: guest.id, fields: Self.reported([]),
                [operation])
        }
        let isCertain = isMoved(row) == true
        if !isCertain {
            ending.insert(NetBoxObject(.address, row.id))
            awaitsInspection = true
        }
        let table = row.vrf.map { "the VRF \(view.context.vrfNames[$0] ?? "\($0)")" }
        conflict(
            address, guest,
            "somebody \(isCertain ? "" : "may have ")moved it to \(table ?? "the global table"); "
                + "name \(table == nil ? "no" : "that") VRF for the guest's bridge or VLAN in "
                + "proxmox.routing_domains, or "
                + (isCertain ? "move it back" : "delete it in NetBox"))
    }

    /// Whether an address is in another table than pipam put it in; `nil` if neither its mark nor
    /// the change log says.
    private func isMoved(_ row: NetBoxRow) -> Bool? {
        let first = row.written[NetBoxField.vrf.rawValue] ?? view.inspection?.firstTables[row.id]
        return first.map { !NetBoxField.vrf.isUntouched(row.fields[.vrf] ?? "", since: $0) }
    }

    /// The rows with the guest's mark that have an address, in any table.
    private func rows(with address: IPAddress, of guest: IPAMGuest) -> [NetBoxRow] {
        let global = index.addresses[NetBoxAddressKey(vrf: nil, address: address)] ?? []
        let all = global + (index.addressesInVRFs[address] ?? [])
        return all.filter { $0.mark == mark(of: guest.id) }
    }

    /// The name of a VRF that already has a copy of an address meant for the global table, which
    /// somebody made or moved there. A copy counts only if it is on the guest's VM, or the global
    /// table has no prefix for it.
    func inOtherTable(_ key: NetBoxAddressKey, of guest: IPAMGuest) -> String? {
        guard key.vrf == nil, let rows = index.addressesInVRFs[key.address] else { return nil }
        let hasPrefix = view.context.prefixLength(around: key.address, vrf: nil) != nil
        let row = rows.first { row in
            let vm = row.parent.flatMap { index.interfaces[$0]?.parent }
                .flatMap { index.vmsByNumber[$0] }
            let isGuests =
                vm.map { $0.mark == mark(of: guest.id) || takenVMs.contains($0.id) }
                ?? false
            return row.mark == nil
                ? isGuests || !hasPrefix : isOurs(row) && isMoved(row) == true && !hasPrefix
        }
        return row?.vrf.map { view.context.vrfNames[$0] ?? "\($0)" }
    }

    /// Adds a conflict for an address whose routing domain has no VRF, or several. What is ours
    /// stays where it is until the name is clear.
    mutating func reportVRFs(for address: IPAMGuest.Address, _ guest: IPAMGuest) {
        let domain = address.scoped.routingDomain
        let found = view.context.vrfs(of: domain)
        for vrf in found {
            let key = NetBoxAddressKey(vrf: vrf, address: address.scoped.address)
            keptAddresses.formUnion((index.addresses[key] ?? []).filter(isOurs).map(\.id))
        }
        keptAddresses.formUnion(rows(with: address.scoped.address, of: guest).map(\.id))
        conflict(
            address, guest,
            found.isEmpty
                ? "NetBox has no VRF named \(domain); create it, or change proxmox.routing_domains"
                : "NetBox has \(found.count) VRFs named \(domain); rename all but one")
    }
}

extension [String: String] {
    /// Returns this `pipam_written` value with an address's table added. The global table is
    /// recorded too, as "", since a mark without a table leaves doubt.
    func at(_ key: NetBoxAddressKey) -> Self {
        merging([NetBoxField.vrf.rawValue: key.vrf.map { "\($0)" } ?? ""]) { $1 }
    }
}
