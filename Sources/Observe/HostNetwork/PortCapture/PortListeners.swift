import CNetlink
import Glibc
import Inventory
import Threads

/// Captures frames on VMs' tap interfaces, with one packet socket for each. It sends only the ARP
/// requests and neighbour solicitations of address checks. It is not thread-safe.
final class PortListeners {
    /// A port to listen on.
    struct Tap: Hashable {
        /// The interface's key in the configuration, such as `net0`.
        let key: String
        /// The kernel's index of the link.
        let index: Int32
        let mac: MACAddress
    }

    /// An epoll descriptor that is readable when any port has queued frames.
    let descriptor: Int32
    /// The next timer deadline, at which `handleTimers` has to be called; `nil` if there is none.
    private(set) var nextDeadline: ContinuousClock.Instant?
    private var ports: [Int32: Port] = [:]
    private var portsByGuest: [UInt32: [Port]] = [:]
    /// Why a guest's port could not be opened.
    private var failures: [UInt32: String] = [:]
    private var buffer = [UInt8](repeating: 0, count: PortFilter.frameOctets)
    private var closer: SocketCloser?
    /// The address checks that the agent last requested, keyed by VMID.
    private var portChecks: [UInt32: PortChecks] = [:]

    init() throws(HostNetworkError) {
        descriptor = pipam_ports_open()
        guard descriptor >= 0 else { throw .failed("epoll_create", descriptor) }
    }

    deinit {
        close(descriptor)
        for socket in ports.keys { close(socket) }
    }

    /// The error for one of the ports that could not be opened; `nil` if all are open.
    var problem: String? { failures.min { $0.key < $1.key }?.value }

    /// The guests whose ports should be tried again.
    var failedGuests: [UInt32] { Array(failures.keys) }

    /// Returns the non-empty reports of a guest's ports, keyed by NIC, such as `net0`.
    func heard(of vmid: UInt32) -> [String: HeardPort] {
        let heard = (portsByGuest[vmid] ?? []).filter { $0.reported != HeardPort() }
        return Dictionary(heard.map { ($0.tap.key, $0.reported) }) { $1 }
    }

    /// Replaces the requested address checks. Returns the VMIDs whose reports changed.
    func setChecks(_ new: [UInt32: PortChecks], at now: ContinuousClock.Instant) -> Set<UInt32> {
        let vmids = Set(portChecks.keys).union(new.keys).filter { portChecks[$0] != new[$0] }
        portChecks = new
        let ports = vmids.flatMap { portsByGuest[$0] ?? [] }
        for port in ports { port.portChecks = new[port.vmid] ?? PortChecks() }
        return advance(ports, at: now)
    }

    /// Listens on these ports of a guest, and on no others. Returns whether `heard` changed.
    ///
    /// - Parameter attachments: each port's bridge and VLAN, keyed by NIC.
    func listen(
        on taps: [Tap], attached attachments: [String: Attachment], of vmid: UInt32,
        at now: ContinuousClock.Instant
    ) -> Bool {
        let former = portsByGuest[vmid] ?? []
        var kept = former.filter { taps.contains($0.tap) }
        let ended = former.filter { !taps.contains($0.tap) }
        for port in ended { closePort(port) }
        failures[vmid] = nil
        for tap in taps where !kept.contains(where: { $0.tap == tap }) {
            do throws(HostNetworkError) {
                guard let port = try Port(tap, of: vmid, in: descriptor, at: now)
                else { continue }
                port.portChecks = portChecks[vmid] ?? PortChecks()
                ports[port.socket] = port
                kept.append(port)
                schedule(port, after: now)
            } catch {
                failures[vmid] = "cannot listen on \(tap.key) of VM \(vmid): \(error)"
            }
        }
        portsByGuest[vmid] = kept.isEmpty ? nil : kept
        let moved = kept.filter { $0.attach(attachments[$0.tap.key], at: now) }
        for port in moved { schedule(port, after: now) }
        return !moved.isEmpty || ended.contains { $0.reported != HeardPort() }
    }

    private func closePort(_ port: Port) {
        ports[port.socket] = nil
        _ = pipam_ports_watch(descriptor, port.socket, false)
        closer = closer ?? SocketCloser()
        if let closer { closer.close(port.socket) } else { close(port.socket) }
    }

    /// Reads the frames queued on the ports. Returns the VMIDs whose reports changed.
    func read(at now: ContinuousClock.Instant, arp: (ARPFrame, VLANID?, Port) -> Void)
        -> Set<UInt32>
    {
        var ready = [Int32](repeating: -1, count: 64)
        let count = max(0, Int(pipam_ports_ready(descriptor, &ready)))
        let heard = ready.prefix(count).compactMap { ports[$0] }
        for port in heard { port.read(into: &buffer, at: now) { arp($0, $1, port) } }
        return advance(heard, at: now)
    }

    /// Handles expired timers. Returns the VMIDs whose reports changed.
    func handleTimers(at now: ContinuousClock.Instant) -> Set<UInt32> {
        guard let due = nextDeadline, now >= due else { return [] }
        nextDeadline = ports.values.compactMap(\.nextDeadline).filter { $0 > now }.min()
        return advance(ports.values.filter { $0.nextDeadline.map { $0 <= now } ?? false }, at: now)
    }

    private func advance(_ ports: [Port], at now: ContinuousClock.Instant) -> Set<UInt32> {
        var changed: Set<UInt32> = []
        for port in ports {
            if port.advance(at: now) { changed.insert(port.vmid) }
            schedule(port, after: now)
        }
        return changed
    }

    /// Brings `nextDeadline` forward to the port's deadline. Unless a lease is held back, it waits
    /// at least 500 ms, so that ports with nearby deadlines share one wake-up.
    private func schedule(_ port: Port, after now: ContinuousClock.Instant) {
        let earliest = port.delaysNewLease ? now : now + .milliseconds(500)
        guard let due = port.nextDeadline.map({ max($0, earliest) }) else { return }
        nextDeadline = min(nextDeadline ?? due, due)
    }
}

/// Closes packet sockets on a thread of its own, since each takes 14 ms.
private final class SocketCloser {
    private let queue: Int32

    /// Starts the thread; `nil` if that fails.
    init?() {
        var ends: [Int32] = [-1, -1]
        guard pipe(&ends) == 0 else { return nil }
        let output = ends[0]
        let thread = try? OwnThread("pipam-close") {
            var socket: Int32 = -1
            while read(output, &socket, MemoryLayout<Int32>.size) > 0 { Glibc.close(socket) }
            Glibc.close(output)
        }
        guard let thread else {
            ends.forEach { Glibc.close($0) }
            return nil
        }
        thread.detach()
        queue = ends[1]
    }

    deinit { Glibc.close(queue) }

    func close(_ socket: Int32) {
        if write(queue, [socket], MemoryLayout<Int32>.size) < 0 { Glibc.close(socket) }
    }
}
