import Inventory
import Planning

// MARK: - Primary addresses of VMs with several NICs

extension NetBoxComparison {
    private static let families = [(NetBoxField.primary4, AddressFamily.ipv4), (.primary6, .ipv6)]

    /// Fills in the primary IP of each family for which a guest with several NICs has none: the
    /// VM's current one at NetBox, or else the first address of the NIC that had it.
    func withPrimaries(_ guest: IPAMGuest, in vm: NetBoxRow) -> IPAMGuest {
        guard guest.interfaces.count > 1, !movesPrimaries(guest, in: vm) else { return guest }
        var guest = guest
        for (field, family) in Self.families
        where !guest.primary.contains(where: { $0.address.family == family }) {
            let present = vm.fields[field] ?? ""
            let key = nic(with: present, in: vm) ?? vm.written[Self.nicName(of: field)]
            let kept = guest.interfaces.flatMap(\.addresses).first {
                $0.scoped.address.description == present
            }
            let next = guest.interfaces.first { $0.key == key }?.addresses.first {
                $0.scoped.address.family == family
            }
            if let address = kept ?? next { guest.primary.append(address.scoped) }
        }
        return guest
    }

    /// Whether the guest's primary IPs are now all on other NICs than those recorded at NetBox.
    private func movesPrimaries(_ guest: IPAMGuest, in vm: NetBoxRow) -> Bool {
        let former = Set(Self.families.compactMap { vm.written[Self.nicName(of: $0.0)] })
        let named = primaryNICs(of: guest).values
        return !former.isEmpty && !named.isEmpty && former.isDisjoint(with: named)
    }

    /// Empty values for the primary addresses that a guest still has, but on a NIC that has ceased
    /// to be its primary one.
    func outdatedPrimaries(of guest: IPAMGuest, in vm: NetBoxRow) -> FieldValues {
        guard movesPrimaries(guest, in: vm) else { return [:] }
        let addresses = guest.interfaces.flatMap(\.addresses).map(\.scoped.address.description)
        return vm.fields.filter { $0.key.isPrimary && addresses.contains($0.value) }
            .mapValues { _ in "" }
    }

    /// A VM's fields, without a primary address that its guest now has in another routing domain:
    /// that one reads the same, but is another object. A copy that somebody made and chose stays.
    func currentFields(of vm: NetBoxRow, _ guest: IPAMGuest) -> FieldValues {
        let ours = (index.interfacesByVM[vm.id] ?? [])
            .flatMap { index.addressesByInterface[$0.id] ?? [] }.filter(isOurs).map(\.id)
        return vm.fields.filter { field, value in
            guard let id = vm.primaryIDs[field], ours.contains(id), !vm.isEdited(field),
                let wanted = reference(toPrimary: value, of: guest)
            else { return true }
            return wanted == .known(id)
        }
    }

    /// For `pipam_written`: the NICs that have the primary addresses, if there are several.
    func primaryNICs(of guest: IPAMGuest) -> [String: String] {
        guard guest.interfaces.count > 1, settings.fields.contains(.primaryIP) else { return [:] }
        return Self.families.reduce(into: [:]) { nics, family in
            nics[Self.nicName(of: family.0)] =
                guest.interfaces.first { nic in
                    nic.addresses.contains {
                        $0.scoped.address.family == family.1 && guest.primary.contains($0.scoped)
                    }
                }?.key
        }
    }

    /// The key of the interface that has an address at NetBox.
    private func nic(with address: String, in vm: NetBoxRow) -> String? {
        index.interfacesByVM[vm.id]?.first { interface in
            (index.addressesByInterface[interface.id] ?? []).contains {
                $0.host?.description == address
            }
        }?.key
    }

    /// The key in `pipam_written` that records which NIC has this primary IP field's address.
    static func nicName(of field: NetBoxField) -> String { "\(field.rawValue)_card" }
}
