import Inventory

/// A reservation that Foreman has just deleted. Foreman edits one by deleting it and making it
/// again, so for a short time only what has come since keeps its MAC address from the address. It
/// holds the address against nobody. From level 8 on.
package struct EndedReservation: Hashable, Sendable {
    let mac: MACAddress
    let address: ScopedAddress
    /// When it ended, in seconds since 1970.
    var endedAtSeconds: UInt64
    /// The fingerprints of the uses that the address had then, sorted.
    let uses: [UInt64]
    /// Who had the address then, outside the replicated state.
    package let outsideHolders: OutsideHolders

    /// How long the MAC address may come back.
    package static let lifetimeSeconds: UInt64 = 600
    /// The most that are remembered; those that ended first are forgotten.
    static let limit = 10_000
    /// The most `OutsideHolders` that are remembered of one address.
    static let outsideHolderLimit = 64
    /// The most uses that are remembered of one address. Further ones count as new.
    static let useLimit = 4_096

    func hasExpired(atSeconds seconds: UInt64) -> Bool {
        endedAtSeconds.adding(Self.lifetimeSeconds) <= seconds
    }

    /// Whether the address had each of these uses before the reservation ended.
    func hadAllUses(_ present: [AddressUse]) -> Bool {
        let known = Set(uses)
        return present.allSatisfy { $0.fingerprint.map(known.contains) ?? false }
    }
}

/// Who has an address outside the replicated state, such as rows at IPAM servers, as the proposer
/// of a command found them.
package struct OutsideHolders: Hashable, Sendable {
    /// A fingerprint for each holder, sorted. Two rows that look alike are there twice.
    let fingerprints: [UInt64]

    /// Takes a text for each holder, which has to be the same whichever member finds it.
    package init(_ holders: [String]) {
        self.init(fingerprints: holders.map(\.fingerprint))
    }

    init(fingerprints: [UInt64]) {
        self.fingerprints = Array(fingerprints.sorted().prefix(EndedReservation.outsideHolderLimit))
    }

    /// Whether all of these holders are among them. Of two that look alike, both have to be.
    package func containsAll(_ holders: [String]) -> Bool {
        var remaining = fingerprints
        for holder in holders {
            guard let index = remaining.firstIndex(of: holder.fingerprint) else { return false }
            remaining.remove(at: index)
        }
        return true
    }
}

/// The reservations that ended lately.
struct EndedReservations: Sendable {
    /// One for each pair of MAC and IP address, the latest last.
    private(set) var all: [EndedReservation] = []

    func last(of mac: MACAddress, at address: ScopedAddress) -> EndedReservation? {
        all.last { $0.mac == mac && $0.address == address }
    }

    /// Remembers a reservation that ends now, with the uses of its address.
    mutating func add(
        _ reservation: Reservation, uses: [AddressUse], _ outsideHolders: OutsideHolders,
        atSeconds seconds: UInt64
    ) {
        guard let mac = reservation.key.mac else { return }
        let address = reservation.scopedAddress
        let fingerprints = Set(uses.compactMap(\.fingerprint)).sorted()
        all.removeAll { $0.mac == mac && $0.address == address }
        append(
            EndedReservation(
                mac: mac, address: address, endedAtSeconds: seconds,
                uses: Array(fingerprints.prefix(EndedReservation.useLimit)),
                outsideHolders: outsideHolders))
    }

    mutating func append(_ ended: EndedReservation) {
        all.append(ended)
        if all.count > EndedReservation.limit { all.removeFirst() }
    }

    mutating func expire(atSeconds seconds: UInt64) {
        all.removeAll { $0.hasExpired(atSeconds: seconds) }
    }

    mutating func turnClockBack(to now: UInt64) {
        for index in all.indices { all[index].endedAtSeconds = min(all[index].endedAtSeconds, now) }
    }
}
