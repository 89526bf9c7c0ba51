import Inventory
import Problems

/// Proves that guests are gone. A guest that is not listed may be hidden by a lost privilege, by a
/// node that is cut off, or by a list made too early. It is gone if all of this holds:
///
///     the list is complete -> the token still sees guests by the many -> the cluster is quorate
///         -> its last node is online -> that node answers "does not exist"
///                                    or refuses us, and the cluster says that its number is free
///
/// The last condition is for a token with privileges on single guests or pools: these end with the
/// guest, and with them the right to read its configuration.
struct MissingGuests {
    /// Known guests that are not listed, each with its last place.
    private(set) var absent: [GuestID: GuestPlace] = [:]

    /// The most unlisted guests that one collection checks for deletion; the rest wait for the
    /// next.
    static let maximumProofs = 64

    /// Finds the known guests that are missing in a complete list.
    init(known: [GuestID: GuestPlace], listed: ResourceList) {
        guard listed.isComplete else { return }
        absent = known.filter { !listed.contains($0.key.vmid.number) }
    }

    /// The calls that prove that guests are gone, or the reasons why that is impossible now.
    struct Proofs {
        var calls: [Call] = []
        /// Why guests cannot be proven to be gone.
        var problems: [Problem] = []
        /// The last guest that this is about; `nil` if there is none.
        var last: GuestID?
    }

    /// Plans the calls that prove guests gone. They start after `last`, where the previous
    /// collection ended, so that guests that cannot be proven gone do not block the others.
    func proofs(
        status: ClusterStatus, permissions: Permissions, baseline: Permissions, after last: GuestID?
    ) -> Proofs {
        var proofs = Proofs(last: last)
        guard !absent.isEmpty else { return proofs }
        if let lost = permissions.lostSight(since: baseline) {
            proofs.problems = [
                Problem(
                    .tokenLacksPrivilege, .api,
                    "the token has lost \(lost): guests may be hidden, so none is removed",
                    remedies: [
                        "grant the privilege again, or restart the agent to accept its absence"
                    ])
            ]
            return proofs
        }
        guard status.isQuorate else { return proofs }
        let ids = absent.keys.sorted()
        let start = last.flatMap { last in ids.firstIndex { $0 > last } } ?? 0
        for id in (ids[start...] + ids[..<start]).prefix(Self.maximumProofs) {
            guard let place = absent[id] else { continue }
            if status.nodes[place.node]?.isOnline == true {
                proofs.calls.append(.presence(place))
            } else {
                proofs.problems.append(
                    Self.unproven(id, place, isMember: status.nodes[place.node] != nil))
            }
            proofs.last = id
        }
        return proofs
    }

    private static func unproven(_ id: GuestID, _ place: GuestPlace, isMember: Bool) -> Problem {
        let state = isMember ? "is offline" : "is not a member of the cluster any more"
        let host = "\(HostID(place.node, at: id.site))"
        let remedy: Remedy =
            isMember
            ? "bring the node back, or delete it from Proxmox if it is gone for good"
            : "if it is gone for good, run `pipamctl guest forget --host \(host)`"
        return .guestNotListed(
            id.vmid, doubt: "and its last node \(place.node) \(state)",
            remedies: [remedy],
            absentHosts: isMember ? [host] : [])
    }

    /// The guests that are gone if nothing is at this place.
    func gone(from place: GuestPlace) -> [GuestID] {
        absent.filter { $0.value == place }.map(\.key)
    }
}
