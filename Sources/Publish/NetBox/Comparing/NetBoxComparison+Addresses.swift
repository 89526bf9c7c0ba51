import ForeignInventory
import Inventory
import JSON
import Planning

// MARK: - Addresses

extension NetBoxRow {
    /// Roles with which NetBox lets an address exist several times.
    private static let sharedRoles: Set = ["anycast", "vip", "vrrp", "hsrp", "glbp", "carp"]

    /// Whether the address has a role, such as anycast or VRRP, for which NetBox allows duplicates.
    var mayBeDouble: Bool { Self.sharedRoles.contains(role) }

    /// An address as a conflict shows it.
    fileprivate var addressAndName: [String] {
        [fields[.address] ?? "", fields[.dnsName] ?? ""].filter { !$0.isEmpty }
    }
}

extension NetBoxComparison {
    func isOurs(_ row: NetBoxRow) -> Bool {
        row.mark?.belongs(to: settings.cluster) ?? false
    }

    /// Whether an address is ours, and not in use on another guest's VM in another cluster.
    func mayUse(_ row: NetBoxRow, for guest: IPAMGuest) -> Bool {
        isOurs(row) && (row.mark == mark(of: guest.id) || row.parent == nil || !isMovedAway(row))
    }

    func object(_ address: IPAMGuest.Address, _ guest: IPAMGuest) -> IPAMObjectName {
        IPAMObjectName(
            kind: NetBoxModel.address.word, name: "\(guest.label) \(address.scoped)")
    }

    /// Compares the addresses of one interface.
    mutating func compareAddresses(
        of interface: IPAMGuest.Interface, _ guest: IPAMGuest, _ place: NetBoxReference
    ) {
        for address in interface.addresses {
            guard let key = view.context.key(of: address.scoped) else {
                reportVRFs(for: address, guest)
                continue
            }
            guard holders[key] == guest.id else {
                if guest.isDestroyed { continue }
                let holder = address.rival ?? holders[key].map { "guest \($0)" } ?? "another guest"
                conflict(address, guest, "\(holder) has it too; give one of them another")
                continue
            }
            let rows = index.addresses[key] ?? []
            if let row = rows.first(where: { mayUse($0, for: guest) }) {
                keptAddresses.insert(row.id)
                if row.mark?.isClaim == true, row.isRenumbered(request.claims) {
                    conflict(
                        address, guest,
                        "the address at NetBox bears the mark of another one; empty its "
                            + GuestMark.field)
                } else if request.purpose == .bringIntoStep {
                    change(address, key, of: guest, row, place)
                }
            } else if let row = movedAddress(key, of: guest) {
                report(moved: row, address, guest)
            } else if let row = rows.first(where: { !$0.mayBeDouble }) {
                if let reason = obstacle(ofOtherCluster: row, on: interface) {
                    conflict(address, guest, reason, current: row.addressAndName)
                } else {
                    takeOver(address, key, of: guest, row, place)
                }
            } else if let vrf = inOtherTable(key, of: guest) {
                conflict(
                    address, guest,
                    "NetBox has it in the VRF \(vrf); name that VRF for the guest's bridge or VLAN "
                        + "in proxmox.routing_domains, or, if that is another network, create the "
                        + "prefix of this one in the global table")
            } else if request.purpose == .bringIntoStep, !guest.isDestroyed {
                create(address, key, of: guest, place)
            }
        }
    }

    /// Adds a conflict if NetBox requires custom fields of new objects that have no value.
    mutating func lacksFields(
        _ model: NetBoxModel, _ object: IPAMObjectName, of guest: IPAMGuest
    ) -> Bool {
        guard let fields = view.details?.fieldsWithoutDefault[model] else { return false }
        plan.conflicts.append(
            IPAMConflict(
                object, of: guest.id,
                reason:
                    "NetBox requires the custom field \(fields.joined(separator: " and ")) without "
                    + "a default; give one there, or a value with ipam.netbox.defaults"))
        return true
    }

    mutating func conflict(
        _ address: IPAMGuest.Address, _ guest: IPAMGuest, _ reason: String,
        isAdoptable: Bool = false, current: [String] = []
    ) {
        plan.conflicts.append(
            IPAMConflict(
                object(address, guest), of: guest.id, reason: reason, isAdoptable: isAdoptable,
                current: current))
    }

