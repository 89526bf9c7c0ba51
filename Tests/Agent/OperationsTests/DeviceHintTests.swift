import ClusterState
import Control
import Inventory
import StateStorage
import Synchronization
import Testing

@testable import AgentTestSupport
@testable import Monitor
@testable import Operations
@testable import ResolverSetup

/// What tells devices apart. Tests/Scenarios/page/page_scan.py has the real database and router.
@Suite struct DeviceHintTests {
    private func mac(_ bits: UInt64) throws -> MACAddress { try #require(MACAddress(bits: bits)) }
    private func address(_ last: Int) throws -> IPAddress {
        try #require(IPAddress("10.0.0.\(last)"))
    }

    @Test func aMadeUpAddressIsPrivateUnlessItHasAMaker() throws {
        let all = try [0xDA11_2233_4455, 0x0260_8C00_0001, 0x3005_5C12_3456].map(mac)
        let hints = DeviceHints(registry: { $0 == all[1] ? "3COM" : nil })
        #expect(all.map(hints.vendor) == ["private address", "3COM", nil])
        #expect(all.map(DeviceHints().vendor) == [nil, nil, nil])
    }

    @Test func aNameFollowsItsMACAddress() throws {
        let names = ReportedNames()
        try names.record("tv", of: mac(1), at: address(7))
        #expect(try names.name(of: mac(1), at: address(8)) == "tv")
        #expect(try names.name(of: mac(2), at: address(7)) == nil)
        // Behind a repeater, a second device has the same MAC address.
        try names.record(nil, of: mac(1), at: address(8))
        #expect(try [7, 8].map { try names.name(of: mac(1), at: address($0)) } == ["tv", nil])
        for bits in 2...UInt64(ReportedNames.limit + 1) {
            try names.record("a", of: mac(bits), at: address(9))
        }
        #expect(try [1, 2].map { try names.name(of: mac($0), at: address(7)) } == [nil, "a"])
    }

    @Test(
        arguments: [
            ("BRN30055C.lan", "BRN30055C"), (#"a\.b\032c.lan"#, "a.b-c"),
            (#"B\195\188ro"#, "Büro"),
            (#"\027[2J\010\226\128\174x"#, "-[2J--x"), ("", nil), (".", nil), (#"a\"#, "a"),
            (String(repeating: "a", count: 99), String(repeating: "a", count: 63)),
        ] as [(String, String?)])
    func aNameIsOneVisibleWord(name: String, label: String?) {
        #expect(ReportedNames.label(of: name) == label)
    }

    @Test(
        arguments: [
            (["10.0.0.53", "9.9.9.9"], "10.0.0.1", ["10.0.0.53"]),
            (["9.9.9.9"], "10.0.0.1", ["10.0.0.1"]),
            ([], "203.0.113.1", []),
        ] as [([String], String, [String])])
    func noPublicServerIsAsked(watched: [String], gateway: String, asked: [String]) throws {
        let servers = RouterInquiry.servers(
            watched: try watched.map { try Endpoint(resolver: $0) },
            gateways: [try #require(IPAddress(gateway))])
        #expect(servers.map(\.address) == asked)
    }

    @Test func aSilentRouterIsAskedOnceInEachScan() async throws {
        let counts = Mutex<[Int]>([])
        let inquiry = RouterInquiry { servers, _ in
            counts.withLock { $0.append(servers.count) }
            return ReverseLookup(silent: Set(servers))
        }
        for isFirst in [true, false, false, true] {
            _ = await inquiry.ask(
                [.init(address: "10.0.0.1")], about: [try address(7)], isFirstStep: isFirst)
        }
        #expect(counts.withLock { $0 } == [1, 0, 0, 1])
    }

    @Test func aRoutersDescriptionReplacesNoNote() async throws {
        let agent = try await SampleAgent()
        try await agent.apply(.configure(try agent.cluster.settings()))
        for list in [
            "ip,name,note\n10.0.0.7,tv,mine",
            "ip,name,note,descr\n10.0.0.7,tv,,a\n10.0.0.8,nas,,b\n10.0.0.9,fax,listed,c",
        ] {
            _ = try await agent.control.entries.importFile(
                .init(text: Array(list.utf8), dryRun: false))
        }
        let entries = await agent.control.store.read(\.manualEntries).sorted {
            $0.address < $1.address
        }
        #expect(entries.map(\.note) == ["mine", "b", "listed; c"])
    }
}
