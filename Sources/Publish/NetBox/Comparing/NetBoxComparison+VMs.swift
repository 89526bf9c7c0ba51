import ForeignInventory
import Inventory
import JSON
import Planning

// MARK: - VMs

extension NetBoxComparison {
    /// Compares one guest with everything below it.
    mutating func compare(_ guest: IPAMGuest) {
        let mark = mark(of: guest.id)
        if let vm = index.vms[mark] {
            // A guest that has migrated away stops here before it is destroyed.
            guard guest.runState != .stopped || !movedAway.contains(mark) else { return }
            let guest = withPrimaries(guest, in: vm)
            if request.purpose == .bringIntoStep { change(guest, vm) }
            compareInterfaces(of: guest, in: vm)
            return
        }
        guard !guest.isDestroyed else { return }
        let foreignRows = foreignRows(for: guest)
        if let foreignRow = foreignRows.first {
            guard request.purpose == .adopt, foreignRows.count == 1 else {
                return report(foreignRows, insteadOf: guest)
            }
            takeOver(foreignRow, for: withPrimaries(guest, in: foreignRow))
            compareInterfaces(of: guest, in: foreignRow)
        } else if request.purpose == .bringIntoStep,
            !lacksFields(.machine, object(guest), of: guest)
        {
            addOtherClusterNote(of: guest)
            create(guest)
            compareInterfaces(of: guest, in: nil)
        }
    }

    /// The unmarked VMs in our cluster that match the guest: by name, or else by MAC address or DNS
    /// name. If several have the name, the MAC address decides.
    private func foreignRows(for guest: IPAMGuest) -> [NetBoxRow] {
        guard let cluster else { return [] }
        let named = index.foreignRows(named: wanted.name(of: guest), in: cluster.row.id)
        guard named.count != 1 else { return named }
        let alike = index.foreignRows(like: guest).filter { row in
            row.fields[.cluster] == "\(cluster.row.id)" && !takenVMs.contains(row.id)
                && !wanted.isName(row.fields[.name] ?? "", ofOtherThan: guest.id)
        }
        guard alike.isEmpty, named.isEmpty else { return alike.isEmpty ? named : alike }
        let keys = view.context.keys(of: guest.interfaces)
        return index.foreignRows(namedInFull: guest, at: keys, in: cluster.row.id).filter {
            !takenVMs.contains($0.id)
        }
    }

    func object(_ guest: IPAMGuest) -> IPAMObjectName {
        IPAMObjectName(kind: NetBoxModel.machine.word, name: guest.label)
    }

    private mutating func create(_ guest: IPAMGuest) {
        let mark = mark(of: guest.id)
        // Somebody else may have the address that would be the primary one.
        let fresh = wanted.vm(guest, hasDisks: false).merging(device(of: guest, in: nil)) { $1 }
        let all = fresh.filter { field, value in
            !field.isPrimary || reference(toPrimary: value, of: guest) != nil
        }
        let merge = FieldMerge(
            current: [:], wanted: all.filter { !$0.key.isPrimary }, written: [:])
        var operation = NetBoxOperation(.vm, .machine, .create(.vm(mark)))
        operation.body = merge.writes.body
        operation.body[NetBoxField.name.rawValue] = .string(wanted.name(of: guest))
        let tags = TagMerge(current: [], wanted: tags(for: guest), written: "")
        operation.body["tags"] = tags.result.json
        var written = merge.written.of(.created).merging(primaryNICs(of: guest)) { $1 }
        written[NetBoxField.name.rawValue] = NetBoxField.digest(wanted.name(of: guest))
        if !tags.written.isEmpty { written[TagMerge.name] = tags.written }
        if let cluster {
            operation.body["cluster"] = .integer(cluster.row.id)
            written["cluster"] = "\(cluster.row.id)"
        } else {
            operation.references["cluster"] = .made(.cluster(settings.site))
            operation.remembered[.cluster] = .made(.cluster(settings.site))
        }
        operation.mark(mark, written)
        var operations = [operation]
        let primary = all.filter { $0.key.isPrimary }
        if !primary.isEmpty {
            let values = FieldMerge(current: [:], wanted: primary, written: written)
            if let later = primaryChange(.made(.vm(mark)), guest, values) {
                operations.append(later)
            }
        }
        var fields = shown(all, from: [:])
        fields += settings.defaults.shown(for: .machine)
        if !tags.result.isEmpty {
            fields.append(.init("tags", to: tags.result.sorted().joined(separator: " ")))
        }
        plan.add(.create, object(guest), of: guest.id, fields: fields, operations)
    }