    /// Plans to adopt an unmarked address that is on the guest's interface or on none, if adoption
    /// was requested. Otherwise adds a conflict.
    private mutating func takeOver(
        _ address: IPAMGuest.Address, _ key: NetBoxAddressKey, of guest: IPAMGuest,
        _ row: NetBoxRow, _ place: NetBoxReference
    ) {
        let holder = row.fields[.interface] ?? ""
        let isFree = holder.isEmpty || row.parent.map { place == .known($0) } ?? false
        guard request.purpose == .adopt, isFree, row.mark == nil else {
            if !isFree { othersAddresses.insert(row.id) }
            let isAdoptable = isFree && row.mark == nil
            let whose = view.details?.holders[row.id] ?? "another object"
            return conflict(
                address, guest,
                isAdoptable
                    ? "somebody made this address; "
                        + (isMadeNow(place) ? "after pipamctl plan apply, " : "")
                        + "pipamctl adopt \(plan.place) takes it over"
                    : "the address at NetBox belongs to \(whose); \(remedy(for: row, place))",
                isAdoptable: isAdoptable, current: row.addressAndName)
        }
        let fields = fields(of: address, key, place)
        var operation = NetBoxOperation(.vmChange, .address, .change(.known(row.id)))
        operation.mark(mark(of: guest.id), takenOver(row, fields).at(key))
        plan.add(.adopt, object(address, guest), of: guest.id, [operation])
    }

    /// Why an address with another pipam cluster's mark is in the way; `nil` for any other.
    private func obstacle(
        ofOtherCluster row: NetBoxRow, on interface: IPAMGuest.Interface
    ) -> String? {
        guard let mark = row.mark, !isOurs(row) else { return nil }
        let macs = row.parent.flatMap { index.interfaces[$0]?.macObjects } ?? [:]
        return mark.obstacle(
            at: "NetBox", in: clusterName(of: mark),
            hasSameMAC: interface.mac.map { macs[$0.description] != nil } ?? false)
    }

    /// NetBox's name of the cluster that a mark belongs to; `nil` if it is not there.
    private func clusterName(of mark: GuestMark) -> String? {
        view.context.clusters.first { cluster in
            cluster.row.mark.map {
                mark.text.hasPrefix($0.site == .lone ? "\($0.text)/" : $0.text)
                    && $0.site == mark.site
            } ?? false
        }?.name
    }

    /// What to do about an address that another interface has.
    private func remedy(for row: NetBoxRow, _ place: NetBoxReference) -> String {
        let vm = { (interface: Int?) in interface.flatMap { index.interfaces[$0]?.parent } }
        if case .known(let id) = place, let own = vm(id), vm(row.parent) == own {
            return
                "assign it there to \(index.interfaces[id]?.fields[.name] ?? "the guest's"), and "
                + "pipamctl adopt \(plan.place) takes it over"
        }
        return "free it there, or give the guest another address"
    }

    private func fields(
        of address: IPAMGuest.Address, _ key: NetBoxAddressKey, _ place: NetBoxReference
    ) -> FieldValues {
        let interface: Int? = if case .known(let id) = place { id } else { nil }
        return wanted.address(
            address,
            prefixLength: view.context.prefixLength(around: key.address, vrf: key.vrf),
            interface: interface)
    }

    private mutating func create(
        _ address: IPAMGuest.Address, _ key: NetBoxAddressKey, of guest: IPAMGuest,
        _ place: NetBoxReference
    ) {
        if let range = view.details?.fullRange(around: key) {
            return conflict(
                address, guest,
                "NetBox has \(range.lowerBound)-\(range.upperBound) marked as populated and "
                    + "accepts no address in it; clear that mark on the range in NetBox")
        }
        guard !lacksFields(.address, object(address, guest), of: guest) else { return }
        let merge = FieldMerge(current: [:], wanted: fields(of: address, key, place), written: [:])
        var operation = NetBoxOperation(.address, .address, .create(.address(key)))
        operation.body = merge.writes.filter { $0.key != .interface }.body
        operation.body["status"] = .string("active")
        if let vrf = key.vrf { operation.body["vrf"] = .integer(vrf) }
        operation.assign(to: place)
        operation.mark(mark(of: guest.id), merge.written.of(.created).at(key))
        operation.duplicateRemedy = index.addresses[key]?.first.map { row in
            "somebody gave it the role \(row.role) there; if it is this guest's alone, clear the "
                + "role, and pipamctl adopt \(plan.place) takes it over, or else give the guest "
                + "another address"
        }
        plan.add(
            .create, object(address, guest), of: guest.id, fields: shown(merge.writes, from: [:]),
            [operation])
    }

