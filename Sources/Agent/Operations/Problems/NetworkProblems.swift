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
        let drift = Self.problem(of: settled.map { ($0.0.guest.id, $0.1) })
        let problems = [pendingProblem, drift, missingProblem, hasAPI ? nil : tokenAdvice]
        return (
            problems.compactMap(\.self) + conflictProblems + contradictions,
            settled.count < drifts.count
        )
    }

    /// Advises to make a token for Proxmox's API where the addresses of virtual machines are
    /// unknown: only their guest agents know them. `nil` if a token would not help.
    private var tokenAdvice: Problem? {
        let silent = guests.values.filter { entry in
            entry.goneAtSeconds == nil && entry.guest.kind == .qemu
                && entry.guest.runState == .running && !entry.guest.interfaces.isEmpty
                && entry.guest.interfaces.allSatisfy(\.addresses.isEmpty)
                && entry.guest.addressProblem != .agentDisabled
        }
        guard let first = silent.map(\.guest.id).min() else { return nil }
        return Problem(
            .tokenMissing, .guests,
            "no address is known for VM \(first)\(Self.others(silent.count - 1)), since pipam has "
                + "no Proxmox API token to query guest agents"
        )
    }

    private var pendingProblem: Problem? {
        let names = links.values.filter(\.hasPendingChanges).map(\.node).sorted()
        guard let first = names.first else { return nil }
        return Problem(
            .networkNotApplied, .host(first),
            "network changes made in Proxmox are not applied on \(names.joined(separator: ", "))")
    }

    private static func problem(
        of drifts: [(GuestID, (interface: String, drift: NetworkDrift))]
    ) -> Problem? {
        guard let (id, first) = drifts.min(by: { ($0.0, $0.1.interface) < ($1.0, $1.1.interface) })
        else { return nil }
        return Problem(
            .networkDrift, .guest(id.vmid),
            "guest \(id) \(first.interface): \(first.drift)\(Self.others(drifts.count - 1))")
    }

    private var missingProblem: Problem? {
        let missing = guests.values.filter(\.isMissing)
        guard let end = missing.compactMap(\.awaitedUntilSeconds).min() else { return nil }
        return Problem(
            .guestsNotBack, .guests,
            "\(Wording.count(missing.count, "guest")) of the restored backup not back yet: "
                + "\(label(of: missing.map(\.guest.id).sorted())); names, addresses and claims are "
                + "kept until \(Wording.time(end))")
    }

    private static func others(_ count: Int) -> String {
        count > 0 ? ", and \(count) more" : ""
    }
}
