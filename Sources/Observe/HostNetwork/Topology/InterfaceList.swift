import Bridging
import Inventory

extension HostObserver {
    /// The guests' interfaces that the kernel has, one a line, for a person or a script. Tabs
    /// separate the link, its VLAN, its bridge, the uplinks, the VLANs that the guest can tag by
    /// itself, the links on the way out, and the uplinks that carry nothing now. "-" stands for
    /// none, "?" for a VLAN that cannot be determined.
    package static func interfaces(_ settings: Settings) throws(HostNetworkError) -> String {
        let files = HostFiles(root: settings.root)
        return try interfaces(askedOf: try NetlinkSocket(), besides: files.ovsDatabase)
    }

    /// Lists the guests' interfaces, one a line, from the given kernel or a recording of one.
    static func interfaces(
        askedOf kernel: some NetlinkClient, besides database: OVSDatabase? = nil
    ) throws(HostNetworkError) -> String {
        let table = try LinkTable(askedOf: kernel, besides: database)
        let idle = Set(try kernel.list(.links) { linkWithoutCarrier($0) })
        return table.guestPorts.map { port in
            let attachment = FramePath.attachment(of: port, in: table)
            let trunks = attachment.trunks.map {
                $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)"
            }
            let vlan = attachment.vlan.map { "\($0)" } ?? (attachment.doubt == nil ? "-" : "?")
            let columns = [
                table[port.index]?.name ?? "-", vlan, attachment.bridge ?? "-",
                list(attachment.uplinks), list(trunks), list(attachment.path),
                list(attachment.uplinks.filter(idle.contains)),
            ]
            return columns.joined(separator: "\t") + "\n"
        }.joined()
    }

    /// IFF_LOWER_UP: the link is up and has a carrier.
    private static let hasCarrier: UInt32 = 1 << 16

    /// Reads the body of an RTM_NEWLINK. Returns the name of a link that is down or has no carrier;
    /// `nil` for any other.
    private static func linkWithoutCarrier(_ body: ArraySlice<UInt8>) -> String? {
        guard let flags = body.u32(at: 8), flags & hasCarrier == 0 else { return nil }
        return Link(body)?.name
    }

    private static func list(_ words: [String]) -> String {
        words.isEmpty ? "-" : words.joined(separator: ",")
    }
}
