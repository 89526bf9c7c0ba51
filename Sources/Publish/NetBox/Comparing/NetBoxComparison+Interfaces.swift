import ForeignInventory
import Inventory
import JSON
import Planning

// MARK: - Interfaces

extension NetBoxComparison {
    /// Compares the interfaces of one guest.
    ///
    /// - Parameter vm: the row at NetBox; `nil` if this plan creates it.
    mutating func compareInterfaces(of guest: IPAMGuest, in vm: NetBoxRow?) {
        let mark = mark(of: guest.id)
        let rows = vm.flatMap { index.interfacesByVM[$0.id] } ?? []
        for interface in guest.interfaces {
            if let row = rows.first(where: { $0.mark == mark && $0.key == interface.key }) {
                keptInterfaces.insert(row.id)
                if request.purpose == .bringIntoStep { change(interface, of: guest, row) }
                compareAddresses(of: interface, guest, .known(row.id))
            } else if let foreignRow = foreignRow(for: interface, of: guest, among: rows) {
                takeOver(interface, of: guest, foreignRow)
            } else if request.purpose == .bringIntoStep, !guest.isDestroyed,
                !lacksFields(.interface, object(interface, guest), of: guest)
            {
                let place = NetBoxPlace.interface(mark, interface.key)
                create(interface, of: guest, place, in: vm)
                compareAddresses(of: interface, guest, .made(place))
            }
        }
    }

    private func object(_ interface: IPAMGuest.Interface, _ guest: IPAMGuest) -> IPAMObjectName {
        IPAMObjectName(
            kind: NetBoxModel.interface.word, name: "\(guest.label) \(interface.key)")
    }

    /// Somebody else's interface that has the name, or the MAC address, that ours would have, or
    /// one of its addresses.
    private func foreignRow(
        for interface: IPAMGuest.Interface, of guest: IPAMGuest, among rows: [NetBoxRow]
    ) -> NetBoxRow? {
        let foreignRows = rows.filter { $0.mark == nil }
        return foreignRows.first { $0.fields[.name]?.lowercased() == interface.key }
            ?? interface.mac.flatMap { mac in
                foreignRows.first { $0.macObjects[mac.description] != nil }
            } ?? foreignRows.first { $0.macObjects.isEmpty && has($0, addressOf: [interface]) }
            ?? foreignRowByOrder(for: interface, of: guest, among: rows)
    }

    private func has(_ row: NetBoxRow, addressOf interfaces: [IPAMGuest.Interface]) -> Bool {
        let keys = view.context.keys(of: interfaces)
        return (index.addressesByInterface[row.id] ?? []).contains { address in
            address.host.map { keys.contains(.init(vrf: address.vrf, address: $0)) } ?? false
        }
    }

    /// Matches a NIC to somebody else's interface by position, if the VM has as many as the guest.
    /// People, Ansible and Terraform name interfaces as the guest does and often give no MAC
    /// addresses.
    private func foreignRowByOrder(
        for interface: IPAMGuest.Interface, of guest: IPAMGuest, among rows: [NetBoxRow]
    ) -> NetBoxRow? {
        guard rows.count == guest.interfaces.count,
            rows.allSatisfy({ $0.mark == nil && $0.macObjects.isEmpty }),
            let place = guest.interfaces.firstIndex(where: { $0.key == interface.key })
        else { return nil }
        let name = { (row: NetBoxRow) in row.fields[.name] ?? "" }
        let row = rows.sorted { (name($0).count, name($0)) < (name($1).count, name($1)) }[place]
        return has(row, addressOf: guest.interfaces) ? nil : row
    }

    /// Plans to adopt somebody else's interface if adoption was requested; otherwise adds a
    /// conflict.
    private mutating func takeOver(
        _ interface: IPAMGuest.Interface, of guest: IPAMGuest, _ row: NetBoxRow
    ) {
        guard request.purpose == .adopt else {
            plan.conflicts.append(
                IPAMConflict(
                    object(interface, guest), of: guest.id,
                    reason: "somebody made an interface that seems to be this one; pipamctl adopt "
                        + "\(plan.place) takes it over", isAdoptable: true,
                    current: ["interface \(row.fields[.name] ?? "")"]))
            return
        }
        let fields = fields(of: interface, guest, in: row)
        var written = takenOver(row, fields)
        written[NetBoxRow.keyName] = interface.key
        var operation = NetBoxOperation(.address, .interface, .change(.known(row.id)))
        operation.mark(mark(of: guest.id), written)
        plan.add(.adopt, object(interface, guest), of: guest.id, [operation])
        compareAddresses(of: interface, guest, .known(row.id))
    }

