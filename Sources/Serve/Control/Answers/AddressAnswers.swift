/// How an address is chosen.
package enum AddressStrategy: String, Codable, Hashable, Sendable, CaseIterable {
    /// None is chosen: the answer is the address that the key holds already, if any.
    case heldOnly = "none"
    /// The lowest free address.
    case sequential
    /// A random free address.
    case random
    /// The address derived from the MAC address (RFC 4291 appendix A).
    case eui64
    /// The address in the request.
    case exact
}

/// An address and the key that holds it.
package struct AddressClaim: Codable, Hashable, Sendable {
    /// The address, without prefix length.
    package let address: String
    /// The network that the address was chosen from.
    package let subnet: String
    /// The routing domain, "global" by default.
    package let routingDomain: String
    /// The key that holds the address.
    package let key: String
    /// Whether the claim was confirmed.
    package let state: State
    /// The log index at which the address was granted. Requests with another one are refused, which
    /// protects whoever got the address since.
    package let fence: LogIndex
    /// When it was granted, in seconds since 1970.
    package let grantedAt: UInt64
    /// When the address becomes free unless it is confirmed, in seconds since 1970; missing once it
    /// was.
    package let expiresAt: UInt64?
    /// `true` if the claim expires with its guest; otherwise missing.
    package var followsGuest: Bool?
    /// The Proxmox user who owns the claim; missing if it was made on a host. Over HTTPS others get
    /// an empty `key`.
    package var user: String?
    /// `true` if the key is an id; otherwise missing.
    package var isId: Bool?
    /// The name of the guest that the claim is for, if that was given.
    package var name: String?
    /// The VMID of the guest that the claim is for, if known.
    package var vmid: UInt32?
    /// The guest's site; missing while there is only one.
    package var site: String?

    package init(
        address: String, subnet: String, routingDomain: String = "global", key: String,
        state: State, fence: UInt64, grantedAt: UInt64, expiresAt: UInt64? = nil
    ) {
        self.address = address
        self.subnet = subnet
        self.routingDomain = routingDomain
        self.key = key
        self.state = state
        self.fence = fence
        self.grantedAt = grantedAt
        self.expiresAt = expiresAt
    }
}

extension AddressClaim {
    /// Whether a claim was confirmed.
    /// - Name: ClaimState
    package enum State: String, Codable, Hashable, Sendable, CaseIterable {
        /// The claim expires unless it is confirmed.
        case held
        /// The address is kept until it is released.
        case confirmed
    }
}

/// The answer of `POST /v1/addresses/claim` and `.../confirm`.
package struct AddressAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The time on the agent's clock, in seconds since 1970.
    package let time: UInt64
    /// The address and who holds it.
    package let claim: AddressClaim
    /// What to check before the address is used; missing if nothing.
    package var warning: String?
    /// What a new guest needs.
    package var guest: GuestNetworkSettings?
    /// Missing if there is none, or once the claim's own guest has the address.
    package var namesake: Namesake?

    package init(index: UInt64, time: UInt64, claim: AddressClaim, warning: String? = nil) {
        self.index = index
        self.time = time
        self.claim = claim
        self.warning = warning
    }
}

/// A guest that is called like the request's `name`, or else its `key`, and runs at another address
/// of the network. Giving it the claimed address would renumber it.
package struct Namesake: Codable, Hashable, Sendable {
    /// The name, as the request has it.
    package let name: String
    /// The guest's number; missing for a caller who may not list guests.
    package let vmid: UInt32?
    /// The guest's address; missing for a caller who may not list guests.
    package let address: String?

    package init(name: String, vmid: UInt32?, address: String?) {
        self.name = name
        self.vmid = vmid
        self.address = address
    }
}

/// The answer of `POST /v1/addresses/release`.
package struct AddressReleaseAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The network of the address.
    package let subnet: String
    /// The routing domain.
    package let routingDomain: String
    /// The key that held the address.
    package let key: String
    /// The address that was released; missing if the key held none.
    package let address: String?
    /// Why the address stays in use at an IPAM server, or in which network the key has its claim.
    package let warning: String?

    package init(
        index: UInt64, subnet: String, routingDomain: String = "global", key: String,
        address: String? = nil, warning: String? = nil
    ) {
        self.index = index
        self.subnet = subnet
        self.routingDomain = routingDomain
        self.key = key
        self.address = address
        self.warning = warning
    }
}

/// The answer of `GET /v1/addresses`.
package struct AddressListAnswer: Codable, Hashable, Sendable {
    /// The log index of the state that this answer describes.
    package let index: LogIndex
    /// The time on the agent's clock, in seconds since 1970.
    package let time: UInt64
    /// The claimed addresses, sorted by routing domain, network and address.
    package let claims: [AddressClaim]
    /// Every address with a use, claimed or not. Missing for a token without read access, which
    /// gets only its user's claims.
    package var addresses: [AddressRow]?

    package init(index: UInt64, time: UInt64, claims: [AddressClaim] = []) {
        self.index = index
        self.time = time
        self.claims = claims
    }
}

/// Why a request for an address was refused.
package struct AddressConflict: Codable, Hashable, Sendable {
    package let reason: Reason
    /// Who or what uses the address, a key or "guest 101"; missing if nobody does.
    package let holder: String?
    /// The VMID of the guest that uses the address.
    package var vmid: UInt32?
    /// The guest's site; missing while there is only one.
    package var site: String?
    /// The Proxmox name of the guest that uses the address.
    package var guestName: String?
    /// What a claim of the address would have given that guest.
    package var guestSettings: GuestNetworkSettings?

    package init(_ reason: Reason, holder: String? = nil) {
        self.reason = reason
        self.holder = holder
    }
}

extension AddressConflict {
    /// The reasons for a refusal.
    /// - Name: AddressConflictReason
    package enum Reason: String, Codable, Hashable, Sendable, CaseIterable {
        /// Another key holds the address.
        case held
        /// A guest or a device uses the address.
        case inUse = "in_use"
        /// The address is excluded from claims.
        case excluded
        /// The address is outside of the range or the network.
        case outsideRange = "outside_range"
        /// No address is free.
        case subnetFull = "subnet_full"
        /// The key holds no address there.
        case noClaim = "no_claim"
        /// The key holds another address, or one granted at another index.
        case otherGrant = "other_grant"
        /// The cluster's limit on claims is reached.
        case claimsFull = "claims_full"
        /// A DHCP server gives out addresses in the network, and its pool is not declared.
        case unknownPool = "unknown_pool"
    }
}
