import Inventory
import Problems
import Zones

// MARK: - Guests

extension ReplicatedState {
    /// Stores reports, except those about guests that the proposer may not report.
    mutating func apply(_ reports: [GuestReport], _ command: Command, by node: NodeID?) -> Outcome {
        let scope = ReporterScope(of: node, covering: command.coveredNodes, in: self)
        var dropped: UInt32 = 0
        for report in reports {
            if scope.contains(report.guest.host) { store(report) } else { dropped += 1 }
        }
        return dropped == 0 ? .done : .dropped(reports: dropped)
    }

    /// Records that guests were destroyed, except those that the proposer may not report.
    mutating func apply(gone ids: [GuestID], _ command: Command, by node: NodeID?) -> Outcome {
        let scope = ReporterScope(of: node, covering: command.coveredNodes, in: self)
        var dropped: UInt32 = 0
        for id in ids {
            guard let entry = guests[id], entry.goneAtSeconds == nil else { continue }
            guard scope.contains(entry.guest.host) else {
                dropped += 1
                continue
            }
            var gone = entry
            gone.goneAtSeconds = clockSeconds
            // Other guests that claim its names and addresses get them now.
            deriveClaims(gone, atSeconds: clockSeconds)
        }
        return dropped == 0 ? .done : .dropped(reports: dropped)
    }

    /// Stores one report.
    mutating func store(_ report: GuestReport) {
        let id = report.guest.id
        // A VMID has one guest at a time: another guest with it proves that the former one was
        // destroyed.
        let before = guest(numbered: id.vmid)
        let muted = mutes.end(of: id.vmid)
        if let former = before?.guest.id, former != id {
            remove(former)
        }
        guestIndex.byVMID[id.vmid] = id
        var entry = guests[id] ?? GuestEntry(Guest(id: id, kind: report.guest.kind, node: ""))
        // The operator's overrides survive a restore, but are dropped if the guest was destroyed.
        let isRestored =
            rules.replay.awaitsRestoredGuests && before?.isRestored(as: report.guest) == true
        let isSameGuest = isRestored || before?.guest.id == id && entry.goneAtSeconds == nil
        let overrides = (isSameGuest ? before?.guest.overrides : nil) ?? GuestOverrides()
        let isNew = !isSameGuest || before?.goneAtSeconds != nil
        if !isSameGuest { remember(id) }
        if isNew { entry.movedTo = nil }
        if isRestored, let before { restore(&entry, from: before) }
        for key in muted where isSameGuest || before == nil { mutes[key] = true }
        let former = entry.guest
        let used = hasIPAMServers ? entry.usedAddresses : []
        let reported = entry.reported.updated(by: report, under: rules)
        entry.history.ipv4Losses.recordChange(
            reported, after: entry.reported, atSeconds: clockSeconds)
        entry.update(reported, overrides)
        entry.releaseDormantNames(ifRenamedFrom: former)
        if former.runState == .stopped, reported.runState == .running { entry.movedTo = nil }
        if !sites.others.isEmpty {
            entry.arrival.follow(
                reported, after: isNew ? nil : former, atSeconds: clockSeconds)
        }
        entry.goneAtSeconds = nil
        entry.awaitedUntilSeconds = nil
        if former.stoppedAtSeconds == nil, let stop = entry.guest.stoppedAtSeconds {
            for address in entry.usedAddresses {
                deviceStore.devices.remove(at: address, before: stop)
            }
        }
        if rules.replay.keepsSightings {
            entry.history.recordStart(of: entry.guest, after: former, atSeconds: clockSeconds)
            deviceStore.assignSightings(ofNICsIn: former, removedFrom: entry.guest)
        }
        entry.history.recordChange(entry.guest, after: former, atSeconds: clockSeconds)
        if hasIPAMServers {
            entry.history.recordAddresses(
                entry.usedAddresses, after: used,
                untilSeconds: clockSeconds.adding(settings.graceSeconds))
        }
        if former.hasBeenObserved {
            markGainedFloatingIPv6(at: &entry)
            markGainedFloatingAddresses(at: &entry)
        }
        deriveClaims(entry, atSeconds: clockSeconds)
        if rules.replay.keepsSightings {
            recordAddressesBehind(guest: entry.guest, after: former)
            removeOutdatedSightings(of: entry.guest)
        }
        matchArrivals(with: id)
        markFailoversFromStoppedGuests(involving: id)
        guard case .observed = report.addresses else { return }
        markLostFloatingIPv6(from: id)
        markLostFloatingAddresses(from: id)
    }

