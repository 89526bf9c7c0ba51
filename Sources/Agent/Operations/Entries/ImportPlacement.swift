import ClusterState
import Control
import Imports
import Inventory
import Monitor
import Problems
import StateStorage

/// Decides which rows of a list count for each address, and which entries they move. Rows are left
/// out where they would put one device's name, MAC address or note on another.
struct ImportPlacement {
    /// A possible move of an existing entry, whose name the list has only at another address.
    private struct Move {
        let entry: ManualEntry
        let target: ScopedAddress
        /// The list's rows at the target address; at least one.
        let rows: [ListedHost]
        /// The placeholder entry that an earlier import has left for this device at the target.
        let placeholder: Placeholder?

        var moved: ManualEntry {
            var moved = entry
            moved.address = target
            return placeholder?.merged(into: moved) ?? moved
        }

        /// How to make the move by hand.
        func advice(isBlocked: Bool) -> String {
            "\(entry.name ?? .root) has its entry at \(entry.address); to move it, "
                + (isBlocked ? "move or remove what is at \(target), then " : "")
                + commandAdvice(
                    onPage: "edit that entry",
                    """
                    run `pipamctl address set \(entry.address.address) --address \
                    \(words: target.arguments)`
                    """
                )
        }
    }

    private(set) var report: ListReport
    private let state: ReplicatedState
    /// The addresses that the list has rows for, in its order.
    private var addresses: [ScopedAddress] = []
    private var rows: [ScopedAddress: [ListedHost]] = [:]
    /// The entries that have no row at their own address, by the first label of their names.
    private var unlisted: [[UInt8]: [ManualEntry]] = [:]
    /// The moves to make, keyed by target address.
    private var moves: [ScopedAddress: Move] = [:]
    /// Moves that are only suggested to the user, usually because the name matches but no MAC
    /// address confirms it. The device may just as well have both addresses.
    private var doubtfulMoves: [Move] = []
    /// Entries that were meant to move, and do not.
    private var staying: [ManualEntry] = []

    init(_ list: HostList, in state: ReplicatedState) throws(ControlError) {
        self.state = state
        report = list.report
        for host in list.hosts { try add(host) }
        if list.hosts.contains(where: WrittenNames.mayHaveGuess) {
            refuseGuesses(WrittenNames(groups, aliases: list.looseAliases.map(\.name), in: state))
        }
        findUnlisted()
        for address in addresses {
            settleRivals(at: address)
            if let move = takeMove(by: rows[address] ?? [], to: address) { consider(move) }
        }
        dropBlockedMoves()
        settleDoubtfulMoves()
        reportTwins()
    }

    /// The rows to import, by address.
    var groups: [(address: ScopedAddress, hosts: [ListedHost])] {
        addresses.compactMap { address in rows[address].map { (address, $0) } }
    }

    /// The changes that move entries to their new addresses, in the order of the list.
    var changes: [EntryEdit.Change] {
        addresses.compactMap { moves[$0] }.map { .init(from: $0.entry.address, to: $0.moved) }
    }

    /// The removals of the placeholders that give way to these moves.
    var removals: [EntryEdit.Change] { addresses.compactMap { moves[$0]?.placeholder?.removal } }

    private mutating func add(_ host: ListedHost) throws(ControlError) {
        guard host.note.utf8.count <= ManualEntry.noteLimitOctets else {
            throw .invalid(
                "\(report.place(of: host.line)): the note is longer than "
                    + "\(ManualEntry.noteLimitOctets) bytes",
                remedy: "shorten it; nothing was imported")
        }
        let domain = try host.routingDomain.map(RoutingDomain.checked)
        for address in host.addresses.map({ state.scoped($0, in: domain) }) {
            guard address.address.isUsable else {
                report.leaveOut(
                    "\(address)", line: host.line, since: "no host can have it", with: host.texts)
                continue
            }
            if rows[address] == nil { addresses.append(address) }
            rows[address, default: []].append(host)
        }
    }

    /// Takes the guessed names that belong to another device out of their rows.
    private mutating func refuseGuesses(_ written: WrittenNames) {
        for (address, hosts) in groups {
            for (place, host) in hosts.enumerated() where WrittenNames.mayHaveGuess(host) {
                for text in host.names {
                    let name = ImportedName(text, line: host.line, at: address, in: state)
                    guard let reason = written.objection(to: name, of: host) else { continue }
                    rows[address]?[place].names.removeAll { $0 == text }
                    rows[address]?[place].refusedNames.append(text)
                    report.keepInNote(ListReport.quoted(text), line: host.line, since: reason)
                }
            }
        }
    }

