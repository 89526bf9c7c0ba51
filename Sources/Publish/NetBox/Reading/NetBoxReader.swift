import ForeignInventory
import HTTPClient
import Inventory
import JSON
import Planning
import Problems

/// The rows read from NetBox, for some guests or for all.
struct NetBoxView: Sendable {
    var version: NetBoxVersion
    var context: NetBoxContext
    var vms: [NetBoxRow] = []
    var interfaces: [NetBoxRow] = []
    var addresses: [NetBoxRow] = []
    /// Further data that is read on demand; `nil` if the plan does not depend on it.
    var details: NetBoxDetails?
    /// The findings on whether leftover objects are safe to delete; `nil` before they were
    /// inspected.
    var inspection: NetBoxInspection?
    /// Addresses on released VMs that other guests hold now. They pass on if nobody edited them.
    var leftBehind: Set<NetBoxObject> = []
    /// The VMs whose guests get another one in their place, each with its guest, by NetBox's id.
    var replacedVMs: [Int: GuestID] = [:]

    /// Whether somebody has put a VM into another cluster than ours, or into none.
    func hasMovedAway(_ vm: NetBoxRow, _ settings: NetBoxSettings) -> Bool {
        vm.isEdited(.cluster) && !isInOwnCluster(vm, settings)
    }

    /// Whether a VM is in the cluster that VMs go into.
    func isInOwnCluster(_ vm: NetBoxRow, _ settings: NetBoxSettings) -> Bool {
        let site = (vm.mark ?? vm.releasedMark)?.site ?? settings.site
        return vm.fields[.cluster]
            == context.place(of: settings.at(site)).map { "\(context.clusters[$0].row.id)" }
    }

    /// Whether a NIC is in a VLAN whose number its interface does not show.
    func lacksVLANs(of guests: [GuestMark: IPAMGuest]) -> Bool {
        guests.contains { mark, guest in
            guest.interfaces.contains { nic in
                guard let vlan = nic.vlan else { return false }
                return !interfaces.contains {
                    $0.mark == mark && $0.key == nic.key && $0.vlanNumber == Int(vlan.number)
                }
            }
        }
    }
}

/// Reads VMs, interfaces, addresses and what they refer to from NetBox, page by page.
struct NetBoxReader: Sendable {
    let client: NetBoxClient

    /// Reads what guests refer to. Throws if NetBox lacks the custom fields for marks.
    ///
    /// - Parameter sites: as marks name them.
    func context(
        for settings: NetBoxSettings, sites: [SiteID] = [.lone], needsVLANs: Bool
    ) async throws(ProviderError) -> NetBoxContext {
        var context = NetBoxContext()
        let clusters = try await client.list(
            .cluster, fields: "id,name,group,scope_type,scope_id,custom_fields,last_updated")
        if !settings.awaitsFields { try await checkFields(clusters) }
        context.clusters = clusters.compactMap { value in
            NetBoxRow(value).map {
                let scope = NetBoxContext.Scope(value)
                return NetBoxContext.Cluster(
                    row: $0, name: value["name"]?.text ?? "", group: value["group"]?["id"]?.integer,
                    scope: scope, site: scope?.kind == .site ? scope?.id : nil)
            }
        }
        for site in sites {
            let mark = GuestMark(settings.cluster, at: site)
            guard !context.clusters.contains(where: { $0.row.mark == mark }),
                let place = context.clusters.firstIndex(where: {
                    settings.assumingOurs($0.row).mark == mark
                })
            else { continue }
            context.clusters[place].row.assume(mark)
        }
        let own = sites.compactMap { context.place(of: settings.at($0)) }
        for place in own where settings.fields.contains(.device) {
            try await readDevices(&context, in: context.clusters[place].row.id)
        }
        if own.count < sites.count {
            context.clusterType = try await client.list(.clusterType, fields: "id,slug").first {
                $0["slug"]?.text == NetBoxContext.clusterTypeSlug
            }?["id"]?.integer
        }
        for value in try await client.list(.vrf, fields: "id,name") { context.add(vrf: value) }
        for value in try await client.list(.tag, fields: "id,name,slug,object_types") {
            context.add(tag: value)
        }
        for value in try await client.list(.prefix, fields: "id,prefix,vrf,status") {
            context.add(prefix: value)
        }
        if needsVLANs { try await readVLANs(&context, for: own) }
        return context
    }

