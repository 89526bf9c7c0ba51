import Control
import Inventory

extension HostList {
    /// Reads the settings of OPNsense, pfSense, Kea or ISC dhcpd; `nil` for any other file. Throws
    /// if they are malformed, or have neither a static lease nor a pool.
    init?(leasesIn octets: [UInt8], _ format: OtherFileFormat?) throws(ControlError) {
        guard let list = try Self.leases(in: octets, format) else { return nil }
        self.init()
        for lease in list.leases { add(lease) }
        report.add("an included file is not read; import it by itself", lines: list.inclusions)
        pools = list.pools
        reportUnread()
        if hosts.isEmpty { try requirePools() }
        try checkSize()
    }

    private static func leases(in octets: [UInt8], _ format: OtherFileFormat?) throws(ControlError)
        -> LeaseList?
    {
        if FirewallSettings.matches(octets) { return try FirewallSettings.read(octets) }
        guard ![.hosts, .document, .compressed].contains(format), octets.contains(UInt8(ascii: "{"))
        else { return nil }
        let lines = RecordList.lines(of: octets)
        let isTable = TableEvidence.hasHeader(lines)
        do {
            if let list = try KeaSettings.read(lines) { return list }
        } catch {
            guard isTable else { throw error }
        }
        return format != .json && !isTable ? try DhcpdSettings.read(lines) : nil
    }

    private mutating func add(_ lease: StaticLease) {
        let names = lease.names.map(CellText.oneLine).filter { !$0.isEmpty }
        let macs = lease.macs.map(Self.withLeadingZeros)
        if let reason = lease.objection ?? (lease.addresses.isEmpty ? "it has no IP address" : nil)
        {
            let subject = (names + lease.addresses + macs).joined(separator: " ")
            let texts = lease.otherNames + [lease.note]
            guard subject.isEmpty else {
                return report.leaveOut(text: subject, line: lease.line, since: reason, with: texts)
            }
            return report.leaveOut("a lease", line: lease.line, since: reason, with: texts)
        }
        var host = ListedHost(line: lease.line, names: names, mac: macs.first ?? "")
        host.spareNote = CellText.note(of: [lease.note] + macs.dropFirst())
        if lease.isNamedByLabel { host.substituteNames = names }
        let label = { (name: String) in name.prefix { $0 != "." }.lowercased() }
        for name in lease.otherNames where !names.map(label).contains(label(name)) {
            report.leaveOut(text: name, line: lease.line, since: "the lease has another host name")
        }
        var unusable: [String] = []
        for text in lease.addresses {
            if let address = IPAddress(text), AddressClass.rejection(of: address) == nil {
                host.addresses.append(address)
            } else {
                unusable.append((names.prefix(1) + [text]).joined(separator: " "))
            }
        }
        let lost = host.addresses.isEmpty ? host.texts.filter { $0 != names.first } : []
        for text in unusable {
            report.leaveOut(
                text: text, line: lease.line, since: "it has no usable IP address", with: lost)
        }
        if !host.addresses.isEmpty { hosts.append(host) }
    }

    /// Normalises a MAC address. DHCP servers also accept "0:0:5e:0:53:1", and Kea accepts spaces
    /// for the colons.
    private static func withLeadingZeros(_ mac: String) -> String {
        let groups = mac.split { $0 == ":" || $0 == " " }.map { $0.count == 1 ? "0\($0)" : "\($0)" }
        return MACAddress(groups.joined(separator: ":"))?.description ?? CellText.oneLine(mac)
    }
}
