import ClusterState
import Inventory

/// The lines for dnsmasq about one address. dnsmasq refuses a second line with an address, so the
/// NICs of a bond share one. A MAC address may be in several, and the client's network decides.
struct DHCPHostLines: Equatable, Sendable {
    /// Part of the file's name and of the tag: the first MAC address without colons. If an older
    /// reservation has that name, the IP address comes before it.
    let name: String
    /// A line as after `dhcp-host=`.
    let host: String
    /// Lines as after `dhcp-option=`; empty if the host boots from its own disk.
    let options: String

    /// Formats reservations for dnsmasq, except those without a MAC address and those for IPv6.
    ///
    /// - Parameter hasOptions: there is a directory for options. Only a host that has some gets a
    ///   tag: dnsmasq 2.90 exits when it is reloaded while a host with a tag has a lease.
    /// - Parameter servers: the addresses of boot servers that are given by name.
    /// - Parameter former: the names until now. A name with an IP address stays, since dnsmasq
    ///   would be without the line while it is renamed.
    static func all(
        for reservations: [Reservation], hasOptions: Bool, servers: [String: IPAddress] = [:],
        former: Set<String> = []
    ) -> [DHCPHostLines] {
        let served = reservations.filter { $0.key.mac != nil && $0.address.isIPv4 }
        let place = { (one: Reservation) in ScopedAddress(one.address, in: one.pool.routingDomain) }
        let groups = Dictionary(grouping: served, by: place).map { address, sharing in
            (since: sharing.map(\.sinceSeconds).min() ?? 0, address: address, sharing: sharing)
        }
        var names: Set<String> = []
        return groups.sorted { ($0.since, $0.address) < ($1.since, $1.address) }.map { group in
            let sharing = group.sharing.sorted { ($0.key, $0.pool) < ($1.key, $1.pool) }
            let plain = sharing[0].key.text.filter { $0 != ":" }
            let long = "\(group.address.address)-\(plain)"
            let name = !former.contains(long) && names.insert(plain).inserted ? plain : long
            return DHCPHostLines(sharing, name: name, hasOptions: hasOptions, servers: servers)
        }
    }

    /// Formats the reservations of one address. The first with boot options speaks for all.
    private init(
        _ sharing: [Reservation], name: String, hasOptions: Bool, servers: [String: IPAddress]
    ) {
        self.name = name
        let tag = "pipam-\(name)"
        let boot = sharing.lazy.map { Self.options(of: $0, tag: tag, servers: servers) }
        options = hasOptions ? boot.first { !$0.isEmpty } ?? "" : ""
        // dnsmasq reads some words as keywords, and a number as a lease time.
        let label = sharing.compactMap { $0.option("hostname")?.split(separator: ".").first }
            .compactMap { HostLabel(String($0))?.text }.first(where: Self.isName)
        var words = Set(sharing.map(\.key)).sorted().map(\.text)
        if !options.isEmpty { words.append("set:\(tag)") }
        words.append("\(sharing[0].address)")
        if let label { words.append(label) }
        host = words.joined(separator: ",") + "\n"
    }

    private static func options(
        of reservation: Reservation, tag: String, servers: [String: IPAddress]
    ) -> String {
        var options = ""
        if let file = reservation.option("filename").flatMap(quoted) {
            options += "tag:\(tag),option:bootfile-name,\(file)\n"
        }
        if let server = reservation.option("nextServer"), isPlain(server) {
            if IPv4Address(server) == nil { options += "tag:\(tag),option:tftp-server,\(server)\n" }
            // PXE firmware goes to this address, and ignores the name.
            if let address = IPv4Address(server).map(IPAddress.v4) ?? servers[server] {
                options += "tag:\(tag),option:server-ip-address,\(address)\n"
            }
        }
        return options
    }

    /// Whether dnsmasq reads the text as a host name, not as a keyword or a lease time.
    private static func isName(_ text: String) -> Bool {
        guard let first = text.utf8.first else { return false }
        return !first.isDigit && text != "ignore" && text != "infinite"
    }

    /// Quotes a value for dnsmasq if needed; `nil` unless it is 1 to 255 printable ASCII
    /// characters.
    static func quoted(_ text: String) -> String? {
        guard !isPlain(text) else { return text }
        guard (1...255).contains(text.utf8.count),
            text.utf8.allSatisfy({ (0x20...0x7E).contains($0) })
        else { return nil }
        return "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
    }

    /// Whether dnsmasq can read the value without quotes. A comma or line feed would end it.
    private static func isPlain(_ text: String) -> Bool {
        (1...255).contains(text.utf8.count)
            && text.utf8.allSatisfy { octet in
                octet.isLetterOrDigit || "-._/+:@~=".utf8.contains(octet)
            }
    }
}
