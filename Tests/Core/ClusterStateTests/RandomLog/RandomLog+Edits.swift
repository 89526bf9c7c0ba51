import ClusterState
import Inventory
import Problems
import Records
import TestSupport
import Testing
import Zones

// The operator's edits, and keys with their dynamic updates.

extension RandomLog {
    /// The data of a DHCID record.
    static let leaseMark: [UInt8] = [0, 1, 1] + Array(repeating: 7, count: 32)

    func command(edits kind: EntryKind.Edits) throws -> Command.Body? {
        switch kind {
        case .guest: return try guestEdit().map { .edit(.guest($0)) }
        case .hide:
            return guest().map {
                .hideGuest(GuestHiding($0.guest.id, isHidden: $0.hiding == nil, comment: "why"))
            }
        case .move:
            guard state.rules.movesGuests, let old = guest()?.guest, let new = guest()?.guest else {
                return nil
            }
            let vmid = pick(state.destroyedGuests.map(\.vmid) + [old.id.vmid]) ?? old.id.vmid
            return state.move(from: vmid, to: new).map { .edit(.move($0)) }
        case .entries:
            var edit = try entryEdit()
            if state.rules.importsPools, oneIn(3) { edit.networks = [try poolChange()] }
            return .edit(.entries(edit))
        case .undo:
            let revision = try pick(after: .edits(.entries)) {
                Array(state.revisions.filter { !$0.isUndone && !$0.isIrreversible }.suffix(3))
            }
            return revision.map { .edit(.undo(order: $0.order)) }
        case .forget:
            try submit(.reportGuests([plainReport(on: "lost")]))
            return .edit(.forget(state.guests.keys.sorted().filter(state.isForgettable)))
        case .mute:
            let subjects = ["pve2", "\(guest()?.guest.id.vmid ?? 100)"]
            let keys = subjects.map { ProblemKey(code: "network_drift", subject: $0) }
            return .edit(.mute(keys.map { Muting($0, isMuted: !state.mutes[$0], in: state) }))
        case .watch:
            let resolver = WatchedResolver(Endpoint(address: address(), port: 53))
            return .edit(.resolver(.watch(resolver)))
        case .unwatch:
            let resolver = try pick(after: .edits(.watch)) { state.resolvers.all }
            return resolver.map { .edit(.resolver(.unwatch($0))) }
        case .dismissStep:
            return .edit(.resolver(.dismissStep(!state.resolvers.isReminderDismissed)))
        }
    }

    private func guestEdit() throws -> GuestEdit? {
        guard let guest = guest()?.guest else { return nil }
        var new = GuestOverrides()
        new.name = oneIn(2) ? label() : nil
        new.aliases = half(of: ["wiki", "*.apps"])
        if oneIn(3) {
            let address = try #require(InterfaceAddress(address(), prefixLength: 24))
            new.addresses = [GuestOverrides.Address(address, on: "net0")]
        }
        return GuestEdit(guest.id, from: guest.overrides, to: new, replaces: !oneIn(5))
    }

    /// Gives a network a DHCP pool, as an import does.
    private func poolChange() throws -> NetworkChange {
        let pool = try pool()
        let former = state.configuredSettings.addedNetworks.first { $0.network.pool == pool }
        var new = former ?? AddedNetwork(amending: pool)
        new.network.dhcpRanges = [AddressRange(address())]
        return NetworkChange(from: former, to: new)
    }

    /// Adds, changes, moves or removes an entry.
    private func entryEdit() throws -> EntryEdit {
        let former = oneIn(2) ? nil : pick(state.manualEntries.map(\.address).sorted())
        guard former == nil || !oneIn(3) else { return EntryEdit([.init(from: former, to: nil)]) }
        let free = address(among: 15...30)
        var entry = ManualEntry(
            (oneIn(2) ? former : nil) ?? ScopedAddress(free), name: oneIn(5) ? nil : try name(),
            mac: oneIn(2) ? nil : try mac(), note: any("", "in the attic"))
        if entry.name != nil, oneIn(3) {
            entry.aliases = [try StateUnderTest.name("printer.example.com")]
        }
        return EntryEdit([.init(from: former, to: entry)], replaces: true).expecting(state)
    }

    func command(keys kind: EntryKind.Keys) throws -> Command.Body? {
        let known = {
            try self.pick(after: .keys(.add)) {
                self.state.updateKeys.sorted { $0.key < $1.key }.map(\.value)
            }
        }
        let sealed = random.octets(12...12)
        let change: UpdateKeyChange? =
            switch kind {
            case .add: .add(try updateKey("key\(newNumber())", sealed: sealed))
            case .setRights:
                try known().map { .setRights(try updateKey($0.name), former: $0.rights) }
            case .remove: try known().map { .remove($0.name) }
            case .reseal:
                try known().map { .reseal($0.name, former: $0.sealedSecret, sealed: sealed) }
            case .replaceSecret: try known().map { .replaceSecret($0.name, sealed: sealed) }
            case .update: try known().map { .update(try update(by: $0)) }
            }
        return change.map { .keyed($0) }
    }

    private func updateKey(_ name: String, sealed: [UInt8] = []) throws -> UpdateKey {
        var key = UpdateKey(name: name)
        key.client = any("kea", "certbot")
        key.sealedSecret = sealed
        key.subtrees = [try StateUnderTest.name("example.com")]
        key.networks = [try pool().subnet]
        key.types = oneIn(4) ? [.a, .txt] : UpdateKey.possibleTypes
        return key
    }

    private func update(by key: UpdateKey) throws -> ZoneUpdate {
        let set =
            oneIn(4)
            ? RecordSet(
                owner: DomainName(reverseOf: address()), type: .ptr, ttlSeconds: 60,
                data: [try name().wire])
            : try record(at: name())
        let mark = RecordSetKey(owner: set.key.owner, type: .dhcid)
        var steps = half(of: [ZoneUpdate.Step(.setMissing, mark)])
        steps += half(of: [ZoneUpdate.Step(any(.deleteName, .deleteSet), set.key)])
        steps.append(ZoneUpdate.Step(.add, set.key, ttlSeconds: set.ttlSeconds, data: set.data[0]))
        if oneIn(3) { steps.append(.init(.add, mark, ttlSeconds: 60, data: Self.leaseMark)) }
        return ZoneUpdate(
            keyName: key.name, zone: state.zones.apex(of: set.key.owner) ?? .root, steps: steps)
    }
}