    /// The fields that an interface should have. Notes a VLAN for which NetBox has no match.
    private mutating func fields(
        of interface: IPAMGuest.Interface, _ guest: IPAMGuest, in row: NetBoxRow?
    ) -> FieldValues {
        let nearest = interface.vlan.map { view.context.nearestVLANs($0, to: cluster) } ?? []
        var fields = wanted.interface(interface, vlan: nearest.count == 1 ? nearest[0] : nil)
        guard let number = interface.vlan.map({ Int($0.number) }) else { return fields }
        if let row, row.vlanNumber == number, let id = row.fields[.vlan].flatMap({ Int($0) }),
            nearest != [id], view.context.hidesScope(ofVLAN: id, from: cluster)
        {
            fields[.vlan] = nil
        }
        if fields[.vlan] == "" {
            unmatchedVLANs[number, default: (nearest.count, [])].interfaces
                .append(object(interface, guest).name)
        }
        return fields
    }

    private mutating func create(
        _ interface: IPAMGuest.Interface, of guest: IPAMGuest, _ place: NetBoxPlace,
        in vm: NetBoxRow?
    ) {
        let mark = mark(of: guest.id)
        let fields = fields(of: interface, guest, in: nil)
        let merge = FieldMerge(current: [:], wanted: fields, written: [:])
        var operation = NetBoxOperation(.interface, .interface, .create(place))
        operation.body = merge.writes.filter { $0.key != .mac }.body
        operation.body[NetBoxField.name.rawValue] = .string(interface.key)
        if merge.writes[.vlan] != nil { operation.body["mode"] = .string("access") }
        operation.references["virtual_machine"] =
            vm.map { .known($0.id) } ?? .made(.vm(mark))
        var written = merge.written.of(.created)
        written[NetBoxRow.keyName] = interface.key
        operation.mark(mark, written)
        var operations = [operation]
        if let mac = merge.writes[.mac] {
            if view.version.acceptsMACAsText {
                operations[0].body[NetBoxField.mac.rawValue] = .string(mac)
            } else {
                operations += newMAC(mac, for: .made(place), mark, interface.key)
            }
        }
        plan.add(
            .create, object(interface, guest), of: guest.id, fields: shown(merge.writes, from: [:]),
            operations)
    }

    /// Creates an object for a MAC address, and has the interface refer to it.
    private func newMAC(
        _ mac: String, for interface: NetBoxReference, _ mark: GuestMark, _ key: String
    ) -> [NetBoxOperation] {
        let place = NetBoxPlace.macAddress(mark, key)
        var object = NetBoxOperation(.macAddress, .macAddress, .create(place))
        object.body = [
            NetBoxField.mac.rawValue: .string(mac),
            "assigned_object_type": .string(NetBoxModel.interface.rawValue),
        ]
        object.references["assigned_object_id"] = interface
        var primary = NetBoxOperation(.primaryMAC, .interface, .change(interface))
        primary.references["primary_mac_address"] = .made(place)
        return [object, primary]
    }

    private mutating func change(
        _ interface: IPAMGuest.Interface, of guest: IPAMGuest, _ row: NetBoxRow
    ) {
        let mark = mark(of: guest.id)
        let fields = fields(of: interface, guest, in: row)
        let merge = FieldMerge(current: row.fields, wanted: fields, written: row.written)
        recordKeptFields(merge.kept, of: "\(guest.label) \(interface.key)")
        guard !merge.writes.isEmpty || merge.written != row.written || row.needsMark else {
            plan.settled += 1
            return
        }
        var operation = NetBoxOperation(
            .address, .interface, .change(.known(row.id)), lastUpdated: row.lastUpdated)
        operation.body = merge.writes.filter { $0.key != .mac }.body
        // Any other mode was set by somebody, and its VLANs would be lost with it.
        switch (merge.writes[.vlan]?.isEmpty, row.mode) {
        case (false?, ""): operation.body["mode"] = .string("access")
        case (true?, "access"): operation.body["mode"] = .null
        default: break
        }
        operation.mark(mark, merge.written)
        var operations = [operation]
        if let mac = merge.writes[.mac] {
            if let object = row.macObjects[mac] {
                operations[0].body["primary_mac_address"] = .integer(object)
            } else if let object = row.macObject {
                // Another value for the interface would leave the old object behind (4.7).
                var change = NetBoxOperation(.macAddress, .macAddress, .change(.known(object)))
                change.body = [NetBoxField.mac.rawValue: .string(mac)]
                operations.insert(change, at: 0)
            } else {
                operations = newMAC(mac, for: .known(row.id), mark, interface.key) + operations
            }
        }
        plan.add(
            .change, object(interface, guest), of: guest.id,
            fields: Self.reported(shown(merge.writes, from: row.fields)), operations)
    }
}
