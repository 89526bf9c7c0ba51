import Inventory
import Testing

/// Which guests and which of their addresses are published, beyond the cases of `NamingTests`.
@Suite struct GuestChoiceTests {
    private var policy = NamingPolicy()
    private var guest: Guest

    init() throws {
        let domain = try #require(DomainName("example.com"))
        policy.zones = [domain]
        policy.mappings = [
            NamingPolicy.Mapping(
                domain: domain, networks: ["10.0.0.0/8", "2001:db8::/32"].compactMap { CIDR($0) })
        ]
        guest = Guest(
            id: GuestID(vmid: 107, incarnation: ""),
            kind: .qemu, node: "pve1")
        guest.name = "web1"
        guest.runState = .running
        guest.interfaces = [GuestInterface(key: "net0")]
        guest.interfaces[0].bridge = "vmbr0"
        guest.interfaces[0].mac = MACAddress("bc:24:11:00:00:6b")
    }

    private mutating func give(_ addresses: String..., origin: GuestAddress.Origin = .agent) throws
    {
        for text in addresses {
            let address = try #require(InterfaceAddress(text))
            guest.interfaces[0].addresses.append(GuestAddress(address, origin: origin))
        }
    }

    private func publication(
        moved: String = "",
        since: @escaping (ScopedAddress) -> UInt64 = { _ in 0 }
    ) -> Publication {
        let moved = IPAddress(moved)
        return Naming.publication(
            of: guest, under: policy, nowSeconds: 0,
            firstSeen: since, hasMoved: { $0.address == moved })
    }

    private func addresses(moved: String = "") -> [String] {
        publication(moved: moved).claims.compactMap(\.address?.description)
    }

    // MARK: Leases

    /// The DHCPv6 lease has no prefix; the address formed from the MAC is in another network.
    @Test mutating func aLeaseBesideAGrownAddressIsPublished() throws {
        try give("2001:db8:5::1a3/128", "fd12:3456:789a:1:be24:11ff:fe00:6b/64")
        #expect(addresses() == ["2001:db8:5::1a3"])
    }

    @Test mutating func whatMovesAboutIsPublishedOnlyWhereItIsConfigured() throws {
        try give("10.0.5.10/24", "10.0.5.100/32", "2001:db8:5::1/64", "2001:db8:5::100/128")
        #expect(addresses() == ["10.0.5.10", "2001:db8:5::1", "2001:db8:5::100"])
        #expect(addresses(moved: "2001:db8:5::100") == ["10.0.5.10", "2001:db8:5::1"])
        try give("2001:db8:5::100/64", origin: .cloudInit)
        #expect(addresses(moved: "2001:db8:5::100").contains("2001:db8:5::100"))
    }

    // MARK: Tags and pools

    /// Proxmox stores tags in lower case, unless it is told to keep them as typed.
    @Test(arguments: [("Ops", "ops"), ("ops", "Ops"), ("Ops", "Ops")])
    mutating func tagsAreComparedWithoutLetterCase(typed: String, stored: String) throws {
        try give("10.0.5.10/24")
        guest.settings.aliases = ["shop"]
        guest.tags = ["prod", stored]
        policy.mappings[0].trustedTags = [typed]
        #expect(publication().claims.count == 2)
        policy.mappings[0].trustedTags = []
        policy.filter = GuestFilter(skippedTags: [typed])
        #expect(publication().claims.isEmpty)
    }

    /// Proxmox tells pools apart by their case.
    @Test mutating func poolsAreComparedToTheLetter() throws {
        try give("10.0.5.10/24")
        guest.settings.aliases = ["shop"]
        guest.pool = "infra"
        policy.mappings[0].trustedPools = ["Infra"]
        #expect(publication().claims.count == 1)
        policy.mappings[0].trustedPools = ["infra"]
        #expect(publication().claims.count == 2)
    }

    @Test mutating func theOperatorChoosesGuests() throws {
        try give("10.0.5.10/24")
        guest.tags = ["db", "prod"]
        guest.pool = "infra/web"
        let cases: [(GuestFilter, GuestFilter.Reason?)] = [
            (GuestFilter(), nil), (GuestFilter(onlyTags: ["Prod", "x"]), nil),
            (GuestFilter(onlyTags: ["x"]), .noWantedTag),
            (GuestFilter(onlyPools: ["infra"]), nil), (GuestFilter(onlyPools: ["infra/web"]), nil),
            (GuestFilter(onlyPools: ["inf"]), .noWantedPool),
            (GuestFilter(onlyTags: ["prod"], onlyPools: ["x"]), .noWantedPool),
            (GuestFilter(skippedTags: ["DB"]), .skippedTag("db")),
            (GuestFilter(onlyTags: ["prod"], skippedTags: ["db"]), .skippedTag("db")),
            (GuestFilter(skippedPools: ["infra"]), .skippedPool("infra/web")),
            (GuestFilter(skippedPools: ["infra/web/inner", "test"]), nil),
        ]
        for (filter, reason) in cases {
            policy.filter = filter
            let expected = reason.map { [Withholding.leftOut($0, of: nil)] } ?? []
            #expect(publication().claims.isEmpty == (reason != nil))
            #expect(publication().findings.map(\.reason) == expected)
        }
        guest.pool = nil
        policy.filter = GuestFilter(onlyPools: ["infra"])
        #expect(publication().claims.isEmpty)
    }

    /// A guest that is left out of one domain has no name there, and keeps those elsewhere.
    @Test mutating func aDomainMayLeaveGuestsOut() throws {
        let lab = try #require(DomainName("lab.example.com"))
        policy.mappings.append(
            NamingPolicy.Mapping(domain: lab, networks: [CIDR("10.9.0.0/16")].compactMap(\.self)))
        policy.mappings[1].trustsAll = true
        policy.mappings[1].filter = GuestFilter(skippedTags: ["db"])
        try give("10.0.5.10/24", "10.9.0.1/16")
        guest.settings.aliases = ["shop.lab.example.com"]
        #expect(publication().claims.count == 3)
        guest.tags = ["db"]
        #expect(addresses() == ["10.0.5.10"] && publication().claims.count == 1)
        let reason = Withholding.leftOut(.skippedTag("db"), of: lab)
        #expect(publication().findings.map(\.reason) == [reason, reason])
        #expect("\(reason)" == "left out of lab.example.com.: its tag db is among skip_tags")
    }

    // MARK: Thousands of addresses

    @Test mutating func aFloodOfAddressesCostsNoNameThatWasThere() throws {
        let limit = AddressLimit.count
        for number in 0..<UInt32(limit + 88) {
            let address = IPAddress.v4(IPv4Address(bits: 0x0A01_0001 + number))
            let found = try #require(InterfaceAddress(address, prefixLength: 8))
            guest.interfaces[0].addresses.append(GuestAddress(found, origin: .agent))
        }
        // An address that the guest has had for long, and one outside the mapping.
        try give("10.200.0.1/8", "192.0.2.1/24")
        let own = try #require(IPAddress("10.200.0.1"))
        let publication = publication { $0.address == own ? 1 : 2 }
        #expect(publication.claims.count == limit)
        #expect(publication.claims.contains { $0.address?.address == own })
        #expect(
            publication.findings.map(\.reason) == [
                .tooManyAddresses(count: limit + 90, limit: limit)
            ])
    }
}
