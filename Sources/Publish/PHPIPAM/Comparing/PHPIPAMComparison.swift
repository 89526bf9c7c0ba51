import ForeignInventory
import Inventory
import JSON
import Planning

/// Compares guests' addresses with what phpIPAM shows of them, and plans what to change there.
/// Equal arguments give equal plans, and a plan made after a plan was carried out is empty.
struct PHPIPAMComparison {
    typealias Plan = IPAMPlan<[PHPIPAMOperation]>

    let networks: PHPIPAMNetworks
    let request: IPAMPlanRequest
    let settings: PHPIPAMSettings
    let rows: [IPAddress: [PHPIPAMRow]]
    /// By address, the guest that has it; see `IPAMPlanRequest.holders`.
    private let holders: [ScopedAddress: GuestID]
    /// The ids of our rows that guests still need.
    var kept: Set<Int> = []
    /// Fields that people set and pipam leaves alone: "tag of web (101) 192.0.2.5".
    private var keptFields: [String] = []
    /// Networks in which phpIPAM writes PTR records too.
    private var reverseNetworks: Set<CIDR> = []
    var plan: Plan

    init(
        _ rows: [PHPIPAMRow], _ networks: PHPIPAMNetworks, _ request: IPAMPlanRequest,
        _ settings: PHPIPAMSettings
    ) {
        self.networks = networks
        self.request = request
        self.settings = settings
        self.rows = Dictionary(grouping: rows, by: \.address)
        holders = request.holders { $0 }
        plan = Plan(place: PHPIPAMSettings.name)
    }

    func mark(of id: GuestID) -> GuestMark { request.mark(of: id, in: settings.cluster) }

    mutating func compare() -> Plan {
        plan.server = "phpIPAM"
        if request.purpose == .bringIntoStep || request.purpose == .adopt {
            let guests = request.guests.values.filter { request.only?.contains($0.id) ?? true }
            for guest in guests.sorted(by: { $0.id < $1.id }) { compare(guest) }
        }
        if request.purpose != .adopt { endLeftovers() }
        plan.conflicts.sort { $0.object < $1.object }
        addNotes()
        return plan
    }

    private mutating func addNotes() {
        let count = plan.conflicts.count(where: \.isAdoptable)
        if count > 0 {
            plan.notes.append(
                "people made \(count) of these addresses already: pipamctl adopt \(plan.place) "
                    + "--dry-run lists what pipam can take over")
        }
        if !keptFields.isEmpty {
            plan.notes.append("left as people set them: \(keptFields.sample(5))")
        }
        if let note = noteOnReleased { plan.notes.append(note) }
        if networks.markField == nil {
            plan.notes.append(
                "phpIPAM has no custom field pipam for addresses, so pipam marks its addresses in "
                    + "the field owner")
        }
        for network in reverseNetworks.sorted() {
            plan.notes.append(
                "phpIPAM itself writes PTR records for \(network): let either phpIPAM or pipam "
                    + "write them, not both")
        }
    }
}

// MARK: - One guest

extension PHPIPAMComparison {
    private mutating func compare(_ guest: IPAMGuest) {
        for interface in guest.interfaces {
            for address in interface.addresses { compare(address, on: interface, of: guest) }
        }
    }

    private func object(_ address: IPAMGuest.Address, _ guest: IPAMGuest) -> IPAMObjectName {
        IPAMObjectName(kind: "address", name: "\(guest.label) \(address.scoped)")
    }

