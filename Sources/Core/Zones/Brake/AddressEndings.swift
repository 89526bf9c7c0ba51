package import Inventory
import Records

/// The addresses and aliases that changed since the last commit because an address ended with its
/// prefix, lease or link, or came back. They are exempt from the mass-change limit (`Brake`).
struct AddressEndings: Sendable {
    fileprivate var addresses: Set<IPAddress> = []
    fileprivate var aliases: Set<DomainName> = []
}

extension ZoneSet {
    /// Exempts from the brake the records that a guest loses or regains because an address ended or
    /// came back. Call it before `setClaims`, with the addresses as they are published.
    ///
    /// - Parameter ended: the addresses that have ended, or had ended until now.
    /// - Parameter kept: those that the guest has. Their names may depend on an ended one.
    package mutating func recordEndings(
        _ ended: Set<IPAddress>, keeping kept: Set<IPAddress>, in claims: [StampedClaim],
        of guest: GuestID
    ) {
        let former = index.claims(of: guest)
        func difference<Part: Hashable>(_ part: (Publication.Claim) -> Part?) -> Set<Part> {
            Set(former.map(\.claim).compactMap(part))
                .symmetricDifference(claims.map(\.claim).compactMap(part))
        }
        let changed = difference { $0.address?.address }
        guard !changed.isDisjoint(with: ended) else { return }
        let explained = changed.intersection(ended.union(kept))
        guestChanges.endings.addresses.formUnion(explained)
        guard explained == changed else { return }
        guestChanges.endings.aliases.formUnion(difference { $0.target == nil ? nil : $0.name })
    }

    /// Exempts from the brake the addresses that a guest lost by a move or by expiry, also those
    /// whose removal is held. Does nothing unless it is seen with another address under its name.
    package mutating func recordLosses(_ lost: Set<IPAddress>, in claims: [StampedClaim]) {
        guard !GuestChanges.seenAddresses(of: claims).isEmpty else { return }
        guestChanges.endings.addresses.formUnion(lost)
    }

    /// Whether a set changes only because addresses ended or came back; see `AddressEndings`.
    func followsEnding(_ set: HeldSet) -> Bool {
        let endings = guestChanges.endings
        guard !endings.addresses.isEmpty, set.isCounted else { return false }
        switch set.key.type {
        case .cname: return endings.aliases.contains(set.key.owner)
        case .ptr: return address(ofPointer: set.key.owner).map(endings.addresses.contains) ?? false
        default:
            return Set(set.current?.data ?? []).symmetricDifference(set.wanted?.data ?? [])
                .allSatisfy { IPAddress(octets: $0).map(endings.addresses.contains) ?? false }
        }
    }
}