    /// Leaves out the rows at an address.
    ///
    /// - Parameter endsWithCommand: nothing may follow `reason`, so the rows' texts get a remark of
    ///   their own.
    private mutating func leaveOut(
        _ address: ScopedAddress, since reason: String, endsWithCommand: Bool = false
    ) {
        let lines = Dictionary(grouping: rows.removeValue(forKey: address) ?? [], by: \.line)
        for (line, hosts) in lines {
            let texts = hosts.flatMap(\.texts)
            report.leaveOut(
                "\(address)", line: line, since: reason, with: endsWithCommand ? [] : texts)
            if endsWithCommand { report.add("the row is not imported", line: line, with: texts) }
        }
    }

    // MARK: Two devices at one address

    /// Resolves rows that give one address to different MAC addresses. Keeps those of the device
    /// that already has the address, or else of the first one, and reports the others.
    private mutating func settleRivals(at address: ScopedAddress) {
        guard let all = rows[address], all.count > 1 else { return }
        let devices = all.filter { $0.interfaceMAC != nil }
        let known =
            state.manualEntry(at: address)?.mac
            ?? state.addressTable.answeringGuest(of: address)?.interface?.mac
        guard let kept = devices.first(where: { $0.interfaceMAC == known }) ?? devices.first else {
            return
        }
        // A laptop may have one name and address for cable and Wi-Fi.
        let isRival = { (host: ListedHost) in
            (host.interfaceMAC ?? kept.interfaceMAC) != kept.interfaceMAC
                && (host.names.isEmpty || host.names != kept.names)
        }
        rows[address] = all.filter { !isRival($0) }
        for rival in all.filter(isRival) {
            report.add(
                "conflict: \(rival.device) is left out, since \(report.place(of: kept.line)) gives "
                    + "\(address) to \(kept.device); give one of them another address",
                line: rival.line,
                with: rival.texts.filter { $0 != rival.names.first && $0 != rival.mac })
            if let move = takeMove(by: [rival], to: address) { staying.append(move.entry) }
        }
    }

    /// Warns of each new entry whose MAC address also has an entry that the list does not mention.
    private mutating func reportTwins() {
        let leaving = Set(moves.values.map(\.entry.address))
        let macs = Set(rows.values.joined().compactMap(\.interfaceMAC))
        let rest = state.manualEntries {
            $0.mac.map(macs.contains) == true && rows[$0.address] == nil
                && !leaving.contains($0.address)
        }
        let byMAC = Dictionary(grouping: rest, by: \.mac)
        for (address, hosts) in groups where moves[address] == nil {
            guard let host = hosts.first(where: { $0.interfaceMAC != nil }),
                let mac = host.interfaceMAC,
                state.manualEntry(at: address)?.mac != mac,
                let twin = byMAC[mac]?.map(\.address).filter({
                    $0.address.family == address.address.family
                }).min()
            else { continue }
            report.add(
                "\(mac) also has the entry for \(twin), which stays; if the device has left it, "
                    + commandAdvice(
                        onPage: "release that entry",
                        "run `pipamctl address remove \(words: twin.arguments)`"),
                line: host.line)
        }
    }

    // MARK: Moves

    private func names(in hosts: [ListedHost], at address: ScopedAddress) -> [DomainName] {
        hosts.flatMap(\.names).compactMap { ImportedName($0, line: 0, at: address, in: state).name }
    }

    /// Collects the entries that a row's name may move.
    private mutating func findUnlisted() {
        guard state.hasManualEntries else { return }
        var labels: Set<ArraySlice<UInt8>> = []
        for (address, hosts) in groups {
            for text in hosts.flatMap(\.names) {
                let label = ImportedName(text, line: 0, at: address, in: state).label
                if let label { labels.insert(label[...]) }
            }
        }
        let named = state.manualEntries { $0.name?.labels.first.map(labels.contains) == true }
        for entry in named.sorted(by: { $0.address < $1.address }) {
            guard let label = entry.name?.labels.first, !isListedInPlace(entry) else { continue }
            unlisted[Array(label), default: []].append(entry)
        }
    }

    /// Whether a row at the entry's current address has the entry's MAC address or name.
    private func isListedInPlace(_ entry: ManualEntry) -> Bool {
        let own = rows[entry.address] ?? []
        return entry.mac != nil && own.contains { $0.interfaceMAC == entry.mac }
            || names(in: own, at: entry.address).contains { $0 == entry.name }
    }

