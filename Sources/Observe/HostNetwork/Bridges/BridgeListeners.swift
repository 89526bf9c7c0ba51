import Bridging
import Inventory

/// Listens for ARP on the host's bridges, and on request on uplinks. The sockets cause no
/// wake-ups: they are polled when the observer's loop runs anyway. Only one thread may use it.
final class BridgeListeners {
    /// The most bridges that are listened on, and the most uplinks.
    static let bridgeLimit = 256
    /// The most frames that are read from one socket in a poll, and about the most from all. The
    /// kernel drops what is too much.
    private static let framesPerPoll = (each: 4_096, all: 32_768)
    /// The least time between reads of the sockets: every other pass of the observer's 1 s loop.
    private static let interval = Duration.milliseconds(1_500)

    private var sockets: [String: ARPSocket] = [:]
    private var uplinks: [Uplink: UplinkSocket] = [:]
    private var sightingsFromGuests: [String: Set<BridgeSighting>] = [:]
    private var nextRead = ContinuousClock.now
    private var bridgeNames: [String] = []
    /// The ARP senders from the latest read that found any, keyed by bridge.
    private(set) var sightings: [String: [BridgeSighting]] = [:]
    /// Why a bridge is not listened on; `nil` if all are.
    private(set) var problem: String?

    /// Listens on the requested bridges, and on no others. Returns whether something was heard.
    ///
    /// - Parameter scanner: the sender of a scan, whose answers are reported with the scan alone.
    func poll(
        _ request: BridgeRequest, in table: LinkTable, scanner: IPAddress?,
        at now: ContinuousClock.Instant
    ) -> Bool {
        guard now >= nextRead || request.bridges != bridgeNames else { return false }
        nextRead = now + Self.interval
        bridgeNames = request.bridges
        let bridges = bridgeNames.compactMap { table[$0] }.filter { $0.owner == nil }
        // Open vSwitch hands the host's frames to internal ports, and the bridge's own may be down.
        open(bridges + bridges.flatMap(table.exits).filter { $0.kind == .port && $0.owner == nil })
        open(request.capturesAllVLANs ? bridges.flatMap(table.uplinks) : [])
        let count = max(1, sockets.count + uplinks.count)
        let limit = min(Self.framesPerPoll.each, Self.framesPerPoll.all / count)
        var found = sightingsFromGuests
        sightingsFromGuests = [:]
        func add(_ frame: ARPFrame, on bridge: String, wasTagged: Bool, vlan: VLANID?) {
            guard frame.replyTarget == nil || frame.replyTarget != scanner else { return }
            found[bridge, default: []].insert(
                BridgeSighting(
                    frame.sender, mac: frame.mac, isReply: frame.replyTarget != nil,
                    wasTagged: wasTagged, vlan: vlan))
        }
        for (name, socket) in sockets {
            let port = table[name].flatMap { $0.kind == .port ? $0 : nil }
            let bridge = port.flatMap { table[$0.master]?.name } ?? name
            let vlan = port.flatMap(table.vlans)?.native.flatMap { VLANID(Int($0)) }
            socket.read(upTo: limit) { add($0, on: bridge, wasTagged: $1, vlan: $1 ? nil : vlan) }
        }
        for (uplink, socket) in uplinks {
            socket.read(upTo: limit) { add($0, on: uplink.bridge, wasTagged: false, vlan: $1) }
        }
        guard !found.isEmpty else { return false }
        sightings = found.mapValues { Array($0) }
        return true
    }

    /// Makes the next call of `poll` read the sockets, even if the interval has not passed.
    func forceNextRead() { nextRead -= Self.interval }

    /// Adds a frame from a VM of this host. The bridge's socket gets only broadcasts, and only
    /// those in the host's own VLANs.
    ///
    /// - Parameter tag: the one that the VM has put on the frame.
    func add(
        _ frame: ARPFrame, tag: VLANID?, from nic: BridgeSighting.NIC, attached port: Attachment
    ) {
        guard let bridge = port.bridge,
            (sightingsFromGuests[bridge]?.count ?? 0) < Self.framesPerPoll.each
        else { return }
        if let tag, port.vlan != nil, !port.trunks.contains(where: { $0.contains(tag.number) }) {
            return
        }
        let vlan = tag ?? port.vlan
        sightingsFromGuests[bridge, default: []].insert(
            BridgeSighting(
                frame.sender, mac: frame.mac, isReply: frame.replyTarget != nil, vlan: vlan,
                nic: nic))
    }

    private func open(_ wanted: [Uplink]) {
        if wanted.count > Self.bridgeLimit {
            problem = "cannot listen on more than \(Self.bridgeLimit) uplinks"
        }
        var kept: [Uplink: UplinkSocket] = [:]
        for uplink in wanted.prefix(Self.bridgeLimit) {
            do throws(HostNetworkError) {
                kept[uplink] = uplinks[uplink] == nil ? try UplinkSocket(uplink) : uplinks[uplink]
            } catch {
                problem = problem ?? "cannot listen on \(uplink.link.name): \(error)"
            }
        }
        uplinks = kept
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
