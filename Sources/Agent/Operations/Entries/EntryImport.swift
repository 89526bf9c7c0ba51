import ClusterState
import Control
import Imports
import Inventory
import Records
import TerminalText
import Zones

/// The entries that the rows of a sheet add and update. Nothing is removed, and no text of a row is
/// lost: a name or MAC address that cannot be used goes into the note.
struct EntryImport {
    private let state: ReplicatedState
    private var entries: [ScopedAddress: OwnEntry] = [:]
    /// The address that earlier rows have given each name, keyed by record set.
    private var named: [RecordSetKey: ScopedAddress] = [:]
    private var remarks: [(line: Int, text: String)]

    /// How many warnings are listed.
    private static let warningLimit = 100

    init(_ sheet: AddressSheet, into state: ReplicatedState) throws(ControlError) {
        self.state = state
        remarks = sheet.remarks
        for row in sheet.rows { try add(row) }
    }

    var changes: [EntryEdit.Change] {
        entries.sorted { $0.key < $1.key }.compactMap { address, entry in
            guard entry != state.ownEntry(at: address) else { return nil }
            return EntryEdit.Change(from: state.editableEntry(at: address)?.address, to: entry)
        }
    }

    var warnings: [String] {
        let lines = remarks.sorted { $0.line < $1.line }.map { "line \($0.line): \($0.text)" }
        let rest = lines.count - Self.warningLimit
        return lines.prefix(Self.warningLimit) + (rest > 0 ? ["and \(rest) more like these"] : [])
    }

    private mutating func add(_ row: AddressSheet.Row) throws(ControlError) {
        let address = state.scoped(
            row.address, in: try row.routingDomain.map(RoutingDomain.checked))
        let (earlier, former) = (entries[address], state.editableEntry(at: address))
        var entry = earlier ?? former ?? OwnEntry(address)
        var notes = [row.note]
        let mac = MACAddress(row.mac).flatMap { $0.isMulticast || $0.bits == 0 ? nil : $0 }
        // A second row for an address only adds to the first.
        if let mac, earlier?.mac ?? mac == mac { entry.mac = mac } else { notes.append(row.mac) }
        // An address that is somebody else's only gets the note.
        if let holder = state.objection(to: OwnEntry(address, name: .root), after: former) {
            (entry.mac, entry.name) = (former?.mac, former?.name)
            notes = [
                isKnown(row.name, to: holder) ? "" : row.name, row.note,
                holder.interface?.mac == mac && mac != nil ? "" : row.mac,
            ]
            guard former != nil || notes.contains(where: { !$0.isEmpty }) else { return }
        } else if !row.name.isEmpty {
            let name = name(
                of: row, at: address, unlessOther: earlier?.name ?? recordOnlyName(at: address))
            entry.name = name ?? entry.name
            if !(name.map { Self.says(row.name, $0) } ?? false) { notes.insert(row.name, at: 0) }
        }
        let note = ([earlier?.note ?? ""] + notes).filter { !$0.isEmpty }.joined(separator: "; ")
        guard note.utf8.count <= OwnEntry.noteLimitOctets else {
            throw .invalid(
                "line \(row.line): the note is longer than \(OwnEntry.noteLimitOctets) bytes",
                remedy: "shorten it; nothing was imported")
        }
        entry.note = note.isEmpty ? entry.note : note
        entries[address] = entry
    }

    /// The name of a record that was not made for an entry, which an import does not replace.
    private func recordOnlyName(at address: ScopedAddress) -> DomainName? {
        state.ownEntry(at: address) == nil ? state.editableEntry(at: address)?.name : nil
    }

    /// The text is the name of the guest that holds the address.
    private func isKnown(_ text: String, to holder: AddressUse) -> Bool {
        holder.guest.flatMap { state.guests[$0] }?.guest.isCalled(text) ?? false
    }

    /// The text is the name, with or without its domain.
    private static func says(_ text: String, _ name: DomainName) -> Bool {
        name == DomainName(text) || "\(name)".hasPrefix(text.lowercased() + ".")
    }

    /// A name for the row that nobody else has; `nil`, with a remark, if there is none.
    ///
    /// - `present`: the name that the address has and keeps.
    private mutating func name(
        of row: AddressSheet.Row, at address: ScopedAddress, unlessOther present: DomainName?
    ) -> DomainName? {
        let name = usableName(row.name, at: address)
        let key = name.map { RecordSetKey(owner: $0, type: address.address.recordType) }
        let reason: String? =
            if let name, let key {
                if let present, present != name {
                    "\(address) has the name \(present)"
                } else if state.editableEntry(at: address)?.name == nil,
                    let prefix = state.shownNetwork(withEdge: address)
                {
                    "\(address) is the network or broadcast address of \(prefix)"
                } else if let other = named[key], other != address {
                    "\(name) is the name of \(other)"
                } else if let guest = state.zones.occupants(of: name, losingTo: key.type).min() {
                    "\(name) is a name of guest \(guest)"
                } else {
                    state.objection(toName: name, of: address)?.description
                }
            } else {
                state.domain(of: address) == nil
                    ? "\(address) is in no network with a domain" : "no name can be made of it"
            }
        guard let reason else {
            if let key { named[key] = address }
            return name
        }
        remarks.append((row.line, "\"\(row.name)\" is only kept in the note, since \(reason)"))
        return nil
    }

    /// The text itself if it is a name in one of the zones; otherwise a label is made of it.
    private func usableName(_ text: String, at address: ScopedAddress) -> DomainName? {
        var words = text
        if case .success(.full(let full)) = GivenName.read(text) {
            if state.zones.apex(of: full) != nil { return full }
            words = String(text.prefix { $0 != "." })
        }
        let label = HostLabel.suggestion(for: words.lowercased().map(Self.plainLetters).joined())
        return state.domain(of: address).flatMap { label.flatMap { HostLabel($0) }?.name(in: $0) }
    }

    /// Transliterates a letter to ASCII: "ü" is "ue", and "é" is "e".
    private static func plainLetters(_ letter: Character) -> String {
        let spellings = [
            "ae": "äæ", "oe": "öø", "ue": "ü", "ss": "ß", "a": "áàâãå", "c": "çč", "e": "éèêë",
            "i": "íìîï", "n": "ñ",
            "o": "óòôõ", "s": "š", "u": "úùû", "z": "ž", "": "'’",
        ]
        return letter.isASCII && letter != "'"
            ? String(letter) : spellings.first { $0.value.contains(letter) }?.key ?? String(letter)
    }
}
