import ClusterState
import Inventory
import Problems
import Zones

extension ReplicatedState {
    /// A notice for each running guest that is found with another address than the operator has
    /// set.
    var contradictions: [Problem] {
        let entries = unusualGuests.filter {
            !$0.guest.overrides.addresses.isEmpty && $0.goneAtSeconds == nil
                && $0.guest.runState == .running && $0.hiding == nil
        }
        return entries.sorted { $0.guest.id < $1.guest.id }.compactMap { entry in
            entry.guest.overrides.addresses.lazy.compactMap {
                contradiction(of: $0, entry.reported)
            }.first
        }
    }

    private func contradiction(of set: GuestOverrides.Address, _ guest: Guest) -> Problem? {
        let address = set.address.address
        guard let place = guest.place(ofInterface: set.interface) else { return nil }
        let interface = guest.interfaces[place]
        let family = interface.addresses.filter { found in
            found.address.address.family == address.family && !found.isGivenUp
                && !found.address.address.isLinkLocal && found.deviceMAC == nil
        }
        // What is only configured says less than what was seen.
        let seen = family.filter { !$0.origin.isConfigured }
        let evidence = seen.isEmpty ? family : seen
        guard let other = evidence.first, interface.unconfirmedChange?.new != address,
            !interface.heard.contains(where: { $0.address == address && $0.hasStrongEvidence }),
            !evidence.contains(where: { $0.address.address == address })
        else { return nil }
        return .guestAddressContradicted(
            guest, set: address, found: other.address.address, on: interface.key,
            source: other.origin.sentence)
    }

    /// A notice for each running guest whose alias is taken by another guest or a record. An edit
    /// cannot refuse such a clash while one of two guests has no address, and so no domain.
    var takenAliases: [Problem] {
        unusualGuests.filter {
            !$0.guest.overrides.aliases.isEmpty && $0.guest.runState == .running
                && $0.goneAtSeconds == nil && hasName($0.guest.id)
        }
        .compactMap(takenAlias).sorted().limitedByCode(mutes)
    }

    private func takenAlias(of entry: GuestEntry) -> Problem? {
        let id = entry.guest.id
        let taken = (publicationStatus(of: id)?.findings ?? []).compactMap {
            finding -> (DomainName, String)? in
            switch finding.reason {
            case .nameHeld(let name, let other) where other != id: (name, label(of: [other]))
            case .staticName(let name): (name, "a record of yours")
            default: nil
            }
        }
        for (name, holder) in taken {
            let alias = assignedNames(of: entry).first {
                $0.name == name && $0.text != entry.guest.overrides.name
            }
            guard let alias else { continue }
            return .guestAliasTaken(entry.guest, alias: alias.text, name: name, holder: holder)
        }
        return nil
    }

}
