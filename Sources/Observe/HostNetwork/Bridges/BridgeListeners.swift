import CNetlink
import Glibc
import Inventory

/// Listens for ARP on the host's bridges, with one socket each. The sockets cause no wake-ups: they
/// are polled when the observer's loop runs anyway. Only one thread may use it.
final class BridgeListeners {
    /// The most bridges that are listened on.
    static let bridgeLimit = 256
    /// The most frames that are read from one socket in a turn, and about the most from all. The
    /// kernel drops what is too much.
    private static let framesInTurn = (each: 4_096, all: 32_768)
    /// With a turn in each second, the sockets are read in every other one.
    private static let interval = Duration.milliseconds(1_500)

    private var sockets: [String: ARPSocket] = [:]
    private var nextRead = ContinuousClock.now
    private var names: [String] = []
    /// What the last turn has heard, by bridge.
    private(set) var heard: [String: [BridgeSighting]] = [:]
    /// Why a bridge is not listened on; `nil` if all are.
    private(set) var problem: String?

    /// Listens on these bridges, and on no others. Returns whether something was heard.
    ///
    /// - `scanner`: the sender of a scan, whose answers are reported with the scan alone.
    func turn(
        on names: [String], in table: LinkTable, scanner: IPAddress?,
        at now: ContinuousClock.Instant
    ) -> Bool {
        guard now >= nextRead || names != self.names else { return false }
        (nextRead, self.names) = (now + Self.interval, names)
        open(names.compactMap { table[$0] }.filter { $0.owner == nil })
        let limit = min(Self.framesInTurn.each, Self.framesInTurn.all / max(1, sockets.count))
        let found = sockets.mapValues { socket in
            var sightings: Set<BridgeSighting> = []
            socket.read(upTo: limit) { frame, wasTagged in
                guard frame.asker == nil || frame.asker != scanner else { return }
                sightings.insert(
                    BridgeSighting(
                        frame.sender, mac: frame.mac, isReply: frame.asker != nil,
                        wasTagged: wasTagged))
            }
            return Array(sightings)
        }.filter { !$0.value.isEmpty }
        guard !found.isEmpty else { return false }
        heard = found
        return true
    }

    private func open(_ links: [Link]) {
        problem =
            links.count > Self.bridgeLimit
            ? "cannot listen on more than \(Self.bridgeLimit) bridges" : nil
        var kept: [String: ARPSocket] = [:]
        for link in links.prefix(Self.bridgeLimit) {
            do throws(HostNetworkError) {
                let former = sockets[link.name]
                kept[link.name] = former?.link == link.index ? former : try ARPSocket(link.index)
            } catch {
                problem = problem ?? "cannot listen on \(link.name): \(error)"
            }
        }
        sockets = kept
    }
}

/// A packet socket for the ARP frames of one link.
final class ARPSocket {
    let link: Int32
    private let descriptor: Int32

    /// Opens the socket; `nil` if the link has gone meanwhile.
    init?(_ link: Int32) throws(HostNetworkError) {
        let descriptor = pipam_arp_open(link)
        guard descriptor != -ENODEV else { return nil }
        guard descriptor >= 0 else { throw .failed("packet socket", descriptor) }
        (self.link, self.descriptor) = (link, descriptor)
    }

    deinit { close(descriptor) }

    /// Passes on the frames that wait, each with whether it had a VLAN tag.
    func read(upTo limit: Int, _ apply: (ARPFrame, Bool) -> Void) {
        var buffer = [UInt8](repeating: 0, count: ARPFrame.octets)
        for _ in 0..<limit {
            var wasTagged = false
            let count = pipam_host_receive(descriptor, link, &buffer, buffer.count, &wasTagged)
            guard count != -EAGAIN else { return }
            if count > 0, let frame = ARPFrame(buffer[..<count]) { apply(frame, wasTagged) }
        }
    }

    /// Sends a request to one MAC address or else to everybody, from the link's own MAC address.
    func ask(_ request: ARPRequest, of mac: MACAddress?) throws(HostNetworkError) {
        var octets = [UInt8](repeating: 0, count: 6)
        guard pipam_port_address(descriptor, &octets) == 0,
            let own = MACAddress(octets: octets[...]), let all = MACAddress(bits: (1 << 48) - 1)
        else { throw .failed(call: "ARP request", reason: "the link has no MAC address") }
        let frame = request.frame(from: own, to: mac ?? all)
        // A full queue loses one request, as the wire may.
        guard send(descriptor, frame, frame.count, 0) >= 0 || errno == ENOBUFS || errno == EAGAIN
        else { throw .failed("ARP request", errno) }
    }
}