    /// Sets the primary addresses, which have to be on the VM's interfaces by then.
    private func primaryChange(
        _ vm: NetBoxReference, _ guest: IPAMGuest, _ merge: FieldMerge<NetBoxField>
    ) -> NetBoxOperation? {
        var operation = NetBoxOperation(.vmChange, .machine, .change(vm))
        for field in merge.writes.keys where field.isPrimary {
            guard let reference = reference(toPrimary: merge.writes[field] ?? "", of: guest) else {
                continue
            }
            operation.references[field.rawValue] = reference
        }
        guard !operation.references.isEmpty else { return nil }
        operation.mark(mark(of: guest.id), merge.written)
        if cluster == nil { operation.remembered[.cluster] = .made(.cluster(settings.site)) }
        return operation
    }

    /// Refers to a guest's primary address; `nil` if another guest or somebody else has it.
    func reference(toPrimary text: String, of guest: IPAMGuest) -> NetBoxReference? {
        guard let scoped = guest.primary.first(where: { $0.address.description == text }),
            let key = view.context.key(of: scoped), holders[key] == guest.id
        else { return nil }
        let rows = index.addresses[key] ?? []
        if let ours = rows.first(where: { mayUse($0, for: guest) }) {
            // NetBox refuses every change of a VM that names an address which somebody took off it.
            let isThere = ours.parent.flatMap { index.interfaces[$0]?.mark } == mark(of: guest.id)
            return isThere || !ours.isEdited(.interface) ? .known(ours.id) : nil
        }
        guard movedAddress(key, of: guest) == nil else { return nil }
        let isTaken = rows.contains { !$0.mayBeDouble } && request.purpose != .adopt
        return isTaken || inOtherTable(key, of: guest) != nil
            || view.details?.fullRange(around: key) != nil ? nil : .made(.address(key))
    }

    /// The fields that a VM should have, without a primary address that somebody else has.
    func fields(of guest: IPAMGuest, in row: NetBoxRow) -> FieldValues {
        var fields = wanted.vm(guest, hasDisks: row.attachments > 0)
        // A guest whose hardware is known has lost the disks whose size we wrote.
        if guest.diskBytes == 0, guest.memoryBytes > 0, row.attachments == 0,
            row.written[NetBoxField.disk.rawValue] != nil
        {
            fields.merge(wanted.chosen([.disk: ""])) { $1 }
        }
        if let cluster { fields[.cluster] = "\(cluster.row.id)" }
        fields.merge(device(of: guest, in: row)) { $1 }
        if guest.isDestroyed || isNameHeld(fields[.name], against: row) { fields[.name] = nil }
        return fields.filter { field, value in
            !field.isPrimary || row.fields[field] == value
                || reference(toPrimary: value, of: guest) != nil
        }
    }

    /// The device that has the name of the guest's host. Without one, the field is emptied only if
    /// pipam had filled it.
    private func device(of guest: IPAMGuest, in row: NetBoxRow?) -> FieldValues {
        guard view.context.mayViewDevices, !guest.node.isEmpty else { return [:] }
        let device = view.context.device(of: guest.node, in: cluster).map { "\($0)" }
        guard device != nil || row?.written[NetBoxField.device.rawValue] != nil else { return [:] }
        return wanted.chosen([.device: device ?? ""])
    }

    /// Another VM in the cluster has the name, and pipam will not rename that one.
    private func isNameHeld(_ name: String?, against row: NetBoxRow) -> Bool {
        guard let name, let holder = index.vm(named: name, beside: row) else { return false }
        return shownGuest(of: holder)?.isDestroyed ?? true
    }

    /// Somebody cleared the VM's primary address, but left the address on its interface.
    private func isCleared(_ field: NetBoxField, _ value: String, _ row: NetBoxRow) -> Bool {
        guard field.isPrimary, row.fields[field] == "",
            row.written[field.rawValue] == NetBoxField.digest(value)
        else { return false }
        return (index.interfacesByVM[row.id] ?? []).contains { interface in
            (index.addressesByInterface[interface.id] ?? []).contains {
                isOurs($0) && $0.host?.description == value
            }
        }
    }

    /// The changes of a VM's fields, and whether it moves into our cluster. Notes what stays.
    private mutating func changes(
        of guest: IPAMGuest, _ row: NetBoxRow
    ) -> (merge: FieldMerge<NetBoxField>, moves: Bool) {
        let all = outdatedPrimaries(of: guest, in: row).merging(fields(of: guest, in: row)) { $1 }
        let cleared = all.filter { isCleared($0.key, $0.value, row) }
        var fields = all.filter { cleared[$0.key] == nil }
        let current = currentFields(of: row, guest)
        var merge = FieldMerge(current: current, wanted: fields, written: row.written)
        var kept = merge.kept + cleared.keys.sorted { $0.rawValue < $1.rawValue }
        if cluster == nil, row.isEdited(.cluster) { kept.append(.cluster) }
        recordKeptFields(kept, of: guest.label)
        let moves = planMove(of: row, guest, with: merge)
        if !moves, !view.isInOwnCluster(row, settings) {
            // NetBox refuses a device of another cluster than the VM's.
            fields[.device] = nil
            fields[.cluster] = nil
            merge = FieldMerge(current: current, wanted: fields, written: row.written)
        }
        return (merge, moves)
    }

