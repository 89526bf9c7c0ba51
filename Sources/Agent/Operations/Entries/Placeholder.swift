import ClusterState
import Inventory
import Records
import Zones

/// What an import leaves of a row whose name has its entry at another address: an entry that keeps
/// the row's address, and has the name only in its note. It gives way if that entry moves there.
struct Placeholder {
    private let entry: OwnEntry
    /// The parts of its note that are no names of the device.
    private let remarks: [String]

    /// `nil` unless the entry at `address` is a placeholder for this device.
    init?(at address: ScopedAddress, for device: OwnEntry, in state: ReplicatedState) {
        guard state.rules.guardsEntryMoves, let name = device.name,
            let entry = state.ownEntry(at: address), state.givenName(ofEntryAt: address) == nil,
            entry.mac == nil || device.mac == nil || entry.mac == device.mac
        else { return nil }
        let meaning = { (text: String) in
            ImportedName(text, line: 0, at: device.address, in: state).name
        }
        guard entry.noteParts.contains(where: { meaning($0) == name }) else { return nil }
        self.entry = entry
        remarks = entry.noteParts.filter { !([name] + device.aliases).contains(meaning($0)) }
    }

    /// The move that an edit stands for if it only points an entry's record at its placeholder;
    /// `nil` for any other edit. An entry does not follow its record to another entry's address.
    static func move(by edit: RecordEdit, in state: ReplicatedState) -> EntryEdit? {
        guard edit.changes.count == 1, let set = edit.changes[0].set,
            set.ttlSeconds == state.zones.statics.sets[set.key]?.ttlSeconds,
            let move = edit.moves(in: state).first,
            let former = state.ownEntry(at: move.entry.address),
            let placeholder = Placeholder(at: move.target, for: former, in: state)
        else { return nil }
        var moved = placeholder.merged(into: former)
        moved.address = move.target
        guard state.objection(toSuccessor: moved) == nil else { return nil }
        let changes = [EntryEdit.Change(from: former.address, to: moved), placeholder.removal]
        return EntryEdit(changes, replaces: edit.takesNames).expecting(state)
    }

    /// Goes into the same edit as the move.
    var removal: EntryEdit.Change { .init(from: entry.address, to: nil) }

    /// The device's entry, with all that only the placeholder says.
    func merged(into device: OwnEntry) -> OwnEntry {
        var merged = device
        merged.mac = device.mac ?? entry.mac
        merged.link = device.link ?? entry.link
        let otherLink = [entry.link].compactMap(\.self).filter { $0 != merged.link }
        let new = (remarks + otherLink).filter { !device.noteParts.contains($0) }
        merged.note = ([device.note] + new).filter { !$0.isEmpty }.joined(separator: "; ")
        return merged
    }
}

extension OwnEntry {
    /// The texts that an import has joined in the note.
    fileprivate var noteParts: [String] { note.split(separator: "; ").map(String.init) }
}
