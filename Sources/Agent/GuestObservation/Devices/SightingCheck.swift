import ClusterState
import HostNetwork
import Inventory

/// Asks a running guest, on one NIC and in one network, whether sightings behind it still hold. A
/// sighting is silent if it misses each of three rounds in which the NIC answers elsewhere. This
/// type chooses the ARP requests and evaluates the replies.
struct SightingCheck: Sendable {
    private static let rounds = 3
    /// The most addresses that are asked for only to see that the guest answers at all.
    private static let controlTargetLimit = 4

    /// The sightings that are asked for. They share guest, NIC and pool.
    let sightings: [SightingBehindGuest]
    private(set) var unanswered: [SightingBehindGuest]
    /// Whether the guest failed to answer anywhere in a round, so that its silence proves nothing.
    private(set) var isInconclusive = false
    /// The NIC's own addresses, and then the other sightings behind it.
    private let controlTargets: [Device.Key]
    private var round = 0

    private init(_ sightings: [SightingBehindGuest], controlTargets: [Device.Key]) {
        self.sightings = sightings
        unanswered = sightings
        self.controlTargets = Array(controlTargets.prefix(Self.controlTargetLimit))
    }

    /// One check for each NIC and network.
    ///
    /// - Parameters:
    ///   - all: The sightings behind the guests.
    ///   - isDue: Whether a sighting is asked for. The others may show that the guest answers.
    ///   - reaches: Whether the asker can ask for an address.
    static func all(
        among all: [SightingBehindGuest], isDue: (SightingBehindGuest) -> Bool,
        reaches: (IPAddress) -> Bool = { _ in true }
    ) -> [SightingCheck] {
        let byNIC = Dictionary(grouping: all) { [$0.guest.id.description, $0.interface.key] }
        return byNIC.values.flatMap { behind -> [SightingCheck] in
            let nic = behind[0].interface
            let own = nic.addresses(of: .ipv4).filter { !$0.isGivenUp }.compactMap { found in
                (found.deviceMAC ?? nic.mac).map {
                    Device.Key(address: found.address.address, mac: $0)
                }
            }
            let others = behind.filter { !isDue($0) }.map(\.device.key)
            let controlTargets = (own + others).filter {
                $0.address.isUsable && reaches($0.address)
            }
            return Dictionary(grouping: behind.filter(isDue), by: \.pool).values.map {
                SightingCheck($0, controlTargets: controlTargets)
            }
        }
        .sorted {
            ($0.guest.id, $0.sightings[0].device.key) < ($1.guest.id, $1.sightings[0].device.key)
        }
    }

    var guest: Guest { sightings[0].guest }
    var interface: GuestInterface { sightings[0].interface }
    var pool: ClaimPool { sightings[0].pool }

    var isFinished: Bool { unanswered.isEmpty || isInconclusive || round == Self.rounds }

    /// What to ask in the next round, each at its own MAC address.
    var nextTargets: [Device.Key] { isFinished ? [] : sightings.map(\.device.key) + controlTargets }

    /// Records who has answered in a round.
    mutating func record(_ answers: Set<Device.Key>) {
        guard !isFinished else { return }
        isInconclusive = !nextTargets.contains(where: answers.contains)
        unanswered.removeAll { answers.contains($0.device.key) }
        round += 1
    }

    /// The report that ends the silent sightings; `nil` if the check has shown none.
    var outcome: DeviceReport? {
        guard isFinished, !isInconclusive, !unanswered.isEmpty else { return nil }
        return DeviceReport([], in: pool, silent: unanswered.map(\.device.key))
    }
}

/// How the requests of a check are sent on a guest's port, where the host has no address.
struct GuestPortProbeSettings: Sendable {
    let link: String
    /// Guests with reverse path filtering answer only one of these.
    let senders: [IPAddress]
    /// The VLAN tags to ask with, since the guest may have put one on its frames; `nil` for none.
    private let tags: [VLANID?]

    /// - Parameter networks: All known networks.
    init(for check: SightingCheck, among networks: [KnownNetwork]) {
        let nic = check.interface
        let known = networks.first { $0.network.pool == check.pool }
        link = BridgeRequest.Scan.port(of: check.guest, key: nic.key)
        // With a prefix that is only a guess, the network's address may be a device's.
        let isPrefixKnown = known.map { $0.hasConfiguredPrefix || !$0.ports.isEmpty } ?? false
        let subnet = check.pool.subnet
        senders =
            [ARPRequest.dummySender]
            + (isPrefixKnown && subnet.prefixLength <= 30 && subnet.network.isUsable
                ? [subnet.network] : [])
        let vlans =
            check.sightings.compactMap(\.device.port?.vlan)
            + (known?.ports ?? []).compactMap(\.vlan)
        tags = [nil] + Set(vlans).filter { $0 != nic.vlan }.sorted { $0.number < $1.number }
    }

    func targets(for targets: [Device.Key]) -> [BridgeRequest.Scan.Target] {
        tags.flatMap { tag in targets.map { .init($0.address, mac: $0.mac, tag: tag) } }
    }
}
