import Inventory
import Records
import Zones

// Which uses of an address do not block the operator from giving it to an entry or a guest.

extension AddressTable {
    /// Whether an existing use of the address belongs to the entry or is compatible with it.
    func isCompatible(
        _ use: AddressUse, to entry: ManualEntry, from former: ScopedAddress?, claim key: ClaimKey?
    ) -> Bool {
        switch use.usedBy {
        case .guest(_, _, let mac, _): mac != nil && mac == entry.mac
        case .reservation(let reservation): entry.mac != nil && entry.mac == reservation.key.mac
        case .claim(let claim): claim.key == key || entry.mac != nil && entry.mac == claim.key.mac
        case .entry: former == entry.address
        case .sdnEntry(let other):
            other.vmid == nil && (other.mac == nil || (entry.mac ?? other.mac) == other.mac)
        case .record(let record, _):
            former == entry.address || record.owner == entry.name || record.type == .ptr
        // The entry says what the router or the server is.
        case .gateway, .nameServer: true
        case .range(_, let purpose): purpose == .dhcp || purpose == .reserved
        case .host, .otherHostLink, .keyRecord, .device, .behind: false
        }
    }

    /// Whether an existing use is compatible with the operator assigning the address to a guest.
    func isCompatible(
        _ use: AddressUse, among uses: [AddressUse], at address: ScopedAddress, to guest: Guest
    ) -> Bool {
        let macs = Set(guest.interfaces.compactMap(\.mac))
        return switch use.usedBy {
        case .guest(let id, _, _, _):
            id == guest.id || state.guests[id].map { isTemplate($0.guest) } ?? false
        case .reservation(let reservation): reservation.key.mac.map(macs.contains) ?? false
        case .claim(let claim):
            claim.key.mac.map(macs.contains) ?? claim.isFor(guest, mac: nil)
        case .entry(let entry): state.matches(entry, guest)
        case .sdnEntry(let entry): guest.interfaces.contains { entry.fits(guest.id, mac: $0.mac) }
        case .record, .gateway, .nameServer: uses.contains { $0.guest == guest.id }
        case .range(_, let purpose): purpose == .dhcp || purpose == .reserved
        case .host, .otherHostLink, .keyRecord, .device, .behind: false
        }
    }

    /// Whether the operator cannot override the use: a host, or a network or broadcast address.
    func cannotBeReplaced(_ use: AddressUse) -> Bool {
        use.useKind == .host || use.useKind == .range
    }

    /// A use of the address that began after the revision that is to be undone.
    func newHolder(at address: ScopedAddress, since undo: UndoCheck) -> AddressUse? {
        uses(of: address).first { use in
            switch use.usedBy {
            case .guest(let id, _, _, _) where use.useKind == .guest:
                undo.isNew(
                    state.guests[id]?.addressStamps[state.publishedAddress(for: address)]?.order,
                    for: .guest(vmid: id.vmid))
            case .claim(let claim) where use.useKind == .claim:
                claim.grantedAtIndex + state.orderOffset > undo.revision.order
            case .entry(let entry): entry.order > undo.revision.order
            case .record(let key, false):
                // A restore gives all records new versions.
                state.staticIndex.notes[StaticKey(key)].map {
                    $0.seconds >= undo.revision.seconds && undo.isNew(StaticKey(key), $0)
                } ?? false
            default: false
            }
        }
    }
}

extension AddressUse {
    /// Whether this is a static record of the operator's, as opposed to one that Foreman made.
    var isStaticRecord: Bool {
        if case .record(_, isProvisioned: false) = usedBy { true } else { false }
    }
}