    /// Reads a cluster's devices into a context, if the token may view devices.
    private func readDevices(_ context: inout NetBoxContext, in cluster: Int)
        async throws(ProviderError)
    {
        let values = try await client.listIfPermitted(
            .device, fields: "id,name,cluster", where: [("cluster_id", "\(cluster)")])
        context.mayViewDevices = values != nil
        for value in values ?? [] where value["cluster"]?["id"]?.integer == cluster {
            guard let id = value["id"]?.integer, let name = value["name"]?.text else { continue }
            context.devices[id] = (name, cluster)
        }
    }

    /// Checks that the custom fields for marks exist: in any cluster, or else in their list.
    private func checkFields(_ clusters: [JSONValue]) async throws(ProviderError) {
        var names = Set((clusters.first?["custom_fields"]?.members ?? [:]).keys)
        if clusters.isEmpty {
            names = Set(
                try await client.list(.customField, fields: "id,name").compactMap {
                    $0["name"]?.text
                })
        }
        for field in [GuestMark.field, GuestMark.writtenField] where !names.contains(field) {
            throw ProviderError(
                .permanent,
                reason:
                    "NetBox has no custom field \(field), which marks the VMs that pipam manages",
                remedies: ["run `pipam setup netbox` to create it"])
        }
    }

    /// Reads the VLANs and their groups into a context.
    ///
    /// - Parameter own: the indexes of our clusters.
    func readVLANs(
        _ context: inout NetBoxContext, for own: [Int]
    ) async throws(ProviderError) {
        context.groups = []
        context.globalGroups = []
        context.groupScopes = [:]
        for value in try await client.list(.vlanGroup, fields: "id,scope_type,scope_id") {
            if let id = value["id"]?.integer {
                context.groupScopes[id] = NetBoxContext.Scope(value)
                context.groups.insert(id)
                if value["scope_id"]?.integer == nil { context.globalGroups.insert(id) }
            }
        }
        context.vlans = try await client.list(.vlan, fields: "id,vid,group,site").compactMap {
            guard let id = $0["id"]?.integer, let number = $0["vid"]?.integer else { return nil }
            return NetBoxContext.VLAN(
                id: id, number: number, group: $0["group"]?["id"]?.integer,
                site: $0["site"]?["id"]?.integer)
        }
        for place in own { try await readScope(&context, ofCluster: place) }
    }

    /// Reads the site of a cluster, and the VLANs of the places around that.
    private func readScope(_ context: inout NetBoxContext, ofCluster own: Int)
        async throws(ProviderError)
    {
        if let scope = context.clusters[own].scope, scope.kind == .location {
            context.clusters[own].site = try await site(ofLocation: scope.id)
        }
        // NetBox alone knows which regions and site groups lie in one another.
        guard let site = context.clusters[own].site,
            context.groupScopes.values.contains(where: \.kind.isAroundSites)
        else { return }
        context.vlansAround[context.clusters[own].row.id] = Set(
            try await client.list(
                .vlan, fields: "id", where: [("available_at_site", "\(site)")]
            ).compactMap { $0["id"]?.integer })
    }

    /// The id of a location's site; `nil` if NetBox refuses, as when the token may not view
    /// locations.
    private func site(ofLocation id: Int) async throws(ProviderError) -> Int? {
        let path = "dcim/locations/\(id)/"
        let response = try await client.send(.get, "\(path)?fields=id,site")
        guard response.isSuccess else { return nil }
        return try NetBoxClient.document(response.body, call: path)["site"]?["id"]?.integer
    }

    /// Every VM, interface and address.
    func everything(_ context: NetBoxContext) async throws(ProviderError) -> NetBoxView {
        let vms = try await client.rows(.machine)
        let interfaces = try await client.rows(.interface)
        let addresses = try await client.rows(.address)
        return NetBoxView(
            version: try version(), context: context, vms: vms, interfaces: interfaces,
            addresses: addresses)
    }

