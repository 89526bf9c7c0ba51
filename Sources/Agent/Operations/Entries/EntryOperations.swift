import AddressAllocation
import ClusterMembership
import ClusterState
import Control
import ControlServing
import Imports
import Inventory
import Monitor
import StateStorage

/// Edits, imports and exports entries: the addresses that the operator keeps for non-guests.
struct EntryOperations: Sendable {
    /// The lifetime of the temporary claim on a new entry's address. Its expiry frees the address
    /// if this agent stops before the entry is made.
    private static let findingSeconds: UInt64 = 60

    let store: ControlStore
    let editor: Editor
    let claims: ClaimOperations

    var routes: [Route] {
        [
            Route(EntryAPI.add, add),
            Route(EntryAPI.set, set),
            Route(EntryAPI.remove, remove),
            Route(EntryAPI.importFile, importFile),
            Route(EntryAPI.export, export, type: "text/csv"),
        ]
    }

    func add(_ request: EntryRequest) async throws(ControlError) -> EditAnswer {
        try request.refuseLiteralWords()
        if let range = WrittenRange.whole(request.address) {
            let domain = try request.routingDomain.map(RoutingDomain.checked)
            throw await store.read {
                RangeAdvice($0, file: claims.files.networkFile).refusal(of: range, in: domain)
            }
        }
        let isAddress =
            IPAddress(request.address) != nil || InterfaceAddress(request.address)?.isEdge == false
        guard isAddress || request.address.allSatisfy({ "0123456789.".contains($0) }) else {
            return await withGuestSettings(try await addNext(request), request)
        }
        let answer = try await addNamed(request)
        return await withGuestSettings(await askingServers(about: answer, request), request)
    }

    /// Adds an entry at the request's address, also if the guest there has just been destroyed.
    private func addNamed(_ request: EntryRequest) async throws(ControlError) -> EditAnswer {
        do {
            return try await editor.run(request, plan: Self.planAdd)
        } catch {
            let guest = await store.read { state in
                (try? state.entryAddress(request.address, request.routingDomain))
                    .flatMap { state.guests(using: $0).first }
            }
            guard let guest, await claims.departures.hasLeft(guest.vmid) else { throw error }
            return try await editor.run(request, plan: Self.planAdd)
        }
    }

    /// Adds to the answer the network settings that a new guest would need at the entry's address.
    private func withGuestSettings(_ answer: EditAnswer, _ request: EntryRequest) async
        -> EditAnswer
    {
        guard let number = answer.address.flatMap({ IPAddress($0) }) else { return answer }
        let domain = request.routingDomain.flatMap { RoutingDomain(spelled: $0) }
        let found = await store.read { state -> (ClaimPool, MACAddress?)? in
            let address = state.scoped(number, in: domain)
            guard let entry = state.addressTable.entry(of: address).holder?.entry,
                state.deviceStore.devices.at(address).isEmpty
            else { return nil }
            if let given = InterfaceAddress(request.address)?.network {
                return (ClaimPool(given, in: address.routingDomain), entry.mac)
            }
            let around = state.networks.all().filter { $0.network.contains(address) }
            return around.authoritativeForPrefix.narrowest.map { ($0.network.pool, entry.mac) }
        }
        guard let (pool, mac) = found else { return answer }
        var answer = answer
        answer.guest = await claims.advice(in: pool).settings(at: number, in: pool)
        if let mac { answer.guest?.net += ",hwaddr=\(mac)" }
        return answer
    }

