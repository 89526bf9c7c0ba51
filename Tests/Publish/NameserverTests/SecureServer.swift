import Foundation
import Inventory
import JSON
import Nameserver
import OpenSSL
import Records
import TestServers
import Testing

/// A name server on loopback that also speaks TLS.
struct SecureServer: Sendable {
    /// The endpoint for UDP and TCP.
    let plain: Endpoint
    /// The endpoint for TLS.
    let secure: Endpoint
    let server: DNSServer
    let identity: ServedIdentity

    /// Runs a server while a closure talks to it, and waits for its end.
    static func run(
        _ store: ZoneStore, certificate: MadeCertificate?, address: String = "127.0.0.1",
        change: (inout NameserverSettings) -> Void = { _ in },
        talk: @escaping @Sendable (SecureServer) async throws -> Void
    ) async throws {
        let identity = ServedIdentity()
        if let certificate { try identity.replace(with: certificate.identity) }
        let loopback = try #require(IPAddress(address))
        var settings = NameserverSettings(endpoints: [Endpoint(address: loopback, port: 0)])
        settings.tls = .init(
            endpoints: [Endpoint(address: loopback, port: 0)])
        change(&settings)
        let (bound, report) = AsyncStream.makeStream(of: [Endpoint].self)
        let server = DNSServer(settings: settings, store: store, identity: identity) {
            report.yield($0)
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                defer { report.finish() }
                try await server.run()
            }
            group.addTask {
                for await endpoints in bound {
                    let plain = try #require(endpoints.first)
                    let secure = try #require(endpoints.last)
                    try await talk(
                        SecureServer(
                            plain: plain, secure: secure, server: server, identity: identity))
                    return
                }
            }
            try await group.next()
            group.cancelAll()
            try await group.waitForAll()
        }
    }

    /// The result of a command of `dns_tls.py`.
    func deed(_ name: String, _ arguments: String...) throws -> JSONValue {
        let outcome = try Command.outcome(
            "python3", [Self.script, "\(secure.port)", name] + arguments)
        try #require(outcome.status == 0, "\(outcome)")
        return try outcome.json
    }

    static let script = Programs.script("dns_tls.py").path

    /// Connections over TLS.
    var connections: ConnectionStatistics? { server.transports[.tls]?.connections }

    /// Waits, up to a minute, until all connections are gone.
    func expectNoneOpen() async throws {
        try await eventually("all connections are closed") { connections?.open == 0 }
    }
}

extension MadeCertificate {
    /// The certificate and key in the form for the name server.
    var identity: OpenSSL.ServerIdentity {
        get throws {
            let texts = try texts
            return try OpenSSL.ServerIdentity(
                chain: Certificate.chain(pem: texts.certificate),
                key: PrivateKey(anyKindIn: Array(texts.key.utf8)))
        }
    }
}

/// A zone with an address and with texts of 5,000 and 62,000 octets.
func longTextZones() throws -> ZoneStore {
    let text = { (count: Int, owner: String) in
        let data = (0..<count).map { number -> [UInt8] in
            [250, UInt8(number)] + Array(repeating: 97, count: 249)
        }
        return RecordSet(owner: name(owner), type: .txt, ttlSeconds: 1, data: data)
    }
    let sets = [
        a("www.example.com.", "192.0.2.1"), text(20, "big.example.com."),
        // Its answer leaves less room than a block of padding.
        text(248, "huge.example.com."),
    ]
    return try store(["example.com.": sets])
}

/// A whole number of an answer; -1 for anything else.
func number(_ value: JSONValue?) -> Int {
    if case .integer(let number) = value { number } else { -1 }
}