    private mutating func compare(
        _ address: IPAMGuest.Address, on interface: IPAMGuest.Interface, of guest: IPAMGuest
    ) {
        let scoped = address.scoped
        let found = rows[scoped.address] ?? []
        guard holders[scoped] == guest.id else {
            if guest.isDestroyed { return }
            let holder = address.rival ?? holders[scoped].map { "guest \($0)" } ?? "another guest"
            return conflict(
                address, guest, "\(holder) has it too; give one of them another", found)
        }
        let wanted = fields(of: address, on: interface, of: guest)
        if let row = ours(among: found, for: scoped, of: guest) {
            kept.insert(row.id)
            if request.purpose == .bringIntoStep { change(address, of: guest, row, wanted) }
            return
        }
        guard !guest.isDestroyed else { return }
        if let row = displaced(among: found, for: scoped, of: guest) {
            kept.insert(row.id)
            return conflict(
                address, guest,
                "its subnet at phpIPAM is in another VRF than the routing domain "
                    + "\(scoped.routingDomain); name that VRF under proxmox.routing_domains, or "
                    + "create the subnet in the right one", [row])
        }
        let subnet: PHPIPAMSubnet
        do throws(PHPIPAMNetworks.Obstacle) {
            subnet = try networks.subnet(around: scoped, in: settings.sections)
        } catch {
            return conflict(address, guest, error.reason, [])
        }
        if subnet.writesPTRs { reverseNetworks.insert(subnet.network) }
        if let row = foreignRow(among: found, in: subnet) {
            takeOver(address, on: interface, of: guest, row, wanted)
        } else if !subnet.mayHold(scoped.address) {
            conflict(
                address, guest,
                "it is the first or last address of \(subnet.network), which phpIPAM accepts only "
                    + "in a pool; correct the subnet there", [])
        } else if request.purpose == .bringIntoStep, !networks.requiredFields.isEmpty {
            let fields = networks.requiredFields.joined(separator: " and ")
            conflict(
                address, guest,
                "phpIPAM requires the custom field \(fields) without a default; give one there, "
                    + "or let it be empty", [])
        } else if request.purpose == .bringIntoStep {
            create(address, of: guest, in: subnet, wanted)
        }
    }

    /// Our row of an address, in any subnet of its VRF: it is not moved to a smaller subnet that
    /// somebody made since. The subnet may be one that we cannot see now.
    private func ours(among found: [PHPIPAMRow], for address: ScopedAddress, of guest: IPAMGuest)
        -> PHPIPAMRow?
    {
        // Without the VRF, another guest's row may be that of another network.
        let hasVRF = networks.vrf(of: address.routingDomain) != nil
        let right = found.filter {
            $0.isOurs(settings, request.claims) && mayLie($0, in: address.routingDomain)
                && (hasVRF || $0.guestMark(settings) == mark(of: guest.id))
        }
        let length = { (row: PHPIPAMRow) in
            networks.subnets[row.subnet]?.network.prefixLength ?? 0
        }
        return right.max { (length($0), $1.id) < (length($1), $0.id) }
    }

    /// The guest's row in another VRF, if the address has no subnet as small as that row's in its
    /// own VRF. Somebody may have moved the subnet, so the row is not made again elsewhere.
    private func displaced(
        among found: [PHPIPAMRow], for address: ScopedAddress, of guest: IPAMGuest
    ) -> PHPIPAMRow? {
        let right = try? networks.subnet(around: address, in: settings.sections)
        return found.first { row in
            guard row.guestMark(settings) == mark(of: guest.id),
                row.isOurs(settings, request.claims), !mayBe(row, of: guest),
                let length = networks.subnets[row.subnet]?.network.prefixLength
            else { return false }
            return right.map { $0.network.prefixLength < length } ?? true
        }
    }

    /// The row is in the VRF of this routing domain, as far as that is known.
    func mayLie(_ row: PHPIPAMRow, in domain: RoutingDomain) -> Bool {
        guard let subnet = networks.subnets[row.subnet] else { return true }
        return networks.vrf(of: domain).map { $0 == subnet.vrf } ?? true
    }

    /// Somebody else's row in the subnet, or else in another one of its section and VRF.
    private func foreignRow(among found: [PHPIPAMRow], in subnet: PHPIPAMSubnet) -> PHPIPAMRow? {
        let near = found.filter { row in
            networks.subnets[row.subnet].map {
                $0.vrf == subnet.vrf && $0.section == subnet.section
            } ?? false
        }
        return near.first { $0.subnet == subnet.id } ?? near.first
    }

    private mutating func conflict(
        _ address: IPAMGuest.Address, _ guest: IPAMGuest, _ reason: String,
        _ current: [PHPIPAMRow], isAdoptable: Bool = false
    ) {
        plan.conflicts.append(
            IPAMConflict(
                object(address, guest), of: guest.id, reason: reason, isAdoptable: isAdoptable,
                current: current.map(\.label)))
    }

