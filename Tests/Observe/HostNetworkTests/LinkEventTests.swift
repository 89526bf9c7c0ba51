import Bridging
import Testing

@testable import HostNetwork

/// Events give the same links as a new list does.
@Suite struct LinkEventTests {
    /// Recorded from a kernel 6.1, without the attributes that pipam does not read: links and
    /// VLANs, and after each command the events, the links and the VLANs. Each part has its length
    /// in front, in four octets.
    private static func parts() throws -> [ArraySlice<UInt8>] {
        var parts: [ArraySlice<UInt8>] = []
        var rest = try Dump.octets("events")[...]
        while let length = rest.u32(at: 0).map(Int.init) {
            parts.append(rest.dropFirst(4).prefix(length))
            rest = rest.dropFirst(4 + length)
        }
        return parts
    }

    private static func table(_ links: ArraySlice<UInt8>, _ vlans: ArraySlice<UInt8>) throws
        -> LinkTable
    {
        try LinkTable(askedOf: RecordedKernel(links: Array(links), vlans: Array(vlans)))
    }

    /// Whether the events tell enough; those of a new bridge or a new pair do not.
    private static let commands: [(command: String, isReported: Bool)] = [
        ("ip link add vmbr0 type bridge vlan_filtering 1 vlan_default_pvid 1", false),
        ("ip link add vmbr1 type bridge vlan_filtering 1", false),
        ("ip link add eno1 type dummy", true),
        ("ip link set eno1 master vmbr0", true),
        ("bridge vlan add dev eno1 vid 2-4094", true),
        ("ip tuntap add tap100i0 mode tap", true),
        ("ip link set tap100i0 master vmbr0", true),
        ("bridge vlan del dev tap100i0 vid 1", true),
        ("bridge vlan add dev tap100i0 vid 5 pvid untagged", true),
        ("ip link set tap100i0 up", true),
        ("ip link set tap100i0 master vmbr1", true),
        ("ip link add fwln100i0 type veth peer name fwpr100p0", false),
        ("ip link set fwpr100p0 master vmbr0", true),
        ("ip link add link vmbr0 name vmbr0.7 type vlan id 7", true),
        ("bridge vlan add dev vmbr0 vid 7 self", true),
        ("ip link set vmbr0.7 name service7", true),
        ("ip link set tap100i0 nomaster", true),
        ("ip link delete fwln100i0", true),
        ("ip link delete tap100i0", true),
        ("ip link delete vmbr0", false),
    ]

    @Test func eventsReportWhatAListReports() throws {
        let parts = try Self.parts()
        var table = try Self.table(parts[0], parts[1])
        try #require(parts.count == 2 + 3 * Self.commands.count)
        for (number, (command, isReported)) in Self.commands.enumerated() {
            let found = Array(parts.dropFirst(2 + 3 * number).prefix(3))
            var changes = LinkChanges()
            changes.parse(found[0], from: nil)
            let list = try Self.table(found[1], found[2])
            let reported = table.after(changes.links)
            #expect(reported == (isReported ? list : nil), "\(command)")
            table = list
        }
    }
}
