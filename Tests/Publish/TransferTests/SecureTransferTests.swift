import Foundation
import Inventory
import Nameserver
import Records
import TSIG
import TestServers
import TestSupport
import Testing
import Zones

/// BIND and NSD copy zones over TLS (RFC 9103), and nobody can in another way.
@Suite("RFC 9103: transfers over TLS", .serialized) struct RFC9103 {
    private static func zone() -> ChangingZone {
        var zone = ChangingZone()
        for guest in 0..<400 { zone.set(guest, address: guest) }
        _ = zone.commit()
        return zone
    }

    /// Waits until a secondary has a serial, then compares its zone with ours.
    private static func expectSame(
        _ secondary: Secondary, as primary: Primary, at serial: UInt32,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
        try await secondary.waitFor(serial: serial)
        let theirs = try secondary.records()
        // From another address than the secondary's, which has to use TLS.
        let ours = try Zone.records(at: primary.address, primary.port, from: "127.0.0.5")
        #expect(ours.count > 400, sourceLocation: sourceLocation)
        #expect(
            theirs == ours, "\(secondary.kind): \(secondary.log.suffix(3_000))",
            sourceLocation: sourceLocation)
    }

    private static func secure(
        _ exchange: Exchange, _ secondary: Secondary, _ demand: TransferSettings.Demand
    ) -> TransferSettings {
        var settings = exchange.settings(secondaries: [secondary.port])
        settings.secondaries[0].demand = demand
        return settings
    }

    @Test(arguments: SecureClient.makers) func aSecondaryFollowsOverTLSAlone(
        _ kind: Secondary.Kind
    ) async throws {
        let exchange = Exchange()
        let primary = try Primary()
        let certificate = try MadeCertificate()
        let zone = Self.zone()
        try primary.publish(zone.zones.replacements, of: zone)
        let secondary = try Secondary(
            kind, of: [primary], exchange, secure: SecureClient(primary: certificate))
        let settings = Self.secure(exchange, secondary, .tls)
        try await primary.serve(settings, certificate: certificate) { server in
            var zone = zone
            try secondary.start()
            try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
            for number in 0..<20 {
                zone.set(number, address: 1_000 + number)
                try primary.publish(zone.commit(), of: zone)
                if number % 5 == 0 {
                    try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
                }
            }
            try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
            // NSD asks for whole zones over TLS, and nothing else.
            if kind == .bind { #expect((server.transferStatistics.events[.changes] ?? 0) >= 1) }
            #expect((server.transferStatistics.events[.notifyHeard] ?? 0) >= 1)
            #expect(server.transferStatistics.events[.refused] == 0)
            #expect((server.transports[.tls]?.connections?.accepted ?? 0) >= 1)
            // The same key is refused without TLS, and accepted with it.
            let words = [
                "-y", "\(exchange.algorithm.rawValue):\(exchange.keyName):\(exchange.secret)",
            ]
            let clear = try Command.run(
                "dig",
                words + ["@127.0.0.1", "-p", "\(primary.port)", "+tcp", Exchange.zone, "AXFR"])
            #expect(clear.contains("Transfer failed"), "\(clear)")
            let whole = try Command.run(
                "dig",
                words + [
                    "@127.0.0.1", "-p", "\(primary.securePort)", "+tls", Exchange.zone, "AXFR",
                ])
            #expect(
                whole.contains("XFR size: ") && !whole.contains("failed"), "\(whole.suffix(300))")
            secondary.stop()
        }
    }

    @Test(arguments: SecureClient.makers) func aSecondaryShowsItsKey(
        _ kind: Secondary.Kind
    ) async throws {
        let exchange = Exchange(algorithm: .sha512)
        let primary = try Primary()
        let certificate = try MadeCertificate()
        let own = try MadeCertificate("secondary.example.com", days: 1)
        let zone = Self.zone()
        try primary.publish(zone.zones.replacements, of: zone)
        let secondary = try Secondary(
            kind, of: [primary], exchange,
            secure: SecureClient(primary: certificate, own: own))
        let digest = try #require(Data(base64Encoded: own.pin())).map { $0 }
        let settings = Self.secure(exchange, secondary, .publicKeys([digest]))
        try await primary.serve(settings, certificate: certificate) { server in
            try secondary.start()
            try await Self.expectSame(secondary, as: primary, at: zone.serial.number)
            // NSD 4.6 shows its certificate from its second connection on.
            let refused = server.transferStatistics.events[.refused] ?? 0
            #expect(refused <= (kind == .nsd ? 1 : 0), "\(secondary.log.suffix(2_000))")
            secondary.stop()
            // The key of the exchange alone is not enough, nor is another certificate.
            let believing = [
                "+tls-ca=\(certificate.certificate)", "+tls-hostname=ns.example.com",
            ]
            let foreign = try MadeCertificate("secondary.example.com")
            let base = [
                "@127.0.0.1", "-p", "\(primary.securePort)", "+tls", Exchange.zone, "AXFR", "-y",
                "\(exchange.algorithm.rawValue):\(exchange.keyName):\(exchange.secret)",
            ]
            for words in [
                [],
                believing + [
                    "+tls-certfile=\(foreign.certificate)", "+tls-keyfile=\(foreign.key)",
                ],
            ] {
                let output = try Command.run("dig", base + words)
                #expect(output.contains("Transfer failed"), "\(output.suffix(300))")
            }
            let mine = try Command.run(
                "dig",
                base + believing
                    + ["+tls-certfile=\(own.certificate)", "+tls-keyfile=\(own.key)"])
            #expect(mine.contains("XFR size: "), "\(mine.suffix(300))")
            #expect(server.transferStatistics.events[.refused] == refused + 2)
        }
    }

    @Test func section7_1WhoNamesNoProtocolGetsNoZone() async throws {
        let exchange = Exchange()
        let primary = try Primary()
        let certificate = try MadeCertificate()
        let zone = Self.zone()
        try primary.publish(zone.zones.replacements, of: zone)
        let settings = exchange.settings(secondaries: [])
        try await primary.serve(settings, certificate: certificate) { server in
            let script = Programs.script("dns_tls.py").path
            for (protocols, messages) in [("", 0), ("dot", 1)] {
                let outcome = try Command.outcome(
                    "python3", [script, "\(primary.securePort)", "transfer", protocols])
                let expected = messages == 0 ? "\"code\": 5" : "\"code\": 0"
                #expect(outcome.output.contains(expected), "\(outcome)")
                #expect(outcome.output.contains("\"padded\": true"), "\(outcome)")
            }
            #expect(
                server.transferStatistics.events[.refused] == 1
                    && server.transferStatistics.events[.wholeZone] == 1)
        }
    }

    @Test func everyTransferMayBeBoundToTLS() async throws {
        let exchange = Exchange()
        let primary = try Primary()
        let certificate = try MadeCertificate()
        let zone = Self.zone()
        try primary.publish(zone.zones.replacements, of: zone)
        var settings = exchange.settings(secondaries: [])
        settings.isOverTLSOnly = true
        try await primary.serve(settings, certificate: certificate) { server in
            #expect(try Zone.records(at: "127.0.0.1", primary.port).isEmpty)
            let output = try Command.run(
                "dig",
                [
                    "@127.0.0.1", "-p", "\(primary.port)", "+notcp", "+short",
                    "\(Exchange.zone)", "IXFR=1",
                ])
            #expect(!output.contains("10."), "\(output)")
            #expect((server.transferStatistics.events[.refused] ?? 0) >= 2)
            // Queries are answered as before.
            #expect(try Zone.serial(at: "127.0.0.1", primary.port) == zone.serial.number)
        }
    }
}
