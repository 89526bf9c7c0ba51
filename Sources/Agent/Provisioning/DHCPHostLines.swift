import ClusterState
import Inventory

/// The lines for dnsmasq about one host.
struct DHCPHostLines: Equatable, Sendable {
    /// The MAC address without colons, which is part of the file's name and of the tag.
    let name: String
    /// A line as after `dhcp-host=`.
    let host: String
    /// Lines as after `dhcp-option=`; empty if the host boots from its own disk.
    let options: String

    /// Formats a reservation for dnsmasq; `nil` if it has no MAC address or is for IPv6.
    ///
    /// - `hasOptions`: there is a directory for options. Only a host that has some gets a tag:
    ///   dnsmasq 2.90 exits when it is reloaded while a host with a tag has a lease.
    /// - `servers`: the addresses of boot servers that are given by name.
    init?(_ reservation: Reservation, hasOptions: Bool, servers: [String: IPAddress] = [:]) {
        guard let mac = reservation.key.mac, reservation.address.isIPv4 else { return nil }
        name = "\(mac)".filter { $0 != ":" }
        let tag = "pipam-\(name)"
        let label = reservation.option("hostname")?.split(separator: ".").first
            .flatMap { HostLabel(String($0)) }
        // dnsmasq reads some words as keywords, and a number as a lease time.
        let host = label.flatMap { Self.isName($0.text) ? "," + $0.text : nil } ?? ""
        var options = ""
        if let file = reservation.option("filename").flatMap(Self.quoted) {
            options += "tag:\(tag),option:bootfile-name,\(file)\n"
        }
        if let server = reservation.option("nextServer"), Self.isPlain(server) {
            if IPv4Address(server) == nil { options += "tag:\(tag),option:tftp-server,\(server)\n" }
            // PXE firmware goes to this address, and ignores the name.
            if let address = IPv4Address(server).map(IPAddress.v4) ?? servers[server] {
                options += "tag:\(tag),option:server-ip-address,\(address)\n"
            }
        }
        self.options = hasOptions ? options : ""
        let set = self.options.isEmpty ? "" : "set:\(tag),"
        self.host = "\(mac),\(set)\(reservation.address)\(host)\n"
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
