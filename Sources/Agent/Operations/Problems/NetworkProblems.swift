import ClusterState
import Inventory
import Problems
import TerminalText

extension ReplicatedState {
    /// Problems in the hosts' networks, one for each kind.
    ///
    /// - `hasAPI`: this host also reads guests from Proxmox's API.
    /// - `settledSeconds`: drift of guests that changed after this time is left out.
    ///
    /// `isUnsettled`: some was left out.
    func networkProblems(
        hasAPI: Bool, settledSeconds: UInt64
    ) -> (problems: [Problem], isUnsettled: Bool) {
        let drifts = guests.values.filter { $0.goneAtSeconds == nil }.flatMap { entry in
            entry.guest.networkDrift(on: links[entry.guest.node]).map { (entry, $0) }
        }
        let settled = drifts.filter { $0.0.derivedAtSeconds <= settledSeconds }
        let drift = mutes.split(settled.map { ($0.0.guest.id, $0.1) }, .networkDrift) {
            ["\($0.0)"]
        }
        .compactMap(problem)
        let problems = [
            pendingProblems, drift, missingProblems, hasAPI ? [] : tokenAdvice, conflictProblems,
            contradictions, lostAliases, takenAliases,
        ]
        return (Array(problems.joined()), settled.count < drifts.count)
    }

    /// Advises to make a token for Proxmox's API where the addresses of virtual machines are
    /// unknown: only their guest agents know them. Empty if a token would not help.
    private var tokenAdvice: [Problem] {
        let silent = guests.values.filter { entry in
            entry.goneAtSeconds == nil && entry.guest.kind == .qemu
                && entry.guest.runState == .running && !entry.guest.interfaces.isEmpty
                && entry.guest.interfaces.allSatisfy(\.addresses.isEmpty)
                && entry.guest.addressProblem != .agentDisabled
        }
        return mutes.split(silent.map(\.guest.id).sorted(), .tokenMissing).map { ids in
            Problem(
                .tokenMissing, .guests,
                "no address is known for \(label(of: ids)), since pipam "
                    + "has no Proxmox API token to query guest agents",
                items: ids.map(\.description))
        }
    }

    private var pendingProblems: [Problem] {
        let names = links.values.filter(\.hasPendingChanges).map(\.node).sorted()
        return mutes.split(names, .networkNotApplied).map { names in
            Problem(
                .networkNotApplied, .host(names[0]),
                "network changes made in Proxmox are not applied on "
                    + names.joined(separator: ", "), items: names)
        }
    }

    private func problem(
        of drifts: [(GuestID, (interface: String, drift: NetworkDrift))]
    ) -> Problem? {
        guard let (id, first) = drifts.min(by: { ($0.0, $0.1.interface) < ($1.0, $1.1.interface) })
        else { return nil }
        return Problem(
            .networkDrift, .guest(id.vmid),
            "\(first.interface) of \(label(of: [id])): \(first.drift)"
                + (drifts.count > 1 ? ", and \(drifts.count - 1) more" : ""),
            remedy: "stop and start it in Proxmox; \(ProblemCode.networkDrift.remedy)",
            items: Set(drifts.map(\.0)).sorted().map(\.description))
    }

    private var missingProblems: [Problem] {
        let missing = guests.values.filter(\.isMissing)
        guard let end = missing.compactMap(\.awaitedUntilSeconds).min() else { return [] }
        return mutes.split(missing.map(\.guest.id).sorted(), .guestsNotBack).map { ids in
            Problem(
                .guestsNotBack, .guests,
                "Proxmox lacks \(Wording.count(ids.count, "guest")) of the restored backup: "
                    + "\(label(of: ids)); names, addresses and claims are kept until "
                    + UTCText.minute(end), items: ids.map(\.description))
        }
    }
}
