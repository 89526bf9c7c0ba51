import Glibc

/// Reports the agent's status to systemd by datagrams to the socket in NOTIFY_SOCKET
/// (sd_notify(3)). The protocol is stable, and libsystemd would bring further dependencies.
package struct ServiceManager: Sendable {
    /// The socket's path. An abstract name begins with a zero octet.
    private let path: [UInt8]
    /// How often systemd expects a sign of life; `nil` without a watchdog.
    package let watchdogInterval: Duration?

    /// Finds systemd's socket; `nil` if systemd did not start the agent, or expects no messages.
    package init?(environment: [String: String]) {
        guard let socket = environment["NOTIFY_SOCKET"] else { return nil }
        var path = Array(socket.utf8)
        guard let first = path.first, "/@".utf8.contains(first), path.count > 1,
            path.count < MemoryLayout.size(ofValue: sockaddr_un().sun_path)
        else { return nil }
        if first == UInt8(ascii: "@") { path[0] = 0 }
        self.path = path
        // The watchdog may be meant for another process of the unit.
        let isForUs = environment["WATCHDOG_PID"].map { Int32($0) == getpid() } ?? true
        watchdogInterval =
            isForUs
            ? environment["WATCHDOG_USEC"].flatMap { Int64($0) }.flatMap {
                $0 > 0 ? .microseconds($0) : nil
            } : nil
    }

    /// Sends assignments such as `READY=1` in one datagram. A failure is ignored.
    package func notify(_ assignments: String...) {
        // A line feed would end the assignment.
        let lines = assignments.map { $0.replacing("\n", with: " ") }
        let message = Array(lines.joined(separator: "\n").utf8)
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + path.count)
        let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        _ = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                sendto(
                    descriptor, message, message.count, Int32(MSG_NOSIGNAL), $0, length)
            }
        }
    }

    /// Reports that a reload begins; `notify("READY=1")` reports its end.
    package func beginReload() {
        var now = timespec()
        clock_gettime(CLOCK_MONOTONIC, &now)
        notify("RELOADING=1", "MONOTONIC_USEC=\(now.tv_sec * 1_000_000 + now.tv_nsec / 1_000)")
    }
}
