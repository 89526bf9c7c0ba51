package import Inventory

/// Identifies the holder of a claim, by MAC address or by token.
package enum ClaimKey: Hashable, Sendable {
    /// The interface with this MAC address.
    case mac(MACAddress)
    /// Any client that knows this text: 1...`tokenLimitOctets` octets.
    case token(String)
    /// A token private to one Proxmox user. Others may use the same text, and never see this key.
    case owned(String, by: String)
    /// Whoever knows this text, whichever user that is.
    case id(String)

    /// The longest token that is accepted, in bytes.
    package static let tokenLimitOctets = 128

    /// The key's MAC address; `nil` for a token.
    package var mac: MACAddress? {
        guard case .mac(let mac) = self else { return nil }
        return mac
    }

    /// The Proxmox user who owns the key, if any.
    package var user: String? {
        guard case .owned(_, let user) = self else { return nil }
        return user
    }

    /// Whether anybody may see the key's text.
    package var isPublic: Bool {
        if case .id = self { false } else { user == nil }
    }

    /// The key as its holder gave it.
    package var text: String {
        switch self {
        case .mac(let mac): "\(mac)"
        case .token(let text), .owned(let text, _), .id(let text): text
        }
    }

    /// Describes a claim's holder in a form that anybody may see: its guest, or else the key.
    fileprivate func holderDescription(_ guest: ClaimedGuest?, user: String?) -> String {
        guard let guest else { return "\(self)" }
        return "\(guest)" + (user.map { " of \($0)" } ?? "")
    }
}

extension ClaimKey: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        switch (left, right) {
        case (.mac(let left), .mac(let right)): left < right
        case (.token(let left), .token(let right)), (.id(let left), .id(let right)):
            left.utf8.lexicographicallyPrecedes(right.utf8)
        case (.owned(let leftText, let left), .owned(let rightText, let right)):
            left.utf8.elementsEqual(right.utf8)
                ? leftText.utf8.lexicographicallyPrecedes(rightText.utf8)
                : left.utf8.lexicographicallyPrecedes(right.utf8)
        case (.mac, _), (.token, .owned), (_, .id): true
        case (.token, .mac), (.owned, _), (.id, _): false
        }
    }
}

extension ClaimKey: CustomStringConvertible {
    /// The key as anybody may see it: only the user of a user's key, only the start of an id.
    package var description: String {
        if case .id(let text) = self { "id \(text.prefix(8))" } else { user ?? text }
    }
}

/// How an address is chosen. Random numbers and what other servers say are part of the command, so
/// that all nodes choose alike.
package enum ClaimStrategy: Hashable, Sendable {
    /// None is chosen: the key gets the address that it holds already, or none.
    case onlyHeld
    /// The lowest one that is free.
    case sequential
    /// A random one that is free; the seed is drawn when the command is made.
    case random(seed: UInt64)
    /// The one that the MAC address yields in an IPv6 /64 (RFC 4291 appendix A).
    case interfaceIdentifier
    case exactly(IPAddress)
    /// The first of these that is free; something outside the cluster named them, such as an IPAM
    /// server.
    case outside([IPAddress])
}

