import ClusterState
import Inventory

/// A nameless entry that reserves an address for a device that may have moved there. An import
/// makes one if a row's name already has an entry at another address, and puts the name in its
/// note. It is merged into that entry if `address set` or an import moves the entry there.
struct Placeholder {
    private let entry: ManualEntry
    /// The parts of its note that are no names of the device.
    private let remarks: [String]

    /// `nil` unless the entry at `address` is a placeholder for this device.
    init?(at address: ScopedAddress, for device: ManualEntry, in state: ReplicatedState) {
        guard let name = device.name,
            let entry = state.manualEntry(at: address), state.storedName(ofEntryAt: address) == nil,
            entry.mac == nil || device.mac == nil || entry.mac == device.mac
        else { return nil }
        let meaning = { (text: String) in
            ImportedName(text, line: 0, at: device.address, in: state).name
        }
        guard entry.noteParts.contains(where: { meaning($0) == name }) else { return nil }
        self.entry = entry
        remarks = entry.noteParts.filter { !([name] + device.aliases).contains(meaning($0)) }
    }

    /// The change that removes the placeholder. It belongs in the same edit as the move.
    var removal: EntryEdit.Change { .init(from: entry.address, to: nil) }

    /// The device's entry, completed with the placeholder's MAC address, link and remarks.
    func merged(into device: ManualEntry) -> ManualEntry {
        var merged = device
        merged.mac = device.mac ?? entry.mac
        merged.link = device.link ?? entry.link
        let otherLink = [entry.link].compactMap(\.self).filter { $0 != merged.link }
        let new = (remarks + otherLink).filter { !device.noteParts.contains($0) }
        merged.note = ([device.note] + new).filter { !$0.isEmpty }.joined(separator: "; ")
        return merged
    }
}

extension ManualEntry {
    /// The texts that an import has joined in the note.
    fileprivate var noteParts: [String] { note.split(separator: "; ").map(String.init) }
}
