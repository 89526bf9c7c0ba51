import DNSWire
import Inventory
import Nameserver
import Records
import Testing
import Zones

@Suite struct SignedChangeTests {
    /// Hashes are added, moved and removed like names, but are none.
    @Test func hashesFollowChanges() throws {
        let store = try MadeSignatures.store(hashed: true)
        let before = store.statistics
        let hash = "pbn4nk3h3dv0jeu6t5ufkc4ke7dmodi0"
        let added = [
            MadeSignatures.nsec3(hash, next: hash, apex: "example."),
            a("ml.example.", "192.0.2.44"),
        ].map { MadeSignatures.sign($0, apex: "example.") }
        let server = TestServer(store, payloadOctets: 4_096)
        for round in 0..<3 {
            try store.publish([
                .signed(ZoneDifference(apex: name("example."), removed: [], changed: added))
            ])
            let answer = try server.askSecurely("ml.example", .mx)
            #expect(answer.authority.owners(.nsec3) == ["\(hash).example."], "\(round)")
            try store.publish([
                .signed(
                    ZoneDifference(
                        apex: name("example."), removed: added.map(\.key), changed: []))
            ])
            #expect(try server.askSecurely("ml.example", .mx).code == 3)
            #expect(store.statistics.names == before.names)
            #expect(store.statistics.recordSets == before.recordSets)
        }
        // Unused memory is collected and freed, also that of hashes.
        for round in 0..<30_000 {
            let set = RecordSet(
                owner: added[1].key.owner, type: .txt, ttlSeconds: 1,
                data: [[2] + octets(UInt16(round & 0xFFFF))])
            try store.publish([
                .signed(
                    ZoneDifference(
                        apex: name("example."), removed: round % 2 == 0 ? [] : [added[0].key],
                        changed: [set] + (round % 2 == 0 ? [added[0]] : [])))
            ])
        }
        #expect(store.statistics.sizeOctets < 8 << 20)
        let answer = try server.askSecurely("x.w.example", .a)
        #expect(answer.authority.kinds.contains { $0.hasSuffix("RRSIG NSEC3") })
    }

    @Test func aZoneThatIsUnsignedAgainProvesNothing() throws {
        let store = try MadeSignatures.store(hashed: true)
        let plain = MadeSignatures.example(hashed: true)
            .filter { ![.nsec3, .nsec3param, .dnskey].contains($0.key.type) }.map(\.unsigned)
        try store.publish([.replaced(apex: name("example."), sets: plain)])
        let answer = try TestServer(store).askSecurely("ml.example", .a)
        #expect(answer.authority.kinds == ["example. SOA"])
    }
}
