import ForeignInventory
import Inventory
import JSON
import Planning

/// Finds out whether people have added anything to objects that pipam would delete: to their
/// fields, or as other objects that NetBox would delete with them.
struct NetBoxInspector: Sendable {
    /// A kind of object that refers to others.
    private struct Relation {
        let model: NetBoxModel
        let targets: Set<NetBoxModel>
        /// The filter by the target's id.
        let filter: String
        let fields: String
        /// The objects that one refers to.
        let read: @Sendable (JSONValue) -> [NetBoxObject?]

        /// Creates a relation whose target is given by the fields `PREFIX_type` and `PREFIX_id`.
        init(_ model: NetBoxModel, to targets: Set<NetBoxModel>, by prefix: String) {
            self.init(
                model, to: targets, filter: "\(prefix)_id", fields: "\(prefix)_type,\(prefix)_id"
            ) {
                [NetBoxObject($0, by: prefix)]
            }
        }

        init(
            _ model: NetBoxModel, to targets: Set<NetBoxModel>, filter: String, fields: String,
            read: @escaping @Sendable (JSONValue) -> [NetBoxObject?]
        ) {
            self.model = model
            self.targets = targets
            self.filter = filter
            self.fields = fields
            self.read = read
        }
    }

    /// Kinds of objects that pipam only reads, and for which the view permission is optional.
    static let optionalModels: [NetBoxModel] = [
        .device, .journalEntry, .image, .contactAssignment, .tunnelTermination, .objectChange,
    ]

    private static let relations = [
        Relation(
            .journalEntry, to: [.machine, .interface, .address, .macAddress],
            by: "assigned_object"),
        Relation(.contactAssignment, to: [.machine, .address], by: "object"),
        Relation(.image, to: [.machine], by: "object"),
        Relation(.tunnelTermination, to: [.interface], by: "termination"),
        Relation(.tunnelTermination, to: [.address], filter: "outside_ip_id", fields: "outside_ip")
        {
            [$0["outside_ip"]?["id"]?.integer.map { NetBoxObject(.address, $0) }]
        },
        Relation(.service, to: [.address], filter: "ip_address_id", fields: "ipaddresses") {
            ($0["ipaddresses"]?.elements ?? []).map {
                $0["id"]?.integer.map { NetBoxObject(.address, $0) }
            }
        },
    ]

    let client: NetBoxClient
    let settings: NetBoxSettings
    let claims: ClaimedAddresses

    /// Fetches the objects and what refers to them, and reports what people have added. Objects
    /// that no longer exist have no additions.
    func inspect(_ objects: Set<NetBoxObject>) async throws(ProviderError) -> NetBoxInspection {
        var inspection = NetBoxInspection()
        guard !objects.isEmpty else { return inspection }
        let details = try await NetBoxReader(client: client).newFields(settings.defaults)
        var found = try await read(objects, details)
        // Deleting an interface also deletes its MAC address object.
        let holders = found.reduce(into: [NetBoxObject: NetBoxObject]()) { holders, entry in
            guard let mac = entry.value.row.macObject else { return }
            holders[NetBoxObject(.macAddress, mac)] = entry.key
        }
        found.merge(try await read(Set(holders.keys), details)) { first, _ in first }
        try await acceptGivenSites(&found)
        try await readCreations(of: &found, &inspection)
        inspection.found = Set(found.keys)
        inspection.additions = try await editsOfClaims(among: found.values.map(\.row))
            .merging(found.compactMapValues(\.addition)) { $1 }
        for relation in Self.relations + [services] {
            try await follow(relation, to: found.keys, &inspection)
        }
        for (mac, interface) in holders {
            inspection.additions[interface] =
                inspection.additions[interface] ?? inspection.additions[mac]
        }
        return inspection
    }

    /// Checks objects again just before deletion. Returns why some must stay, keyed by id.
    func obstacles(
        toRemoving ids: [Int], _ model: NetBoxModel
    ) async throws(ProviderError) -> [Int: String] {
        var interfaces: [NetBoxRow] = []
        var addresses: [NetBoxRow] = []
        if model != .address {
            // NetBox refuses a filter by an object that somebody deleted meanwhile.
            let present = try await client.list(
                model, fields: "id", where: ids.map { ("id", "\($0)") }
            ).compactMap { $0["id"]?.integer }.filter(Set(ids).contains)
            if model == .machine {
                (interfaces, addresses) = try await NetBoxReader(client: client).below(present)
            } else {
                addresses = try await client.rows(.address, where: "vminterface_id", in: present)
            }
        }
        let below =
            interfaces.map { NetBoxObject(.interface, $0.id) }
            + addresses.map { NetBoxObject(.address, $0.id) }
        let inspection = try await inspect(Set(ids.map { NetBoxObject(model, $0) } + below))
        let nics = Dictionary(grouping: interfaces.map(settings.assumingOurs)) { $0.parent }
        let assigned = Dictionary(grouping: addresses.map(settings.assumingOurs)) { $0.parent }
        return ids.reduce(into: [:]) { obstacles, id in
            let own = nics[id] ?? []
            let holders = model == .machine ? own.map(\.id) : [id]
            obstacles[id] =
                inspection.additions[NetBoxObject(model, id)]
                ?? inspection.addition(
                    below: own, holders.flatMap { assigned[$0] ?? [] }, of: settings.cluster)
        }
    }

    /// The relation from services to their VM, whose fields changed in NetBox 4.3.
    private var services: Relation {
        let filter = "virtual_machine_id"
        guard client.version.map({ $0 < NetBoxVersion(major: 4, minor: 3) }) ?? false else {
            return Relation(
                .service, to: [.machine], filter: filter,
                fields: "parent_object_type,parent_object_id"
            ) { [NetBoxObject($0, by: "parent_object")] }
        }
        return Relation(.service, to: [.machine], filter: filter, fields: "virtual_machine") {
            [$0["virtual_machine"]?["id"]?.integer.map { NetBoxObject(.machine, $0) }]
        }
    }