    /// The VMs of some guests with what is below them, and all rows of the addresses that the
    /// guests should have. For a guest without a VM, also other VMs that it may be; for a renamed
    /// one, the VM that has its new name.
    ///
    /// - Parameter marks: the marks of the guests, also of those that are gone.
    func part(
        _ context: NetBoxContext, marks: Set<GuestMark>, guests: [GuestMark: IPAMGuest]
    ) async throws(ProviderError) -> NetBoxView {
        var vms = try await client.rows(
            .machine, where: "cf_\(GuestMark.field)", in: marks.map(\.text).sorted()
        ).filter { $0.mark.map(marks.contains) ?? false }
        var (interfaces, addresses) = try await below(vms.map(\.id))
        let ours = addresses
        let present = Set(vms.compactMap(\.mark))
        let newcomers = guests.filter { !present.contains($0.key) }.map(\.value)
        if !newcomers.isEmpty {
            let foreignRows = try await foreignRows(like: newcomers)
            let seen = Set(interfaces.map(\.id))
            vms += foreignRows.vms
            interfaces += foreignRows.interfaces.filter { !seen.contains($0.id) }
        }
        let renamed = vms.compactMap { row -> String? in
            guard let name = row.mark.flatMap({ guests[$0] })?.name, name != row.fields[.name],
                row.written[NetBoxField.name.rawValue] == row.fields[.name]
            else { return nil }
            return name.lowercased()
        }
        vms += try await self.vms(named: Set(renamed))
        vms = vms.distinct
        let wanted = Set(
            guests.values.flatMap(\.interfaces).flatMap(\.addresses).map(\.scoped.address))
        let missing = wanted.subtracting(ours.compactMap(\.host))
        let known = Set(ours.map(\.id))
        addresses += try await client.rows(.address, where: "address", in: missing.sorted())
            .filter { !known.contains($0.id) && $0.host.map(missing.contains) ?? false }
        // The interface of another cluster's address shows whether its guest has moved here.
        if !newcomers.isEmpty || addresses.dropFirst(ours.count).contains(where: { $0.mark != nil })
        {
            let seen = Set(interfaces.map(\.id))
            let holders = try await rows(
                .interface, Set(addresses.compactMap(\.parent)).subtracting(seen))
            vms += try await self.vms(of: holders, but: vms).filter { $0.mark == nil }
            interfaces += holders
        }
        return NetBoxView(
            version: try version(), context: context, vms: vms, interfaces: interfaces,
            addresses: addresses)
    }

    /// VMs that have the name or a MAC address of one of the guests, and the interfaces with such a
    /// MAC address.
    private func foreignRows(
        like guests: [IPAMGuest]
    ) async throws(ProviderError) -> (vms: [NetBoxRow], interfaces: [NetBoxRow]) {
        let macs = Set(guests.flatMap(\.interfaces).compactMap(\.mac).map(\.description))
        let interfaces = try await client.rows(.interface, where: "mac_address", in: macs.sorted())
            .filter { !macs.isDisjoint(with: $0.macObjects.keys) }
        let names = Set(guests.flatMap { [$0.name.lowercased()] + $0.dnsNames })
        let named = try await vms(named: names)
        return (try await named + vms(of: interfaces, but: named), interfaces)
    }

    /// Fetches the VMs with these names, ignoring case.
    ///
    /// - Parameter names: in lower case.
    private func vms(named names: Set<String>) async throws(ProviderError) -> [NetBoxRow] {
        try await client.rows(.machine, where: "name__ie", in: names.sorted()).filter {
            names.contains($0.fields[.name]?.lowercased() ?? "")
        }
    }

    /// The VMs of these interfaces, without those that are known.
    private func vms(of interfaces: [NetBoxRow], but known: [NetBoxRow]) async throws(ProviderError)
        -> [NetBoxRow]
    {
        try await rows(.machine, Set(interfaces.compactMap(\.parent)).subtracting(known.map(\.id)))
    }

    private func rows(_ model: NetBoxModel, _ ids: Set<Int>) async throws(ProviderError)
        -> [NetBoxRow]
    {
        try await client.rows(model, where: "id", in: ids.sorted()).filter { ids.contains($0.id) }
    }

    /// Interfaces and addresses of VMs.
    func below(
        _ vms: [Int]
    ) async throws(ProviderError) -> (interfaces: [NetBoxRow], addresses: [NetBoxRow]) {
        let known = Set(vms)
        let interfaces = try await client.rows(.interface, where: "virtual_machine_id", in: vms)
            .filter { $0.parent.map(known.contains) ?? false }
        let places = Set(interfaces.map(\.id))
        let addresses = try await client.rows(.address, where: "virtual_machine_id", in: vms)
            .filter { $0.parent.map(places.contains) ?? false }
        return (interfaces, addresses)
    }

    private func version() throws(ProviderError) -> NetBoxVersion {
        guard let version = client.version else {
            throw ProviderError(malformed: "GET \(NetBoxModel.machine.path)", at: "API-Version")
        }
        guard version >= .oldest else {
            throw ProviderError(
                "NetBox \(version) is too old",
                remedy: "upgrade it to \(NetBoxVersion.oldest) or later")
        }
        return version
    }
}
