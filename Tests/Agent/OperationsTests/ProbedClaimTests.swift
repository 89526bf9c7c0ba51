import AgentStatus
import ClusterState
import Control
import Inventory
import StateStorage
import Synchronization
import Testing
import Threads

@testable import AddressAllocation
@testable import AgentTestSupport
@testable import Operations

/// Claims in 10.0.0.0/24 beside devices. Guest 101, `web1`, runs at 10.0.0.1.
@Suite final class ProbedClaimTests {
    /// The MAC address that answers at each last number.
    private final class Wire: Sendable {
        let devices = Mutex<[Int: UInt64]>([:])

        func result(at address: IPAddress) -> ProbeResult {
            let bits = devices.withLock { $0[Int(address.octets[3])] }
            return bits.map { .answered(MACAddress(bits: $0)) } ?? .silent
        }
    }

    private static let printer: UInt64 = 0x001B_A900_0001
    private var control: Subjects
    private let alone: AloneKeeper
    private let wire = Wire()

    init() async throws {
        alone = try await Subjects.sample().stateStore
        let now = SampleCluster().seconds
        control = Subjects(
            stateStore: alone.stateStore, parts: PartStatus(startedSeconds: now), host: "pve1"
        ) { now }
        control.network.routers = { [] }
        control.network.askNeighbour = { [wire] address, _, _ in wire.result(at: address) }
        var request = NetworkRequest(network: "lan")
        request.prefix = "10.0.0.0/24"
        request.ranges = ["10.0.0.10-10.0.0.250"]
        _ = try await control.networkEdits.add(request)
    }

    private func plug(_ numbers: some Sequence<Int>, mac: UInt64? = nil) {
        wire.devices.withLock { for one in numbers { $0[one] = mac ?? Self.printer + UInt64(one) } }
    }

    /// The last number of the address, or the reason for the refusal.
    private func claim(
        _ key: String, at number: Int? = nil, upTo last: Int? = nil,
        _ change: (inout AddressClaimRequest) -> Void = { _ in }
    ) async throws -> String {
        var request = AddressClaimRequest(
            subnet: "lan", key: key, strategy: number == nil ? .sequential : .exact,
            address: number.map { "10.0.0.\($0)" },
            range: last.map { .init(first: "10.0.0.10", last: "10.0.0.\($0)") })
        change(&request)
        do {
            return String(try await control.claims.claim(request).claim.address.dropFirst(7))
        } catch {
            guard case .addressConflict(_, _, let conflict) = error else { throw error }
            return conflict.reason.rawValue
        }
    }

    private func release(_ key: String) async throws {
        _ = try await control.claims.release(.init(subnet: "lan", key: key))
    }

    private var claimCount: Int { get async { await alone.stateStore.read(\.claims.count) } }

    @Test func theLastAddressIsNotADevices() async throws {
        plug([11])
        #expect(try await claim("a", upTo: 11) == "10")
        #expect(try await claim("b", upTo: 11) == "subnet_full")
        wire.devices.withLock { $0 = [:] }
        #expect(try await claim("b", upTo: 11) == "subnet_full", "it may only be switched off")
        #expect(await claimCount == 1)
        #expect(try await claim("b", upTo: 11) { $0.allowDevice = true } == "11")
    }

    @Test func theFlagTakesADevicesAddressOnlyIfNoOtherIsLeft() async throws {
        plug([10])
        #expect(try await claim("a", upTo: 11) { $0.allowDevice = true } == "11")
        #expect(try await claim("b", upTo: 11) { $0.allowDevice = true } == "10")
    }

    @Test func aClaimPassesHundredsOfDevices() async throws {
        plug(10...240)
        #expect(try await claim("a") == "241")
    }

    @Test func aServerWithManyAddressesIsNoProxy() async throws {
        plug(10...60, mac: Self.printer)
        #expect(try await claim("a") == "61")
        #expect(try await claim("b") == "62")
        #expect(try await claim("c", upTo: 62) == "subnet_full")
        #expect(try await claim("c", at: 40) == "in_use")
    }

    @Test func aSilentAddressGoesBeforeOneOfAProxy() async throws {
        plug((2...254).filter { $0 != 201 }, mac: Self.printer)
        #expect(try await claim("a") == "201")
    }

    /// A proxy may leave out the addresses on its own side.
    @Test(arguments: [2, 8], [11, 250])
    func behindProxyARPEveryAddressAnswers(first: Int, last: Int) async throws {
        plug(first...254, mac: Self.printer)
        let given = [try await claim("a", upTo: last), try await claim("b", upTo: last)]
        #expect(Set(given) == ["10", "11"])
        #expect(try await claim("c", at: 40) == "40")
    }

    @Test func severalProxiesMayTakeTurnsAndBeGuests() async throws {
        plug(2...254, mac: Self.printer)
        plug(stride(from: 2, to: 254, by: 3), mac: 0xBC24_1100_0000 + 101)
        let given = [try await claim("a", upTo: 11), try await claim("b", upTo: 11)]
        #expect(Set(given) == ["10", "11"])
        #expect([try await claim("c", at: 40), try await claim("d", at: 41)] == ["40", "41"])
    }

