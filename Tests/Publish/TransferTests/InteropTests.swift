import Foundation
import Nameserver
import Records
import TSIG
import TestServers
import TestSupport
import Testing
import Zones

/// Knot, NSD, BIND and PowerDNS copy our zones and follow their changes.
@Suite(.serialized) struct InteropTests {
    /// Changes of one run; more with PIPAM_TRANSFER_CHANGES.
    private static let changes =
        ProcessInfo.processInfo.environment["PIPAM_TRANSFER_CHANGES"].flatMap { Int($0) } ?? 60

    /// Its transfer lasts long enough to be broken off.
    private static let largeZone = zone(guests: 30_000)

    private static func zone(guests: Int = 400) -> ChangingZone {
        var zone = ChangingZone()
        for guest in 0..<guests { zone.set(guest, address: guest) }
        _ = zone.commit()
        return zone
    }

    /// A change of a few guests.
    private static func step(_ zone: inout ChangingZone, _ number: Int) -> [ZoneChange] {
        zone.set(number % 400, address: 1_000 + number)
        if number % 3 == 0 { zone.set(1_000 + number, address: 5_000 + number) }
        if number % 4 == 0 { zone.set((number * 7) % 400, address: nil) }
        if number % 10 == 0 { zone.set(400 + number % 7, label: "moved", address: 9_000 + number) }
        return zone.commit()
    }

