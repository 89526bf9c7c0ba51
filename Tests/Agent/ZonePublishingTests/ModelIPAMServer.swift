import Inventory
import Planning

/// An IPAM server in memory that knows machines by name, and fails on demand.
actor ModelIPAMServer: IPAMProvider {
    typealias Work = IPAMGuest?

    nonisolated let name = "netbox"
    private(set) var vms: [GuestID: IPAMGuest] = [:]
    /// The guests that it refuses.
    var poison: Set<GuestID> = []
    /// How many steps it carries out before it fails; `nil` if it does not fail.
    var stepsLeft: Int?
    var failure: ProviderError?
    /// The numbers of claims for which it has an address.
    var claims: [UInt64] = []
    private(set) var requests: [IPAMPlanRequest] = []

    func set(_ change: @Sendable (isolated ModelIPAMServer) -> Void) { change(self) }

    func remove(_ id: GuestID) { vms[id] = nil }

    func plan(
        _ request: IPAMPlanRequest
    ) async throws(ProviderError) -> IPAMPlan<IPAMGuest?> {
        if let failure { throw failure }
        requests.append(request)
        var plan = IPAMPlan<IPAMGuest?>(place: "pve")
        plan.server = "Model 1"
        for claim in claims {
            plan.claimed[claim] = IPAMObjectName(kind: "address", name: "10.0.0.\(claim)")
        }
        let wanted = request.purpose == .clean ? [:] : request.guests
        let ids = request.only ?? Set(wanted.keys).union(vms.keys)
        for id in ids.sorted() {
            let object = IPAMObjectName(kind: "VM", name: "\(id)")
            let found = vms[id]
            let guest = wanted[id]
            guard found != guest else {
                plan.settled += 1
                continue
            }
            let action: IPAMStep.Action = guest == nil ? .remove : found == nil ? .create : .change
            plan.steps.append(
                .init(IPAMStep(action, object, of: id, isCounted: guest == nil), guest))
        }
        return plan
    }

    func write(
        _ steps: [IPAMPlan<IPAMGuest?>.Step],
        mayWrite: @escaping @Sendable () async throws(ProviderError) -> Void
    ) async -> IPAMOutcome {
        var outcome = IPAMOutcome()
        for (place, step) in steps.enumerated() {
            do throws(ProviderError) { try await mayWrite() } catch {
                outcome.failure = error
                return outcome
            }
            if stepsLeft == 0 {
                outcome.failure = ProviderError(.transient, reason: "gone", remedy: "")
                return outcome
            }
            stepsLeft = stepsLeft.map { $0 - 1 }
            guard let id = step.shown.guest, !poison.contains(id) else {
                outcome.refused[place] = "not this one"
                continue
            }
            vms[id] = step.work
            outcome.done.insert(place)
        }
        return outcome
    }
}
