import Inventory
import Records
import Testing
import Zones

@testable import ClusterState

/// What snapshots keep of a refusal. The stored texts are those of version 0.4.0.
@Suite struct RefusalValueTests {
    private let name: DomainName
    private let key: RecordSetKey
    private let pool: ClaimPool
    private let address: IPAddress
    private let mac: MACAddress
    private let gateway = AddressUse(.gateway, .gateway(.declared))

    init() throws {
        name = try StateUnderTest.name("a.test")
        key = RecordSetKey(owner: name, type: .a)
        pool = ClaimPool(try #require(CIDR("10.0.5.0/24")))
        address = try #require(IPAddress("10.0.5.1"))
        mac = try #require(MACAddress(bits: 0x0100_0000_0001))
    }

    /// Also checks that a member that has read the refusal writes the same at every later level.
    private func expect(_ refusal: Refusal, stores text: String) throws {
        let outcome = Outcome.refused(refusal)
        #expect(refusal.legacyDetail == text)
        for (written, later) in [(UInt32(4), UInt32(4)), (4, 5), (5, 5)] {
            let read = try Outcome(outcome.message(by: DerivationRules(level: written)))
            let rules = DerivationRules(level: later)
            #expect(Wire.encode(read.message(by: rules)) == Wire.encode(outcome.message(by: rules)))
            #expect(read.refusal?.reason == refusal.reason)
            #expect(read.refusal?.excludedAddress == refusal.excludedAddress)
            #expect(read.refusal?.legacyDetail == text || written == 5)
        }
    }

    @Test func valuesAndLimitsKeepTheirStoredTexts() throws {
        let texts: [Refusal: String] = [
            .notLeader: "", .deposed(term: 8): "8", .inUse(vmid: 101): "101",
            .unknownZone(name): "a.test.", .noRecord(key): "a.test. A",
            .excluded(address, use: nil): "10.0.5.1",
            .excluded(address, use: gateway): "10.0.5.1, a gateway,",
            .claimsFull(limit: 9): "9", .claimsFull(limit: 9, user: "a@pve"): "9 of a@pve's",
            .unknownKey(name: String(repeating: "k", count: 301)): String(
                repeating: "k", count: 300),
            .tooMany(.pendingJoins): "nodes that wait to join",
            .tooMany(.backupBytes): "octets in the backup",
            .tooMany(.secrets): "secrets that something is sealed with",
            .tooMany(.networks): "networks", .tooMany(.keys): "keys: there can be 64",
            .tooMany(.entries): "entries: there can be 250000",
            .tooMany(.overrides): "aliases or addresses: a guest can have 64",
        ]
        for (refusal, text) in texts { try expect(refusal, stores: text) }
    }

    @Test func subjectsKeepTheirStoredTexts() throws {
        let claim = Claim(
            pool: pool, key: .token("t"), address: address, grantedAtIndex: 1, grantedAtSeconds: 1)
        let texts: [Refusal.Subject: String] = [
            .someMember: "a member", .member("pve1"): "pve1", .level(1): "level 1",
            .pool(pool, range: AddressRange(address)): "10.0.5.0/24, 10.0.5.1 to 10.0.5.1",
            .claim(claim): "t", .ownClaim(claim): "t at 10.0.5.1",
            .key(.token("t"), at: address): "t at 10.0.5.1",
            .reservations(.address(address)): "address(10.0.5.1)",
            .guest(vmid: 7): "guest 7", .guests(vmids: Array(1...7)): "1, 2, 3, 4, 5 and 2 more",
            .recordSet(key): "a.test. A", .recordSets(count: 2, zone: name): "2 in a.test.",
            .record(StaticKey(key)): "the record a.test. A",
            .entry(ScopedAddress(address)): "the entry for 10.0.5.1",
            .network("lan"): "network lan", .zone(name): "zone a.test.",
            .zoneOfRecords: "the zone of its records",
        ]
        for (subject, text) in texts { try expect(.changedSince(subject), stores: text) }
    }

    @Test func conflictsKeepTheirStoredTexts() throws {
        let texts: [Refusal.Conflict: String] = [
            .address(ScopedAddress(address), use: gateway): "10.0.5.1 belongs to a gateway",
            .name(name, of: .someRecord): "a.test. is a name of a record of yours",
            .otherData(RecordSet(owner: name, type: .a, ttlSeconds: 60, data: [address.octets])):
                "a.test. has the A record 10.0.5.1",
            .staticRecord(key): "a.test. has a A record of yours",
            .hostOrZone(name): "a.test. is the name of a host or a zone",
            .reservedInSettings(name): "a.test. is reserved in the settings",
        ]
        for (conflict, text) in texts { try expect(.nameTaken(conflict), stores: text) }
    }

    @Test func flawsKeepTheirStoredTexts() throws {
        let texts: [Refusal.Flaw: String] = [
            .tokenLength: "a token has 1 to 128 octets",
            .notUnicast(mac): "01:00:00:00:00:01 is not a hardware address of one interface",
            .claimLifetime: "a claim lives 1 second to 30 days",
            .tooManyExclusions: "too many ranges are left out",
            .tooManyCandidates: "too many addresses are named",
            .rangeOutside(pool.subnet): "the range does not lie in 10.0.5.0/24",
            .unfitForEUI64: "needs a hardware address and an IPv6 /64",
            .duplicateAllocation: "the number of an allocation stands twice",
            .reservationTooLarge: "a reservation says too much",
            .duplicateOption: "an option stands twice", .duplicateSet: "a record set stands twice",
            .commentTooLong: "the comment is too long", .rootZone: "a root zone cannot be made",
            .finding(RecordFinding(.tooLarge(octets: 9), at: key)):
                "a.test. A: 9 octets are more than an answer holds",
            .setsOutside(name): "sets outside a.test.",
            .notProvisionable(key): "a.test. A cannot be made",
            .malformedData(key): "the data of a.test. A does not fit its type",
            .keyCount: "a zone has 1 to 16 keys", .duplicateKeyTag: "two keys have one tag",
            .keyTooLong: "a key is longer than 4096 octets",
            .missingKeyRole: "no key signs the keys, or none the zone",
            .refreshTooLong: "signatures are to be made anew before they are made",
            .missingSOA(SerialNumber(3)): "no SOA record with serial 3",
            .duplicateSignedSet: "a record set stands in it twice",
            .foreignSignedSet(name, zone: name): "a.test. is not in a.test.",
            .duplicateOrLongEntry(ScopedAddress(address)):
                "10.0.5.1 is given twice, or its note is too long",
            .duplicateName(name): "a.test. is given twice",
            .outsideZones(name): "a.test. is in none of the zones",
            .outsideGuestZones(name): "a.test. is in none of the guests' zones",
            .delegated(name, cut: name): "a.test. is under a.test., which is delegated",
            .zoneWildcard(name): "a.test. would answer for every guest that does not exist",
            .revisionExpired: "that change is no longer kept",
            .otherCluster: "it is meant for another cluster",
            .foreignName(name, zone: name): "a.test. is not in the zone a.test.",
            .zoneNotGranted(name): "the key has no rights in a.test.",
            .nameNotGranted(name, type: .a): "the key may not write A records at a.test.",
            .reservedName(name): "the name a.test. is reserved",
            .setTooLarge(key): "a.test. A would exceed 16384 bytes",
            .setQuota: "a key can have 10000 record sets",
            .dataQuota: "a key can have 4194304 bytes of data",
        ]
        for (flaw, text) in texts { try expect(.unusableEdit(flaw), stores: text) }
    }

    @Test func peopleSeeTheWordsOfTheManual() {
        #expect("\(Refusal.tooMany(.backupBytes))" == "too many bytes in the backup")
        #expect("\(Refusal.unusableRecord(.duplicateSet))" == "a record set is given twice")
        let excluded = Refusal.excluded(address, use: gateway)
        #expect("\(excluded)" == "10.0.5.1, a gateway, is never given out")
    }

    @Test func levelFiveDropsStoredTextsOnEveryMemberAlike() throws {
        var replayed = try ClusterUnderTest(["pve1", "pve2"], level: 4)
        for number in 1...2 {
            let report = MemberReport(
                node: ClusterUnderTest.node(number), version: "2", level: 5, addresses: [])
            try replayed.apply(.reportMember(report), by: number)
        }
        let request = ClaimRequest(pool: pool, key: .token(""), strategy: .sequential)
        let proposal = replayed.propose([.claim(request)], by: 2)
        #expect(try replayed.apply(proposal).outcomes == [.refused(.unusableClaim(.tokenLength))])
        let words = Array("a token has 1 to 128 ".utf8)
        #expect(replayed.state.snapshot().firstRange(of: words) != nil)

        var restarted = replayed
        try restarted.restart()
        #expect(try replayed.apply(.raiseLevel(5), by: 1, term: 1) == .done)
        #expect(try restarted.apply(.raiseLevel(5), by: 1, term: 1) == .done)
        #expect(restarted.state.digest == replayed.state.digest)
        #expect(replayed.state.snapshot().firstRange(of: words) == nil)

        try restarted.restart()
        let again = try restarted.apply(proposal)
        #expect(again.isRepeat)
        #expect(again.outcomes == [.refused(.restored(.unusableClaim, legacyDetail: ""))])
    }
}
