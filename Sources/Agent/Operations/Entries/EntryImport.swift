import ClusterState
import Control
import Imports
import Inventory
import Monitor
import Records
import Zones

/// The entries and records that a list adds, moves and updates. A device gets its first name, and
/// the others as aliases. Nothing is removed: a name or MAC address that cannot be used goes into
/// the note.
struct EntryImport {
    /// The entry being built for one address, with everything that the imported list says about it.
    private struct Draft {
        var entry: ManualEntry
        /// The entry that is changed; `nil` for a new one.
        let former: ManualEntry?
        /// Who else has the address, such as a guest.
        let holder: AddressUse?
        var names: [ImportedName] = []
        /// Names that could not be used as written. They are put at the start of the entry's note.
        var keptNames: [(line: Int, text: String)] = []
        /// The list's notes, and the MAC addresses that the entry cannot have.
        var notes: [(line: Int, text: String)] = []
        /// Whether the list has a note, which then replaces that of the entry.
        var hasListedNote = false
        var spareNotes: [(line: Int, text: String)] = []
        var listedLink: (line: Int, text: String)?
        var hasListedMAC = false
        /// The lines that give the address a name, other than by a CNAME.
        var namingLines: Set<Int> = []

        /// Whether the entry can have a name and a MAC address. At an address that a guest or
        /// another holder has, a new entry only gets a note.
        var isDevice: Bool { holder == nil || former?.isNote == false }

        /// The names that come from another row than the entry's name does, or without such a row,
        /// from only some of the rows.
        var joinedNames: [RecordSetKey] {
            let main = names.first { $0.name != nil && $0.name == entry.name }?.line
            let own = names.filter { namingLines.contains($0.line) }
            return Dictionary(grouping: own, by: \.key).compactMap { key, names in
                let lines = Set(names.map(\.line))
                return (main.map(lines.contains) ?? (lines == namingLines)) ? nil : key
            }.sorted()
        }
    }

    private var report: ListReport
    /// The state that the edit is for, and the same after the list's moves.
    private let original: ReplicatedState
    private let state: ReplicatedState
    /// Where the entries that move come from, keyed by their new address.
    private var origins: [ScopedAddress: ScopedAddress] = [:]
    /// The changes that remove placeholder entries from the addresses that entries move to.
    private let removals: [EntryEdit.Change]
    private var drafts: [Draft] = []
    /// The imported text that gets each DNS name, since several texts may yield the same name.
    private var spellings: [RecordSetKey: ImportedName] = [:]
    /// The address whose entry has each name.
    private var named: [RecordSetKey: ScopedAddress] = [:]
    /// The names that are no entry's main one, each with the positions of its drafts.
    private var further: [DomainName: [Int]] = [:]
    private var records: [RecordSetKey: [[UInt8]]] = [:]

    /// How many addresses and names the warnings about merged rows show.
    private static let joinedLimit = 20

    init(_ list: HostList, into state: ReplicatedState) throws(ControlError) {
        let placement = try ImportPlacement(list, in: state)
        let moves = placement.changes
        original = state
        report = placement.report
        removals = placement.removals
        self.state =
            moves.isEmpty ? state : try Self.applying(moves + placement.removals, to: state)
        for move in moves { if let new = move.new { origins[new.address] = move.former } }
        for (address, hosts) in placement.groups {
            let place = start(address)
            for host in hosts { add(host, at: place) }
        }
        for place in drafts.indices { chooseNames(at: place) }
        placeFurtherNames()
        for place in drafts.indices { writeNote(at: place) }
    }

    private static func applying(_ moves: [EntryEdit.Change], to state: ReplicatedState)
        throws(ControlError) -> ReplicatedState
    {
        let trial = state.dryRun(
            Command(.edit(.entries(EntryEdit(moves))), atSeconds: state.clockSeconds))
        if let refusal = trial.step.outcome.refusal { throw ControlError(refusal) }
        return trial.state
    }

    /// The remarks about single lines, then the addresses at which rows were joined.
    var warnings: [String] { report.warnings + joiningWarnings }

    /// `warnings` with one line for each frequent kind; `nil` if there is none.
    var warningSummary: [String]? { report.summary.map { $0 + joiningWarnings } }

