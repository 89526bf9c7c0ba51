import Bridging
import Inventory

extension LinkTable {
    /// Reads all links from the kernel, and from Open vSwitch if it runs.
    init(
        askedOf kernel: some NetlinkClient, besides database: OVSDatabase? = nil
    ) throws(HostNetworkError) {
        let links = try kernel.list(.links) { Link($0) }
        // Bridges that do not filter by VLAN list some too, which do not count.
        let hasVLANs = links.contains(where: \.hasVLANs)
        let vlans = hasVLANs ? try kernel.list(.portVLANs) { PortVLANs.read($0) } : []
        let table = Dictionary(vlans.map { ($0.index, $0.vlans) }) { $1 }
        if let openVSwitch = database?.poll() {
            let switched = OVSLinkTable(links, table, openVSwitch)
            self.init(switched.all, vlans: switched.vlans)
        } else {
            self.init(links, vlans: table)
        }
    }

    /// Whether the bridge of a port last saw a MAC address there, and not at another port; `nil` if
    /// the bridge does not know it.
    func isLastSeen(_ mac: MACAddress, at port: Link?, askedOf kernel: some NetlinkClient) -> Bool?
    {
        guard let port, let bridge = self[port.master], case .bridge = bridge.kind else {
            return nil
        }
        let request = NetlinkRequest.port(
            of: mac, bridge: bridge.index, vlan: bridge.hasVLANs ? vlans(of: port)?.native : nil)
        // The kernel refuses if the bridge does not know the address.
        let ports = (try? kernel.list(request) { Neighbour.port($0) }) ?? []
        return ports.isEmpty ? nil : ports.contains(port.index)
    }
}
