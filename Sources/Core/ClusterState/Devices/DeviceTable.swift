package import Inventory

/// The devices' part of the address table: those that hosts have heard, or that answered them.
package struct DeviceTable: Sendable {
    /// Who sent the frames that a table records. That decides only its bounds: the extra addresses
    /// of running guests come in dozens and move between them, which among devices would look like
    /// a flood or a duplicate. `AddressTable.sightings(at:)` says whose a sighting is now.
    enum Senders: Sendable {
        case devices, guests
    }

    /// A device that was recorded or forgotten.
    package struct Change: Hashable, Sendable {
        package let address: ScopedAddress
        package let mac: MACAddress
        package let isNew: Bool
    }

    /// A network in which not every device is recorded.
    package struct Overflow: Hashable, Sendable {
        package let pool: ClaimPool
        package let isFlooded: Bool
        /// MAC addresses seen with so many IP addresses that they count as proxy ARP; sorted.
        package let proxies: [MACAddress]
    }

    /// A device, and the network that lists it.
    package typealias Listing = (pool: ClaimPool, device: Device)

    /// Locates a device by network, since nested networks both list the same device.
    private struct IndexEntry: Comparable, Sendable {
        let pool: ClaimPool
        let mac: MACAddress

        static func < (left: Self, right: Self) -> Bool {
            (left.pool, left.mac) < (right.pool, right.mac)
        }
    }

    /// The number of devices, over all networks, at which no more are recorded.
    static let limit = 100_000
    /// The most networks with devices.
    static let networkLimit = 4_096

    let senders: Senders
    private(set) var networks: [ClaimPool: NetworkDevices] = [:]

    // The rest is derived, and not part of snapshots.

    /// What the last report or `advance` changed, sorted.
    package private(set) var changes: [Change] = []
    private var index = AddressIndex<IndexEntry>()
    private var addressesByMAC: [MACAddress: [ScopedAddress]] = [:]
    /// For each VMID, the networks with a sighting from one of its ports.
    private var poolsByVMID: [VMID: Set<ClaimPool>] = [:]
    private var count = 0

    init(of senders: Senders) { self.senders = senders }

    // MARK: Queries

    /// The devices at an address, the last seen first.
    package func at(_ address: ScopedAddress) -> [Device] {
        let found = listings(at: address).map(\.device)
        var macs: Set<MACAddress> = []
        return found.sorted { ($0.lastSeconds, $0.mac) > ($1.lastSeconds, $1.mac) }
            .filter { macs.insert($0.mac).inserted }
    }

    /// The devices at an address, once for each network that lists them, the first seen first.
    func listings(at address: ScopedAddress) -> [Listing] {
        index[address].compactMap { place -> Listing? in
            let key = Device.Key(address: address.address, mac: place.mac)
            return networks[place.pool]?.devices[key].map { (place.pool, $0) }
        }.sorted { $0.device.firstSeconds < $1.device.firstSeconds }
    }

    /// Every address with a device, in no particular order.
    package var addresses: [ScopedAddress] { index.addresses }

    /// The addresses of the devices whose MAC address meets a condition, in no particular order.
    package func addresses(ofMACs isWanted: (MACAddress) -> Bool) -> [ScopedAddress] {
        addressesByMAC.filter { isWanted($0.key) }.flatMap(\.value)
    }

    func addresses(of mac: MACAddress) -> [ScopedAddress] { addressesByMAC[mac] ?? [] }

    /// Every MAC address in the table, in no particular order.
    var macs: some Collection<MACAddress> { addressesByMAC.keys }

    /// The guests on whose ports something was seen, in no particular order.
    var vmids: some Collection<VMID> { poolsByVMID.keys }

    /// The sightings of a MAC address, in no particular order.
    func listings(of mac: MACAddress) -> [Listing] {
        Set(addresses(of: mac)).flatMap(listings(at:)).filter { $0.device.mac == mac }
    }

    /// The sightings of a guest's MAC addresses and those from its ports, in no particular order.
    func listings(of guest: Guest) -> [Listing] {
        let macs = Set(guest.interfaces.compactMap(\.mac))
        let onPorts = (poolsByVMID[guest.id.vmid] ?? []).flatMap { pool in
            (networks[pool]?.devices ?? [:]).values
                .filter { $0.port?.vmid == guest.id.vmid && !macs.contains($0.mac) }
                .map { (pool: pool, device: $0) }
        }
        return macs.flatMap { listings(of: $0) } + onPorts
    }

    /// The sightings that a report ends, in each network that lists them.
    func listings(endedBy report: DeviceReport) -> [Listing] {
        report.silent.flatMap { key in
            listings(at: ScopedAddress(key.address, in: report.pool.routingDomain))
                .filter { $0.device.mac == key.mac }
        }
    }

    static func address(of listing: Listing) -> ScopedAddress {
        ScopedAddress(listing.device.address, in: listing.pool.routingDomain)
    }

    func numbers(in space: AddressSpace) -> NumberRuns { index.numbers(in: space) }

    /// Whether the MAC address was also seen at another IP address, which may indicate proxy ARP.
    func hasOtherAddress(_ mac: MACAddress, than address: ScopedAddress) -> Bool {
        addressesByMAC[mac]?.contains { $0 != address } ?? false
    }

    /// Whether a network in which a device was seen at one address also has the other.
    func shareNetwork(_ seen: ScopedAddress, _ other: ScopedAddress) -> Bool {
        index[seen].contains { $0.pool.subnet.contains(other.address) }
    }

    /// Whether the MAC address answers for too many addresses of the network to be believed.
    package func isProxy(_ mac: MACAddress, in pool: ClaimPool) -> Bool {
        networks[pool]?.proxies[mac] != nil
    }

    /// The networks with a flood or a proxy, sorted.
    package func overflows(atSeconds now: UInt64) -> [Overflow] {
        networks.map { pool, network in
            Overflow(
                pool: pool, isFlooded: network.isFlooded(atSeconds: now),
                proxies: network.proxies.keys.sorted())
        }.filter { $0.isFlooded || !$0.proxies.isEmpty }.sorted { $0.pool < $1.pool }
    }

    /// Whether a sighting would change a device's record; `nil` if the device is unknown.
    package func isChange(_ seen: Device, in pool: ClaimPool, atSeconds now: UInt64) -> Bool? {
        networks[pool]?.devices[seen.key].map {
            NetworkDevices.updated($0, by: seen, false, atSeconds: now) != $0
                || hasMovedBack(of: $0, in: pool, atSeconds: now)
        }
    }

    /// Whether a new sighting shows that an address is back at a guest from another one.
    private func hasMovedBack(of known: Device, in pool: ClaimPool, atSeconds now: UInt64) -> Bool {
        senders == .guests && known.mayMove(atSeconds: now)
            && at(ScopedAddress(known.address, in: pool.routingDomain)).first?.mac != known.mac
    }

    func isChange(_ report: DeviceReport, _ rules: DerivationRules, atSeconds now: UInt64) -> Bool {
        network(after: report, rules, atSeconds: now) != (networks[report.pool] ?? NetworkDevices())
    }

    // MARK: Changes

    /// The devices that the report's network would have after the report. Changes nothing.
    private func network(
        after report: DeviceReport, _ rules: DerivationRules, atSeconds now: UInt64
    )
        -> NetworkDevices
    {
        var network = networks[report.pool] ?? NetworkDevices()
        guard networks[report.pool] != nil || networks.count < Self.networkLimit else {
            return network
        }
        for known in report.devices.compactMap({ network.devices[$0.key] })
        where hasMovedBack(of: known, in: report.pool, atSeconds: now) {
            network.devices[known.key]?.lastSeconds = now
        }
        network.record(report, of: senders, rules, hasRoom: count < Self.limit, atSeconds: now)
        return network
    }

    mutating func record(_ report: DeviceReport, _ rules: DerivationRules, atSeconds now: UInt64) {
        changes = replace(report.pool, with: network(after: report, rules, atSeconds: now))
    }

    /// Forgets the devices that have not been seen for too long; sooner inside DHCP ranges.
    ///
    /// - Parameter pools: the DHCP ranges in a routing domain.
    /// - Parameter isKept: whether a sighting stays however old it is.
    mutating func expire(
        atSeconds now: UInt64, pools: (RoutingDomain) -> [AddressRange],
        isKept: (ScopedAddress, MACAddress) -> Bool
    ) {
        changes = []
        for (pool, former) in networks.sorted(by: { $0.key < $1.key }) {
            var network = former
            let ranges = pools(pool.routingDomain)
            network.expire(
                atSeconds: now, isInPool: { address in ranges.contains { $0.contains(address) } },
                isKept: { isKept(ScopedAddress($0.address, in: pool.routingDomain), $0.mac) })
            if network != former { changes += replace(pool, with: network) }
        }
    }

    /// Removes the sightings of a MAC address.
    mutating func remove(_ mac: MACAddress) { remove(listings(of: mac)) }

    /// Removes these sightings.
    mutating func remove(_ listings: [Listing]) {
        update(listings) { $0 = nil }
    }

    /// Records the port that these sightings came from.
    mutating func assign(_ listings: [Listing], to port: Device.Port) {
        update(listings) { $0?.port = port }
    }

    private mutating func update(_ listings: [Listing], _ body: (inout Device?) -> Void) {
        for (pool, listed) in Dictionary(grouping: listings, by: \.pool) {
            guard var network = networks[pool] else { continue }
            for listing in listed { body(&network.devices[listing.device.key]) }
            replace(pool, with: network)
        }
    }

    /// Removes the devices that were last recorded at an address before a time. Their next sighting
    /// is news then, even on the same day.
    mutating func remove(at address: ScopedAddress, before seconds: UInt64) {
        for pool in Set(index[address].map(\.pool)) {
            guard var network = networks[pool] else { continue }
            network.devices = network.devices.filter {
                $0.key.address != address.address || $0.value.lastSeconds >= seconds
            }
            replace(pool, with: network)
        }
    }

    mutating func turnClockBack(to now: UInt64) {
        for pool in networks.keys { networks[pool]?.turnClockBack(to: now) }
    }

    /// Merges in a newer table when a backup is restored. The newer sightings win.
    mutating func merge(_ newer: DeviceTable) {
        for (pool, seen) in newer.networks {
            var network = seen
            network.devices.merge(networks[pool]?.devices ?? [:]) { new, _ in new }
            replace(pool, with: network)
        }
    }

    /// Stores a network's devices, and returns those that came and went.
    @discardableResult
    mutating func replace(_ pool: ClaimPool, with network: NetworkDevices) -> [Change] {
        let former = networks[pool]?.devices ?? [:]
        networks[pool] = network.isEmpty ? nil : network
        count += network.devices.count - former.count
        for vmid in former.values.compactMap(\.port?.vmid) {
            poolsByVMID[vmid]?.remove(pool)
            if poolsByVMID[vmid]?.isEmpty ?? false { poolsByVMID[vmid] = nil }
        }
        for vmid in network.devices.values.compactMap(\.port?.vmid) {
            poolsByVMID[vmid, default: []].insert(pool)
        }
        let removed = former.keys.filter { network.devices[$0] == nil }.sorted().map { ($0, false) }
        let added = network.devices.keys.filter { former[$0] == nil }.sorted().map { ($0, true) }
        return (removed + added).map { key, isNew in
            let address = ScopedAddress(key.address, in: pool.routingDomain)
            var addresses = addressesByMAC[key.mac] ?? []
            if isNew {
                index.insert(IndexEntry(pool: pool, mac: key.mac), at: address)
                addresses.append(address)
            } else {
                index.remove(IndexEntry(pool: pool, mac: key.mac), at: address)
                if let entry = addresses.firstIndex(of: address) { addresses.remove(at: entry) }
            }
            addressesByMAC[key.mac] = addresses.isEmpty ? nil : addresses
            return Change(address: address, mac: key.mac, isNew: isNew)
        }
    }
}
