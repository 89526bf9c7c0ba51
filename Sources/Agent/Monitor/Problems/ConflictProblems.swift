import ClusterState
import Inventory
package import Problems

extension ReplicatedState {
    /// How many conflicts are reported individually, for errors and for notices each.
    private static let reportedConflicts = 20

    /// A problem for each conflict of the address table in which a running guest takes part. It is
    /// an error only if two guests or hosts answer at the address on one link.
    var conflictProblems: [Problem] {
        let conflicts = addressTable.conflicts.filter { !running(in: $0).isEmpty }
        return problems(of: conflicts.filter(\.isInUseTwice), .addressInUseTwice, as: error)
            + problems(of: conflicts.filter { !$0.isInUseTwice }, .addressContested, as: notice)
    }

    private func problems(
        of conflicts: [AddressUseConflict], _ code: ProblemCode,
        as problem: (AddressUseConflict) -> Problem
    ) -> [Problem] {
        let items = { (conflict: AddressUseConflict) in
            Set(conflict.guests.compactMap(\.guest)).sorted().map {
                "\($0) \(conflict.address.address)"
            }
        }
        return mutes.problems(
            conflicts, code, shown: Self.reportedConflicts, items: items, each: problem
        ) { count in
            Problem(
                code, .guests, "the same problem affects \(count) more addresses",
                remedies: ["`pipamctl network list` shows the networks that have them"])
        }
    }

    private func running(in conflict: AddressUseConflict) -> [GuestID] {
        conflict.guests.compactMap(\.guest).filter { guests[$0]?.guest.runState == .running }
    }

    private func error(about conflict: AddressUseConflict) -> Problem {
        let ids = conflict.answering.compactMap(\.guest)
        guard ids.count > 1 else {
            return Problem(
                .addressInUseTwice, .guests,
                """
                \(label(of: ids)) has \(conflict.address), the address of \
                \(conflict.other?.description ?? "a host")
                """,
                remedies: renumbering(ids))
        }
        let rest = ids.count > 2 ? " (and \(ids.count - 2) more)" : ""
        let summary: Phrase =
            "\(label(of: [ids[0]])) and \(label(of: [ids[1]]))\(rest) both have \(conflict.address)"
        let apart: Remedy =
            "if their bridges or VLANs are separate networks, say so in proxmox.routing_domains"
        return Problem(
            .addressInUseTwice, .guests, summary,
            remedies: renumbering(ids) + ["`pipamctl topology` shows both"]
                + (Set(conflict.answering.map(link)).count > 1 ? [apart] : []),
            namesAllItems: conflict.guests.count == 2)
    }

    /// Advises another address for one of the guests, preferably for one without a name.
    private func renumbering(_ ids: [GuestID]) -> [Remedy] {
        let guest = (ids.last { !hasName($0) } ?? ids.last).flatMap { guests[$0]?.guest }
        return guest.map { [Remedy($0.renumbering)] } ?? []
    }

    /// The bridge and VLAN tag of the guest's NIC, as a key of `proxmox.routing_domains`.
    private func link(of use: AddressUse) -> String {
        guard let id = use.guest, let key = use.interface?.key,
            let nic = guests[id]?.guest.interfaces.first(where: { $0.key == key })
        else { return "" }
        return (nic.attachment?.bridge ?? nic.bridge ?? "") + (nic.vlan.map { ".\($0)" } ?? "")
    }

    /// The notice about a guest that duplicates another's address on a bridge without an uplink,
    /// where the two cannot collide; `nil` if the conflict has no such guest.
    private func copyNotice(about conflict: AddressUseConflict) -> Problem? {
        let holder = addressTable.entry(of: conflict.address).holder
        guard let copy = conflict.isolated.last(where: { $0 != holder }) ?? conflict.isolated.last,
            let id = copy.guest
        else { return nil }
        let rest = conflict.guests.compactMap(\.guest).filter { $0 != id }
        let other = rest.isEmpty ? conflict.other?.description : label(of: rest)
        return Problem(
            .addressContested, .guest(id.vmid),
            """
            \(label(of: [id])) has \(conflict.address) on \(link(of: copy)), which has no uplink, \
            and so has \(other ?? "a host") elsewhere
            """,
            remedies: [
                """
                to keep the two apart, add \"\(link(of: copy))\" = \"isolated\" to \
                [proxmox.routing_domains] on every host
                """
            ])
    }

    private func notice(about conflict: AddressUseConflict) -> Problem {
        if let notice = copyNotice(about: conflict) { return notice }
        let running = running(in: conflict)
        let first = conflict.answering.first?.guest ?? running[0]
        let start = "\(label(of: [first])) has \(conflict.address)"
        if let other = conflict.other {
            var remedies = renumbering([first])
            if let claim = other.claim { remedies.append(claim.release(after: "or")) }
            if other.entry != nil {
                remedies.append(
                    """
                    or move the entry with `pipamctl address set \
                    \(words: conflict.address.arguments) --address ADDRESS`
                    """
                )
            }
            return Problem(
                .addressContested, .guest(first.vmid), "\(start), and so has \(other)",
                remedies: remedies)
        }
        let rest = conflict.guests.compactMap(\.guest).filter { $0 != first }
        let state = running.count > 1 ? "which does not use it now" : "which does not run"
        return Problem(
            .addressContested, .guest(first.vmid),
            "\(start), and so has \(label(of: rest)), \(state)", remedies: renumbering(rest))
    }
}

extension Claim {
    /// The command that releases the claim, with its key or with a placeholder.
    package func releaseCommand(showingKey: Bool) -> ShellCommand {
        let text = showingKey ? key.text : "KEY"
        var options = if case .id = key { ["--id", text] } else { ["--key", text] }
        if let user = key.user { options += ["--user", user] }
        return
            "pipamctl address release \(pool.subnet) \(words: options + pool.routingDomain.option)"
    }

    /// How to release the claim, without its key if not every reader may know that.
    func release(after start: Phrase) -> Remedy {
        let command = releaseCommand(showingKey: key.isPublic)
        let step: Phrase = "\(start) release the claim with \(command)"
        return key.isPublic ? Remedy(step) : Remedy(step, "`pipamctl address list` shows the key")
    }
}
