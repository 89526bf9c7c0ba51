import DNSWire
import Inventory
import Nameserver
import NameserverOptions
import Records
import TestSupport
import Testing
import Zones

/// Transfers to slow clients, and too many of them.
@Suite(.serialized) struct TransferLimitTests {
    /// A zone of some megabytes, more than the buffers of sockets hold.
    private static func largeStore() throws -> ZoneStore {
        try store([
            "example.com.": (0..<40_000).map {
                txt("t\($0).example.com.", String(repeating: "x", count: 250))
            }
        ])
    }

    @Test func aClientThatReadsNothingHoldsNobodyUp() async throws {
        try await withServer(Self.largeStore(), change: TransferTests.allow) { endpoint, server in
            let slow = try Stream(endpoint)
            try slow.send(framed(TransferTests.request("example.com")))
            let other = try Stream(endpoint)
            for _ in 0..<200 {
                try other.send(framed(TestQuery("t7.example.com", .txt).wire))
                #expect(try other.receive() != nil)
            }
            try other.send(framed(TransferTests.request("example.com")))
            let answers = try TransferTests.messages(other, until: TransferTests.isWhole)
            #expect(answers.reduce(0) { $0 + $1.answer.count } == 40_003)
            let late = try TransferTests.messages(slow, until: TransferTests.isWhole)
            #expect(late.reduce(0) { $0 + $1.answer.count } == 40_003)
            #expect(server.transferStatistics.events[.wholeZone] == 2)
        }
    }

    @Test func thereIsABoundForTransfersAtOneTime() async throws {
        let change = { (settings: inout NameserverSettings) in
            TransferTests.allow(&settings)
            settings.transfer.transfers = 1
        }
        try await withServer(Self.largeStore(), change: change) { endpoint, server in
            var slow: Stream? = try Stream(endpoint)
            try slow?.send(framed(TransferTests.request("example.com")))
            _ = try slow?.receive()
            let other = try Stream(endpoint)
            try other.send(framed(TransferTests.request("example.com")))
            #expect(try other.receive().flatMap { TestAnswer($0) }?.code == 2)
            // A transfer that is broken off makes room for another one.
            slow = nil
            let deadline = ContinuousClock.now + .seconds(60)
            var code: UInt16?
            while ContinuousClock.now < deadline, code != 0 {
                try other.send(framed(TransferTests.request("example.com")))
                code = try other.receive().flatMap { TestAnswer($0) }?.code
                if code != 0 { try await Task.sleep(for: .milliseconds(20)) }
            }
            #expect(code == 0)
            #expect((server.transferStatistics.events[.refused] ?? 0) >= 1)
        }
    }

    @Test(arguments: [true, false]) func aTransferThatTakesTooLongIsBrokenOff(
        byIdleTime: Bool
    ) async throws {
        let change = { (settings: inout NameserverSettings) in
            TransferTests.allow(&settings)
            if byIdleTime {
                settings.tcp.idleTimeout = .milliseconds(300)
            } else {
                settings.transfer.timeout = .milliseconds(300)
            }
        }
        try await withServer(Self.largeStore(), change: change) { endpoint, server in
            let slow = try Stream(endpoint)
            try slow.send(framed(TransferTests.request("example.com")))
            try await Task.sleep(for: .seconds(1))
            // The records on the way arrive, and then the end, too early.
            var records = 0
            while let octets = try slow.receive() {
                records += TestAnswer(octets)?.answer.count ?? 0
            }
            #expect(records > 0 && records < 40_003)
            #expect(server.transferStatistics.events[.wholeZone] == 0)
        }
    }

    @Test func theZoneStaysTheSameDuringATransfer() async throws {
        let store = try Self.largeStore()
        try await withServer(store, change: TransferTests.allow) { endpoint, _ in
            let slow = try Stream(endpoint)
            try slow.send(framed(TransferTests.request("example.com")))
            let first = try #require(try slow.receive().flatMap { TestAnswer($0) })
            for serial in 2..<100 as Range<UInt32> {
                try store.publish([
                    .updated(
                        ZoneDifference(
                            apex: name("example.com"), removed: [],
                            changed: [
                                soa("example.com.", serial: serial),
                                txt("t\(39_000 + serial).example.com.", "new"),
                            ]))
                ])
            }
            let rest = try TransferTests.messages(slow) { $0.last?.type == .soa }.flatMap(\.answer)
            #expect(rest.last == first.answer.first)
            #expect(!rest.contains { $0.data == Array("\u{3}new".utf8) })
        }
    }
}
