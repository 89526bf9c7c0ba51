import ClusterState
import Glibc
import HostNetwork
import Inventory
import Threads

/// Finds out whether an address is in use on one of this host's links. Sending one UDP datagram
/// makes the kernel resolve it by ARP or neighbour discovery, which needs no privilege and works
/// despite the target's firewall.
enum NeighbourProbe {
    /// The successive waits before each read of the neighbour table. A wired device answers within
    /// the first, and a phone in power-saving mode within their sum.
    private static let pauses: [Duration] = [5, 15, 40, 90, 150, 300].map { .milliseconds($0) }
    /// The kernel trusts a neighbour's answer for this time at most.
    private static let reachableAge = Duration.seconds(45)
    /// How long the kernel may take, after a datagram, to probe a stale neighbour entry.
    private static let staleProbeDelay = Duration.seconds(6)
    /// The resolution of a neighbour entry's age in the kernel.
    private static let ageResolution = Duration.milliseconds(10)
    /// The discard service (RFC 863).
    private static let discardPort: [UInt8] = [0, 9]

    /// Probes `target` by ARP or neighbour discovery. Sends nothing unless the host has an address
    /// in `network`, on a link that the target is on too.
    static func probe(_ target: IPAddress, in network: CIDR) async -> ProbeResult {
        let own = ownAddress(beside: target, in: network)
        guard let own else { return .impossible(reason: "this host has no address in \(network)") }
        // While the kernel waits for an earlier answer, it asks again only once a second.
        if HostKernel.isResolving(for: target) { await Task.pause(for: .seconds(1)) }
        if let code = send(to: target, from: own) {
            return .impossible(
                reason: "this host cannot send on \(own.link): \(String(cString: strerror(code)))")
        }
        for pause in pauses {
            await Task.pause(for: pause)
            guard let found = HostKernel.neighbour(at: target) else { continue }
            return found.age <= reachableAge ? .answered(found.mac) : .remembered(found.mac)
        }
        return .silent
    }

    /// Confirms a result of `probe`, accepting only a reply since `start`. The observer sends the
    /// ARP request if it is idle; otherwise this waits for the kernel's own probe.
    static func confirm(
        _ known: Device.Key, in network: CIDR, since start: ContinuousClock.Instant,
        through channel: BridgeChannel?
    ) async -> ProbeResult {
        while ContinuousClock.now < start + staleProbeDelay, !Task.isCancelled {
            if let found = HostKernel.neighbour(at: known.address),
                found.age <= start.duration(to: .now) + ageResolution
            {
                return .answered(found.mac)
            }
            if let channel, channel.isIdle, known.address.isIPv4,
                let own = ownAddress(beside: known.address, in: network)
            {
                let asker = ProbeInterface(link: own.link, own: own.address)
                let answers = await UnicastARPRound(channel: channel, asker: asker).run { _ in
                    [known]
                }
                if let answers { return answers.first.map { .answered($0.mac) } ?? .silent }
            }
            await Task.pause(for: .milliseconds(250))
        }
        return .remembered(known.mac)
    }

    /// This host's address in `network` that is on the same subnet as `target`.
    private static func ownAddress(beside target: IPAddress, in network: CIDR) -> HostKernel
        .OwnAddress?
    {
        HostKernel.ownAddresses(in: network).first { $0.address.network.contains(target) }
    }

    /// Sends an empty UDP datagram so that the kernel resolves `target`. Returns `errno` on
    /// failure.
    private static func send(to target: IPAddress, from own: HostKernel.OwnAddress) -> Int32? {
        let kind = Int32(SOCK_DGRAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
        let descriptor = socket(target.isIPv4 ? AF_INET : AF_INET6, kind, 0)
        guard descriptor >= 0 else { return errno }
        defer { close(descriptor) }
        // Either keeps the datagram away from routers. Linux before 5.7 refuses the second.
        var isOn: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_DONTROUTE, &isOn, socklen_t(MemoryLayout<Int32>.size))
        setsockopt(
            descriptor, SOL_SOCKET, SO_BINDTODEVICE, own.link, socklen_t(own.link.utf8.count))
        let isSent =
            withSocketAddress(own.address.address, port: [0, 0]) { bind(descriptor, $0, $1) == 0 }
            && withSocketAddress(target, port: discardPort) {
                sendto(descriptor, "", 0, 0, $0, $1) == 0
            }
        return isSent ? nil : errno
    }

    /// Lays out a `sockaddr_in` or `sockaddr_in6`.
    private static func withSocketAddress(
        _ address: IPAddress, port: [UInt8], _ body: (UnsafePointer<sockaddr>?, socklen_t) -> Bool
    ) -> Bool {
        let isFour = address.isIPv4
        var octets = withUnsafeBytes(of: sa_family_t(isFour ? AF_INET : AF_INET6), Array.init)
        octets += port + [UInt8](repeating: 0, count: isFour ? 0 : 4)
        octets += address.octets + [UInt8](repeating: 0, count: isFour ? 8 : 4)
        return octets.withUnsafeBytes {
            body($0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
        }
    }
}