    /// A guest that is restored under its VMID is the same one, and was not destroyed.
    private mutating func restore(_ entry: inout GuestEntry, from before: GuestEntry) {
        let former = before.guest.id
        if former != entry.guest.id, rules.movesGuests, destroyedGuests.last?.id == former {
            destroyedGuests.removeLast()
        }
        entry.hiding = before.hiding
        entry.reassignedLabels = before.reassignedLabels
    }

    private var hasIPAMServers: Bool { !settings.ipamServers.isEmpty }

    /// Removes the guests whose grace time is over, and derives the claims of the others that are
    /// due.
    mutating func processDueGuests() {
        for (id, due) in dueSeconds.sorted(by: { $0.key < $1.key }) where due <= leaderClockSeconds
        {
            removeOrRederive(id)
        }
    }

    private mutating func removeOrRederive(_ id: GuestID) {
        if (guests[id]?.removalSeconds(grace: settings.graceSeconds) ?? .max) <= leaderClockSeconds
        {
            remove(id)
        } else {
            deriveClaims(id)
        }
    }

    /// Keeps what a destroyed guest leaves behind.
    private mutating func remember(_ id: GuestID) {
        destroyedGuests.record(guests[id].flatMap { DestroyedGuest(of: $0, in: self) })
    }

    mutating func remove(_ id: GuestID) {
        remember(id)
        setGuest(nil, as: id)
        dueSeconds[id] = nil
        guestIndex.unusual.remove(id)
        if guestIndex.byVMID[id.vmid] == id {
            guestIndex.byVMID[id.vmid] = nil
            mutes.end(of: id.vmid)
        }
        setClaims([], of: id)
        endArrivals(from: id)
    }

    /// Derives what a guest claims now, and gives the claims to the zones.
    mutating func deriveClaims(_ id: GuestID) {
        guard let entry = guests[id] else { return }
        deriveClaims(entry, atSeconds: clockSeconds)
    }

    /// Stores a changed guest entry, derives its claims as of a time, and passes them to the zones.
    ///
    /// - Parameter isRestored: the entry is from a snapshot, and the zones are built after all
    ///   guests.
    mutating func deriveClaims(
        _ entry: GuestEntry, atSeconds seconds: UInt64, isRestored: Bool = false
    ) {
        var entry = entry
        let id = entry.guest.id
        let former = guests[id]?.guest
        entry.isSiteAway = sites.details[id.site]?.attendance.isAway ?? false
        let claims = entry.deriveClaims(
            under: settings.naming, rules, nowSeconds: seconds, order: order)
        if !isRestored {
            resolvers.trackDomainChange(guests[id], to: entry, under: settings.naming)
        }
        setGuest(entry, as: id)
        if entry.isOrdinary(claiming: claims) {
            guestIndex.unusual.remove(id)
        } else {
            guestIndex.unusual.insert(id)
        }
        if isRestored {
            zones.restoreClaims(claims, of: id)
        } else {
            let isMoved = former?.tags != entry.guest.tags || former?.pool != entry.guest.pool
            reportExpiriesToBrake(of: entry, after: former, in: claims)
            setClaims(claims, of: id, isMoved: isMoved)
            transferProvisionedRecords(to: entry.guest)
            destroyedGuests.removeAliases(takenBy: entry)
        }
        scheduleRecheck(id)
    }

    /// Tells the brake which addresses of a guest may have ended or returned.
    private mutating func reportExpiriesToBrake(
        of entry: GuestEntry, after former: Guest?, in claims: [StampedClaim]
    ) {
        guard let former else { return }
        let naming = settings.naming
        var lost = entry.guest.interfaces.flatMap { nic in
            nic.addressesBeforeMove.filter { !nic.has($0) }
        }
        lost += entry.guest.expiredIPv6(since: former)
        if !lost.isEmpty {
            zones.recordLosses(Set(lost.map(naming.selection.published)), in: claims)
        }
        let ended = former.endedAddresses.union(entry.guest.endedAddresses)
        guard !ended.isEmpty else { return }
        zones.recordEndings(
            Set(ended.map(naming.selection.published)),
            keeping: Set(entry.publishedAddresses(under: naming).map(\.address)), in: claims,
            of: entry.guest.id)
    }