    private mutating func change(
        _ address: IPAMGuest.Address, _ key: NetBoxAddressKey, of guest: IPAMGuest,
        _ row: NetBoxRow, _ place: NetBoxReference
    ) {
        let mark = mark(of: guest.id)
        let merge = FieldMerge(
            current: row.fields, wanted: fields(of: address, key, place),
            written: lastWritten(row))
        let written = merge.written.at(key)
        recordKeptFields(merge.kept, of: "\(guest.label) \(address.scoped)")
        // An interface that this plan creates has no id yet.
        let moves = merge.writes[.interface] != nil || isMadeNow(place) && isWhereWePut(row)
        guard
            !merge.writes.isEmpty || moves || written != row.written || row.mark != mark
                || row.needsMark
        else {
            plan.settled += 1
            return
        }
        var operations: [NetBoxOperation] = []
        if moves, let clearing = clearingPrimary(row, to: place) { operations.append(clearing) }
        var operation = NetBoxOperation(
            .address, .address, .change(.known(row.id)), lastUpdated: row.lastUpdated)
        operation.body = merge.writes.filter { $0.key != .interface }.body
        if moves { operation.assign(to: place) }
        operation.mark(mark, row.origin.map(written.of) ?? written)
        operations.append(operation)
        let isRenamed = merge.writes[.dnsName] != nil && row.fields[.dnsName] != ""
        var shown = shown(merge.writes, from: row.fields)
        if moves { shown.append(.init("assigned_object", to: "this interface")) }
        plan.add(
            .change, object(address, guest), of: guest.id, fields: Self.reported(shown),
            isCounted: isRenamed && !guest.hasEndedName(address), operations)
    }

    /// What pipam wrote to an address. A claim's has the mask in its mark, or else its network's.
    private func lastWritten(_ row: NetBoxRow) -> [String: String] {
        guard let claim = request.claims[row.mark?.claim], let address = claim.address else {
            return row.written
        }
        let mask = row.written[NetBoxClaimPlace.maskName] ?? "\(claim.pool.subnet.prefixLength)"
        let first = "\(address)/\(mask)"
        return row.written.merging([NetBoxField.address.rawValue: first]) { own, _ in own }
    }

    /// Whether this plan creates the interface, which therefore has no id yet.
    private func isMadeNow(_ interface: NetBoxReference) -> Bool {
        if case .made = interface { true } else { false }
    }

    /// The address is assigned to nothing, or to what pipam assigned it to.
    private func isWhereWePut(_ row: NetBoxRow) -> Bool {
        row.fields[.interface] == "" || !row.isEdited(.interface)
    }

    /// An operation that clears a VM's primary IP before that address leaves the VM, which NetBox
    /// would otherwise refuse; `nil` if none is needed.
    ///
    /// - Parameter place: the interface that it goes to; `nil` for none.
    func clearingPrimary(_ row: NetBoxRow, to place: NetBoxReference? = nil) -> NetBoxOperation? {
        guard let former = row.parent.flatMap({ index.interfaces[$0]?.parent }),
            let vm = index.vmsByNumber[former], let address = row.host,
            !(place.map { isPart($0, of: vm) } ?? false)
        else { return nil }
        let field = address.isIPv4 ? NetBoxField.primary4 : .primary6
        guard vm.fields[field] == address.description else { return nil }
        var operation = NetBoxOperation(.release, .machine, .change(.known(former)))
        operation.body = [field.rawValue: .null]
        return operation
    }

    private func isPart(_ interface: NetBoxReference, of vm: NetBoxRow) -> Bool {
        switch interface {
        case .known(let id): index.interfaces[id]?.parent == vm.id
        case .made(.interface(let mark, _)): vm.mark == mark
        case .made: false
        }
    }
}

extension NetBoxOperation {
    fileprivate mutating func assign(to interface: NetBoxReference) {
        body["assigned_object_type"] = .string(NetBoxModel.interface.rawValue)
        references["assigned_object_id"] = interface
        remembered[.interface] = interface
    }
}