    private mutating func change(_ guest: IPAMGuest, _ row: NetBoxRow) {
        let (merge, moves) = changes(of: guest, row)
        addDiskNote(of: guest, in: row)
        let before = row.written[TagMerge.name] ?? ""
        let tags = TagMerge(current: row.tags, wanted: self.tags(for: guest), written: before)
        let written = written(after: merge, tags, for: guest, in: row)
        let changesTags = !tags.added.isEmpty || !tags.removed.isEmpty
        let changesMark = written != row.written || row.needsMark
        guard !merge.writes.isEmpty || changesTags || changesMark || moves else {
            plan.settled += 1
            return
        }
        var operation = NetBoxOperation(
            .vmChange, .machine, .change(.known(row.id)), lastUpdated: row.lastUpdated)
        operation.body = merge.writes.filter { !$0.key.isPrimary }.body
        for field in merge.emptiedPrimaries { operation.body[field.rawValue] = .null }
        for (field, value) in merge.writes where field.isPrimary && !value.isEmpty {
            operation.references[field.rawValue] = reference(toPrimary: value, of: guest)
            operation.former[field] = row.written[field.rawValue]
        }
        var shown = shown(merge.writes, from: row.fields)
        if moves { shown.append(addMove(of: row, to: &operation)) }
        if changesTags {
            operation.set(tags, version: view.version)
            shown.append(
                .init(
                    "tags", from: row.tags.sorted().joined(separator: " "),
                    to: tags.result.sorted().joined(separator: " ")))
        }
        operation.mark(mark(of: guest.id), written)
        plan.add(
            .change, object(guest), of: guest.id, fields: Self.reported(shown),
            [preparation(merge, guest, row), operation].compactMap(\.self))
    }

    /// A VM's `pipam_written` after a change.
    private func written(
        after merge: FieldMerge<NetBoxField>, _ tags: TagMerge, for guest: IPAMGuest,
        in row: NetBoxRow
    ) -> [String: String] {
        let emptied = merge.emptiedPrimaries
        let before = row.written[TagMerge.name] ?? ""
        var written = merge.written.filter { !emptied.map(Self.nicName).contains($0.key) }
            .merging(primaryNICs(of: guest)) { $1 }
        if !tags.written.isEmpty || !before.isEmpty { written[TagMerge.name] = tags.written }
        // The name is pipam's from the start, even if the settings do not let it follow the guest.
        if row.origin == .created, row.fields[.name] == wanted.name(of: guest) {
            written[NetBoxField.name.rawValue] = NetBoxField.digest(wanted.name(of: guest))
        }
        return written
    }

    /// Notes virtual disks at NetBox whose sum is not the guest's size.
    private mutating func addDiskNote(of guest: IPAMGuest, in row: NetBoxRow) {
        guard row.attachments > 0, let size = wanted.vm(guest, hasDisks: false)[.disk],
            size != row.fields[.disk]
        else { return }
        keptFields.append("virtual disks of \(guest.label) with \(size) MiB in Proxmox")
    }

    /// An operation to run before a VM's change: it frees a name that another guest needs, and
    /// forgets primary IPs that are about to be set again. `nil` if neither is needed.
    private func preparation(
        _ merge: FieldMerge<NetBoxField>, _ guest: IPAMGuest, _ row: NetBoxRow
    ) -> NetBoxOperation? {
        var operation = NetBoxOperation(.release, .machine, .change(.known(row.id)))
        // A primary address is empty because its address was deleted. Until it is set again, it
        // must not count as written, or somebody would seem to have cleared it.
        var written = row.written
        for field in merge.writes.keys where field.isPrimary && row.fields[field] == "" {
            written[field.rawValue] = nil
        }
        // Guests may swap names, which are unique in a cluster of NetBox: meanwhile, the VM gets a
        // name that no guest has.
        if merge.writes[.name] != nil, let name = row.fields[.name],
            wanted.isName(name, ofOtherThan: guest.id)
        {
            let between = "renamed (\(guest.id.vmid.number)) \(row.id)"
            written[NetBoxField.name.rawValue] = between
            operation.body = [NetBoxField.name.rawValue: .string(between)]
        }
        guard written != row.written else { return nil }
        operation.mark(mark(of: guest.id), written)
        return operation
    }