    private func read(
        _ objects: Set<NetBoxObject>, _ details: NetBoxDetails
    ) async throws(ProviderError) -> [NetBoxObject: WholeObject] {
        var found: [NetBoxObject: WholeObject] = [:]
        for (model, asked) in Dictionary(grouping: objects, by: \.model) {
            let wholes = try await client.list(
                model, fields: "", where: asked.map(\.id).sorted().map { ("id", "\($0)") }
            ) { WholeObject($0, model, settings.defaults, details, claims) }
            for whole in wholes where objects.contains(NetBoxObject(model, whole.row.id)) {
                found[NetBoxObject(model, whole.row.id)] = whole
            }
        }
        return found
    }

    /// Records an addition for each object that something refers to through `relation`, or for all
    /// its targets if the token may not check.
    private func follow(
        _ relation: Relation, to objects: some Collection<NetBoxObject>,
        _ inspection: inout NetBoxInspection
    ) async throws(ProviderError) {
        let targets = Set(objects.filter { relation.targets.contains($0.model) })
        guard !targets.isEmpty else { return }
        let rows = try await client.listIfPermitted(
            relation.model, fields: "id,\(relation.fields)",
            where: Set(targets.map(\.id)).sorted().map { (relation.filter, "\($0)") })
        if rows == nil { inspection.hidden.insert(relation.model) }
        let reason =
            rows == nil
            ? "pipam lacks \(relation.model.permission(to: "view"))"
            : "somebody added \(relation.model == .image ? "an" : "a") \(relation.model.word)"
        let concerned = rows.map {
            targets.intersection($0.flatMap(relation.read).compactMap(\.self))
        }
        for object in concerned ?? targets where inspection.additions[object] == nil {
            inspection.additions[object] = reason
        }
    }
}

// MARK: - What marks do not say

extension NetBoxInspector {
    /// Accepts the sites that NetBox has given VMs from their clusters or devices.
    private func acceptGivenSites(
        _ found: inout [NetBoxObject: WholeObject]
    ) async throws(ProviderError) {
        let vms = found.filter { $0.value.doubts[WholeObject.site] != nil }
        guard !vms.isEmpty else { return }
        let clusters = try await client.list(.cluster, fields: "id,scope_type,scope_id")
        let ids = Set(vms.values.compactMap { $0.row.fields[.device] }).subtracting([""])
        var devices: [JSONValue] = []
        if !ids.isEmpty {
            let filters = ids.sorted().map { (name: "id", value: $0) }
            devices =
                try await client.listIfPermitted(.device, fields: "id,site", where: filters) ?? []
        }
        for (object, vm) in vms {
            let cluster = clusters.first { $0["id"]?.text == vm.row.fields[.cluster] }
            let device = devices.first { $0["id"]?.text == vm.row.fields[.device] }
            // In a cluster with a site or a location, NetBox lets no VM have another site.
            let scope = cluster.flatMap { NetBoxContext.Scope($0) }?.kind
            let isForced = scope == .site || scope == .location
            guard let site = isForced ? vm.doubts[WholeObject.site] : device?["site"]?.plain else {
                continue
            }
            found[object]?.accept(site, as: WholeObject.site)
        }
    }

    /// Looks up in NetBox's change log which of the objects pipam created, and with which values,
    /// where their marks do not say. By default, NetBox keeps that log for 90 days.
    private func readCreations(
        of found: inout [NetBoxObject: WholeObject], _ inspection: inout NetBoxInspection
    ) async throws(ProviderError) {
        let vrf = NetBoxField.vrf.rawValue
        let objects = found.filter { object, whole in
            let lacksTable =
                object.model == .address && whole.row.written[vrf] == nil
                && whole.row.mark?.isClaim != true
            return object.model != .macAddress
                && (whole.row.origin == nil || !whole.doubts.isEmpty || lacksTable)
        }.keys
        guard !objects.isEmpty else { return }
        let changes = try await client.listIfPermitted(
            .objectChange,
            fields: "id,action,changed_object_type,changed_object_id,postchange_data",
            where: Set(objects.map(\.id)).sorted().map { ("changed_object_id", "\($0)") },
            and: "&action=create")
        if changes == nil { inspection.hidden.insert(.objectChange) }
        for change in changes ?? [] where change["action"]?["value"]?.text == "create" {
            guard let object = NetBoxObject(change, by: "changed_object"),
                let text = change["postchange_data"]?["custom_fields"]?[GuestMark.field]?.text,
                GuestMark(text: text).moved(from: settings.former, to: settings.cluster)
                    .belongs(to: settings.cluster)
            else { continue }
            inspection.created.insert(object)
            let first = change["postchange_data"]?.members ?? [:]
            for (name, value) in first { found[object]?.accept(value.plain, as: name) }
            guard object.model == .address, let table = first[vrf]?.plain,
                let row = found[object]?.row, row.written[vrf] == nil, row.mark?.isClaim != true
            else { continue }
            inspection.firstTables[object.id] = table
            if table != row.fields[.vrf] { found[object]?.recordEdit(editOf: vrf) }
        }
    }
}

extension NetBoxObject {
    /// The object that `PREFIX_type` and `PREFIX_id` name.
    fileprivate init?(_ value: JSONValue, by prefix: String) {
        guard let model = value["\(prefix)_type"]?.text.flatMap(NetBoxModel.init),
            let id = value["\(prefix)_id"]?.integer
        else { return nil }
        self.init(model, id)
    }
}
