package import Inventory

/// An address that pipam asked an IPAM server to allocate, for a claim or an entry.
package struct ClaimedAddress: Hashable, Sendable {
    /// The allocation number, which is stored in the address's ownership mark at the server.
    package let number: UInt64
    package let pool: ClaimPool
    /// The allocated address; `nil` if the server's answer was lost.
    package let address: IPAddress?
    /// The holder names that pipam may have written into the address's description at the server.
    /// With `mayNameGuest`, the list may be incomplete.
    package let holders: [String]
    /// Whether the description at the server may have a guest name that pipam no longer knows.
    package let mayNameGuest: Bool
    /// The address's names in reverse DNS, if its server may look them up.
    package var names = PointerNames()

    package init(
        _ number: UInt64, in pool: ClaimPool, at address: IPAddress?, for holders: [String],
        mayNameGuest: Bool = false
    ) {
        self.number = number
        self.pool = pool
        self.address = address
        self.holders = holders
        self.mayNameGuest = mayNameGuest
    }
}

/// The addresses that pipam allocated at IPAM servers for claims, used to detect manual edits.
package struct ClaimedAddresses: Sendable {
    /// Looks up claimed addresses by allocation number in the cluster's current state.
    package typealias Lookup = @Sendable ([UInt64]) async -> ClaimedAddresses

    private let byNumber: [UInt64: ClaimedAddress]

    package init(_ claims: [ClaimedAddress] = []) {
        byNumber = claims.reduce(into: [:]) { $0[$1.number] = $1 }
    }

    /// The claimed address with this allocation number; `nil` if there is none.
    package subscript(number: UInt64?) -> ClaimedAddress? { number.flatMap { byNumber[$0] } }

    /// The addresses that servers are known to have made.
    package var addresses: Set<IPAddress> { Set(byNumber.values.compactMap(\.address)) }
}

/// A row at an IPAM server that has a claim's address or its mark.
package enum ClaimRow: Hashable, Sendable {
    /// pipam made it, for the claim or for a guest.
    case ours
    /// Somebody else has the address; `label` is the row as messages show it.
    case others(label: String)
    /// It has the claim's mark in `markField`, and somebody gave it another address.
    case renumbered(to: IPAddress, markField: String)
}

/// An address that outlasts its claim at an IPAM server, and only loses its mark.
package struct KeptAddress: Hashable, Sendable {
    package let address: IPAddress
    /// Why the address is kept, such as "somebody set note".
    package let reason: String

    package init(_ address: IPAddress, since reason: String) {
        self.address = address
        self.reason = reason
    }
}

/// A row without any mark, which pipam may have left behind when somebody had edited it.
package struct UnmarkedRow: Hashable, Sendable {
    /// The server's own id of the row, with its address.
    package let place: AllocatedAddress
    /// Whom pipam's description says that it was claimed for; `nil` if it has another description.
    package let holder: String?
    /// Whether it has a host name, MAC address or device other than a name that pipam gave it.
    package let namesDevice: Bool
    /// Its description, name and device, by which a new holder would show.
    package let texts: [String]

    package init(
        _ place: AllocatedAddress, for holder: String?, namesDevice: Bool, texts: [String] = []
    ) {
        self.texts = texts
        self.place = place
        self.holder = holder
        self.namesDevice = namesDevice
    }
}
