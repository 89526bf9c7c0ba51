import Bridging
import CNetlink
import Glibc
import Inventory

/// Listens for router advertisements on the links of guests. As with `BridgeListeners`, the sockets
/// are polled, and the kernel drops a flood. Only one thread may use it.
final class RouterListeners {
    /// A bridge or a guest's port on which the advertisements of a link are heard.
    struct CapturePoint: Hashable {
        let link: LinkPrefix.Link
        /// The kernel's index of the bridge or port.
        let index: Int32
        let isPort: Bool
    }

    private static let socketLimit = 256
    /// The most frames that are read from one socket in a poll, and from all.
    private static let framesPerPoll = (each: 64, all: 1_024)
    private static let interval = Duration.milliseconds(1_500)

    private var sockets: [CapturePoint: AdvertisementSocket] = [:]
    private var nextRead = ContinuousClock.now
    private var wasEnabled = false
    /// The host's links or the VMs have changed since the sockets were opened.
    var isOutdated = false
    /// What the last poll has heard on each link, in the order of arrival.
    private(set) var advertisements: [LinkPrefix.Link: [RouterAdvertisement]] = [:]
    /// The links on which an advertisement would be heard.
    private(set) var links: Set<LinkPrefix.Link> = []
    /// Why a socket could not be opened; `nil` if all could.
    private(set) var problem: String?

    /// Opens or closes the sockets, and reads them. Returns whether something was heard.
    ///
    /// - Parameter vms: those whose ports may be listened on.
    func poll(isWanted: Bool, on host: HostModel, vms: Set<UInt32>, at now: ContinuousClock.Instant)
        -> Bool
    {
        guard now >= nextRead || isWanted != wasEnabled else { return false }
        let limit = min(Self.framesPerPoll.each, Self.framesPerPoll.all / max(1, sockets.count))
        var found: [LinkPrefix.Link: [RouterAdvertisement]] = [:]
        for (place, socket) in sockets {
            for advertisement in socket.read(upTo: limit) {
                found[place.link, default: []].append(advertisement)
            }
        }
        if isOutdated || isWanted != wasEnabled || problem != nil {
            open(isWanted ? host.routerCapturePoints(mayListen: vms.contains) : [])
        }
        nextRead = now + Self.interval
        wasEnabled = isWanted
        isOutdated = false
        links = Set(sockets.filter { !$0.value.isOnRouter }.keys.map(\.link))
        if !found.isEmpty { advertisements = found }
        return !found.isEmpty
    }

    private func open(_ places: [CapturePoint]) {
        var kept: [CapturePoint: AdvertisementSocket] = [:]
        problem = nil
        for place in places.prefix(Self.socketLimit) {
            do throws(HostNetworkError) {
                kept[place] =
                    sockets[place] == nil ? try AdvertisementSocket(place) : sockets[place]
            } catch {
                problem = problem ?? "cannot listen on \(place.link.bridge): \(error)"
            }
        }
        sockets = kept
    }
}

extension HostModel {
    /// Where to listen for router advertisements: every bridge, and guests' ports where the bridge
    /// receives none (in its other VLANs, and where the host is the router). A link gets two ports,
    /// since one may be the router's own.
    ///
    /// - Parameter mayListen: whether the port of a VM may be used.
    func routerCapturePoints(mayListen: (UInt32) -> Bool = { _ in true }) -> [RouterListeners
        .CapturePoint]
    {
        var places = links.filter(\.isBridge).compactMap { table[$0.name] }.map {
            RouterListeners.CapturePoint(
                link: .init(bridge: $0.name), index: $0.index, isPort: false)
        }
        var counts: [LinkPrefix.Link: Int] = [:]
        for port in table.guestPorts where port.isContainer || mayListen(port.vmid) {
            guard let attachment = attachments[port.vmid]?["net\(port.number)"],
                let bridge = attachment.bridge,
                attachment.uplinks.isEmpty
                    || attachment.vlan != nil && table[bridge]?.hasVLANs == true
            else { continue }
            let link = LinkPrefix.Link(bridge: bridge, vlan: attachment.vlan)
            counts[link, default: 0] += 1
            if counts[link, default: 0] <= 2 {
                places.append(.init(link: link, index: port.index, isPort: true))
            }
        }
        return places
    }
}

/// A packet socket for the untagged advertisements that reach a bridge, or leave it for a guest.
private final class AdvertisementSocket {
    private let point: RouterListeners.CapturePoint
    private let descriptor: Int32
    /// Whether the guest on this port is itself a router. Its advertisements do not come back to
    /// it.
    private(set) var isOnRouter = false

    /// Opens the socket; `nil` if the link has gone meanwhile.
    init?(_ place: RouterListeners.CapturePoint) throws(HostNetworkError) {
        let open = place.isPort ? pipam_port_open : pipam_ipv6_open
        let steps = PortFilter.advertisements
        let descriptor = open(place.index, steps, UInt16(steps.count))
        guard descriptor != -ENODEV else { return nil }
        guard descriptor >= 0 else { throw .failed("packet socket", descriptor) }
        self.point = place
        self.descriptor = descriptor
    }

    deinit { close(descriptor) }

    func read(upTo limit: Int) -> [RouterAdvertisement] {
        var buffer = [UInt8](repeating: 0, count: PortFilter.frameOctets)
        var found: [RouterAdvertisement] = []
        for _ in 0..<limit {
            var isForGuests = true
            var wasTagged = false
            var tag = UInt16(0)
            let count =
                point.isPort
                ? pipam_port_receive(descriptor, &buffer, buffer.count, &isForGuests, &tag)
                : pipam_host_receive(descriptor, point.index, &buffer, buffer.count, &wasTagged)
            guard count != -EAGAIN else { break }
            if count > 0, !isForGuests, tag == 0 { isOnRouter = true }
            guard count > 0, isForGuests, !wasTagged, tag == 0,
                let advertisement = RouterAdvertisement(buffer[..<count]),
                !advertisement.prefixes.isEmpty, advertisement != found.last
            else { continue }
            found.append(advertisement)
        }
        return found
    }
}
