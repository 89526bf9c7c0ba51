import Inventory
@testable import Nameserver
import Records
import TSIG
import Testing
import Zones

/// Secondaries that answer notices by refusing them.
@Suite(.serialized) struct NotifyRefusalTests {
    private static let zone = name("example.com")

    /// The answer to a notice with a code, with the question or without.
    private static func answer(
        _ notify: [UInt8], code: UInt8, hasQuestion: Bool, error: UInt16? = nil
    ) -> [UInt8] {
        var answer = Array(notify[..<(hasQuestion ? 12 + zone.wire.count + 4 : 12)])
        answer[2] |= 0x80
        answer[3] = code
        answer.replaceSubrange(4..<12, with: [0, hasQuestion ? 1 : 0, 0, 0, 0, 0, 0, 0])
        guard let error else { return answer }
        answer[11] = 1
        // Without a signature, since the secondary does not have the key.
        var data = name("hmac-sha256").wire
        data += [0, 0, 0, 0, 0, 0, 1, 44, 0, 0]
        data += notify[..<2]
        data += octets(error)
        data += [0, 0]
        answer += name("k.example").wire
        answer += [0, 250, 0, 255, 0, 0, 0, 0]
        return answer + octets(UInt16(data.count)) + data
    }

    private func wait(
        for server: DNSServer, within timeout: Duration = .seconds(60),
        until isDone: (SecondaryStatus) -> Bool
    ) async throws -> SecondaryStatus {
        let deadline = ContinuousClock.now + timeout
        while true {
            let status = try #require(server.transferStatistics.secondaries.first)
            if isDone(status) || ContinuousClock.now > deadline { return status }
            try await Task.sleep(for: .milliseconds(5))
        }
    }

    @Test(arguments: [true, false], [5, 9] as [UInt8])
    func whatASecondaryAnswersIsKnown(hasQuestion: Bool, code: UInt8) async throws {
        let secondary = try Datagrams(timeoutSeconds: 2)
        let change = { (settings: inout NameserverSettings) in
            settings.transfer.notifyDelay = .milliseconds(10)
            settings.transfer.secondaries = [.init(endpoint: secondary.endpoint)]
        }
        try await withServer(try store(["example.com.": []]), change: change) { _, server in
            var status = try #require(server.transferStatistics.secondaries.first)
            // On a busy machine an answer may come after the notice was repeated.
            for _ in 0..<20 where status.refusals.isEmpty {
                guard let (notify, sender) = try secondary.receive() else { continue }
                try secondary.send(
                    Self.answer(notify, code: code, hasQuestion: hasQuestion), to: sender)
                status = try await wait(for: server, within: .seconds(5)) {
                    !$0.refusals.isEmpty
                }
            }
            #expect(status.refusals == [Self.zone: NotifyRefusal(code: UInt16(code))])
            #expect(status.unheard.isEmpty && status.heard.isEmpty && !status.isSilent)
            #expect(server.transferStatistics.events[.notifyRefused] == 1)
            // Without the answer there would be a notice every second; earlier ones are still read.
            var notifies = 0
            while notifies < 20, try secondary.receive() != nil { notifies += 1 }
            #expect(notifies < 20)
        }
    }

