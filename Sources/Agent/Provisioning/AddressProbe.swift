import Glibc
import GuardedFiles
package import Inventory
import Sockets
import Threads

/// Checks whether a device answers at an address, since printers and the like are in no inventory.
/// An accepted or refused connection to TCP port 7 counts, an echo reply (RFC 792), and in the
/// host's own networks a known MAC address, which no firewall hides.
package enum AddressProbe {
    /// How long to wait for an answer; as long as Foreman's own Smart Proxy does.
    private static let timeout = Duration.seconds(1)
    /// How often the sockets are checked: waiting for both at once would block a thread.
    private static let interval = Duration.milliseconds(20)
    /// TCP's echo service (RFC 862). Hardly any host runs it, but a refusal is an answer too.
    private static let port: UInt16 = 7

    /// Whether a device answers within `timeout`.
    package static func isAnswering(_ address: IPAddress) async -> Bool {
        guard let attempt = Attempt(address, port: port) else { return false }
        let end = ContinuousClock.now + timeout
        while ContinuousClock.now < end, !Task.isCancelled {
            if attempt.hasAnswer { return true }
            await Task.pause(for: interval)
        }
        return attempt.hasAnswer || isNeighbour(address)
    }

    /// The kernel knows the address's MAC address.
    private static func isNeighbour(_ address: IPAddress) -> Bool {
        isNeighbour(address, in: FileContent.text(at: "/proc/self/net/arp", maximumOctets: 4 << 20))
    }

    /// Whether the kernel's ARP table has a complete entry for the address.
    ///
    /// - Parameter table: address, type, flags, MAC address, mask, interface. Flag 2: complete.
    static func isNeighbour(_ address: IPAddress, in table: String) -> Bool {
        table.split(separator: "\n").dropFirst().contains { line in
            let words = line.split(whereSeparator: \.isWhitespace)
            guard words.count >= 4, words[0] == "\(address)", words[2].hasPrefix("0x"),
                let flags = UInt32(words[2].dropFirst(2), radix: 16)
            else { return false }
            return flags & 2 != 0 && words[3] != "00:00:00:00:00:00"
        }
    }

    /// The two sockets on which an answer may arrive.
    private final class Attempt: Sendable {
        private let connection: Int32
        /// -1 if this user may not send echo requests.
        private let echo: Int32

        /// `nil` if there is no socket for such an address.
        init?(_ address: IPAddress, port: UInt16) {
            guard let target = KernelAddress.numeric("\(address)", port: port) else { return nil }
            let kind = Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
            let connection = socket(target.family, kind, 0)
            guard connection >= 0 else { return nil }
            self.connection = connection
            echo = target.family == AF_INET ? Self.sendEcho(to: target) : -1
            _ = target.withPointer { place, length in connect(connection, place, length) }
        }

        deinit {
            close(connection)
            if echo >= 0 { close(echo) }
        }

        private static func sendEcho(to target: KernelAddress) -> Int32 {
            let kind = Int32(SOCK_DGRAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
            let echo = socket(AF_INET, kind, Int32(IPPROTO_ICMP))
            guard echo >= 0 else { return -1 }
            // An echo request; the kernel adds the checksum.
            let message: [UInt8] = [8, 0, 0, 0, 0, 0, 0, 1]
            _ = target.withPointer { place, length in
                sendto(echo, message, message.count, 0, place, length)
            }
            return echo
        }

        var hasAnswer: Bool {
            var places = [
                pollfd(fd: connection, events: Int16(POLLOUT), revents: 0),
                pollfd(fd: echo, events: Int16(POLLIN), revents: 0),
            ]
            guard poll(&places, nfds_t(places.count), 0) > 0 else { return false }
            if places[1].revents & Int16(POLLIN) != 0 { return true }
            guard places[0].revents != 0 else { return false }
            var code = Int32(0)
            var length = socklen_t(MemoryLayout<Int32>.size)
            getsockopt(connection, SOL_SOCKET, SO_ERROR, &code, &length)
            // Reading the error clears it, and afterwards a failed connection looks writable.
            return code == 0 && isConnected || code == ECONNREFUSED
        }

        private var isConnected: Bool {
            var address = sockaddr_storage()
            var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
            return withUnsafeMutablePointer(to: &address) { place in
                place.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    getpeername(connection, $0, &length) == 0
                }
            }
        }
    }
}
