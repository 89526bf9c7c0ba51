import ClusterState
import Inventory
import Records
import Testing
import Zones

/// Records and addresses of provisioned hosts, beside those of guests and static ones.
@Suite struct ProvisioningTests {
    private var lab: StateUnderTest
    private let pool: ClaimPool

    init() throws {
        lab = try StateUnderTest()
        pool = ClaimPool(try #require(CIDR("10.0.5.0/24")))
    }

    private func address(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

    private func mac(_ number: UInt64) throws -> ClaimKey {
        .mac(try #require(MACAddress(bits: 0x5254_0000_0000 + number)))
    }

    private mutating func make(_ name: String, _ text: String) throws -> Refusal.Reason? {
        let address = try address(text)
        return try outcome(
            .provisionRecord(
                RecordProvision(
                    try StateUnderTest.key(name, address.recordType), data: address.octets,
                    requester: "foreman")))
    }

    private mutating func makePointer(_ text: String, _ name: String) throws -> Refusal.Reason? {
        let owner = try #require(lab.state.zones.pointerOwner(of: try address(text)))
        return try outcome(
            .provisionRecord(
                RecordProvision(
                    RecordSetKey(owner: owner, type: .ptr),
                    data: try StateUnderTest.name(name).wire, requester: "foreman")))
    }

    private mutating func remove(_ name: String) throws -> Refusal.Reason? {
        try outcome(
            .provisionRecord(
                RecordProvision(try StateUnderTest.key(name), data: nil, requester: "foreman")))
    }

    private mutating func reserve(
        _ key: ClaimKey, _ text: String, acceptsOffer: Bool = false, related: Set<MACAddress> = [],
        file: String = "pxelinux.0"
    ) throws -> Refusal.Reason? {
        try outcome(
            .reserveAddress(
                Reservation(
                    pool: pool, key: key, address: try address(text),
                    options: [.init("filename", file)], relatedMACs: related,
                    requester: "foreman"), acceptsOffer: acceptsOffer))
    }

    @Test mutating func foremansRecordsKeepNoSettingsWaiting() throws {
        #expect(try make("metal.example.com", "10.0.5.60") == nil)
        lab.settings.zones.times.guest = 120
        try lab.apply(.configure(lab.settings))
        #expect(lab.state.pendingSettings == nil)
        lab.settings.naming = NamingPolicy()
        try lab.apply(.configure(lab.settings))
        #expect(lab.state.pendingSettings?.count == 1)
    }

    /// Why a command was refused; `nil` if it was not.
    private mutating func outcome(_ body: Command.Body) throws -> Refusal.Reason? {
        do {
            try lab.apply(body)
            return nil
        } catch ClusterStateError.refused(let refusal) {
            return refusal.reason
        }
    }

    private func pointer(_ text: String) throws -> [String] {
        let octets = try address(text).octets.reversed().map { "\($0)" }
        return try lab.lookUp(octets.joined(separator: ".") + ".in-addr.arpa", .ptr)
    }

    // MARK: Records

    @Test mutating func aRecordIsMadeOnceAndRemoved() throws {
        #expect(try make("h1.example.com", "10.0.5.1") == nil)
        #expect(try make("h1.example.com", "10.0.5.1") == nil)
        #expect(try make("h1.example.com", "10.0.5.2") == .recordsExist)
        #expect(try makePointer("10.0.5.1", "h1.example.com") == nil)
        try lab.restart()
        #expect(try lab.lookUp("h1.example.com") == ["10.0.5.1"])
        #expect(try pointer("10.0.5.1") == ["h1.example.com."])
        #expect(try remove("h1.example.com") == nil)
        #expect(try lab.lookUp("h1.example.com") == [])
        #expect(try remove("h1.example.com") == .noRecord)
        #expect(try make("h1.example.org", "10.0.5.1") == .unknownZone)
    }

    @Test mutating func aliasesStandAlone() throws {
        let key = try StateUnderTest.key("www.example.com", .cname)
        let target = try StateUnderTest.name("h1.example.com")
        let provision = RecordProvision(key, data: target.wire, requester: "foreman")
        #expect(try outcome(.provisionRecord(provision)) == nil)
        #expect(try lab.lookUp("www.example.com", .cname) == ["h1.example.com."])
        #expect(try make("www.example.com", "10.0.5.1") == .recordsExist)
    }

    @Test mutating func theBrakeHoldsNoneBack() throws {
        for number in 1...40 { _ = try make("h\(number).example.com", "10.0.5.\(number)") }
        for number in 1...40 { #expect(try remove("h\(number).example.com") == nil) }
        #expect(lab.state.zones.held.isEmpty && lab.addressSets == 0)
    }

    @Test mutating func guestsAndTheOperatorGoBefore() throws {
        #expect(try make("web7.example.com", "10.0.5.1") == nil)
        // A guest of the same name appears.
        try lab.apply(.reportGuests([try lab.report(7)]))
        #expect(try lab.lookUp("web7.example.com") == ["10.0.0.8"])
        #expect(try make("web7.example.com", "10.0.5.1") == .recordsExist)
        #expect(try make("web7.example.com", "10.0.0.8") == nil)
        try lab.destroy(7..<8)
        #expect(try lab.lookUp("web7.example.com") == ["10.0.5.1"])
        let key = try StateUnderTest.key("web7.example.com")
        let own = RecordSet(
            owner: key.owner, type: .a, ttlSeconds: 300, data: [[192, 0, 2, 1]])
        try lab.apply(.editRecords(RecordEdit([.init(key, own)])))
        #expect(try lab.lookUp("web7.example.com") == ["192.0.2.1"])
        #expect(try remove("web7.example.com") == nil)
        #expect(try lab.lookUp("web7.example.com") == ["192.0.2.1"])
    }

    @Test(arguments: [true, false])
    mutating func aGuestTakesItsRecordsOverForGood(isByAddress: Bool) throws {
        // Other guests, since the brake keeps the last record of a zone.
        try lab.add(20..<22)
        let number: UInt64 = isByAddress ? 99 : 0
        let guest = try lab.report(7, "h1", isByAddress ? "10.0.5.1" : "10.0.5.9") {
            if !isByAddress { $0.interfaces[0].mac = MACAddress(bits: 0x5254_0000_0000) }
        }
        #expect(try reserve(try mac(number), "10.0.5.1") == nil)
        #expect(try make("h1.example.com", "10.0.5.1") == nil)
        #expect(try makePointer("10.0.5.1", "h1.example.com") == nil)
        if isByAddress {
            _ = try outcome(.freeAddress(ReservationRemoval(.key(try mac(99)), in: pool)))
        }
        try lab.apply(.reportGuests([guest]))
        let found = isByAddress ? "10.0.5.1" : "10.0.5.9"
        #expect(try lab.lookUp("h1.example.com") == [found])
        #expect(try pointer(found) == ["h1.example.com."])
        #expect(lab.state.zones.provisioned.isEmpty)
        #expect(try remove("h1.example.com") == nil)
        #expect(try lab.lookUp("h1.example.com") == [found])
        try lab.destroy(7..<8)
        #expect(try lab.lookUp("h1.example.com") == [])
    }

    /// A host that is set up anew does not wait for the end of the grace time.
    @Test mutating func aDestroyedGuestStandsBack() throws {
        try lab.configure { $0.graceSeconds = 600 }
        try lab.apply(.reportGuests([try lab.report(7)]))
        try lab.apply(.reportGone(lab.state.guests.keys.sorted()))
        #expect(try lab.lookUp("web7.example.com") == ["10.0.0.8"])
        #expect(try make("web7.example.com", "10.0.5.1") == nil)
        #expect(try lab.lookUp("web7.example.com") == ["10.0.5.1"])
    }

    /// The same machine is set up anew outside Proxmox, with the name and address that it had.
    @Test mutating func aRecordOutlivesTheDestroyedGuestThatHadIt() throws {
        try lab.configure { $0.graceSeconds = 600 }
        // Other guests, since the brake keeps the last record of a zone.
        try lab.add(20..<22)
        try lab.apply(.reportGuests([try lab.report(7)]))
        let id = try #require(lab.state.guests.keys.first { $0.vmid == 7 })
        try lab.apply(.reportGone([id]))
        #expect(try make("web7.example.com", "10.0.0.8") == nil)
        #expect(try makePointer("10.0.0.8", "web7.example.com") == nil)
        try lab.apply(.advance, after: 601)
        #expect(lab.state.guests[id] == nil)
        #expect(try lab.lookUp("web7.example.com") == ["10.0.0.8"])
        #expect(try pointer("10.0.0.8") == ["web7.example.com."])
    }

    // MARK: Addresses

    @Test mutating func anAddressIsReservedForOne() throws {
        #expect(try reserve(try mac(1), "10.0.5.1") == nil)
        #expect(try reserve(try mac(1), "10.0.5.1") == nil)
        #expect(try reserve(try mac(1), "10.0.5.1", file: "other") == .recordsExist)
        #expect(try reserve(try mac(1), "10.0.5.2") == .recordsExist)
        #expect(try reserve(try mac(2), "10.0.5.1") == .held)
        try lab.restart()
        #expect(lab.state.claim(on: ScopedAddress(try address("10.0.5.1")))?.key == (try mac(1)))
        // An offer expires; a confirmed reservation does not.
        try lab.apply(.advance, after: 40 * 86_400)
        #expect(lab.state.reservations.count == 1)
        let end = ReservationRemoval(.address(try address("10.0.5.1")), in: pool)
        #expect(try outcome(.freeAddress(end)) == nil)
        #expect(try outcome(.freeAddress(end)) == .noClaim)
        #expect(lab.state.claims.isEmpty)
    }

    @Test mutating func whoeverWasOfferedAnAddressKeepsIt() throws {
        let request = ClaimRequest(pool: pool, key: try mac(1), strategy: .sequential)
        #expect(try outcome(.claim(request)) == nil)
        #expect(try reserve(try mac(2), "10.0.5.1") == .held)
        // A note in an IPAM module does not say whose address it is, and takes only an offer.
        #expect(try reserve(.token("ipam 10.0.5.1"), "10.0.5.1", acceptsOffer: true) == .held)
        let release = ClaimAction(.release, pool: pool, key: try mac(1))
        #expect(try outcome(.settleClaim(release)) == nil)
        let offer = ClaimRequest(pool: pool, key: try mac(1), strategy: .sequential, isOffer: true)
        #expect(try outcome(.claim(offer)) == nil)
        #expect(try reserve(.token("ipam 10.0.5.1"), "10.0.5.1", acceptsOffer: true) == nil)
        #expect(
            try reserve(.token("ipam 10.0.5.1"), "10.0.5.1", acceptsOffer: true) == .recordsExist)
        #expect(try reserve(try mac(1), "10.0.5.1") == nil)
        // One of the two entries is enough to keep the address.
        #expect(try outcome(.freeAddress(ReservationRemoval(.key(try mac(1)), in: pool))) == nil)
        #expect(lab.state.claim(on: ScopedAddress(try address("10.0.5.1"))) != nil)
        let note = ReservationRemoval(.key(.token("ipam 10.0.5.1")), in: pool)
        #expect(try outcome(.freeAddress(note)) == nil)
        #expect(lab.state.claims.isEmpty)
    }

    /// Foreman asks before it knows the interface, or with the address of the host's first one.
    @Test(arguments: [true, false])
    mutating func anyInterfaceConfirmsWhatWasOffered(isForNobody: Bool) throws {
        let key = isForNobody ? .token("offer 1") : try mac(1)
        let offer = ClaimRequest(pool: pool, key: key, strategy: .sequential, isOffer: true)
        #expect(try outcome(.claim(offer)) == nil)
        try lab.restart()
        #expect(try reserve(try mac(2), "10.0.5.1") == nil)
        #expect(lab.state.claim(on: ScopedAddress(try address("10.0.5.1")))?.key == (try mac(2)))
        // The key that got the offer gets another address.
        #expect(try reserve(try mac(1), "10.0.5.1") == .held)
        #expect(try outcome(.claim(offer)) == nil)
        #expect(lab.state.claim(of: key, in: pool)?.address == (try address("10.0.5.2")))
        // A lease is no offer.
        let lease = ClaimRequest(
            pool: pool, key: key, strategy: .exactly(try address("10.0.5.2")))
        #expect(try outcome(.claim(lease)) == nil)
        #expect(try reserve(try mac(3), "10.0.5.2") == .held)
    }

    @Test mutating func interfacesOfOneHostShareAnAddress() throws {
        let first = try #require(try mac(1).mac)
        let second = try #require(try mac(2).mac)
        #expect(try reserve(.mac(first), "10.0.5.1", related: [second]) == nil)
        #expect(try reserve(.mac(second), "10.0.5.1", related: [first]) == nil)
        #expect(try outcome(.freeAddress(ReservationRemoval(.key(.mac(first)), in: pool))) == nil)
        #expect(lab.state.claim(on: ScopedAddress(try address("10.0.5.1")))?.key == .mac(second))
    }

    /// An interface that takes over a shared address keeps its other one.
    @Test mutating func whoeverInheritsAnAddressLosesNone() throws {
        let first = try #require(try mac(1).mac)
        let second = try #require(try mac(2).mac)
        #expect(try reserve(.mac(first), "10.0.5.1", related: [second]) == nil)
        #expect(try reserve(.mac(second), "10.0.5.1", related: [first]) == nil)
        let other = try address("10.0.5.9")
        let request = ClaimRequest(
            pool: pool, key: .mac(second), strategy: .exactly(other), isOffer: true)
        #expect(try outcome(.claim(request)) == nil)
        #expect(try reserve(.token("ipam 10.0.5.9"), "10.0.5.9", acceptsOffer: true) == nil)
        #expect(try outcome(.freeAddress(ReservationRemoval(.key(.mac(first)), in: pool))) == nil)
        for text in ["10.0.5.1", "10.0.5.9"] {
            #expect(lab.state.claim(on: ScopedAddress(try address(text))) != nil, "\(text)")
        }
        try lab.restart()
        #expect(lab.state.reservations.count == 2)
    }

    @Test mutating func aGuestsAddressIsItsOwn() throws {
        try lab.apply(.reportGuests([try lab.report(7, "web7", "10.0.5.1")]))
        #expect(try reserve(try mac(1), "10.0.5.1") == .inUse)
        let own = try #require(MACAddress(bits: 0xBC24_1100_0007))
        #expect(try reserve(.mac(own), "10.0.5.1") == nil)
    }
}
