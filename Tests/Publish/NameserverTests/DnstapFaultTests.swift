import Foundation
import Inventory
import Nameserver
import Records
import Synchronization
import TestServers
import Testing

/// Readers that start late, end, or do not read.
@Suite(.serialized) struct DnstapFaultTests {
    private func ask(_ endpoint: Endpoint, times: Int = 1, name: String = "www") throws {
        let client = try Datagrams()
        for _ in 0..<times {
            try client.send(TestQuery("\(name).example.com", .a).wire, to: endpoint)
            _ = try #require(try client.receive())
        }
    }

    private func serve(
        _ place: DnstapPlace, _ store: ZoneStore,
        talk: @escaping @Sendable (Endpoint, DNSServer) async throws -> Void
    ) async throws {
        try await withServer(
            store, change: { $0.dnstap = DnstapSettings(socketPath: place.socket) }, talk: talk)
    }

    @Test func aReaderMayComeLate() async throws {
        let place = try DnstapPlace()
        let last = Mutex<DnstapReader?>(nil)
        try await serve(place, exampleStore()) { endpoint, server in
            try ask(endpoint, times: 3)
            try await eventually { server.dnstap?.lost == 6 }
            try await eventually { server.dnstap?.problem?.contains("No such file") == true }
            let reader = try await place.reader()
            try await eventually { server.dnstap?.isRead == true }
            #expect(server.dnstap?.problem == nil)
            try ask(endpoint, name: "mail")
            try await eventually { server.dnstap?.written == 2 }
            last.withLock { $0 = reader }
        }
        let lines = try #require(last.withLock { $0 }).lines()
        #expect(lines.map(\.question) == ["mail.example.com/IN/A"].twice)
    }

    @Test func aReaderMayBeKilledAndComeBack() async throws {
        let place = try DnstapPlace()
        let last = Mutex<DnstapReader?>(nil)
        try await serve(place, exampleStore()) { endpoint, server in
            let first = try await place.reader("first")
            try await eventually { server.dnstap?.isRead == true }
            first.kill()
            // The reader's end is noticed without a message, and does not end this process.
            try await eventually { server.dnstap?.isRead == false }
            try ask(endpoint, times: 2)
            try await eventually { server.dnstap?.lost == 4 }
            let second = try await place.reader("second")
            try await eventually { server.dnstap?.isRead == true }
            try ask(endpoint, name: "mail")
            try await eventually { server.dnstap?.written == 2 }
            last.withLock { $0 = second }
        }
        let lines = try #require(last.withLock { $0 }).lines()
        #expect(lines.map(\.question) == ["mail.example.com/IN/A"].twice)
    }

    @Test func aReaderMayEndInGoodOrder() async throws {
        let place = try DnstapPlace()
        let reader = try await place.reader()
        try await serve(place, exampleStore()) { _, server in
            try await eventually { server.dnstap?.isRead == true }
            reader.end()
            try await eventually { server.dnstap?.isRead == false }
        }
    }

    @Test func aSlowReaderHearsOfEveryWorker() async throws {
        let place = try DnstapPlace()
        let reader = try await place.reader()
        try await serve(place, exampleStore()) { endpoint, server in
            try await eventually { server.dnstap?.isRead == true }
            reader.suspend()
            // More than the socket holds, so that messages of both workers wait.
            try ask(endpoint, times: 3_000)
            let stream = try Stream(endpoint)
            for _ in 0..<100 {
                try stream.send(framed(TestQuery("www.example.com", .a).wire))
                _ = try #require(try stream.receive())
            }
            reader.resume()
            try await eventually { server.dnstap?.written == 6_200 }
        }
        let transports = try reader.lines().map(\.transport)
        #expect(zip(transports, transports.dropFirst()).count { $0 != $1 } >= 190)
    }

    @Test func theEndIsSaid() async throws {
        let place = try DnstapPlace()
        let reader = try await place.reader()
        let seen = Mutex<DNSServer?>(nil)
        try await serve(place, exampleStore()) { endpoint, server in
            try await eventually { server.dnstap?.isRead == true }
            seen.withLock { $0 = server }
            // Everything that was queued before the end is written first.
            try ask(endpoint, times: 50)
        }
        let statistics = seen.withLock { $0?.dnstap }
        #expect(statistics?.problem == "the name server ended")
        #expect(statistics?.written == 100 && statistics?.lost == 0)
        #expect(try reader.lines().count == 100)
    }

    @Test func aReaderThatStopsReadingHoldsNothingUp() async throws {
        let place = try DnstapPlace()
        let reader = try await place.reader()
        let written = Mutex<UInt64?>(nil)
        try await serve(place, longTextZones()) { endpoint, server in
            try await eventually { server.dnstap?.isRead == true }
            reader.suspend()
            // Some 120 MB of answers of 62,000 octets; a ring holds 1 MiB.
            let asked = 2_000
            let stream = try Stream(endpoint)
            let query = TestQuery("huge.example.com", .txt).wire
            for _ in 0..<asked {
                try stream.send([UInt8(query.count >> 8), UInt8(query.count & 0xFF)] + query)
                let answer = try #require(try stream.receive())
                #expect(answer.count > 60_000)
            }
            let lost = try #require(server.dnstap?.lost)
            #expect(lost > UInt64(asked))
            // Queries are answered all the while.
            try ask(endpoint, times: 10)
            reader.resume()
            try await eventually {
                server.dnstap.map { $0.written + $0.lost } == UInt64(2 * asked + 20)
            }
            #expect(server.dnstap?.isRead == true)
            written.withLock { $0 = server.dnstap?.written }
        }
        // Messages are missing, but none is damaged. The reader has all once the server has ended.
        #expect(try UInt64(reader.lines().count) == written.withLock { $0 })
    }

    @Test func aReaderThatNeverReadsDoesNotKeepTheServer() async throws {
        let place = try DnstapPlace()
        let reader = try await place.reader()
        try await serve(place, longTextZones()) { endpoint, server in
            try await eventually { server.dnstap?.isRead == true }
            reader.suspend()
            let stream = try Stream(endpoint)
            let query = TestQuery("huge.example.com", .txt).wire
            for _ in 0..<50 {
                try stream.send([UInt8(query.count >> 8), UInt8(query.count & 0xFF)] + query)
                _ = try #require(try stream.receive())
            }
        }
        // The server ended, or the line above would not have returned.
        reader.kill()
    }

    @Test(arguments: ForeignReader.Manner.allCases)
    func aReaderThatSpeaksSomethingElseIsLeft(manner: ForeignReader.Manner) async throws {
        let place = try DnstapPlace()
        let listener = try ForeignReader(place.socket, manner: manner)
        try await serve(place, exampleStore()) { endpoint, server in
            try await eventually { listener.connections > 0 }
            try ask(endpoint)
            if manner != .silent {
                try await eventually { server.dnstap?.problem != nil }
                // The connection is tried again.
                try await eventually { listener.connections > 1 }
            }
            #expect(server.dnstap?.isRead == false && server.dnstap?.written == 0)
            #expect(server.dnstap?.lost == 2)
        }
        listener.stop()
    }
}

extension [String] {
    fileprivate var twice: [String] { flatMap { [$0, $0] } }
}