    /// Plans to adopt somebody else's address if adoption was requested and its fields match the
    /// guest. Otherwise adds a conflict.
    private mutating func takeOver(
        _ address: IPAMGuest.Address, on interface: IPAMGuest.Interface, of guest: IPAMGuest,
        _ row: PHPIPAMRow, _ wanted: FieldValues
    ) {
        let isGuests = isFor(guest, interface, row, wanted)
        guard request.purpose == .adopt, isGuests else {
            return conflict(
                address, guest, obstacle(row, on: interface, isGuests: isGuests), [row],
                isAdoptable: isGuests)
        }
        let merge = FieldMerge(
            current: row.fields, wanted: wanted, written: [:], isTakenOver: true)
        var written = merge.takenOver(row.fields, wanted: wanted, written: [:])
        for field in wasReleased(row, by: guest) ? [PHPIPAMField.owner, .tag] : [] {
            written[field.rawValue] = PHPIPAMField.digest(row.fields[field] ?? "")
        }
        var operation = PHPIPAMOperation(action: .change(row))
        let mark = AddressMark(
            mark(of: guest.id), of: row.address, written: written, isCreated: false)
        operation.mark(mark, networks)
        plan.add(.adopt, object(address, guest), of: guest.id, [operation])
    }

    /// Why an address that is not ours is in the way, and what a person can do.
    private func obstacle(
        _ row: PHPIPAMRow, on interface: IPAMGuest.Interface, isGuests: Bool
    ) -> String {
        if isGuests {
            return "somebody made this address; pipamctl adopt \(plan.place) takes it over"
        }
        guard let mark = row.mark?.guest else {
            return "the address at phpIPAM belongs to something else; free it there, or give the "
                + "guest another address"
        }
        guard mark.belongs(to: settings.cluster) else {
            return mark.obstacle(
                at: "phpIPAM", hasSameMAC: row.fields[.mac] == interface.mac?.description)
        }
        return "the address at phpIPAM bears the mark of another one; empty its "
            + (networks.markField ?? PHPIPAMField.owner.rawValue)
    }

    /// Whether an unmarked row may be adopted for this NIC, judging by its MAC address and host
    /// name.
    private func isFor(
        _ guest: IPAMGuest, _ interface: IPAMGuest.Interface, _ row: PHPIPAMRow,
        _ wanted: FieldValues
    ) -> Bool {
        guard row.hasRoomForMark(networks), !row.isForOther else { return false }
        let mac = row.fields[.mac] ?? ""
        guard mac.isEmpty || mac != interface.mac?.description && wasReleased(row, by: guest) else {
            return mac == interface.mac?.description
        }
        let name = (row.fields[.hostname] ?? "").lowercased()
        let label = guest.name.lowercased()
        // A guest that has moved here from another cluster had its name in another domain.
        return name.isEmpty || name == wanted[.hostname] || name == label
            || name.hasPrefix("\(label).") && wasReleased(row, by: guest)
    }

    /// Whether pipam released the row from a former guest of this name: it is tagged Offline and
    /// has the owner that we wrote. Earlier versions left its MAC address too.
    private func wasReleased(_ row: PHPIPAMRow, by guest: IPAMGuest) -> Bool {
        row.releasedVMID.map { row.fields[.owner] == Self.owner(guest.name, $0) } ?? false
    }

    private mutating func create(
        _ address: IPAMGuest.Address, of guest: IPAMGuest, in subnet: PHPIPAMSubnet,
        _ wanted: FieldValues
    ) {
        let merge = FieldMerge<PHPIPAMField>(current: [:], wanted: wanted, written: [:])
        var operation = PHPIPAMOperation(
            action: .create(address.scoped.address, subnet: subnet.id), body: merge.writes.body)
        operation.mark(
            AddressMark(
                mark(of: guest.id), of: address.scoped.address, written: merge.written,
                isCreated: true), networks)
        plan.add(
            .create, object(address, guest), of: guest.id, fields: shown(merge.writes, from: [:]),
            [operation])
    }

