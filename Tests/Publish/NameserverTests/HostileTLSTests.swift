import Foundation
import JSON
import Nameserver
import NameserverOptions
import TestServers
import Testing

/// Clients that misbehave at the port for DNS over TLS.
@Suite(.serialized) struct HostileTLSTests {
    @Test func whatIsNoHandshakeEndsAtOnce() async throws {
        try await SecureServer.run(
            try longTextZones(), certificate: try MadeCertificate(),
            change: { $0.tcp.idleTimeout = .seconds(600) }
        ) { running in
            let found = try running.deed("garbage")
            for kind in ["query", "http", "random", "zeros", "alert", "long", "pieces"] {
                #expect(found[kind] == .string("closed"), "\(kind): \(found)")
            }
            try await running.expectNoneOpen()
            #expect(running.connections?.failedHandshakes == 7)
        }
    }

    @Test func halvesOfHandshakesEndInTime() async throws {
        try await SecureServer.run(
            try longTextZones(), certificate: try MadeCertificate(),
            change: {
                $0.tls?.handshakeTimeout = .seconds(1)
                $0.tcp.idleTimeout = .seconds(2)
            }
        ) { running in
            let found = try running.deed("slow")
            // The server ends these connections, with an alert or without.
            #expect(found["slowly"] != .string("open") && found["silent"] == .string("closed"))
            // A proper end: close_notify.
            #expect(found["idle"] == .string("closed"), "\(found)")
            try await running.expectNoneOpen()
            #expect(running.connections?.failedHandshakes == 2)
        }
    }

    @Test func whoReadsNothingIsNotServedOn() async throws {
        try await SecureServer.run(
            try longTextZones(), certificate: try MadeCertificate(),
            change: { $0.tcp.idleTimeout = .seconds(2) }
        ) { running in
            // Up to 200,000 answers of 60 KiB.
            let found = try running.deed("unread", "2000")
            // Unread answers stop the reading of queries; the idle time-out ends the connection.
            #expect(found["end"] != .string("taken"), "\(found)")
            #expect((1..<1_000).contains(running.server.transports[.tls]?.answers ?? 0))
            try await running.expectNoneOpen()
        }
    }

    @Test func aFloodOfHalfOpenHandshakesStopsNobody() async throws {
        try await SecureServer.run(
            try longTextZones(), certificate: try MadeCertificate(),
            change: {
                $0.tls?.connections = 256
                $0.tls?.handshakeTimeout = .seconds(600)
                $0.tcp.idleTimeout = .seconds(600)
            }
        ) { running in
            // Six waves of 1,200 connections, with another client after each hundred.
            _ = try running.deed(
                "flood", "1200", "\(ProcessInfo.processInfo.processIdentifier)")
            try await running.expectNoneOpen()
            #expect(running.connections?.refused == 0)
        }
    }

    @Test func oneClientHasOnlySoManyConnections() async throws {
        try await SecureServer.run(
            try longTextZones(), certificate: try MadeCertificate(),
            change: { $0.tcp.connectionsPerClient = 2 }
        ) { running in
            let held = try (0..<2).map { _ in try Stream(running.secure) }
            let third = try Stream(running.secure)
            #expect(try third.receive() == nil)
            #expect(running.connections?.refused == 1)
            for stream in held { stream.finish() }
            try await running.expectNoneOpen()
        }
    }
}