    private static func planAdd(_ request: EntryRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<EditAnswer>
    {
        let address = try state.entryAddress(request.address, request.routingDomain)
        // The same command again changes nothing, and a note may be given a name.
        let wanted = try? state.entry(ManualEntry(address), changedBy: request)
        // A note on a guest's address leaves the records alone that lead there too.
        let isGuestsNote = wanted?.isNote == true && !state.guests(using: address).isEmpty
        let former =
            isGuestsNote
            ? state.manualEntry(at: address) : state.editableEntry(at: address, becoming: wanted)
        var start = former ?? ManualEntry(address)
        if state.guests(using: address).isEmpty, state.claim(on: address) == nil {
            start.mac = start.mac ?? state.deviceStore.devices.at(address).first?.mac
        }
        let new = try state.entry(start, changedBy: request)
        if let former, !former.isKept(in: new) {
            throw .conflict(
                "\(address) has an entry already: \(former.phrases.joined(separator: ", "))",
                remedy: commandHint("change it with pipamctl address set \(address.address)"))
        }
        try state.checkPlace(of: new, after: former, writtenAs: request.address)
        return try plan(.init(from: former?.address, to: new), request, in: state)
    }

    /// Adds an entry at a network's next free address. It claims the address first, so that IPAM
    /// servers are asked and devices are avoided.
    private func addNext(_ request: EntryRequest) async throws(ControlError) -> EditAnswer {
        try await store.catchUp()
        let pool = try await store.pool(request.address, request.routingDomain, at: store.site)
        if let repeated = await store.read({ Self.repetition(of: request, in: pool, $0) }) {
            return try await editor.run(repeated, plan: Self.planAdd)
        }
        // IPAM servers describe the address by this key.
        let name = request.name.map { " (\(String($0.unicodeScalars.prefix(24))))" } ?? ""
        let key = ClaimKey.token(
            "\(EntryRequest.claimKeyPrefix)\(UInt32.random(in: .min ... .max))\(name)")
        let wanted = ClaimRequest(
            pool: pool, key: key, strategy: .sequential, lifeSeconds: Self.findingSeconds)
        let tried = try await claims.grant(wanted, .init(isDryRun: true, isEntry: true))
        let likely = ScopedAddress(
            try IPAddress.checked(tried.claim.address).address, in: pool.routingDomain)
        let trial: Editor.Plan<EntryRequest, EditAnswer> = { request, state throws(ControlError) in
            try Self.planAdd(
                request, at: likely, in: pool, claim: state.claim(on: likely)?.key, state)
        }
        if request.dryRun {
            var answer = try await editor.run(request, plan: trial)
            if let warning = tried.warning { answer.warnings.append(warning) }
            return answer
        }
        // A request that is refused anyway claims nothing. One whose address went meanwhile gets
        // another.
        try await store.read { state throws(ControlError) in
            if state.addressTable.entry(of: likely).holder == nil { _ = try trial(request, state) }
        }
        return try await add(request, claiming: wanted)
    }

    private func add(_ request: EntryRequest, claiming wanted: ClaimRequest)
        async throws(ControlError) -> EditAnswer
    {
        let granted = try await claims.grant(wanted, .init(isEntry: true))
        let result: Result<EditAnswer, ControlError>
        do throws(ControlError) {
            var answer = try await editor.run(request) { request, state throws(ControlError) in
                guard let claim = state.claim(of: wanted.key, in: wanted.pool) else {
                    throw .unavailable(
                        "the address was lost before its entry was made", remedy: "try again")
                }
                return try Self.planAdd(
                    request, at: claim.scopedAddress, in: wanted.pool, claim: wanted.key, state)
            }
            if answer.address == granted.claim.address, let warning = granted.warning {
                answer.warnings.append(warning)
            }
            result = .success(answer)
        } catch {
            result = .failure(error)
        }
        // A new entry ends its claim, so one that is left was not needed.
        if let claim = await store.read({ $0.claim(of: wanted.key, in: wanted.pool) }) {
            try? await claims.addressClaims.withdraw(claim)
        }
        return try result.get()
    }

    private static func planAdd(
        _ request: EntryRequest, at address: ScopedAddress, in pool: ClaimPool, claim: ClaimKey?,
        _ state: ReplicatedState
    ) throws(ControlError) -> PlannedEdit<EditAnswer> {
        if let repeated = repetition(of: request, in: pool, state) {
            return try planAdd(repeated, state)
        }
        let entry = try state.entry(ManualEntry(address), changedBy: request)
        return try plan(.init(from: nil, to: entry), request, claim: claim, in: state)
    }

    /// Detects a repeated request: returns it with the address of the entry that its device already
    /// has in the network; `nil` if there is none.
    private static func repetition(
        of request: EntryRequest, in pool: ClaimPool, _ state: ReplicatedState
    ) -> EntryRequest? {
        let label = request.name?.lowercased().prefix { $0 != "." }
        let mac = request.mac.flatMap { MACAddress($0) }
        // A name's domain depends on the address, so it is completed for each candidate.
        let same = state.manualEntries(in: pool).filter { entry in
            guard
                mac != nil && entry.mac == mac
                    || entry.name?.labels.first?.elementsEqual((label ?? "").utf8) == true
            else { return false }
            return (try? state.entry(ManualEntry(entry.address), changedBy: request))?.isSameDevice(
                as: entry) == true
        }
        guard let address = same.map(\.address).min() else { return nil }
        var repeated = request
        repeated.address = "\(address.address)"
        repeated.routingDomain = address.routingDomain.name
        return repeated
    }

    func set(_ request: EntryRequest) async throws(ControlError) -> EditAnswer {
        try request.refuseLiteralWords()
        let warning = request.newAddress == nil ? nil : await warning(beforeLeaving: request)
        var answer = try await editor.run(request, plan: Self.planSet)
        if let warning { answer.warnings.append(warning) }
        return request.newAddress == nil ? answer : await askingServers(about: answer, request)
    }

    private static func planSet(_ request: EntryRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<EditAnswer>
    {
        let former = try state.existingEntry(request)
        var moved = former
        if let text = request.newAddress {
            moved.address = try state.entryAddress(text, former.address.routingDomain.name)
        }
        let placeholder = Placeholder(at: moved.address, for: former, in: state)
        let new = try state.entry(placeholder?.merged(into: moved) ?? moved, changedBy: request)
        try state.checkPlace(
            of: new, after: former, writtenAs: request.newAddress ?? request.address)
        return try plan(.init(from: former.address, to: new), request, over: placeholder, in: state)
    }

    func remove(_ request: EntryRequest) async throws(ControlError) -> EditAnswer {
        let warning = await warning(beforeLeaving: request)
        var answer = try await editor.run(
            request, plan: Self.planRemove)
        if let warning { answer.warnings.append(warning) }
        return answer
    }

    private static func planRemove(_ request: EntryRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<EditAnswer>
    {
        let former = try state.existingEntry(request)
        return try plan(.init(from: former.address, to: nil), request, in: state)
    }

    private static func plan(
        _ change: EntryEdit.Change, _ request: EntryRequest, claim: ClaimKey? = nil,
        over placeholder: Placeholder? = nil, in state: ReplicatedState
    ) throws(ControlError) -> PlannedEdit<EditAnswer> {
        let former = change.former.flatMap(state.editableEntry)
        // Written as it is, an entry would stop waiting for a record that leads elsewhere, or get
        // back a PTR record that was removed.
        let isStored = change.former.flatMap(state.manualEntry) != nil
        let isRepeat =
            (former?.name == nil || isStored) && change.new == former && request.name == nil
        let changes = isRepeat ? [] : [change, placeholder?.removal].compactMap(\.self)
        let edit = EntryEdit(changes, replaces: request.replace, claim: claim).expecting(state)
        return try PlannedEdit(.entries(edit), in: state) { answer, state in
            answer.warnings = state.warnings(after: change)
            answer.address = change.new?.address.address.description
        }.about(
            "the entry for \(request.address.prefix { $0 != "/" })",
            fingerprint: former?.fingerprint ?? 0
        )
    }
}

extension ManualEntry {
    /// Whether `other` keeps the name, MAC address, note and link that this entry has.
    fileprivate func isKept(in other: ManualEntry) -> Bool {
        (name ?? other.name) == other.name && (mac ?? other.mac) == other.mac
            && (note.isEmpty || note == other.note) && (link == nil || link == other.link)
    }
}

extension ReplicatedState {
    fileprivate func entryAddress(_ text: String, _ domain: String?) throws(ControlError)
        -> ScopedAddress
    {
        scoped(try IPAddress.checked(text).address, in: try domain.map(RoutingDomain.checked))
    }

    /// Throws if an entry would get a network or broadcast address. A note can be put on any
    /// address, and a prefix length in the text overrides what hosts and guests show.
    fileprivate func checkPlace(
        of new: ManualEntry, after former: ManualEntry?, writtenAs text: String
    ) throws(ControlError) {
        let stays = former?.address == new.address && former?.isNote == false
        guard !new.isNote, !stays, InterfaceAddress(text) == nil else { return }
        try refuseEdge(new.address)
    }

    /// The entry that a request names, by its address, its name, or else its reverse name.
    func existingEntry(_ request: EntryRequest) throws(ControlError) -> ManualEntry {
        let text = request.address.lowercased()
        let named = TypedName(text).entries(in: self)
        if IPAddress(text) == nil, let first = named.first {
            guard named.count > 1 else { return first }
            let addresses = named.map(\.address).sorted().map { "\($0)" }.joined(separator: ", ")
            throw .invalid(
                "\(named.count) entries have the name \(text): \(addresses)",
                remedy: "give the address of the one that you mean")
        }
        if text.contains(where: \.isLetter), !text.contains(where: { $0 == ":" }) {
            throw .notFound(
                "no entry has the name \(text)",
                remedy: commandHint("pipamctl address list shows the entries"))
        }
        let address = try entryAddress(text, request.routingDomain)
        guard let entry = editableEntry(at: address) else {
            throw .notFound(
                "there is no entry for \(address)",
                remedy:
                    commandHint(
                        """
                        pipamctl address add makes one; pipamctl search \(address.address) shows \
                        who has the address
                        """
                    )
            )
        }
        return entry
    }

    /// Applies a request's name, aliases, MAC address, note and link to an entry.
    fileprivate func entry(_ former: ManualEntry, changedBy request: EntryRequest)
        throws(ControlError)
        -> ManualEntry
    {
        var entry = former
        if let name = request.name {
            entry.name = name.isEmpty ? nil : try fullName(name, at: entry.address)
        }
        if let text = request.mac {
            entry.mac = MACAddress(text)
            guard text.isEmpty || entry.mac.map({ !$0.isMulticast && $0.bits != 0 }) ?? false else {
                throw .invalid(
                    "\"\(text)\" is not the MAC address of an interface",
                    remedy: "give one such as 00:00:5e:00:53:01")
            }
        }
        entry.note = request.note ?? entry.note
        if let link = request.link { entry.link = try WebLink.checked(link) }
        try entry.changeAliases(by: request, in: self)
        return entry
    }

    private func fullName(_ text: String, at address: ScopedAddress) throws(ControlError)
        -> DomainName
    {
        let name = try GivenName.checked(text)
        let full =
            name.contains(".")
            ? DomainName(name) : domain(of: address).flatMap { HostLabel(name)?.name(in: $0) }
        guard let full else {
            throw .invalid(
                """
                \(address) is in no network with a domain, so pipam cannot complete the name \
                \(name)
                """,
                remedy:
                    "give the whole name, or give the network a domain"
                    + commandHint(" with pipamctl network add or network set")
            )
        }
        return full
    }

    /// Warnings about other uses of an entry's old and new address, and of its MAC address.
    fileprivate func warnings(after change: EntryEdit.Change) -> [String] {
        var warnings: [String] = []
        if let left = change.former, left != change.new?.address,
            let other = editableEntry(at: left)?.name
        {
            warnings.append(
                "\(other) still points to \(left)" + commandHint("; pipamctl record set changes it")
            )
        }
        guard let new = change.new, new.address != change.former else { return warnings }
        if let mac = new.mac, let other = otherAddress(withMACOf: new) {
            warnings.append("\(mac) also has the entry for \(other), which stays")
        }
        let row = addressTable.entry(of: new.address)
        if let holder = row.holder, holder.entry == nil {
            warnings.append("\(new.address) \(holder.phrase), and the entry does not change that")
        }
        let pools = networks.configured(around: new.address).flatMap(\.network.dhcpRanges)
        if let pool = pools.first(where: { $0.contains(new.address.address) }),
            row.holder?.entry != nil
        {
            warnings.append(
                "\(new.address) is in the DHCP range \(pool): reserve it at the DHCP server too")
        }
        return warnings
    }
}