    /// The warnings about the addresses at which the names of several rows were merged.
    private var joiningWarnings: [String] {
        var aliased: [ScopedAddress] = []
        var recorded: [String] = []
        for draft in drafts where draft.namingLines.count > 1 {
            let address = draft.entry.address
            let joined = draft.joinedNames
            let aliases = Set(draft.entry.aliases).subtracting(draft.former?.aliases ?? [])
            if joined.contains(where: { aliases.contains($0.owner) }) { aliased.append(address) }
            let names = joined.filter { records[$0]?.contains(address.address.octets) == true }
            guard !names.isEmpty else { continue }
            let holder = draft.holder.map { " \($0.phrase), and" } ?? ""
            let sample = names.map(\.owner).sample(Self.joinedLimit)
            recorded.append("\(address)\(holder) gets records for \(sample)")
        }
        let start = "rows with the same address count as one device"
        let end = "; if they are different devices, give each its own address"
        let more = recorded.count - Self.joinedLimit
        let rest = more > 0 ? ["\(more) more addresses get records"] : []
        return
            (aliased.isEmpty
            ? [] : ["\(start) with aliases: \(aliased.sample(Self.joinedLimit))\(end)"])
            + (recorded.prefix(Self.joinedLimit) + rest).map { "\(start): \($0)\(end)" }
    }

    /// The edit that applies the import: entries that are new, changed or moved, and extra records.
    var edit: EntryEdit {
        let changed = drafts.filter { draft in
            origins[draft.entry.address] != nil
                || draft.entry != state.manualEntry(at: draft.entry.address)
                    && (draft.isDevice || !draft.entry.note.isEmpty || draft.entry.link != nil)
        }
        let left = Set(origins.values)
        var edit = EntryEdit(
            changed.sorted { $0.entry.address < $1.entry.address }
                .map { draft in
                    let address = draft.entry.address
                    let former = left.contains(address) ? nil : draft.former?.address
                    return EntryEdit.Change(from: origins[address] ?? former, to: draft.entry)
                } + removals)
        edit.records = records.sorted { $0.key < $1.key }.map { key, data in
            RecordSet(owner: key.owner, type: key.type, ttlSeconds: 0, data: data)
        }
        return edit.expecting(original)
    }

    // MARK: Rows

    /// Adds a row's names, notes, link and MAC address to the draft at index `place`.
    private mutating func add(_ host: ListedHost, at place: Int) {
        let address = drafts[place].entry.address
        if !host.names.isEmpty, !host.isCNAME { drafts[place].namingLines.insert(host.line) }
        drafts[place].notes.append((host.line, host.note))
        if !host.note.isEmpty { drafts[place].hasListedNote = true }
        drafts[place].spareNotes.append((host.line, host.spareNote))
        drafts[place].keptNames += host.refusedNames.map { (host.line, $0) }
        do throws(ControlError) {
            let link = try WebLink.checked(host.link ?? "")
            if let link { set(link: link, line: host.line, at: place) }
        } catch {
            report.leaveOut(
                "the link of \(address)", line: host.line, since: error.problem,
                with: [host.shownLink])
        }
        if !host.mac.isEmpty { addMAC(of: host, at: place) }
        let names = host.names.map { ImportedName($0, line: host.line, at: address, in: state) }
        // A hosts file gives a name with and without its domain.
        let whole = Dictionary(grouping: names.filter { $0.written != nil && $0.isExact }) {
            $0.text.prefix { $0 != "." }.lowercased()
        }
        for name in names.map({ whole[$0.text.lowercased()]?.first ?? $0 }) {
            drafts[place].names.append(name)
            if let key = name.key, spellings[key].map({ name.isExact && !$0.isExact }) ?? true {
                spellings[key] = name
            }
        }
    }

    private mutating func set(link: String, line: Int, at place: Int) {
        if let (first, text) = drafts[place].listedLink, text != link {
            report.leaveOut(text: text, line: first, since: "an entry has only one link")
        }
        drafts[place].listedLink = (line, link)
        drafts[place].entry.link = link
    }