    /// Plans to adopt a VM by writing only our mark. The next plan changes the fields that differ.
    private mutating func takeOver(_ row: NetBoxRow, for guest: IPAMGuest) {
        takenVMs.insert(row.id)
        let fields = fields(of: guest, in: row).filter { field, value in
            !field.isPrimary || row.fields[field] == value
        }
        var operation = NetBoxOperation(
            .vmChange, .machine, .change(.known(row.id)), lastUpdated: row.lastUpdated)
        operation.mark(mark(of: guest.id), takenOver(row, fields))
        plan.add(.adopt, object(guest), of: guest.id, [operation])
    }

    /// The `pipam_written` value for an adopted object: the fields that pipam manages from now on.
    func takenOver(_ row: NetBoxRow, _ fields: FieldValues) -> [String: String] {
        FieldMerge(current: row.fields, wanted: fields, written: row.written, isTakenOver: true)
            .takenOver(row.fields, wanted: fields, written: row.written).of(.adopted)
    }

    /// The tag for the kind of guest, and those of Proxmox that NetBox has for VMs.
    private func tags(for guest: IPAMGuest) -> Set<String> {
        guard settings.fields.contains(.tags) else { return [] }
        let kind = guest.kind.rawValue
        let known = (guest.tags.map { $0.lowercased() } + [kind]).compactMap {
            view.context.tags[$0]
        }
        // If there is no tag for the kind, this plan creates it.
        return Set(known + (view.context.hasTag(kind) ? [] : [kind]))
    }

    /// Records, for the plan's notes, the fields that stay as people set them.
    mutating func recordKeptFields(_ kept: [NetBoxField], of label: String) {
        keptFields += kept.map { "\($0.rawValue) of \(label)" }
    }

    /// The changes as a plan shows them, in the order of `NetBoxField`.
    func shown(_ writes: FieldValues, from current: FieldValues) -> [IPAMStep.Field] {
        NetBoxField.allCases.compactMap { field in
            guard let value = writes[field], field != .name || current[.name] != nil else {
                return nil
            }
            let before = current[field] ?? ""
            guard !value.isEmpty || !before.isEmpty, field != .interface, field != .cluster else {
                return nil
            }
            let text = { (value: String) in
                let device = field == .device ? Int(value) : nil
                return device.flatMap { view.context.devices[$0]?.name } ?? Self.line(value)
            }
            return IPAMStep.Field(field.rawValue, from: text(before), to: text(value))
        }
    }

    /// The first line of a text, shortened, since notes may have many lines.
    static func line(_ text: String) -> String {
        let first = text.prefix { !$0.isNewline }
        return first.count < text.count || first.count > 60 ? first.prefix(60) + "..." : text
    }
}

extension NetBoxField {
    /// The field refers to a primary address.
    var isPrimary: Bool { self == .primary4 || self == .primary6 }
}

extension FieldMerge<NetBoxField> {
    /// The primary addresses that the merge clears.
    fileprivate var emptiedPrimaries: [NetBoxField] {
        writes.filter { $0.key.isPrimary && $0.value.isEmpty }.map(\.key)
    }
}

extension FieldValues {
    /// The fields as the API accepts them.
    var body: [String: JSONValue] {
        reduce(into: [:]) { $0[$1.key.rawValue] = $1.key.json($1.value) }
    }
}

extension [String: String] {
    /// Returns this `pipam_written` value with the object's origin (created or adopted) added.
    func of(_ origin: NetBoxRow.Origin) -> Self {
        merging([NetBoxRow.originName: origin.rawValue]) { $1 }
    }
}

extension Set<String> {
    /// Tags as the API accepts them.
    fileprivate var json: JSONValue {
        .array(sorted().map { .object(["slug": .string($0)]) })
    }
}

extension NetBoxOperation {
    /// Sets the custom fields for the mark, and for what pipam will have written.
    mutating func mark(_ mark: GuestMark, _ written: [String: String]) {
        body["custom_fields"] = .object([
            GuestMark.field: .string(mark.text),
            GuestMark.writtenField: .object(written.mapValues(JSONValue.string)),
        ])
    }

    /// Changes single tags if the server can, so that a tag that was added meanwhile stays.
    fileprivate mutating func set(_ tags: TagMerge, version: NetBoxVersion) {
        guard version.matchesVersions else {
            body["tags"] = tags.result.json
            return
        }
        if !tags.added.isEmpty { body["add_tags"] = tags.added.json }
        if !tags.removed.isEmpty { body["remove_tags"] = tags.removed.json }
    }
}
