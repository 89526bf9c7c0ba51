package import Inventory

/// An address that a host has for good, with the settings for its DHCP server.
package struct Reservation: Hashable, Sendable {
    /// A setting that the DHCP server gives to the host.
    package struct Option: Hashable, Sendable, Comparable {
        /// The DHCP option's name as Foreman spells it, such as `hostname` or `nextServer`.
        package let name: String
        package let value: String

        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }

        package static func < (left: Self, right: Self) -> Bool {
            left.name.utf8.lexicographicallyPrecedes(right.name.utf8)
        }
    }

    package internal(set) var pool: ClaimPool
    /// A MAC address if a DHCP server gives out the address; a token if the address is only noted,
    /// which is possible once for each address.
    package let key: ClaimKey
    package let address: IPAddress
    /// The host's DHCP options, sorted by name, none twice.
    package let options: [Option]
    /// Further interfaces of the host, which may have the same address.
    package let relatedMACs: Set<MACAddress>
    /// Who asked for it.
    package let requester: String
    /// The time of the command that made the reservation, in seconds since 1970.
    package internal(set) var sinceSeconds: UInt64

    /// The most options, and the most further interfaces.
    package static let itemLimit = 32
    /// The limit on the total size of all names and values, in bytes.
    package static let octetsLimit = 4_096

    package init(
        pool: ClaimPool, key: ClaimKey, address: IPAddress, options: [Option] = [],
        relatedMACs: Set<MACAddress> = [], requester: String, sinceSeconds: UInt64 = 0
    ) {
        self.pool = pool
        self.key = key
        self.address = address
        self.options = options.sorted()
        self.relatedMACs = relatedMACs
        self.requester = requester
        self.sinceSeconds = sinceSeconds
    }

    /// The value of a DHCP option; `nil` if it is not given.
    package func option(_ name: String) -> String? { options.first { $0.name == name }?.value }

    /// The name that Foreman gave the host.
    package var hostName: DomainName? { option("hostname").flatMap { DomainName($0) } }

    var slot: ClaimTable.Slot { ClaimTable.Slot(pool: pool, key: key) }
    var scopedAddress: ScopedAddress { ScopedAddress(address, in: pool.routingDomain) }

    /// Whether another reservation has the same address, options and related MAC addresses.
    func hasSameValues(as other: Self) -> Bool {
        address == other.address && options == other.options && relatedMACs == other.relatedMACs
    }

    /// Why the reservation is not valid; `nil` if it is.
    var validationRefusal: Refusal? {
        let octets = options.reduce(requester.utf8.count) {
            $0 + $1.name.utf8.count + $1.value.utf8.count
        }
        guard options.count <= Self.itemLimit, relatedMACs.count <= Self.itemLimit,
            octets <= Self.octetsLimit
        else { return .unusableClaim(.reservationTooLarge) }
        guard Set(options.map(\.name)).count == options.count else {
            return .unusableClaim(.duplicateOption)
        }
        return nil
    }
}

/// A request to remove reservations.
package struct ReservationRemoval: Hashable, Sendable {
    /// Selects the reservations to remove.
    package enum Subject: Hashable, Sendable {
        case key(ClaimKey)
        /// All reservations of this address that have a MAC address.
        case address(IPAddress)
    }

    package let pool: ClaimPool
    package let subject: Subject
    /// Who else has the address. If given, each reservation of a MAC address becomes an
    /// `EndedReservation`. From level 8 on.
    package let outsideHolders: OutsideHolders?

    package init(_ subject: Subject, in pool: ClaimPool, outsideHolders: OutsideHolders? = nil) {
        self.pool = pool
        self.subject = subject
        self.outsideHolders = outsideHolders
    }
}

/// Reservations by pool and key, and by address.
struct ReservationTable: Sendable {
    private(set) var all: [ClaimTable.Slot: Reservation] = [:]
    private var slotsByAddress: [ScopedAddress: [ClaimTable.Slot]] = [:]

    /// The reservations of an address, sorted by pool and key.
    func at(_ address: ScopedAddress) -> [Reservation] {
        (slotsByAddress[address] ?? []).compactMap { all[$0] }
    }

    mutating func put(_ reservation: Reservation) {
        remove(reservation.slot)
        all[reservation.slot] = reservation
        slotsByAddress[reservation.scopedAddress, default: []].append(reservation.slot)
        slotsByAddress[reservation.scopedAddress]?.sort()
    }

    mutating func remove(_ slot: ClaimTable.Slot) {
        guard let former = all.removeValue(forKey: slot) else { return }
        slotsByAddress[former.scopedAddress]?.removeAll { $0 == slot }
        if slotsByAddress[former.scopedAddress]?.isEmpty ?? false {
            slotsByAddress[former.scopedAddress] = nil
        }
    }
}
