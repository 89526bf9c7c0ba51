import ClusterState
import Inventory

/// Whether one machine answers all over a network, as a router with proxy ARP does. Its answers
/// then say nothing about an address. A server with many addresses leaves many others silent.
struct ProxySurvey: Sendable {
    /// The most addresses that are probed, spread over the network.
    private static let sampleSize = 64
    /// How many of them are probed first. That settles it in most networks.
    private static let firstSampleSize = 8
    /// One in so many addresses may be silent: a proxy leaves out those on its own side.
    private static let silentOneIn = 10

    /// The answers of such a machine; empty if there is none.
    private(set) var answers: [IPAddress: ProbeResult] = [:]
    /// Whether there is such a machine, and no address was silent.
    private(set) var isComplete = false

    /// Probes a sample of the network.
    ///
    /// - Parameter isGuests: whether a MAC address is a guest's, which answers for itself.
    init(
        of sample: [IPAddress], by probe: NetworkProbe, isGuests: (MACAddress) async -> Bool
    ) async {
        let step = max(1, sample.count / Self.firstSampleSize)
        let first = stride(from: 0, to: sample.count, by: step).map { sample[$0] }
        var found = await Self.ask(first, probe)
        guard Self.commonest(among: found).count > 1 || first.count == sample.count else { return }
        found.merge(await Self.ask(sample.filter { found[$0] == nil }, probe)) { $1 }
        // Linux delays a proxy's answers at random, some for longer than a probe waits.
        let late = sample.filter { found[$0] == nil }
        guard late.count < found.count else { return }
        found.merge(await Self.ask(late, probe)) { $1 }
        let silentCount = sample.count - found.count
        guard silentCount * Self.silentOneIn <= sample.count else { return }
        for (address, result) in found {
            if let mac = result.mac, await isGuests(mac) { found[address] = nil }
        }
        let commonest = Self.commonest(among: found)
        guard commonest.count > max(1, found.count / 2) else { return }
        answers = commonest
        isComplete = silentCount == 0
    }

    /// The addresses to probe in a network: evenly spread ones that are no host's.
    static func sample(of pool: ClaimPool, in state: borrowing ReplicatedState) -> [IPAddress] {
        let numbers = pool.subnet.hostNumbers
        let span = numbers.upperBound - numbers.lowerBound
        let gaps = min(span, UInt128(sampleSize - 1))
        let table = state.addressTable
        return (0...gaps).map { place in
            let offset = gaps == 0 ? 0 : span / gaps * place + span % gaps * place / gaps
            return pool.space.address(numbers.lowerBound + offset)
        }.filter { !table.isHosts(ScopedAddress($0, in: pool.routingDomain)) }
    }

    /// Whether an answer with this MAC address is from that machine.
    func isProxy(_ mac: MACAddress?) -> Bool {
        answers.values.first.map { $0.mac == mac } ?? false
    }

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

    private static func commonest(among answers: [IPAddress: ProbeResult])
        -> [IPAddress: ProbeResult]
    {
        let groups = Dictionary(grouping: answers, by: \.value.mac).values
        let largest = groups.max { $0.count < $1.count } ?? []
        return Dictionary(uniqueKeysWithValues: largest.map { ($0.key, $0.value) })
    }
}

extension ProbeResult {
    /// Whether something has answered, or is remembered by the kernel.
    var isAnswer: Bool { mac != nil || self == .answered(nil) }
}
