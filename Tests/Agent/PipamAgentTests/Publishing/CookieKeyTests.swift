import DNSWire
import PipamAgent
import StateStorage
import Testing

/// A DNS cookie that one node made is valid at the others.
@Suite struct CookieKeyTests {
    /// Midnight UTC, when cookie keys change.
    private let midnight: UInt64 = 1_795_305_600
    private let day: UInt64 = 86_400
    private let address = ClientAddress(ipv4: 0x0100_00C6)

    private func store(_ secrets: [(UInt64, UInt8, UInt64)]) throws -> SecretStore {
        let store = SecretStore()
        for (id, octet, seconds) in secrets {
            store.add(
                try ClusterSecret(
                    id: id, octets: [UInt8](repeating: octet, count: 32), madeAtSeconds: seconds))
        }
        return store
    }

    private func keys(_ store: SecretStore, _ seconds: UInt64) throws -> CookieSecrets {
        try #require(CookieKeys.keys(from: store, atSeconds: seconds))
    }

    /// Whether a cookie that `first` makes is valid at `second`.
    private func isGood(
        from first: SecretStore, at made: UInt64, to second: SecretStore, at shown: UInt64
    ) throws -> Bool {
        let given = try keys(first, made).reply(
            to: CookieOption(client: 7), from: address, at: UInt32(truncatingIfNeeded: made))
        return try keys(second, shown).reply(
            to: CookieOption(client: 7, server: given.cookie), from: address,
            at: UInt32(truncatingIfNeeded: shown)
        ).isKnown
    }

    @Test func withoutASecretThereAreNone() {
        #expect(CookieKeys.keys(from: SecretStore(), atSeconds: midnight) == nil)
    }

    @Test func everyNodeKnowsThemForAnHourAtAnyTimeOfDay() throws {
        let first = try store([(1, 1, 0)])
        let second = try store([(1, 1, 0)])
        for made in stride(from: midnight - 7_200, to: midnight + day + 7_200, by: 600) {
            for age in [0, 1_799, 1_801, 3_600] as [UInt64] {
                #expect(try isGood(from: first, at: made, to: second, at: made + age))
            }
            // The clock of the second node is behind.
            #expect(try isGood(from: first, at: made, to: second, at: made - 299))
            #expect(try !isGood(from: first, at: made, to: second, at: made + 3_700))
        }
    }

    @Test func anotherClusterKnowsThemNot() throws {
        let first = try store([(1, 1, 0)])
        let second = try store([(1, 2, 0)])
        #expect(try !isGood(from: first, at: midnight, to: second, at: midnight))
    }

    @Test func aNewSecretLeavesTheOldOnesGoodForAnHour() throws {
        let noon = midnight + day / 2
        let before = try store([(1, 1, 0)])
        let after = try store([(1, 1, 0), (2, 2, noon)])
        #expect(try isGood(from: before, at: noon - 60, to: after, at: noon + 60))
        #expect(try isGood(from: before, at: noon - 60, to: after, at: noon + 3_500))
        #expect(try isGood(from: after, at: noon + 60, to: after, at: noon + 3_600))
        let keys = try keys(after, noon + 3_600)
        #expect(try keys != self.keys(before, noon + 3_600))
    }

    @Test func theKeysOfDaysDiffer() throws {
        let store = try store([(1, 1, 0)])
        let today = try keys(store, midnight + 100)
        let tomorrow = try keys(store, midnight + day + 100)
        #expect(today.current != tomorrow.current && tomorrow.other == today.current)
    }
}
