import Glibc
import GuardedFiles
import Inventory
import SmartProxy
import Synchronization
import Threads

/// The leases in dnsmasq's files. Each line has the end in seconds since 1970 or 0, the MAC
/// address, the address, the host's name or "*", and the client's identifier.
package final class DHCPLeaseFiles: Sendable {
    private struct State {
        var leases: [HostLease] = []
        var readAt: ContinuousClock.Instant?
    }

    /// Room for about a hundred thousand leases.
    private static let maximumOctets = 8 << 20
    /// The files are read at most this often.
    private static let timeout = Duration.milliseconds(500)

    private let paths: [String]
    private let state = Mutex(State())

    /// Creates a reader of these lease files. A missing file has no leases.
    package init(_ paths: [String]) {
        self.paths = paths
    }

    /// The leases that have not ended.
    func current() -> [HostLease] {
        guard !paths.isEmpty else { return [] }
        let now = WallClock.nowSeconds()
        return state.withLock { state in
            if state.readAt.map({ .now - $0 > Self.timeout }) ?? true {
                state.leases = paths.flatMap(Self.read)
                state.readAt = .now
            }
            return state.leases.filter { $0.endsSeconds ?? .max > now }
        }
    }

    private static func read(_ path: String) -> [HostLease] {
        let content = try? FileContent(path: path, maximumOctets: maximumOctets)
        return leases(in: String(decoding: content?.octets ?? [], as: UTF8.self))
    }

    /// - `text`: lines in another form are ignored, such as those for IPv6.
    static func leases(in text: String) -> [HostLease] {
        text.split(whereSeparator: \.isNewline).compactMap { line in
            let words = line.split(separator: " ")
            guard words.count >= 4, let ends = UInt64(words[0]), let mac = MACAddress(words[1]),
                let address = IPv4Address(words[2])
            else { return nil }
            return HostLease(
                mac: mac, address: .v4(address), name: words[3] == "*" ? nil : String(words[3]),
                endsSeconds: ends == 0 ? nil : ends)
        }
    }
}
