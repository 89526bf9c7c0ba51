import DNSWire
import Inventory
import Nameserver
import Records
import TestServers
import TestSupport
import Testing
import Zones

/// Secondaries learn from the catalog which zones we have (RFC 9432).
@Suite(.serialized) struct CatalogTests {
    private static let catalog = "catalog.invalid"

    /// Waits until a secondary has a zone, or no longer has it.
    private func expect(
        _ zone: String, at secondary: Secondary, isThere: Bool
    ) async throws {
        try await eventually("\(secondary.kind) \(zone): \(secondary.log.suffix(3_000))") {
            try (secondary.serial(of: zone) != nil) == isThere
        }
    }

    @Test(arguments: Secondary.followers) func zonesComeAndGoByThemselves(
        _ kind: Secondary.Kind
    ) async throws {
        let exchange = Exchange()
        let primary = try Primary()
        var start = ChangingZone()
        _ = start.configure { $0.catalog = DomainName(Self.catalog) }
        let zone = start
        try primary.publish(zone.zones.replacements, of: zone)
        let secondary = try Secondary(kind, of: [primary], exchange, catalog: Self.catalog)
        let settings = exchange.settings(secondaries: [secondary.port])
        try await primary.serve(settings) { server in
            var zone = zone
            try secondary.start()
            try await expect(Exchange.zone, at: secondary, isThere: true)
            try await expect("10.in-addr.arpa", at: secondary, isThere: true)
            let new = try #require(DomainName("new.example"))
            let more = zone.configure { $0.forward.append(new) }
            try primary.publish(more, of: zone)
            try await expect("new.example", at: secondary, isThere: true)
            let less = zone.configure { $0.forward.removeAll { $0 == new } }
            try primary.publish(less, of: zone)
            try await expect("new.example", at: secondary, isThere: false)
            #expect(try secondary.serial() == zone.serial.number)
            // All but PowerDNS fetched changes of the catalog by IXFR.
            #expect(kind == .powerdns || (server.transferStatistics.events[.changes] ?? 0) >= 1)
            secondary.stop()
        }
    }
}
