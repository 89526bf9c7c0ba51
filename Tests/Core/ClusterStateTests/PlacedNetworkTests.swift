import Inventory
import Testing

@testable import ClusterState

/// A declared network whose bridge gets a routing domain.
@Suite struct PlacedNetworkTests {
    @Test func reservationsFollowTheirNetwork() throws {
        var lab = try StateUnderTest()
        let prefix = try #require(CIDR("10.0.5.0/24"))
        let blue = try #require(RoutingDomain("blue"))
        let address = try #require(IPAddress("10.0.5.60"))
        let key = ClaimKey.mac(try #require(MACAddress(bits: 0x5254_0000_0001)))
        var network = Network(prefix)
        network.bridges = ["vmbr1"]
        lab.settings.networks = [network]
        try lab.apply(.configure(lab.settings))
        let reservation = Reservation(
            pool: ClaimPool(prefix), key: key, address: address, requester: "foreman")
        try lab.apply(.reserveAddress(reservation, acceptsOffer: false))
        var amendment = Network(prefix)
        amendment.isAmendment = true
        amendment.reservedRanges = [try #require(AddressRange(text: "10.0.5.8/29"))]
        try lab.apply(.changeNetwork(NetworkChange(from: nil, to: AddedNetwork(amendment))))

        var layout = SDNLayout()
        layout.routingDomains = ["vmbr1": blue]
        try lab.apply(.changeSDN(SDNChange(layout: layout)))

        let placed = ScopedAddress(address, in: blue)
        #expect(lab.state.pool(meantBy: prefix) == ClaimPool(prefix, in: blue))
        #expect(lab.state.networks[ClaimPool(prefix, in: blue)].origins[.reserved] == .command)
        #expect(lab.state.reservations(of: placed).map(\.key) == [key])
        #expect(lab.state.claim(on: placed)?.key == key)
        #expect(lab.state.reservations(of: ScopedAddress(address)).isEmpty)
        #expect(lab.state.claim(on: ScopedAddress(address)) == nil)
    }

    @Test func aFormerNameFollowsItsNetwork() throws {
        var lab = try StateUnderTest()
        let prefix = try #require(CIDR("10.0.5.0/24"))
        let blue = try #require(RoutingDomain("blue"))
        var network = Network(prefix)
        network.name = "lan-shop"
        network.bridges = ["vmbr1"]
        lab.settings.networks = [network]
        try lab.apply(.configure(lab.settings))
        var state = lab.state
        state.sites[.lone].networkNames["lan"] = ClaimPool(prefix)

        var layout = SDNLayout()
        layout.routingDomains = ["vmbr1": blue]
        state.apply(SDNChange(layout: layout), at: .lone)

        #expect(state.networks.pool(named: "lan") == ClaimPool(prefix, in: blue))
    }
}
