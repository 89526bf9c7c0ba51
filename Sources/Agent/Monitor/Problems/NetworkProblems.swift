import ClusterState
import Inventory
import Problems

extension ReplicatedState {
    /// Problems in the hosts' networks, one for each kind.
    ///
    /// - Parameter hasAPI: this host also reads guests from Proxmox's API.
    /// - Parameter settledSeconds: drift of guests that changed after this time is left out.
    ///
    /// `isUnsettled`: some was left out.
    func networkProblems(
        hasAPI: Bool, settledSeconds: UInt64
    ) -> (problems: [Problem], isUnsettled: Bool) {
        let drifts = guestsThatMayDrift.filter { $0.goneAtSeconds == nil }.flatMap { entry in
            entry.guest.networkDrift(on: links[entry.guest.host]).map { (entry, $0) }
        }
        let settled = drifts.filter { $0.0.derivedAtSeconds <= settledSeconds }
        let drift = mutes.split(settled.map { ($0.0.guest.id, $0.1) }, .networkDrift) {
            ["\($0.0)"]
        }
        .compactMap(problem)
        let problems = [
            pendingProblems, drift, missingProblems, hasAPI ? [] : tokenAdvice, conflictProblems,
            contradictions, moveOffers, takenAliases,
        ]
        return (Array(problems.joined()), settled.count < drifts.count)
    }

    /// Advises to make a token for Proxmox's API where the addresses of virtual machines are
    /// unknown: only their guest agents know them. Empty if a token would not help.
    private var tokenAdvice: [Problem] {
        let silent = unusualGuests.filter { entry in
            entry.goneAtSeconds == nil && entry.guest.kind == .qemu
                && entry.guest.runState == .running && !entry.guest.interfaces.isEmpty
                && entry.guest.interfaces.allSatisfy(\.addresses.isEmpty)
                && entry.guest.addressProblem != .agentDisabled
        }
        return mutes.split(silent.map(\.guest.id).sorted(), .tokenMissing).map { ids in
            .tokenMissing(for: ids, labels: label(of: ids))
        }
    }

    /// Notices about hosts on which network changes made in Proxmox are not applied yet.
    private var pendingProblems: [Problem] {
        let names = links.filter(\.value.hasPendingChanges).keys.sorted().map(\.description)
        return mutes.split(names, .networkNotApplied).map(Problem.networkNotApplied)
    }

    private func problem(
        of drifts: [(GuestID, (interface: String, drift: NetworkDrift))]
    ) -> Problem? {
        guard let (id, first) = drifts.min(by: { ($0.0, $0.1.interface) < ($1.0, $1.1.interface) })
        else { return nil }
        return .networkDrift(
            of: "\(first.interface) of \(label(of: [id]))", "\(first.drift)",
            others: drifts.count - 1, guests: Set(drifts.map(\.0)).sorted())
    }

    /// Notices about guests of a restored backup that Proxmox does not have yet.
    private var missingProblems: [Problem] {
        let missing = unusualGuests.filter(\.isMissing)
        guard let end = missing.compactMap(\.awaitedUntilSeconds).min() else { return [] }
        return mutes.split(missing.map(\.guest.id).sorted(), .guestsNotBack).map { ids in
            .guestsNotBack(ids, labels: label(of: ids), untilSeconds: end)
        }
    }
}