/// A request for an address.
package struct ClaimRequest: Hashable, Sendable {
    package let pool: ClaimPool
    /// The key that gets the address. It holds one address of a pool at a time: a second request
    /// gets the same one.
    package let key: ClaimKey
    /// Which addresses may be given; `nil` for all but the network's own and the broadcast one.
    package internal(set) var range: AddressRange?
    /// Addresses that may not be given, such as the gateway's; at most `excludedLimit` ranges.
    package internal(set) var excluded: [AddressRange]
    package internal(set) var strategy: ClaimStrategy
    /// How long the claim lasts unless it is confirmed; 1...`maxLifetimeSeconds`.
    package let lifeSeconds: UInt64
    /// The address is only offered: until the claim is confirmed, a reservation for another
    /// interface may take the address over.
    package let isOffer: Bool
    /// The claim is confirmed while a guest shows the address, and ends `Claim.guestGraceSeconds`
    /// after the last one.
    package let followsGuest: Bool
    /// The guest that the claim is for; `nil` for any.
    package var guest: ClaimedGuest?
    /// The VMID of a guest whose address the claim may have: its caller may change that guest's
    /// network.
    package var takeoverVMID: VMID?
    /// The site that asks, whose guests a name or a key may mean.
    package var site = SiteID.lone
    /// The Proxmox user who makes the request, if its key is a `ClaimKey.id`.
    package var requestingUser: String?
    /// Other ranges are still to be tried, so no address is given as a last resort.
    package var hasAlternatives = false
    /// What the proposer has chosen by the strategy; `nil` if that is left to `apply`.
    package internal(set) var chosen: ChosenAddresses?

    /// The most ranges in `excluded`, and the most addresses in `ClaimStrategy.outside`.
    package static let excludedLimit = 256
    /// The longest `lifeSeconds`: 30 days.
    package static let maxLifetimeSeconds: UInt64 = 30 * 86_400

    package init(
        pool: ClaimPool, key: ClaimKey, range: AddressRange? = nil,
        excluded: [AddressRange] = [], strategy: ClaimStrategy, lifeSeconds: UInt64 = 1_800,
        isOffer: Bool = false, followsGuest: Bool = false
    ) {
        self.pool = pool
        self.key = key
        self.range = range
        self.excluded = excluded
        self.strategy = strategy
        self.lifeSeconds = lifeSeconds
        self.isOffer = isOffer
        self.followsGuest = followsGuest
    }

    /// The user of Proxmox that the claim would count for.
    var user: String? { key.user ?? requestingUser }

    /// The name of the guest that the request is for, or a key that may be that name.
    package var guestName: String? {
        switch key {
        case .token(let text), .owned(let text, _): guest?.name ?? text
        case .mac, .id: guest?.name
        }
    }

    /// Whom the address is requested for, in a form that anybody may see.
    package var holder: String { key.holderDescription(guest, user: user) }
}

/// Confirms or releases a claim.
package struct ClaimAction: Hashable, Sendable {
    /// What happens to the claim.
    package enum Kind: Hashable, Sendable {
        /// The address is in use: the claim no longer expires.
        case confirm
        /// The claim ends.
        case release
        /// Ends the claim without remembering it: its client never got the address.
        case withdraw
    }

    package let pool: ClaimPool
    package let key: ClaimKey
    /// The `grantedAtIndex` of the claim that is meant: a later claim of the same key is left
    /// alone. `nil` for whichever claim the key has.
    package let grantedAtIndex: UInt64?
    package let action: Kind

    package init(
        _ action: Kind, pool: ClaimPool, key: ClaimKey, grantedAtIndex: UInt64? = nil
    ) {
        self.action = action
        self.pool = pool
        self.key = key
        self.grantedAtIndex = grantedAtIndex
    }
}

/// An address that a key holds.
package struct Claim: Hashable, Sendable {
    /// The network in which the address was last requested.
    package internal(set) var pool: ClaimPool
    package internal(set) var key: ClaimKey
    package let address: IPAddress
    /// The log index of the command that granted the claim.
    package let grantedAtIndex: UInt64
    /// When the claim was granted, in seconds since 1970.
    package internal(set) var grantedAtSeconds: UInt64
    /// When the claim expires, or has ended; `nil` once it is confirmed.
    package internal(set) var expiresAtSeconds: UInt64?
    /// Whether a reservation for another interface may take the address; ignored once confirmed.
    package internal(set) var isOffer = false
    /// Whether the claim lasts while a guest shows the address, until it is confirmed for good.
    package internal(set) var followsGuest = false
    /// The guest that the claim is for; `nil` for any.
    package internal(set) var guest: ClaimedGuest?
    /// The Proxmox user who requested the claim with an id.
    package internal(set) var requestingUser: String?
    /// The claim has ended, and its holder has given it up. The holder of one that only expired may
    /// still count on the address.
    package internal(set) var isReleased = false
    /// The site that has asked for the address, whose guests the key may name.
    package internal(set) var site = SiteID.lone

    /// How long a claim outlasts the guest that it follows, so that a replacement gets the address.
    package static let guestGraceSeconds: UInt64 = 600
    /// The most claims of one user of Proxmox.
    package static let userLimit = 1_000

    /// The address in its routing domain.
    package var scopedAddress: ScopedAddress {
        ScopedAddress(address, in: pool.routingDomain)
    }

    /// The Proxmox user whose limit the claim counts against; `nil` if it was made on a host.
    package var user: String? { key.user ?? requestingUser }

    /// Whom the claim is for, in a form that anybody may see.
    package var holder: String { key.holderDescription(guest, user: user) }

    var slot: ClaimTable.Slot { ClaimTable.Slot(pool: pool, key: key) }
}
