import ClusterState
import Inventory
import Planning
import Records
import Zones

/// Somebody else's address records at a guest's name, in the other address family. With ours beside
/// them, the name may lead to two machines.
struct ForeignAddresses: Sendable {
    /// The record set that is not ours.
    let key: RecordSetKey
    /// Its addresses; `nil` if it has a form that pipam does not read.
    private let addresses: [IPAddress]?

    /// Finds the record set beside one of ours; `nil` if there is none.
    init?(beside ours: RecordSetKey, in found: [RecordSetKey: FoundEntry<RecordSet>]) {
        guard ours.type == .a || ours.type == .aaaa else { return nil }
        key = RecordSetKey(owner: ours.owner, type: ours.type == .a ? .aaaa : .a)
        guard let entry = found[key], entry.ownership != .ours(isIntact: true) else { return nil }
        // A mark may stand without its records.
        guard entry.content != nil || entry.ownership == .unmarked else { return nil }
        addresses = entry.content?.data.compactMap { IPAddress(octets: $0) }
    }

    /// Whether `ours` is a guest's, and not all of these addresses are known as that guest's. What
    /// the operator has added himself is written as it is.
    func leadElsewhere(than ours: RecordSetKey, at provider: String, in state: ReplicatedState)
        -> Bool
    {
        let guests = (state.zones.sources(of: ours) ?? []).compactMap { state.guests[$0.guest] }
        guard !guests.isEmpty else { return false }
        guard let addresses else { return true }
        let seen = guests.flatMap(\.guest.interfaces).flatMap(\.addresses).map(\.address.address)
        let served = (state.zones.set(key)?.data ?? []).compactMap { IPAddress(octets: $0) }
        let inside = seen.map(state.settings.naming.selection.published) + served
        let view = state.settings.providers[provider]?.view
        let outside = view.map { inside.map($0.selection.published) } ?? []
        return !Set(addresses).isSubset(of: seen + inside + outside)
    }

    /// Why no address is added beside them, with the remedy.
    var objection: String {
        let list = addresses.map { " (\($0.map(\.description).joined(separator: ", ")))" } ?? ""
        return "\(key)\(list) is not pipam's, and is not known to lead to this guest; delete it "
            + "there, or rename the guest"
    }
}
