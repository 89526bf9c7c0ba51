import Foundation
import Synchronization

/// A port for a program that cannot let the kernel choose one, or must keep it over a restart.
///
/// A port belongs to the process that has locked the octet with its number in one file, so tests in
/// several processes never get the same. `free_port` of Tests/Servers/children.py uses that file
/// too. It is a device that every machine has and nothing else opens, so no file is left behind.
package enum FreePort {
    /// Below the ephemeral ports of the kernel: somebody's query could take one of those between
    /// this choice and its use.
    private static let range: Range<Int> = 10_000..<30_000
    private static let next = Mutex(Int.random(in: range))
    /// Stays open, since the locks end with it.
    private static let locks = open("/dev/full", O_RDWR | O_CLOEXEC)

    /// Chooses a port of 127.0.0.1 that is free for UDP and TCP, and that no other test will get.
    package static func choose() throws -> Int {
        for _ in range {
            let port = next.withLock { next in
                next = next + 1 < range.upperBound ? next + 1 : range.lowerBound
                return next
            }
            if lock(port), isFree(port, SOCK_STREAM), isFree(port, SOCK_DGRAM) { return port }
        }
        throw TestServer.Failure(description: "no free port")
    }

    private static func lock(_ port: Int) -> Bool {
        var octet = flock()
        octet.l_type = Int16(F_WRLCK)
        octet.l_start = port
        octet.l_len = 1
        return fcntl(locks, F_SETLK, &octet) == 0
    }

    private static func isFree(_ port: Int, _ kind: __socket_type) -> Bool {
        // A program that another test starts just now must not inherit the bound socket.
        let descriptor = socket(AF_INET, Int32(kind.rawValue | SOCK_CLOEXEC.rawValue), 0)
        defer { close(descriptor) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let length = socklen_t(MemoryLayout<sockaddr_in>.size)
        return withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, length) == 0
            }
        }
    }
}
