import Problems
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
        case .move(let move): move.taker
        default: nil
        }
    }

    /// The step for the history; `nil` where the changes of zones and settings tell of it.
    func item(_ origin: HistoryItem.Origin) -> HistoryItem? {
        switch self {
        case .entry(let address, let from, let to):
            let words = { (entry: ManualEntry?) in
                entry.map { $0.phrases.isEmpty ? ["kept"] : $0.phrases } ?? []
            }
            return HistoryItem(
                origin, .init(.entry, before: from.map { .init($0) }, after: to.map { .init($0) }),
                "entry \(address)", from: words(from), to: words(to),
                name: (to ?? from)?.name?.description, address: "\(address.address)")
        case .overrides(let id, let from, let to):
            return HistoryItem(
                origin, .init(.guestOverrides, before: .init(from), after: .init(to)),
                "guest \(id.vmid)", from: from.phrases, to: to.phrases,
                guest: id.vmid)
        case .hiding(let id, let from?, let to?):
            return HistoryItem(
                origin, .init(.guestHidden), "guest \(id.vmid)", from: ["hidden: \(from)"],
                to: ["hidden: \(to)"], guest: id.vmid)
        case .hiding(let id, let from, let to):
            return HistoryItem(
                origin, .init(to == nil ? .guestShown : .guestHidden), "guest \(id.vmid)",
                from: [from == nil ? "shown" : "hidden"],
                to: [to == nil ? "shown" : "hidden"], guest: id.vmid)
        case .move(let move):
            return HistoryItem(
                origin, .init(.guestMoved, key: "\(move.giver)"), "guest \(move.taker)",
                to: ["moved from \(move.giver)"], guest: move.taker.vmid)
        case .muting(let muting):
            return HistoryItem(
                origin, .init(.muting, key: muting.key.code, part: muting.key.subject),
                muting.subject, from: muting.isMuted ? [] : ["muted"],
                to: muting.isMuted ? ["muted"] : [], guest: muting.guest?.vmid)
        case .resolver(let edit):
            return HistoryItem(
                origin, .init(.resolver), edit.subject, from: edit.reversed.phrases,
                to: edit.phrases)
        case .record(let place, let from?, let to?) where from.comment != to.comment:
            let words = { (comment: String) in comment.isEmpty ? [] : ["comment \"\(comment)\""] }
            return HistoryItem(
                origin, .init(.recordComment, key: "\(place.key.type)"),
                "\(place.key.owner) \(place.key.type)",
                from: words(from.comment), to: words(to.comment),
                name: "\(place.key.owner)")
        case .record, .network, .zone, .rights, .keyed: return nil
        }
    }
}

extension HistoryValues.State {
    fileprivate init(_ entry: ManualEntry) {
        self.init(
            name: entry.name?.description, mac: entry.mac?.description,
            aliases: entry.aliases.map(\.description))
        reverseName = entry.reverseName?.description
        link = entry.link.map { "\($0)" }
        note = entry.note.isEmpty ? nil : entry.note
    }

    fileprivate init(_ overrides: GuestOverrides) {
        self.init(
            name: overrides.name.map { "\($0)" }, aliases: overrides.aliases.map { "\($0)" },
            addresses: overrides.addresses.map(\.address.address.description))
        link = overrides.link.map { "\($0)" }
    }
}
