import ClusterState
import Inventory

/// The machines that answer all over a network, as routers with proxy ARP do. Their answers say
/// nothing about an address. A server with many addresses leaves many others silent.
struct ProxySurvey: Sendable {
    /// The most addresses that are probed, spread over the network.
    private static let sampleSize = 64
    /// How many of them are probed first. That settles it in most networks.
    private static let firstSampleSize = 8
    /// A proxy answers at one in so many addresses at least: several may take turns.
    private static let proxyOneIn = 8
    /// If some addresses are silent, proxies may leave out one in so many: those on their own side.
    private static let leftOutOneIn = 10

    /// The answers of such machines; empty if there are none.
    private(set) var answers: [IPAddress: ProbeResult] = [:]
    /// Whether there are such machines, and no address was silent.
    private(set) var isComplete = false
    private var proxies: Set<MACAddress?> = []

    /// Probes a sample of the network.
    init(of sample: [IPAddress], by probe: NetworkProbe) async {
        let step = max(1, sample.count / Self.firstSampleSize)
        var found = await Self.ask(
            stride(from: 0, to: sample.count, by: step).map { sample[$0] }, probe)
        guard Set(found.values.map(\.mac)).count < found.count else { return }
        found.merge(await Self.ask(sample.filter { found[$0] == nil }, probe)) { $1 }
        // Linux delays a proxy's answers at random, some for longer than a probe waits.
        let late = sample.filter { found[$0] == nil }
        guard late.count < found.count else { return }
        found.merge(await Self.ask(late, probe)) { $1 }
        let isFull = found.count == sample.count
        // Answers without a MAC address may be from any number of machines.
        let frequent = Dictionary(grouping: found.values, by: \.mac).filter { mac, own in
            own.count >= max(2, sample.count / Self.proxyOneIn) && (isFull || mac != nil)
        }
        let proxied = found.filter { frequent[$0.value.mac] != nil }
        let others = sample.count - proxied.count
        guard isFull ? others < proxied.count : others * Self.leftOutOneIn <= sample.count else {
            return
        }
        answers = proxied
        proxies = Set(frequent.keys)
        isComplete = isFull
    }

    /// The addresses to probe in a network: evenly spread ones that no host or guest has.
    static func sample(of pool: ClaimPool, in state: borrowing ReplicatedState) -> [IPAddress] {
        let numbers = pool.subnet.hostNumbers
        let span = numbers.upperBound - numbers.lowerBound
        let gaps = min(span, UInt128(sampleSize - 1))
        let table = state.addressTable
        return (0...gaps).map { place in
            let offset = gaps == 0 ? 0 : span / gaps * place + span % gaps * place / gaps
            return pool.space.address(numbers.lowerBound + offset)
        }.filter { !table.belongsToHostOrGuest(ScopedAddress($0, in: pool.routingDomain)) }
    }

    /// Whether an answer with this MAC address is from such a machine.
    func isProxy(_ mac: MACAddress?) -> Bool { proxies.contains(mac) }

    /// The results at those addresses where something answers.
    private static func ask(_ addresses: [IPAddress], _ probe: NetworkProbe) async
        -> [IPAddress: ProbeResult]
    {
        await withTaskGroup(of: (IPAddress, ProbeResult).self) { group in
            for address in addresses {
                group.addTask { (address, await probe.ask(address, false)) }
            }
            return await group.reduce(into: [:]) { if $1.1.isAnswer { $0[$1.0] = $1.1 } }
        }
    }
}

extension ProbeResult {
    /// Whether something has answered, or is remembered by the kernel.
    var isAnswer: Bool { mac != nil || self == .answered(nil) }
}