    private mutating func addMAC(of host: ListedHost, at place: Int) {
        let mac = host.interfaceMAC
        let hasOther = drafts[place].hasListedMAC
        if let mac, drafts[place].isDevice, !hasOther {
            drafts[place].entry.mac = mac
            drafts[place].hasListedMAC = true
            return
        }
        guard mac == nil || mac != (drafts[place].entry.mac ?? drafts[place].holder?.interface?.mac)
        else { return }
        drafts[place].notes.append((host.line, host.mac))
        guard mac == nil || hasOther else { return }
        let reason =
            mac == nil ? "it is not a valid MAC address" : "an entry has only one MAC address"
        report.add(
            "\(ListReport.quoted(host.mac)) does not become the entry's MAC address, since "
                + "\(reason); it is only kept in the note",
            line: host.line)
    }

    /// Creates the draft for an address from its existing entry, if any. Returns the draft's index.
    private mutating func start(_ address: ScopedAddress) -> Int {
        let editable = state.editableEntry(at: address)
        let holder = state.blockingUse(
            for: ManualEntry(address, name: .root), after: editable.map { ManualEntry($0.address) })
        // A record that leads to a guest does not become an entry.
        let former = holder == nil ? editable : state.manualEntry(at: address)
        drafts.append(Draft(entry: former ?? ManualEntry(address), former: former, holder: holder))
        return drafts.count - 1
    }

    private mutating func writeNote(at place: Int) {
        let draft = drafts[place]
        var note = ImportedNote(draft.hasListedNote ? "" : draft.entry.note)
        let keepsNote = !note.text.isEmpty
        for (line, text) in draft.keptNames + draft.notes { note.add(text, line: line, &report) }
        for (line, text) in draft.spareNotes where !note.contains(text) {
            if keepsNote {
                report.leaveOut(text: text, line: line, since: "the entry keeps its own note")
            } else if let holder = draft.holder, !draft.isDevice, note.text.isEmpty {
                // A description alone makes no entry, which would outlast the guest.
                let reason = "\(draft.entry.address) \(holder.phrase)"
                report.leaveOut(text: text, line: line, since: reason)
            } else {
                note.add(text, line: line, &report)
            }
        }
        if !note.text.isEmpty { drafts[place].entry.note = note.text }
    }
}

// MARK: - Names

extension EntryImport {
    /// Gives an entry its main name, and collects the further names of its address.
    private mutating func chooseNames(at place: Int) {
        let draft = drafts[place]
        let present = Set(draft.entry.aliases + [draft.entry.name].compactMap(\.self))
        // An import renames no record that was not made for an entry, and no guest's reservation.
        let keepsName =
            draft.names.contains { $0.name == draft.entry.name }
            || draft.names.allSatisfy { $0.name == nil }
            || draft.names.first?.name.map(present.contains) == true
            || state.manualEntry(at: draft.entry.address) == nil || draft.holder != nil
        var needsName = draft.isDevice && (draft.entry.name == nil || !keepsName)
        if !needsName, let name = draft.entry.name {
            named[.init(owner: name, type: draft.entry.address.address.recordType)] =
                draft.entry.address
        }
        var texts = Set<String>()
        var seen = Set<DomainName>()
        for name in draft.names where texts.insert(name.text.lowercased()).inserted {
            let isPresent = name.name.map { present.contains($0) || seen.contains($0) } == true
            if !isPresent, let holder = draft.holder, isOwn(name, of: holder) {
                let text = ListReport.quoted(name.text)
                let owner = holder.guest.map { state.label(of: [$0]) } ?? "\(holder)"
                report.add(
                    "\(text) is not imported, since \(owner) has it already", line: name.line)
                continue
            }
            let isMain = needsName && !isPresent && canBeMain(name)
            let isNew = !isPresent && (isMain || !name.answers(in: state))
            if isNew, let reason = objection(to: name, of: draft, isMain: isMain) {
                keepInNote(name, at: place, since: reason)
                continue
            }
            guard let key = name.key else { continue }
            seen.insert(key.owner)
            if isMain {
                drafts[place].entry.name = key.owner
                named[key] = name.address
                needsName = false
            } else if isNew {
                further[key.owner, default: []].append(place)
            }
            keepSpelling(of: name, at: place)
        }
    }

    /// Reports that a name cannot be used, and keeps it in the entry's note. No note is needed if
    /// the entry still has that name and only its record points elsewhere for now.
    private mutating func keepInNote(_ name: ImportedName, at place: Int, since reason: String) {
        let text = ListReport.quoted(name.text)
        if let given = state.storedName(ofEntryAt: name.address), given == name.name {
            return report.leaveOut(text: name.text, line: name.line, since: reason)
        }
        drafts[place].keptNames.append((name.line, name.text))
        report.keepInNote(text, line: name.line, since: reason)
    }

