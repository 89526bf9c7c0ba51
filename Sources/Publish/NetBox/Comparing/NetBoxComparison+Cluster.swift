import ForeignInventory
import Inventory
import JSON
import Planning

// MARK: - The cluster

extension NetBoxContext {
    /// The index in `clusters` of the one that VMs go into; `nil` if it has to be created.
    ///
    /// The cluster with our mark stays ours when somebody renames it. Its mark records the name in
    /// the settings, so that a change of that name shows.
    func place(of settings: NetBoxSettings) -> Int? {
        let name = settings.siteClusterName
        let marked = clusters.indices.filter {
            clusters[$0].row.mark == settings.clusterMark
        }
        if let own = marked.first(where: {
            [clusters[$0].name, clusters[$0].setting].contains(name)
        }) {
            return own
        }
        // No setting names another site's, which it may have had before it joined.
        if settings.site != .lone, let own = marked.first { return own }
        let named = clusters.firstIndex { $0.name == name }
        // Without that record, only another cluster of that name shows which name has changed.
        guard let unsure = marked.first(where: { clusters[$0].setting == nil }) else {
            return named
        }
        return named.flatMap { clusters[$0].row.mark == nil ? $0 : nil } ?? unsure
    }
}

extension NetBoxContext.Cluster {
    /// What `ipam.netbox.cluster` was when it got our mark; `nil` if a version before 0.9.0 adopted
    /// it.
    fileprivate var setting: String? { row.written[NetBoxField.name.rawValue] }

    /// Whether NetBox gives its VMs a site, and refuses any other.
    fileprivate var forcesSite: Bool { scope?.kind == .site || scope?.kind == .location }
}

extension NetBoxComparison {
    private var clusterMark: GuestMark { settings.clusterMark }

    /// Finds the cluster with our mark.
    mutating func findCluster() {
        cluster = view.context.clusters.first { $0.row.mark == clusterMark }
        if let cluster { plan.place = Plan.place(of: cluster.name) }
    }

    /// What a plan shows in place of the mark, whose text means nothing to a reader.
    private static let shownMark = "(pipam's mark)"

    /// Finds, marks or creates the cluster that VMs go into, and gives up any former one.
    mutating func compareCluster() throws(ProviderError) {
        let name = settings.siteClusterName
        cluster = view.context.place(of: settings).map { view.context.clusters[$0] }
        if let cluster {
            if settings.site == .lone { plan.place = Plan.place(of: cluster.name) }
            if cluster.row.mark != clusterMark {
                try checkIsFree(cluster)
                mark(cluster, as: .adopt)
            } else if settings.site != .lone, cluster.row.needsMark {
                mark(cluster, as: .change, [.init(GuestMark.field, to: Self.shownMark)])
            } else if cluster.setting != name, cluster.setting != nil || cluster.name == name {
                let former = cluster.setting ?? ""
                mark(cluster, as: .change, [.init(GuestMark.writtenField, from: former, to: name)])
            }
        } else {
            guard request.purpose == .bringIntoStep else { return }
            createCluster()
        }
        releaseClusters { [clusterMark, cluster] in
            $0.mark == clusterMark && $0.id != cluster?.row.id
        }
    }

    private func checkIsFree(_ found: NetBoxContext.Cluster) throws(ProviderError) {
        let count = view.context.clusters.count { $0.name == found.name }
        let hasSetting = settings.site == .lone
        guard count == 1 else {
            throw ProviderError(
                "NetBox has \(count) clusters named \(found.name)",
                remedy: "rename all but one"
                    + (hasSetting ? ", or name another one as ipam.netbox.cluster" : ""))
        }
        guard found.row.mark == nil else {
            throw ProviderError(
                "the cluster \(found.name) at NetBox belongs to another pipam cluster",
                remedy: hasSetting ? "name another one as ipam.netbox.cluster" : "rename it there")
        }
    }

    private func marking(_ action: NetBoxOperation.Action) -> NetBoxOperation {
        var operation = NetBoxOperation(.cluster, .cluster, action)
        operation.mark(clusterMark, [NetBoxField.name.rawValue: settings.siteClusterName])
        return operation
    }

    private mutating func mark(
        _ found: NetBoxContext.Cluster, as action: IPAMStep.Action, _ fields: [IPAMStep.Field] = []
    ) {
        plan.add(
            action, IPAMObjectName(kind: "cluster", name: found.name), of: nil, fields: fields,
            [marking(.change(.known(found.row.id)))])
    }

