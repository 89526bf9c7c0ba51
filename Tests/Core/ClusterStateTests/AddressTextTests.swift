import ClusterState
import Inventory
import Testing

/// The text form of interfaces' addresses in commands and snapshots, and texts that are refused.
@Suite struct AddressTextTests {
    private static let cluster = ClusterID(high: 1, low: 2)
    private static let usual = "10.20.30.40/24"

    /// A report whose only address was replaced by a text of the same length.
    private func octets(with text: String) throws -> [UInt8] {
        var guest = Guest(
            id: GuestID(vmid: 100, incarnation: ""), kind: .qemu,
            node: "pve1")
        var interface = GuestInterface(key: "net0")
        interface.addresses = [
            GuestAddress(try #require(InterfaceAddress(Self.usual)), origin: .agent)
        ]
        guest.interfaces = [interface]
        let report = GuestReport(guest: guest, addresses: .observed)
        var octets = Command(.reportGuests([report]), atSeconds: 1).encoded()
        let usual = Array(Self.usual.utf8)
        try #require(text.utf8.count == usual.count)
        let place = try #require(
            octets.indices.first { octets[$0...].starts(with: usual) })
        octets.replaceSubrange(place..<place + usual.count, with: text.utf8)
        return octets
    }

    @Test(arguments: ["10.20.30.41/32", "10.200.30.40/0", "2001:db8::1/64", "2001:db8::/128"])
    func addressesAreRead(text: String) throws {
        let command = try Command(decoding: try octets(with: text))
        guard case .reportGuests(let reports) = command.body else {
            Issue.record("\(command.body)")
            return
        }
        let found = reports.first?.guest.interfaces.first?.addresses.first?.address
        #expect(found == InterfaceAddress(text))
        #expect(found?.description == text)
    }

    @Test(arguments: [
        "10.20.30.40/33", "10.20.30.4/024", "10.20.30.40/+4", "10.20.30.40/4a", "10.20.30.40//4",
        "10.20.30.40240", "10.20.3/040/24", "010.20.30.4/24", "10.200.30.240/", "2001:db8::/129",
    ])
    func whatIsNoAddressIsRefused(text: String) throws {
        #expect(InterfaceAddress(text) == nil)
        let octets = try octets(with: text)
        #expect(throws: ClusterStateError.self) {
            try Command(decoding: octets)
        }
    }
}
