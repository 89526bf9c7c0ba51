import ClusterState
import Control
import Inventory
import Records
import Zones

extension EditStep {
    /// The guest whose names, addresses or hiding the step changes.
    var editedGuest: GuestID? {
        switch self {
        case .overrides(let id, _, _), .hiding(let id, _, _): id
        default: nil
        }
    }

    /// The step for the history; `nil` where the changes of zones and settings tell of it.
    func item(_ origin: HistoryItem.Origin) -> HistoryItem? {
        switch self {
        case .entry(let address, let from, let to):
            let words = { (entry: OwnEntry?) in
                entry.map { $0.phrases.isEmpty ? ["kept"] : $0.phrases } ?? []
            }
            return HistoryItem(
                origin, .claim, "entry \(address)", from: words(from), to: words(to),
                name: (to ?? from)?.name?.description, address: "\(address.address)")
        case .overrides(let id, let from, let to):
            return HistoryItem(
                origin, .guest, "guest \(id.vmid)", from: from.phrases, to: to.phrases,
                guest: id.vmid)
        case .hiding(let id, let from?, let to?):
            return HistoryItem(
                origin, .guest, "guest \(id.vmid)", from: ["hidden: \(from)"],
                to: ["hidden: \(to)"], guest: id.vmid)
        case .hiding(let id, let from, let to):
            return HistoryItem(
                origin, .guest, "guest \(id.vmid)", from: [from == nil ? "shown" : "hidden"],
                to: [to == nil ? "shown" : "hidden"], guest: id.vmid)
        case .muting(let muting):
            return HistoryItem(
                origin, .cluster, muting.subject, from: muting.isMuted ? [] : ["muted"],
                to: muting.isMuted ? ["muted"] : [], guest: muting.guest?.vmid)
        case .resolver(let edit):
            return HistoryItem(
                origin, .cluster, edit.subject, from: edit.reversed.phrases, to: edit.phrases)
        case .record(let place, let from?, let to?) where from.comment != to.comment:
            let words = { (comment: String) in comment.isEmpty ? [] : ["comment \"\(comment)\""] }
            return HistoryItem(
                origin, .record, "\(place.key.owner) \(place.key.type)",
                from: words(from.comment), to: words(to.comment),
                name: "\(place.key.owner)")
        case .record, .network, .zone, .rights, .keyed: return nil
        }
    }
}