    private mutating func createCluster() {
        var operations: [NetBoxOperation] = []
        var cluster = marking(.create(.cluster(settings.site)))
        cluster.body["name"] = .string(settings.siteClusterName)
        cluster.body["status"] = .string("active")
        if let type = view.context.clusterType {
            cluster.body["type"] = .integer(type)
        } else {
            var type = NetBoxOperation(.clusterType, .clusterType, .create(.clusterType))
            type.body = [
                "name": .string("Proxmox VE"), "slug": .string(NetBoxContext.clusterTypeSlug),
            ]
            if !makesClusterType { operations.append(type) }
            makesClusterType = true
            cluster.references["type"] = .made(.clusterType)
        }
        plan.add(
            .create, IPAMObjectName(kind: "cluster", name: settings.siteClusterName), of: nil,
            fields: [.init("type", to: "Proxmox VE")], operations + [cluster])
    }

    /// Plans to remove our mark from NetBox's clusters. They stay, whoever made them, so that the
    /// agent needs no permission to delete clusters.
    mutating func releaseClusters(where isLeft: (NetBoxRow) -> Bool) {
        for found in view.context.clusters where isOurs(found.row) && isLeft(found.row) {
            var operation = NetBoxOperation(.removeCluster, .cluster, .change(.known(found.row.id)))
            operation.body = ["custom_fields": .object([GuestMark.field: .null])]
            plan.add(
                .change, IPAMObjectName(kind: "cluster", name: found.name), of: nil,
                fields: [.init(GuestMark.field, from: Self.shownMark)], [operation])
        }
    }
}

// MARK: - VMs in a former cluster

extension NetBoxView {
    /// Whether a VM is still in the cluster that pipam put it in, and that is no longer ours.
    func isInFormerCluster(_ vm: NetBoxRow, _ settings: NetBoxSettings) -> Bool {
        vm.written[NetBoxField.cluster.rawValue] != nil && !vm.isEdited(.cluster)
            && !isInOwnCluster(vm, settings)
    }
}

extension NetBoxComparison {
    /// Whether the plan puts a VM into our cluster. If it cannot, that is noted.
    ///
    /// - Parameter merge: the changes that the VM would get there.
    mutating func planMove(
        of row: NetBoxRow, _ guest: IPAMGuest, with merge: FieldMerge<NetBoxField>
    ) -> Bool {
        guard view.isInFormerCluster(row, settings) else { return false }
        let value = { (field: NetBoxField) in merge.writes[field] ?? row.fields[field] ?? "" }
        if let device = Int(value(.device)),
            cluster == nil || view.context.devices[device]?.cluster != cluster?.row.id
        {
            stuckVMs.append("\(guest.label), until you empty its device")
        } else if let cluster, !index.foreignRows(named: value(.name), in: cluster.row.id).isEmpty {
            stuckVMs.append("\(guest.label), while a VM of that name is there")
        } else {
            movingVMs.append(guest.label)
            return true
        }
        return false
    }

    /// Adds the move into our cluster to a VM's change. Returns it as a plan shows it.
    func addMove(of row: NetBoxRow, to operation: inout NetBoxOperation) -> IPAMStep.Field {
        let former = view.context.clusters.first { "\($0.row.id)" == row.fields[.cluster] }
        if cluster == nil {
            operation.references[NetBoxField.cluster.rawValue] = .made(.cluster(settings.site))
            operation.remembered[.cluster] = .made(.cluster(settings.site))
        }
        // NetBox gave the VM the former cluster's site, and fills in the new one's.
        if former?.forcesSite == true, cluster?.forcesSite == true {
            operation.body[WholeObject.site] = .null
        }
        return .init(NetBoxField.cluster.rawValue, from: former?.name ?? "", to: ownClusterName)
    }

    /// The name of the cluster that VMs go into.
    var ownClusterName: String { cluster?.name ?? settings.siteClusterName }

    /// What the plan's notes say about VMs that move or stay.
    var clusterNotes: [String] {
        let name = settings.siteClusterName
        var notes: [String] = []
        if !movingVMs.isEmpty {
            notes.append("VMs that move into the cluster \(ownClusterName): \(movingVMs.sample(5))")
        }
        notes += stuckVMs.prefix(Self.notedStuckVMs).map {
            "not moved into the cluster \(ownClusterName): \($0)"
        }
        if stuckVMs.count > Self.notedStuckVMs {
            notes.append("\(stuckVMs.count - Self.notedStuckVMs) more VMs are not moved")
        }
        if let cluster, cluster.name != name, cluster.setting == nil {
            notes.append(
                "the VMs stay in the cluster \(cluster.name), which has pipam's mark; they move "
                    + "once NetBox has a cluster \(name) without a mark")
        }
        return notes
    }

    /// The most VMs that get a note of their own for staying in a former cluster.
    private static let notedStuckVMs = 5
}
