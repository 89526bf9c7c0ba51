import Inventory
import Planning

// MARK: - Primary addresses of machines with several cards

extension NetBoxComparison {
    private static let families = [(NetBoxField.primary4, 32), (.primary6, 128)]

    /// The guest with a primary address of each family for which it names none: the machine's
    /// present one, or else the first one of the card that had it.
    func withPrimaries(_ guest: IPAMGuest, in machine: NetBoxRow) -> IPAMGuest {
        guard guest.interfaces.count > 1 else { return guest }
        var guest = guest
        for (field, bits) in Self.families
        where !guest.primary.contains(where: { $0.address.bitWidth == bits }) {
            let present = machine.fields[field] ?? ""
            let key = card(with: present, in: machine) ?? machine.written[Self.cardName(of: field)]
            let kept = guest.interfaces.flatMap(\.addresses).first {
                $0.scoped.address.description == present
            }
            let next = guest.interfaces.first { $0.key == key }?.addresses.first {
                $0.scoped.address.bitWidth == bits
            }
            if let address = kept ?? next { guest.primary.append(address.scoped) }
        }
        return guest
    }

    /// For `pipam_written`: the cards that have the primary addresses, if there are several.
    func primaryCards(of guest: IPAMGuest) -> [String: String] {
        guard guest.interfaces.count > 1, settings.fields.contains(.primaryIP) else { return [:] }
        return Self.families.reduce(into: [:]) { cards, family in
            cards[Self.cardName(of: family.0)] =
                guest.interfaces.first { card in
                    card.addresses.contains {
                        $0.scoped.address.bitWidth == family.1 && guest.primary.contains($0.scoped)
                    }
                }?.key
        }
    }

    /// The key of the interface that has an address at NetBox.
    private func card(with address: String, in machine: NetBoxRow) -> String? {
        index.interfacesByMachine[machine.id]?.first { interface in
            (index.addressesByInterface[interface.id] ?? []).contains {
                $0.host?.description == address
            }
        }?.key
    }

    private static func cardName(of field: NetBoxField) -> String { "\(field.rawValue)_card" }
}
