import ClusterState
import Inventory
import Planning
import Records
import Testing
import Zones

/// What the history, backups and hidden guests need of the state.
@Suite struct HistoryStateTests {
    @Test func aCommandKeepsItsAuthor() throws {
        let author = CommandAuthor(
            user: .init(number: 0, name: "root"), login: .init(number: 1_000, name: "anna"),
            host: "pve2", request: "plan apply")
        let command = Command(.advance, atSeconds: 7, author: author)
        #expect(try Command(decoding: command.encoded()) == command)
        let own = Command(.advance, atSeconds: 7)
        #expect(try Command(decoding: own.encoded()).author == nil)
    }

    @Test func aChangeReportsWhatStood() throws {
        var lab = try StateUnderTest()
        try lab.apply(.reportGuests([try lab.report(101, "web", "10.0.0.1")]))
        try lab.apply(.reportGuests([try lab.report(101, "web", "10.0.0.2")]))
        let former = lab.changes.flatMap { change -> [RecordSet] in
            guard case .updated(let difference) = change else { return [] }
            return difference.former
        }
        let key = try StateUnderTest.key("web.example.com")
        #expect(former.first { $0.key == key }?.data == [[10, 0, 0, 1]])
    }

    @Test func aHiddenGuestIsPublishedNoMore() throws {
        var lab = try StateUnderTest()
        try lab.apply(.reportGuests([try lab.report(101, "web", "10.0.0.1")]))
        let id = try #require(lab.state.guests.keys.first)
        try lab.apply(.hideGuest(GuestHiding(id, isHidden: true, comment: "a test")))
        // The brake would hold a zone's only name if the operator had not asked for its removal.
        #expect(try lab.lookUp("web.example.com").isEmpty)
        #expect(lab.findings(101) == [.hidden(comment: "a test")])
        try lab.restart()
        try lab.apply(.reportGuests([try lab.report(101, "web", "10.0.0.2")]))
        #expect(try lab.lookUp("web.example.com").isEmpty)
        try lab.apply(.hideGuest(GuestHiding(id, isHidden: false)))
        #expect(try lab.lookUp("web.example.com") == ["10.0.0.2"])
        #expect(throws: ClusterStateError.self) {
            let foreign = GuestID(vmid: 7, incarnation: "")
            try lab.apply(.hideGuest(GuestHiding(foreign, isHidden: true)))
        }
    }

    @Test func zonesGoOnAboveTheSerialsOfABackup() throws {
        var lab = try StateUnderTest()
        let zone = try StateUnderTest.name("example.com")
        let later = try StateUnderTest.name("later.example")
        let known = SerialNumber(UInt32(lab.time) + 5_000)
        let marks = ClusterID(high: 1, low: 1)
        try lab.apply(
            .restoreState(
                Restoration(
                    marks: marks, serials: [zone: known, later: SerialNumber(4_000_000_000)])
            ))
        let serial = try #require(lab.state.zones.zones[zone]?.serial)
        #expect(serial.isLater(than: known))
        #expect(lab.changes.count == 1)
        #expect(lab.state.zones.serials[later] == SerialNumber(4_000_000_000))
        #expect(lab.state.markingCluster == marks)
        try lab.restart()
        #expect(lab.state.markingCluster == marks)
        // A serial that the zone has reached already changes nothing.
        try lab.apply(.restoreState(Restoration(serials: [zone: known])))
        #expect(lab.changes.isEmpty)
    }

    @Test func claimsComeBackUnlessSomebodyHasTheAddress() throws {
        let pool = ClaimPool(try #require(CIDR("10.0.200.0/24")))
        let address = try #require(IPAddress("10.0.200.1"))
        let claims = try ["printer", "other"].map { key in
            var lost = try StateUnderTest()
            try lost.apply(
                .claim(
                    ClaimRequest(
                        pool: pool, key: .token(key), strategy: .exactly(address))))
            return try #require(lost.state.claims.first)
        }
        var lab = try StateUnderTest()
        try lab.apply(.restoreState(Restoration(claims: [claims[0]])))
        try lab.apply(.restoreState(Restoration(claims: claims)))
        #expect(Array(lab.state.claims) == [claims[0]])
    }

    @Test func whatServersMadeForClaimsComesBackWithThem() throws {
        let pool = ClaimPool(try #require(CIDR("10.0.200.0/24")))
        let made = AllocatedAddress(object: "17", address: try #require(IPAddress("10.0.200.1")))
        var lost = try StateUnderTest()
        let allocation = Allocation(
            number: 7, server: "netbox", pool: pool, key: .token("printer"),
            sinceSeconds: lost.time)
        try lost.apply(.allocate(.begin(allocation)))
        let request = ClaimRequest(
            pool: pool, key: .token("printer"), strategy: .outside([made.address]))
        try lost.apply(.allocate(.keep(7, made, request)))
        var lab = try StateUnderTest()
        let restoration = Restoration(
            claims: Array(lost.state.claims), allocations: lost.state.allocations)
        for _ in 0..<2 { try lab.apply(.restoreState(restoration)) }
        try lab.restart()
        #expect(lab.state.isAllocated(ScopedAddress(made.address)))
        #expect(lab.state.allocations == lost.state.allocations)
    }
}