    /// It refuses the first address, or a firewall drops what comes from there.
    @Test(arguments: ["127.0.0.1", "127.0.0.2"], [true, false])
    func aSecondaryIsNotifiedFromTheAddressThatItKnows(known: String, refuses: Bool) async throws {
        let secondary = try Datagrams()
        let second = try #require(IPAddress("127.0.0.2"))
        let store = try store(["example.com.": []])
        let change = { (settings: inout NameserverSettings) in
            settings.endpoints.append(Endpoint(address: second, port: 0))
            settings.transfer.notifyDelay = .milliseconds(10)
            settings.transfer.secondaries = [.init(endpoint: secondary.endpoint)]
        }
        try await withServer(store, change: change) { _, server in
            let nextNotify = {
                while true {
                    let datagram = try #require(try secondary.receive())
                    if datagram.0[2] & 0x78 == 0x20 { return datagram }
                }
            }
            #expect(
                try Self.accept(from: known, refusing: refuses, nextNotify, secondary)
                    == "127.0.0.1")
            let status = try await wait(for: server) { !$0.heard.isEmpty }
            #expect(status.heard.count == 1 && status.refusals.isEmpty && status.unheard.isEmpty)
            store.hold([Self.zone: ["\(secondary.endpoint)"]])
            store.hold([:])
            #expect(try Self.accept(from: known, refusing: refuses, nextNotify, secondary) == known)
        }
    }

    /// Accepts the next NOTIFY from an address. Returns where the first one came from.
    private static func accept(
        from known: String, refusing: Bool, _ next: () throws -> ([UInt8], Endpoint),
        _ secondary: Datagrams
    ) throws -> String {
        var senders: [String] = []
        while senders.last != known {
            let (notify, sender) = try next()
            senders.append("\(sender.address)")
            guard refusing || senders.last == known else { continue }
            let code: UInt8 = senders.last == known ? 0 : 5
            try secondary.send(answer(notify, code: code, hasQuestion: true), to: sender)
        }
        return senders[0]
    }

    @Test func aKeyThatTheSecondaryDoesNotHaveIsKnown() async throws {
        let secondary = try Datagrams()
        let key = TSIGKey(
            name: name("k.example").wire, algorithm: .sha256,
            secret: Array("secret secret secret secret!".utf8))
        let change = { (settings: inout NameserverSettings) in
            settings.transfer.keys = [key]
            settings.transfer.notifyDelay = .milliseconds(10)
            settings.transfer.secondaries = [.init(endpoint: secondary.endpoint, key: key.name)]
        }
        try await withServer(try store(["example.com.": []]), change: change) { _, server in
            let (notify, sender) = try #require(try secondary.receive())
            try secondary.send(
                Self.answer(notify, code: 9, hasQuestion: true, error: 17), to: sender)
            let status = try await wait(for: server) { !$0.refusals.isEmpty }
            #expect(status.refusals[Self.zone]?.description == "NOTAUTH (BADKEY)")
        }
    }

    @Test func aSecondaryThatDoesNotKnowNotifyHasHeardNothing() async throws {
        let secondary = try Datagrams()
        let change = { (settings: inout NameserverSettings) in
            settings.transfer.notifyDelay = .milliseconds(10)
            settings.transfer.secondaries = [.init(endpoint: secondary.endpoint)]
        }
        try await withServer(try store(["example.com.": []]), change: change) { _, server in
            let (notify, sender) = try #require(try secondary.receive())
            try secondary.send(Self.answer(notify, code: 4, hasQuestion: false), to: sender)
            let status = try await wait(for: server) { !$0.refusals.isEmpty }
            #expect(status.lastingRefusal?.zone == Self.zone && status.heard.isEmpty)
        }
    }

    /// The kernel refuses to send to port 0, as it does without a route.
    @Test func aSecondaryThatCannotBeSentToCostsTheOthersNoNotifies() async throws {
        let secondary = try Datagrams()
        let nowhere = Endpoint(address: secondary.endpoint.address, port: 0)
        let change = { (settings: inout NameserverSettings) in
            settings.transfer.notifyDelay = .milliseconds(10)
            settings.transfer.secondaries = [
                .init(endpoint: nowhere), .init(endpoint: secondary.endpoint),
            ]
        }
        try await withServer(try store(["example.com.": []]), change: change) { _, _ in
            let notify = try secondary.receive()
            #expect(notify != nil)
        }
    }

    /// "example.com. 300 IN SOA . . SERIAL 0 0 0 0", to a question for it.
    private static func answer(_ question: [UInt8], serial: UInt32) -> [UInt8] {
        var answer = question
        answer[2] |= 0x84
        answer[7] = 1
        answer += [0xC0, 12, 0, 6, 0, 1, 0, 0, 1, 44, 0, 22, 0, 0]
        answer += octets(UInt16(serial >> 16)) + octets(UInt16(serial & 0xFFFF))
        return answer + [UInt8](repeating: 0, count: 16)
    }

    /// A secondary that copied the zone from another server, whose serials were dates, copies
    /// nothing of ours and answers every notice (RFC 1034 section 4.3.5).
    @Test func aSecondaryWithALaterSerialIsKnown() async throws {
        let secondary = try Datagrams()
        let change = { (settings: inout NameserverSettings) in
            settings.transfer.notifyDelay = .milliseconds(10)
            settings.transfer.secondaries = [.init(endpoint: secondary.endpoint)]
        }
        let store = try store(["example.com.": []])
        try await withServer(store, change: change) { _, server in
            // Notices may be repeated on a busy machine.
            var isAsked = false
            for _ in 0..<20 where !isAsked {
                guard let (octets, sender) = try secondary.receive() else { continue }
                isAsked = octets[2] & 0x78 == 0
                let answer =
                    isAsked
                    ? Self.answer(octets, serial: 2_026_122_401)
                    : Self.answer(octets, code: 0, hasQuestion: true)
                try secondary.send(answer, to: sender)
            }
            let status = try await wait(for: server) { !$0.ahead.isEmpty }
            #expect(status.ahead == [Self.zone: SerialNumber(2_026_122_401)])
            #expect(status.refusals.isEmpty && status.unheard.isEmpty)
            // The zone's serial goes on from there.
            try store.publish([
                .replaced(apex: Self.zone, sets: [soa("example.com.", serial: 2_026_122_402)])
            ])
            #expect(try await wait(for: server) { $0.ahead.isEmpty }.ahead.isEmpty)
        }
    }
}
