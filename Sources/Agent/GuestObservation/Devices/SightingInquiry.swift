import ClusterState
import HostNetwork
import Inventory

/// Asks a running guest, on one NIC and in one network, whether sightings behind it still hold. A
/// sighting is silent if it misses each of three rounds in which the NIC answers elsewhere. This
/// type chooses the ARP requests and evaluates the replies.
struct SightingInquiry: Sendable {
    private static let rounds = 3
    /// The most addresses that are asked for only to see that the guest answers at all.
    private static let witnessLimit = 4

    /// The sightings that are asked for. They share guest, NIC and pool.
    let sightings: [SightingBehindGuest]
    /// The sightings that have not answered so far.
    private(set) var open: [SightingBehindGuest]
    /// Whether the guest failed to answer anywhere in a round, so that its silence proves nothing.
    private(set) var isUndecided = false
    /// The NIC's own addresses, and then the other sightings behind it.
    private let witnesses: [Device.Key]
    private var round = 0

    private init(_ sightings: [SightingBehindGuest], witnesses: [Device.Key]) {
        self.sightings = sightings
        open = sightings
        self.witnesses = Array(witnesses.prefix(Self.witnessLimit))
    }

    /// One inquiry for each NIC and network.
    ///
    /// - Parameters:
    ///   - all: The sightings behind the guests.
    ///   - isDue: Whether a sighting is asked for. The others may show that the guest answers.
    ///   - reaches: Whether the asker can ask for an address.
    static func all(
        among all: [SightingBehindGuest], isDue: (SightingBehindGuest) -> Bool,
        reaches: (IPAddress) -> Bool = { _ in true }
    ) -> [SightingInquiry] {
        let byNIC = Dictionary(grouping: all) { [$0.guest.id.description, $0.interface.key] }
        return byNIC.values.flatMap { behind -> [SightingInquiry] in
            let nic = behind[0].interface
            let own = nic.addresses(of: .ipv4).filter { !$0.isGivenUp }.compactMap { found in
                (found.deviceMAC ?? nic.mac).map {
                    Device.Key(address: found.address.address, mac: $0)
                }
            }
            let others = behind.filter { !isDue($0) }.map(\.device.key)
            let witnesses = (own + others).filter { $0.address.isUsable && reaches($0.address) }
            return Dictionary(grouping: behind.filter(isDue), by: \.pool).values.map {
                SightingInquiry($0, witnesses: witnesses)
            }
        }
        .sorted {
            ($0.guest.id, $0.sightings[0].device.key) < ($1.guest.id, $1.sightings[0].device.key)
        }
    }

    var guest: Guest { sightings[0].guest }
    var interface: GuestInterface { sightings[0].interface }
    var pool: ClaimPool { sightings[0].pool }

    var isOver: Bool { open.isEmpty || isUndecided || round == Self.rounds }

    /// What to ask in the next round, each at its own MAC address.
    var questions: [Device.Key] { isOver ? [] : sightings.map(\.device.key) + witnesses }

    /// Records who has answered in a round.
    mutating func record(_ answers: Set<Device.Key>) {
        guard !isOver else { return }
        isUndecided = !questions.contains(where: answers.contains)
        open.removeAll { answers.contains($0.device.key) }
        round += 1
    }

    /// The report that ends the silent sightings; `nil` if the inquiry has shown none.
    var outcome: DeviceReport? {
        guard isOver, !isUndecided, !open.isEmpty else { return nil }
        return DeviceReport([], in: pool, silent: open.map(\.device.key))
    }
}

/// How the requests of an inquiry are sent on a guest's port, where the host has no address.
struct PortRoute: Sendable {
    let link: String
    /// Guests with reverse path filtering answer only one of these.
    let senders: [IPAddress]
    /// The VLAN tags to ask with, since the guest may have put one on its frames; `nil` for none.
    private let tags: [VLANID?]

    /// - Parameter networks: All known networks.
    init(for inquiry: SightingInquiry, among networks: [KnownNetwork]) {
        let nic = inquiry.interface
        let known = networks.first { $0.network.pool == inquiry.pool }
        link = BridgeOrders.Scan.port(of: inquiry.guest, key: nic.key)
        // With a prefix that is only a guess, the network's address may be a device's.
        let isCertain = known.map { $0.hasConfiguredPrefix || !$0.ports.isEmpty } ?? false
        let subnet = inquiry.pool.subnet
        senders =
            [ARPRequest.dummySender]
            + (isCertain && subnet.prefixLength <= 30 && subnet.network.isUsable
                ? [subnet.network] : [])
        let vlans =
            inquiry.sightings.compactMap(\.device.port?.vlan)
            + (known?.ports ?? []).compactMap(\.vlan)
        tags = [nil] + Set(vlans).filter { $0 != nic.vlan }.sorted { $0.number < $1.number }
    }

    func targets(for questions: [Device.Key]) -> [BridgeOrders.Scan.Target] {
        tags.flatMap { tag in questions.map { .init($0.address, mac: $0.mac, tag: tag) } }
    }
}