    /// Gives other names to the guests whose own are taken, and takes them back once those are
    /// free. Called before the claims are committed to the zones.
    mutating func updateSubstituteNames() {
        updateFallbackNames()
        if updateNamesakes() { updateFallbackNames() }
    }

    /// Makes guests fall back to their Proxmox name if their requested host name is in use, and
    /// ends the fallback once they get that name.
    private mutating func updateFallbackNames() {
        for (id, isBlocked) in zones.touchedHostNames.sorted(by: { $0.key < $1.key }) {
            let isTaken =
                isBlocked
                && !entriesPublishing(for: id).contains { zones.isRequested($0.name, by: id) }
            guard var entry = guests[id], entry.isHostNameTaken != isTaken else { continue }
            entry.isHostNameTaken = isTaken
            deriveClaims(entry, atSeconds: clockSeconds)
        }
    }

    /// Records that the operator changed an address record, CNAME record or alias at a name that a
    /// guest claims. `updateReassignedNames` processes these names.
    mutating func markEdited(at name: DomainName) {
        guard !zones.guests(claiming: name).isEmpty else { return }
        editedGuestNames.insert(name)
    }

    /// Updates which guests' names the operator has reassigned to something else. This runs after
    /// each command, when guests no longer claim names that only moved to another domain.
    mutating func updateReassignedNames() {
        guard !editedGuestNames.isEmpty else { return }
        for (id, labels) in NameReassignments.after(editing: editedGuestNames, in: self) {
            guests[id]?.reassignedLabels = labels
        }
        editedGuestNames = []
    }

    /// Stores a guest, or removes it if `entry` is `nil`, and updates the indexes that contain it.
    private mutating func setGuest(_ entry: GuestEntry?, as id: GuestID) {
        let former = guests[id]
        guests[id] = entry
        if former?.guest != entry?.guest || former?.goneAtSeconds != entry?.goneAtSeconds
            || former?.history.keptAtIPAM != entry?.history.keptAtIPAM
        {
            markPendingForIPAM([id])
        }
        guestAddresses.replace(former, with: entry, as: id)
        markPendingForIPAM(
            usersOf: (former?.nextAddresses ?? []).symmetricDifference(entry?.nextAddresses ?? []))
        guestIndex.replace(former, with: entry, as: id)
        let isBack =
            rules.replay.probesDevices && former?.goneAtSeconds != nil
            && entry?.goneAtSeconds == nil
        if !rules.replay.keepsSightings,
            isBack || former?.guest.interfaces != entry?.guest.interfaces
        {
            for mac in entry?.guest.interfaces.compactMap(\.mac) ?? [] {
                deviceStore.devices.remove(mac)
            }
        }
        guard let former else { return }
        removeOutdatedSightings(
            of: rules.replay.keepsSightings ? (entry ?? former).guest : former.guest)
        // What was sent from a MAC address that it has given up now counts for the port's guest.
        if rules.derivesAffectedOnly, let entry,
            entry.guest.interfaces.map(\.mac) != former.guest.interfaces.map(\.mac)
        {
            removeOutdatedSightings(of: former.guest)
        }
    }

    private mutating func scheduleRecheck(_ id: GuestID) {
        guard let entry = guests[id] else { return }
        let removal = entry.removalSeconds(grace: settings.graceSeconds)
        dueSeconds[id] = [removal, entry.recheckAtSeconds].compactMap { $0 }.min()
    }
}

extension Guest {
    /// The first label of a name, in lower case.
    static func label(of name: String) -> String { name.prefix { $0 != "." }.lowercased() }

    /// The addresses whose prefix or lease has ended, before address translation.
    var endedAddresses: Set<IPAddress> {
        Set(interfaces.flatMap(\.ended).map(\.found.address.address))
    }

    /// Returns the autoconfigured IPv6 addresses that NICs have lost while keeping other ones. Such
    /// addresses expire in all guests at once, even if the host has not tracked their prefix.
    fileprivate func expiredIPv6(since former: Guest) -> [IPAddress] {
        interfaces.flatMap { nic -> [IPAddress] in
            guard nic.addresses(of: .ipv6).contains(where: { !$0.address.address.isLinkLocal }),
                let before = former.interfaces.first(where: { $0.key == nic.key })
            else { return [] }
            return before.addresses(of: .ipv6).map(\.address.address)
                .filter { !nic.has($0) && !before.isConfigured($0) }
        }
    }
}