    private mutating func change(
        _ address: IPAMGuest.Address, of guest: IPAMGuest, _ row: PHPIPAMRow,
        _ wanted: FieldValues
    ) {
        let names = names(of: guest.id, in: row)
        let former = row.written(request.claims, names)
        let name = row.fields[.hostname] ?? ""
        var wanted = wanted
        // phpIPAM would put the PTR record's name back.
        if wanted[.hostname] != name, names?.gives(name, to: row.address) == true {
            wanted[.hostname] = nil
        }
        let merge = FieldMerge(current: row.fields, wanted: wanted, written: former)
        keptFields += merge.kept.map { "\($0.rawValue) of \(guest.label) \(address.scoped)" }
        let mark = AddressMark(
            mark(of: guest.id), of: row.address, written: merge.written,
            isCreated: row.mark?.isCreated ?? false)
        guard !merge.writes.isEmpty || mark.text != row.mark?.text || row.isMarkInOwner else {
            plan.settled += 1
            return
        }
        var operation = PHPIPAMOperation(action: .change(row), body: merge.writes.body)
        if row.isMarkInOwner, merge.writes[.owner] == nil {
            operation.body[PHPIPAMField.owner.rawValue] = .string("")
        }
        operation.mark(mark, networks)
        // The guest's label only stands in until the address has a name in DNS.
        let isUnnamed = name.isEmpty || name == guest.name.lowercased() && !name.contains(".")
        let isRenamed = merge.writes[.hostname] != nil && !isUnnamed
        let fields = shown(merge.writes, from: row.fields)
        plan.add(
            .change, object(address, guest), of: guest.id,
            fields: fields.isEmpty ? [.init("mark", to: "as it stands")] : fields,
            isCounted: isRenamed && !guest.hasEndedName(address), [operation])
    }
}

// MARK: - Fields

/// An object's field values as strings, normalised so that equal values compare equal.
typealias FieldValues = [PHPIPAMField: String]

extension PHPIPAMComparison {
    /// phpIPAM's id of the built-in tag Offline.
    static let offline = "1"
    /// phpIPAM's id of the built-in tag Used.
    static let used = "2"
    /// The length of `owner` in databases from before version 1.5, in characters.
    private static let maximumOwner = 32

    /// The text for the `owner` field, such as "web (101)", with the name truncated to fit.
    private static func owner(_ name: String, _ vmid: UInt32) -> String {
        let number = " (\(vmid))"
        return name.prefix(maximumOwner - number.count) + number
    }

    private func fields(
        of address: IPAMGuest.Address, on interface: IPAMGuest.Interface, of guest: IPAMGuest
    ) -> FieldValues {
        var fields: FieldValues = [:]
        let name = address.name?.description.lowercased() ?? guest.name.lowercased()
        fields[.hostname] = name.hasSuffix(".") ? String(name.dropLast()) : name
        fields[.mac] = interface.mac?.description
        fields[.owner] = Self.owner(guest.name, guest.id.vmid.number)
        switch guest.runState {
        case .running, .paused: fields[.tag] = Self.used
        case .stopped: fields[.tag] = Self.offline
        case .unknown: break
        }
        if networks.markField == nil { fields[.owner] = nil }
        return fields.filter { settings.fields.contains($0.key) }
    }

    /// The changes as a plan shows them, in the order of `PHPIPAMField`.
    func shown(_ writes: FieldValues, from current: FieldValues) -> [IPAMStep.Field] {
        PHPIPAMField.allCases.compactMap { field in
            writes[field].map {
                IPAMStep.Field(
                    field.rawValue, from: field.shown(current[field] ?? ""), to: field.shown($0))
            }
        }
    }
}

extension PHPIPAMField {
    /// A value as a plan shows it: tags by their names.
    fileprivate func shown(_ value: String) -> String {
        guard self == .tag else { return value }
        return ["1": "Offline", "2": "Used", "3": "Reserved", "4": "DHCP"][value] ?? value
    }
}

extension FieldValues {
    var body: [String: JSONValue] {
        reduce(into: [:]) { $0[$1.key.rawValue] = .string($1.value) }
    }
}

extension PHPIPAMOperation {
    fileprivate mutating func mark(_ mark: AddressMark, _ networks: PHPIPAMNetworks) {
        body[networks.markField ?? PHPIPAMField.owner.rawValue] = .string(mark.text)
    }
}

extension PHPIPAMRow {
    /// The VMID in `owner` if the row looks released by pipam: tagged Offline, with an owner such
    /// as "web (101)".
    var releasedVMID: UInt32? {
        guard fields[.tag] == PHPIPAMComparison.offline, let owner = fields[.owner],
            owner.hasSuffix(")")
        else { return nil }
        return owner.split(separator: "(").last.flatMap { UInt32($0.dropLast()) }
    }

    /// Whether the row has no mark, but shows signs of having belonged to a claim or guest.
    var isLeftOver: Bool { mark == nil && (wasClaimed || releasedVMID != nil) }

    /// The row as messages show it.
    var label: String {
        [address.description, fields[.hostname] ?? "", fields[.mac] ?? "", fields[.owner] ?? ""]
            .filter { !$0.isEmpty }.joined(separator: " ")
    }
}
