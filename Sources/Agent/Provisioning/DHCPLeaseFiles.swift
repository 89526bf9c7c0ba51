import Glibc
import GuardedFiles
import Inventory
import SmartProxy
import Threads

/// The leases in dnsmasq's files. Each line has the end in seconds since 1970 or 0, the MAC
/// address, the address, the host's name or "*", and the client's identifier.
package struct DHCPLeaseFiles: Sendable {
    /// Room for about a hundred thousand leases.
    private static let maximumOctets = 8 << 20
    /// The files are read at most this often.
    private static let timeout = Duration.milliseconds(500)

    private let recent: RecentList<HostLease>

    /// Creates a reader of these lease files. A missing file has no leases.
    package init(_ paths: [String]) {
        recent = RecentList(keptFor: Self.timeout) { paths.flatMap(Self.read) }
    }

    /// The leases that have not ended.
    func current() -> [HostLease] {
        let now = WallClock.nowSeconds()
        return recent.current().filter { ($0.endsSeconds ?? .max) > now }
    }

    private static func read(_ path: String) -> [HostLease] {
        leases(in: FileContent.text(at: path, maximumOctets: maximumOctets))
    }

    /// Parses a dnsmasq lease file.
    ///
    /// - Parameter text: lines in another form are ignored, such as those for IPv6.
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