    /// Finds an entry at another address that has one of these rows' names, and returns its move to
    /// `target`. Removes the entry from `unlisted`, so that it is matched only once.
    private mutating func takeMove(by hosts: [ListedHost], to target: ScopedAddress) -> Move? {
        guard !unlisted.isEmpty else { return nil }
        let mac = hosts.lazy.compactMap(\.interfaceMAC).first
        for text in hosts.flatMap(\.names) {
            let given = ImportedName(text, line: 0, at: target, in: state)
            guard let label = given.label, !given.answers(in: state) else { continue }
            let place = unlisted[label]?.firstIndex { entry in
                // In another network's domain, only the MAC address shows that it is the same name.
                let isSameDevice = mac != nil && mac == entry.mac
                return entry.address != target
                    && entry.address.routingDomain == target.routingDomain
                    && entry.address.address.family == target.address.family
                    && (given.name == entry.name
                        || isSameDevice
                            && ImportedName(text, line: 0, at: entry.address, in: state).name
                                == entry.name)
            }
            guard let place, let entry = unlisted[label]?.remove(at: place) else { continue }
            let placeholder = Placeholder(at: target, for: entry, in: state)
            return Move(entry: entry, target: target, rows: hosts, placeholder: placeholder)
        }
        return nil
    }

    /// Accepts a move that the MAC address confirms. Any other is at most suggested to the user.
    private mutating func consider(_ move: Move) {
        let entry = move.entry
        let mac = move.rows.lazy.compactMap(\.interfaceMAC).first
        if mac != nil, mac == entry.mac {
            moves[move.target] = move
            return
        }
        // Rows at a guest's or claim's address make no device of it.
        guard state.blockingUse(forSuccessor: move.moved) == nil else { return }
        let isOnlyIt =
            (mac ?? entry.mac) == (entry.mac ?? mac)
            && names(in: move.rows, at: move.target).allSatisfy {
                $0 == entry.name || entry.aliases.contains($0)
            }
        if isOnlyIt {
            rows[move.target] = nil
            doubtfulMoves.append(move)
            staying.append(entry)
        } else if rows[entry.address] == nil {
            report.add(move.advice(isBlocked: true), line: move.rows[0].line)
        }
    }

    /// The use of the target address that blocks the move; `nil` if there is none.
    ///
    /// - Parameter leaving: the addresses whose entries move away.
    private func objection(to move: Move, leaving: Set<ScopedAddress>) -> AddressUse? {
        leaving.contains(move.target) || move.placeholder != nil
            ? state.blockingUse(forSuccessor: move.moved)
            : state.blockingUse(for: move.moved, after: move.entry)
    }

    /// Tells the user how to make each unconfirmed move. Its rows become a placeholder entry that
    /// reserves the target address, or are left out if that address is already in use.
    private mutating func settleDoubtfulMoves() {
        let leaving = Set(moves.values.map(\.entry.address))
        for move in doubtfulMoves {
            rows[move.target] = move.rows
            if objection(to: move, leaving: leaving) == nil {
                report.add(move.advice(isBlocked: false), line: move.rows[0].line)
            } else {
                leaveOut(move.target, since: move.advice(isBlocked: true), endsWithCommand: true)
            }
        }
    }

    /// Cancels the moves whose target is in use, or is a network or broadcast address. An entry
    /// that stays then blocks moves to its own address, so cancellations cascade.
    private mutating func dropBlockedMoves() {
        let leaving = Set(moves.values.map(\.entry.address))
        for move in addresses.compactMap({ moves[$0] }) {
            let use = objection(to: move, leaving: leaving)
            let edge = state.networks.observedNetwork(withBoundary: move.target).map {
                "is the network or broadcast address of \($0)"
            }
            if let phrase = use?.phrase ?? edge { drop(move.target, since: "it \(phrase)") }
        }
        while let entry = staying.popLast() {
            drop(entry.address, since: "\(entry.name ?? .root) stays there")
        }
    }

    /// Leaves out the rows at an address, and cancels the move to it, if any.
    private mutating func drop(_ address: ScopedAddress, since reason: String) {
        guard let entry = moves.removeValue(forKey: address)?.entry else {
            return leaveOut(address, since: reason)
        }
        leaveOut(address, since: "\(reason); \(entry.name ?? .root) stays at \(entry.address)")
        staying.append(entry)
    }
}

extension ListedHost {
    /// Its first name and its MAC address, for a remark.
    fileprivate var device: String {
        let mac = interfaceMAC?.description ?? ""
        return names.first.map { "\(ListReport.quoted($0)) (\(mac))" } ?? mac
    }
}
