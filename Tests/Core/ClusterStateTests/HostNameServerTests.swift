import ClusterState
import Inventory
import Records
import Testing
import Zones

/// The name servers of zones that a provider has too.
@Suite struct HostNameServerTests {
    private func state() throws -> ReplicatedState {
        var cluster = try ClusterUnderTest()
        cluster.settings.providers["powerdns"] = ProviderSettings()
        try cluster.apply(
            .configure(cluster.settings, ConfigureConditions(isApproved: true)), by: 1)
        let host = Host(name: "pve9", addresses: [try #require(IPAddress("10.0.0.9"))])
        try cluster.apply(.reportHosts([host]), by: 1)
        return cluster.state
    }

    private func data(_ state: ReplicatedState, _ name: String, _ type: RecordType) throws
        -> [String]
    {
        let owner = try #require(DomainName(name))
        return state.zones.set(RecordSetKey(owner: owner, type: type))?.presentations ?? []
    }

    @Test func theHostsAreNamedWithTheirAddressesAndProvidersHearNothingOfThem() throws {
        let state = try state()
        #expect(try data(state, "example.com", .ns) == ["pve9.example.com."])
        #expect(try data(state, "pve9.example.com", .a) == ["10.0.0.9"])
        let key = RecordSetKey(owner: try #require(DomainName("pve9.example.com")), type: .a)
        #expect(state.wantedSet(key) == nil)
        #expect(state.wantedSets(for: "powerdns")[key] == nil)
        #expect(state.providers["powerdns"]?.pending[key] == nil)
        #expect(state.zones.hostsOwnSets.contains(key))
    }

    /// An exported zone has these records too; kept as static ones, they would outlast the hosts.
    @Test func whatTheHostsHaveIsNobodyElsesToGive() throws {
        let zones = try state().zones
        let names = try ["example.com", "pve9.example.com", "ns1.example.org"].map {
            try #require(DomainName($0))
        }
        let remainder = { (owner: DomainName, type: RecordType, data: [[UInt8]]) in
            zones.remainder(
                of: RecordSet(owner: owner, type: type, ttlSeconds: 300, data: data))?.data
        }
        let ours = names[1].wire
        let other = names[2].wire
        #expect(remainder(names[0], .ns, [ours]) == nil)
        #expect(remainder(names[0], .ns, [ours, other]) == [other])
        #expect(remainder(names[1], .a, [[10, 0, 0, 9]]) == nil)
        let addresses: [[UInt8]] = [[10, 0, 0, 8], [10, 0, 0, 9]]
        #expect(remainder(names[1], .a, addresses) == addresses)
    }
}