    @Test func aServerAmongOtherDevicesIsNoProxy() async throws {
        plug(2...241)
        plug(10...209, mac: Self.printer)
        #expect(try await claim("a", at: 20) == "in_use")
        #expect(try await claim("a", upTo: 20) == "subnet_full")
    }

    @Test func aDeviceMayClaimWhereItHasAnsweredAnotherClaim() async throws {
        plug([10], mac: Self.printer)
        #expect(try await claim("a") == "11")
        #expect(try await claim("00:1b:a9:00:00:01", upTo: 10) == "10")
    }

    @Test func aRefusedKeyKeepsItsFormerAddress() async throws {
        #expect(try await claim("a", at: 11) == "11")
        try await release("a")
        plug([10, 11])
        #expect(try await claim("a", upTo: 11) == "subnet_full")
        #expect(try await claim("a") { $0.allowDevice = true } == "11")
    }

    @Test func aNetworkFullOfDevicesIsNoProxy() async throws {
        plug(2...254)
        #expect(try await claim("a") == "subnet_full")
    }

    @Test func aRetryGoesOnWhereTheTimeRanOut() async throws {
        plug(10...29, mac: Self.printer)
        let pool = ClaimPool(try #require(CIDR("10.0.0.0/24")))
        let probe = NetworkProbe(memory: ProbeMemory()) { [wire] address, _ in
            wire.result(at: address)
        }
        var results: [ProbedClaim.Result] = []
        for _ in 10...30 {
            var claim = ProbedClaim(
                ClaimRequest(pool: pool, key: .token("a"), strategy: .sequential),
                by: control.claims.addressClaims, probe: probe)
            claim.timeout = .zero
            #expect(await claimCount == 0)
            results.append(try await claim.run())
        }
        #expect(results.count { if case .unfinished = $0 { true } else { false } } == 20)
        #expect(try await claim("a") == "30")
    }

    @Test func aReturningKeyLeavesItsAddressToADevice() async throws {
        for key in ["a", "b"] { _ = try await claim(key) }
        for key in ["a", "b"] { try await release(key) }
        plug([10])
        #expect(try await claim("a") == "12")
        #expect(try await claim("b") == "11")
    }

    @Test func anAddressIsRefusedWhileADeviceAnswersThere() async throws {
        #expect(try await claim("a") == "10")
        plug([20, 21])
        #expect(try await claim("a", at: 20) == "in_use")
        #expect(try await claim("a") == "10", "the refusal has changed nothing")
        #expect(try await claim("b", at: 21) { $0.allowDevice = true } == "21")
        #expect(try await claim("b", at: 21) == "21", "a repeated claim")
        wire.devices.withLock { $0 = [:] }
        #expect(try await claim("c", at: 20) == "20")
    }

    @Test func theClaimsOwnGuestOrMACAddressMayAnswer() async throws {
        plug([20, 21], mac: 0xBC24_1100_0000 + 101)
        plug([22], mac: Self.printer)
        #expect(try await claim("other", at: 20) == "in_use")
        #expect(try await claim("k", at: 21) { $0.name = "web1" } == "21")
        #expect(try await claim("00:1b:a9:00:00:01", at: 22) == "22")
    }

    @Test func anIDRestoresItsClaimUnlessItAsksForTheRefusal() async throws {
        plug([20])
        let id = String(repeating: "a", count: 16)
        let first = try await claim("", at: 20) {
            $0.id = id
            $0.allowDevice = false
        }
        #expect(first == "in_use")
        #expect(try await claim("", at: 20) { $0.id = id } == "20")
    }

    @Test func withoutAProbeADeviceThatWasJustHeardCounts() async throws {
        plug([20])
        #expect(try await claim("a", at: 20) == "in_use")
        control.network.askNeighbour = { _, _, _ in .impossible(reason: "no address") }
        #expect(try await claim("a", at: 20) == "in_use")
        #expect(try await claim("a", at: 21) == "21")
    }

    @Test func foremanIsOfferedNoDevicesAddress() async throws {
        plug([10])
        #expect(try await claim("a", at: 10) == "in_use")
        let offer = ClaimRequest(
            pool: ClaimPool(try #require(CIDR("10.0.0.0/24"))), key: .token("foreman"),
            range: AddressRange(text: "10.0.0.10"), strategy: .sequential, isOffer: true)
        let receipt = try await control.claims.addressClaims.claim(probing: nil) { offer }
        #expect(receipt.outcomes.first?.refusal?.reason == .subnetFull)
        #expect(await claimCount == 0)
    }

    @Test func manyRangesAreJoinedAtTheirSmallestGaps() {
        let addresses = [1, 3, 10, 11, 13, 30].compactMap { IPAddress("10.0.0.\($0)") }
        #expect(
            AddressRange.covering(Set(addresses), count: 3).map(\.description) == [
                "10.0.0.1-10.0.0.3", "10.0.0.10-10.0.0.13", "10.0.0.30",
            ])
    }
}
