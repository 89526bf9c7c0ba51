import ForeignInventory
import Inventory
import JSON
import Planning

/// Compares guests with what NetBox shows of them, and plans what to change there. Pure.
/// Equal arguments give equal plans, and a plan made after a plan was carried out is empty.
///
///     clusters ──> VMs ──> interfaces ──> addresses ──> what is left of ours
struct NetBoxComparison {
    typealias Plan = IPAMPlan<[NetBoxOperation]>

    let view: NetBoxView
    let request: IPAMPlanRequest
    /// The settings for the site whose guests are being compared.
    private(set) var settings: NetBoxSettings
    let wanted: WantedFields
    let index: NetBoxIndex
    /// The guest that holds each address; see `IPAMPlanRequest.holders`.
    let holders: [NetBoxAddressKey: GuestID]
    /// The marks of VMs that somebody has put into another cluster.
    let movedAway: Set<GuestMark>
    /// Whether the plan may create more objects once `ending` has been inspected.
    var awaitsInspection = false
    /// Leftover objects that have to be inspected (`view.inspection`) before they may be deleted.
    var ending: Set<NetBoxObject> = []
    /// The NetBox ids of our addresses that guests still need.
    var keptAddresses: Set<Int> = []
    var keptInterfaces: Set<Int> = []
    /// Others' VMs that this plan takes over.
    var takenVMs: Set<Int> = []
    /// Addresses that guests have and that belong to others at NetBox, by id.
    var othersAddresses: Set<Int> = []
    /// The names of unmarked VMs outside our cluster that match guests, keyed by NetBox's cluster
    /// id ("" for none).
    var guestsElsewhere: [String: Set<String>] = [:]
    /// Fields that people set and pipam leaves alone: "comments of web (101)".
    var keptFields: [String] = []
    /// Interfaces that get no VLAN, and how many of NetBox's fit equally well, keyed by number.
    var unmatchedVLANs: [Int: (candidates: Int, interfaces: [String])] = [:]
    var plan: Plan

    /// The cluster that the VMs of that site go into.
    var cluster: NetBoxContext.Cluster?
    /// Whether the plan creates the type of clusters already.
    var makesClusterType = false
    /// The labels of the guests whose VMs this plan puts into that cluster.
    var movingVMs: [String] = []
    /// The VMs that NetBox would not let into that cluster, each with the reason.
    var stuckVMs: [String] = []

    init(_ view: NetBoxView, _ request: IPAMPlanRequest, _ settings: NetBoxSettings) {
        let view = view.inherited(for: request, settings)
        self.view = view
        self.request = request
        self.settings = settings
        let index = NetBoxIndex(view, cluster: settings.cluster)
        self.index = index
        wanted = WantedFields(request.guests, version: view.version, choices: settings.fields) {
            index.vms[request.mark(of: $0, in: settings.cluster)]?.fields[.name]
        }
        movedAway = Set(index.vms.filter { view.hasMovedAway($0.value, settings) }.keys)
        ending = view.leftBehind
        holders = request.holders(by: view.context.key)
        plan = Plan(place: Plan.place(of: settings.clusterName))
    }

    /// Makes the plan. Throws if a person has to correct something first.
    mutating func compare() throws(ProviderError) -> Plan {
        plan.server = "NetBox \(view.version)"
        guard request.purpose == .bringIntoStep || request.purpose == .adopt else {
            findCluster()
            endLeftovers()
            if request.purpose.isCleaning, request.only == nil { releaseClusters { _ in true } }
            return finished()
        }
        let guests = Dictionary(grouping: checkedGuests, by: \.id.site)
        // The first site comes last, since the plan's notes speak of its cluster.
        let sites =
            request.sites.filter { $0 != request.firstSite }
            + request.sites.filter { $0 == request.firstSite }
        for site in sites {
            settings = settings.at(request.marked(site))
            do throws(ProviderError) {
                try compareCluster()
            } catch {
                guard site != request.firstSite else { throw error }
                // One site's cluster does not hold up the others.
                plan.conflicts += (guests[site] ?? []).map {
                    IPAMConflict(object($0), of: $0.id, reason: "\(error.reason); \(error.remedy)")
                }
                continue
            }
            if site == sites.last { compareTags() }
            for guest in guests[site] ?? [] { compare(guest) }
        }
        guard request.purpose == .bringIntoStep else { return finished() }
        let marked = request.sites.map(request.marked)
        releaseClusters { !marked.contains($0.mark?.site ?? .lone) }
        endLeftovers()
        return finished()
    }

    func mark(of id: GuestID) -> GuestMark { request.mark(of: id, in: settings.cluster) }

    /// The changes that a plan shows: `fields`, or a placeholder if only pipam's own records
    /// change.
    static func reported(_ fields: [IPAMStep.Field]) -> [IPAMStep.Field] {
        fields.isEmpty ? [.init(GuestMark.writtenField, to: "as it stands")] : fields
    }

    /// The final plan, with defaults filled into new objects, conflicts sorted and notes added.
    private func finished() -> Plan {
        var plan = plan
        if let fields = view.details?.newFields {
            plan.steps = plan.steps.map { step in
                Plan.Step(
                    step.shown,
                    step.work.map { $0.completed(with: fields[$0.model] ?? [:], settings.defaults) }
                )
            }
        }
        plan.conflicts.sort { $0.object < $1.object }
        plan.notes = notes
        return plan
    }

    /// The guests that the request covers, sorted by id.
    private var checkedGuests: [IPAMGuest] {
        request.guests.values.filter { request.only?.contains($0.id) ?? true }
            .sorted { $0.id < $1.id }
    }
}

extension NetBoxContext {
    /// The keys of the addresses on these interfaces.
    func keys(of interfaces: [IPAMGuest.Interface]) -> [NetBoxAddressKey] {
        interfaces.flatMap(\.addresses).compactMap { key(of: $0.scoped) }
    }

    /// The key of an address; `nil` if NetBox has no VRF for its routing domain, or several.
    func key(of address: ScopedAddress) -> NetBoxAddressKey? {
        guard address.routingDomain != .global else {
            return NetBoxAddressKey(vrf: nil, address: address.address)
        }
        let found = vrfs(of: address.routingDomain)
        guard found.count == 1 else { return nil }
        return NetBoxAddressKey(vrf: found[0], address: address.address)
    }
}

// MARK: - What all guests share

extension NetBoxComparison {
    /// Creates the tags for VMs and containers; all others are used if they exist.
    private mutating func compareTags() {
        guard request.purpose == .bringIntoStep, settings.fields.contains(.tags) else { return }
        for kind in [Guest.Kind.qemu, .lxc] where !view.context.hasTag(kind.rawValue) {
            guard checkedGuests.contains(where: { $0.kind == kind }) else { continue }
            var operation = NetBoxOperation(.tag, .tag, .create(nil))
            operation.body = ["name": .string(kind.rawValue), "slug": .string(kind.rawValue)]
            plan.add(
                .create, IPAMObjectName(kind: "tag", name: kind.rawValue), of: nil, [operation])
        }
    }
}