    /// Whether the guest or host that has the address has this name too.
    private func isOwn(_ name: ImportedName, of holder: AddressUse) -> Bool {
        guard let id = holder.guest else {
            return name.key.flatMap(state.zones.set)?.data.contains(name.address.address.octets)
                == true
                && !name.answers(in: state)
        }
        if let name = name.name, state.zones.occupants(of: name).contains(id) { return true }
        let isElsewhere = name.isExact && name.name?.parent != state.domain(of: name.address)
        return !isElsewhere && state.guests[id]?.guest.isNamed(name.text) == true
    }

    /// Whether the name can be an entry's main name. A fully qualified name may resolve to several
    /// addresses, but is the main name of only one entry.
    private func canBeMain(_ name: ImportedName) -> Bool {
        guard let key = name.key else { return true }
        return HostLabel.isHostName("\(key.owner)") && state.zones.zones[key.owner] == nil
            && (name.written == nil || named[key] == nil)
    }

    private func objection(to name: ImportedName, of draft: Draft, isMain: Bool) -> String? {
        if let reason = name.objection(in: state) { return reason }
        guard let key = name.key else { return nil }
        if isMain, let other = named[key] { return "\(key.owner) is the name of \(other)" }
        if let first = spellings[key], first.address != name.address, !name.isExact,
            first.text.lowercased() != name.text.lowercased()
        {
            return "\(key.owner) is the name of \(first.address)"
        }
        guard !isMain else { return nil }
        // A record would keep its name from the guest that a claim is for.
        if let holder = draft.holder, !draft.isDevice, !holder.isGuestOrHost {
            return "\(name.address) \(holder.phrase)"
        }
        return nil
    }

    /// Handles a name that was altered on import: reports a change of domain, and keeps the
    /// original text in the note if it was free text or became the main name.
    private mutating func keepSpelling(of name: ImportedName, at place: Int) {
        guard !name.isExact, let new = name.name else { return }
        if name.written != nil {
            let text = ListReport.quoted(name.text)
            report.add(
                "\(text) is in none of pipam's zones, and becomes \(new)", line: name.line,
                kind: .otherDomain)
        }
        if name.written == nil || new == drafts[place].entry.name {
            drafts[place].keptNames.append((name.line, name.text))
        }
    }

    /// Turns each additional name into an alias if it belongs to one device and can be a CNAME, and
    /// otherwise into A or AAAA records.
    private mutating func placeFurtherNames() {
        guard !further.isEmpty else { return }
        // MX, NS and SRV records must not lead to a CNAME (RFC 2181 section 10.3).
        let targets = state.zones.statics.setsBesidesAddresses.filter { $0.key.type != .cname }
            .flatMap { set in set.data.compactMap(set.key.type.target) }
        let barred = Set(targets + named.keys.map(\.owner))
        for (name, places) in further.sorted(by: { $0.key < $1.key }) {
            let main = drafts[places[0]].entry.name
            let isOfOneDevice = places.map { drafts[$0] }.allSatisfy {
                $0.holder == nil && $0.entry.name == main
                    && $0.entry.aliases.count < ManualEntry.aliasLimit
            }
            // Through a name with several addresses, an alias would lead to all of them.
            let isAlias =
                main.map { further[$0] == nil } == true && isOfOneDevice && !barred.contains(name)
                && canBeAlias(name)
            for place in places {
                let entry = drafts[place].entry
                if isAlias {
                    drafts[place].entry.aliases = (entry.aliases + [name]).sorted()
                } else {
                    let key = RecordSetKey(owner: name, type: entry.address.address.recordType)
                    records[key, default: []].append(entry.address.address.octets)
                }
            }
        }
    }

    private func canBeAlias(_ name: DomainName) -> Bool {
        HostLabel.isHostName("\(name)".dropFirst(name.isWildcard ? 2 : 0))
            && state.refusal(ofAlias: name) == nil && state.zones.staticSets(at: name).isEmpty
            && !state.zones.hasRecords(at: name)
    }
}
