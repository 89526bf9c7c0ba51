import GuardedFiles
import Inventory
package import Problems

/// Detects that pipam's name server blocks the dnsmasq that serves DHCP for Proxmox's SDN. dnsmasq
/// needs port 53 at each gateway of its zone, and does not start without it.
package enum SDNGatewayCheck {
    /// The problem if the name server holds port 53 at an SDN gateway; else `nil`.
    ///
    /// - Parameter endpoints: where the name server listens.
    /// - Parameter root: has a folder for each zone with DHCP, and in it a file for each vnet.
    package static func problem(
        listeningAt endpoints: [String], root: String = "/etc/dnsmasq.d"
    ) -> Problem? {
        let taken = endpoints.compactMap { MemberAddress($0) }.filter { $0.port == 53 }.map(\.host)
        guard !taken.isEmpty else { return nil }
        for zone in FolderListing.names(in: root) ?? [] {
            for gateway in gateways(in: "\(root)/\(zone)")
            where taken.contains(gateway) || taken.contains("0.0.0.0") {
                return .sdnGatewayTaken(gateway, zone: zone)
            }
        }
        return nil
    }

    /// The gateway addresses in a folder of dnsmasq files, from lines such as
    /// `dhcp-option=tag:lab-10.0.0.0-24,option:router,10.0.0.1`.
    private static func gateways(in folder: String) -> [String] {
        (FolderListing.names(in: folder) ?? []).filter { $0.hasPrefix("10-") }
            .compactMap { try? FileContent(path: "\(folder)/\($0)", maximumOctets: 1 << 20) }
            .flatMap { String(decoding: $0.octets, as: UTF8.self).split(separator: "\n") }
            .compactMap { line in
                let fields = line.split(separator: ",")
                return fields.count == 3 && fields[1] == "option:router" ? String(fields[2]) : nil
            }
    }
}