    /// Waits until a secondary has a serial, then compares its zone with that of a primary.
    private static func expectSame(
        _ secondary: Secondary, as primary: Primary, at serial: UInt32,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
        try await secondary.waitFor(serial: serial)
        let theirs = try secondary.records()
        let ours = try Zone.records(at: primary.address, primary.port)
        #expect(ours.count > 100, sourceLocation: sourceLocation)
        #expect(
            theirs == ours,
            "\(secondary.kind): \(theirs.symmetricDifference(ours).sorted().prefix(10))",
            sourceLocation: sourceLocation)
    }

    @Test(arguments: Secondary.Kind.allCases) func aSecondaryFollowsByNotifyAndChanges(
        _ kind: Secondary.Kind
    ) async throws {
        let exchange = Exchange()
        let primary = try Primary()
        let zone = Self.zone()
        try primary.publish(zone.zones.replacements, of: zone)
        let secondary = try Secondary(kind, of: [primary], exchange)
        let settings = exchange.settings(secondaries: [secondary.port])
        try await primary.serve(settings) { server in
            var zone = zone
            try secondary.start()
            try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
            #expect((server.transferStatistics.events[.wholeZone] ?? 0) >= 1)
            for number in 0..<Self.changes {
                try primary.publish(Self.step(&zone, number), of: zone)
                // The secondary is compared after every sixth change, and may fetch several at
                // once.
                if number % 6 == 0 {
                    try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
                }
            }
            try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
            // Each comparison transferred the whole zone from the primary, too.
            let events = server.transferStatistics.events
            print(
                "\(kind): \(Self.changes) changes, \(events[.changes] ?? 0) transfers of "
                    + "changes, \(events[.wholeZone] ?? 0) of the whole zone with ours")

            // The secondary fetched changes by IXFR, and heard our notices.
            #expect((server.transferStatistics.events[.changes] ?? 0) >= UInt64(Self.changes / 12))
            #expect(
                (server.transferStatistics.events[.notifyHeard] ?? 0) >= 1,
                "\(secondary.log.suffix(2_000))")
            #expect(server.transferStatistics.events[.refused] == 0)
            secondary.stop()
        }
    }

    /// The commits that a secondary misses, and the zone after them: as many as the journal holds,
    /// and then more. They take long to make, so all kinds of secondaries share them.
    private static let absences: [(commits: [[ZoneChange]], zone: ChangingZone)] = {
        var changing = zone()
        return [12, 150].map { count in
            let commits = (0..<count).map { step(&changing, $0) }
            return (commits, changing)
        }
    }()

    @Test(arguments: Secondary.Kind.allCases) func aSecondaryThatWasAwayCatchesUp(
        _ kind: Secondary.Kind
    ) async throws {
        let exchange = Exchange(algorithm: .sha384)
        let primary = try Primary()
        let zone = Self.zone()
        try primary.publish(zone.zones.replacements, of: zone)
        let secondary = try Secondary(kind, of: [primary], exchange)
        let settings = exchange.settings(secondaries: [secondary.port])
        try await primary.serve(settings) { server in
            try secondary.start()
            try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
            secondary.stop()
            for (commits, zone) in Self.absences {
                for changes in commits { try primary.publish(changes, of: zone) }
                try secondary.start()
                try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
                secondary.stop()
            }
            #expect(server.transferStatistics.events[.refused] == 0)
        }
    }

    @Test(arguments: Secondary.Kind.allCases)
    func aSecondaryThatDiesInTheMiddleStartsAnew(
        _ kind: Secondary.Kind
    ) async throws {
        try Needs.program("\(kind)")
        let exchange = Exchange(algorithm: .sha512)
        let primary = try Primary()
        let zone = Self.largeZone
        try primary.publish(zone.zones.replacements, of: zone)
        let secondary = try Secondary(kind, of: [primary], exchange)
        let settings = exchange.settings(secondaries: [secondary.port])
        try await primary.serve(settings) { server in
            try secondary.start()
            let deadline = ContinuousClock.now + .seconds(60)
            while server.transferStatistics.underWay == 0,
                server.transferStatistics.events[.wholeZone] == 0,
                ContinuousClock.now < deadline
            {
                try await Task.sleep(for: .microseconds(100))
            }
            secondary.kill()
            try secondary.start()
            try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
            secondary.stop()
            while server.transferStatistics.underWay > 0, ContinuousClock.now < deadline {
                try await Task.sleep(for: .milliseconds(5))
            }
            #expect(server.transferStatistics.underWay == 0)
        }
    }

    @Test(arguments: Secondary.Kind.allCases) func anotherKeyIsAcceptedByBoth(
        _ kind: Secondary.Kind
    ) async throws {
        var exchange = Exchange()
        let primary = try Primary()
        let zone = Self.zone()
        try primary.publish(zone.zones.replacements, of: zone)
        let secondary = try Secondary(kind, of: [primary], exchange)
        try await primary.serve(exchange.settings(secondaries: [secondary.port])) { _ in
            try secondary.start()
            try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
            secondary.stop()
        }
        exchange.keyName = "next.example"
        exchange.algorithm = .sha512
        exchange.octets = Array("another secret, another day.".utf8)
        exchange.secret = Data(exchange.octets).base64EncodedString()
        let next = exchange.settings(secondaries: [secondary.port])
        let port = secondary.port
        try await primary.serve(next) { server in
            var zone = zone
            try primary.publish(Self.step(&zone, 1), of: zone)
            // With the old key the secondary gets nothing. Some servers ask and are refused; BIND
            // does not ask before its refresh time, and does not believe our notices.
            try secondary.start()
            let deadline = ContinuousClock.now + .seconds(60)
            while server.transferStatistics.events[.badSignature] == 0,
                (server.transferStatistics.events[.notify] ?? 0) < 3,
                server.transferStatistics.events[.notifyRefused] == 0,
                ContinuousClock.now < deadline
            {
                try await Task.sleep(for: .milliseconds(50))
            }
            #expect(server.transferStatistics.events[.notifyHeard] == 0)
            #expect(try Zone.serial(at: "127.0.0.1", port) != zone.serial.number)
            secondary.stop()
        }
        try secondary.configure(exchange)
        try await primary.serve(next) { _ in
            var zone = zone
            _ = Self.step(&zone, 1)
            try secondary.start()
            try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
            secondary.stop()
        }
    }

    /// The secondary may learn of a serial from one node, and ask the other one for the changes,
    /// which is behind at times.
    @Test(arguments: Secondary.Kind.allCases) func aSecondaryFollowsTwoNodesOneOfThemBehind(
        _ kind: Secondary.Kind
    ) async throws {
        let exchange = Exchange()
        let nodes = [try Primary(), try Primary(address: "127.0.0.2")]
        var start = Self.zone()
        // PowerDNS forgets a notice that comes while it looks at the other node, and finds out when
        // it looks again.
        if kind == .powerdns { _ = start.configure { $0.times.refresh = 1 } }
        let zone = start
        for node in nodes { try node.publish(zone.zones.replacements, of: zone) }
        let secondary = try Secondary(kind, of: nodes, exchange)
        let settings = exchange.settings(secondaries: [secondary.port])
        try await nodes[0].serve(settings) { first in
            try await nodes[1].serve(settings) { second in
                var zone = zone
                try secondary.start()
                try await Self.expectSame(secondary, as: nodes[0], at: zone.serial.number)
                var late: [(changes: [ZoneChange], zone: ChangingZone)] = []
                for number in 0..<Self.changes {
                    let changes = Self.step(&zone, number)
                    // The two nodes take turns in being behind.
                    let ahead = number / 5 % 2
                    try nodes[ahead].publish(changes, of: zone)
                    late.append((changes, zone))
                    if number % 5 == 4 {
                        try await Self.expectSame(
                            secondary, as: nodes[ahead], at: zone.serial.number)
                        for step in late {
                            try nodes[1 - ahead].publish(step.changes, of: step.zone)
                        }
                        late = []
                    }
                }
                for server in [first, second] {
                    #expect((server.transferStatistics.events[.changes] ?? 0) >= 1)
                    #expect(server.transferStatistics.events[.refused] == 0)
                }
            }
        }
        secondary.stop()
    }
}
