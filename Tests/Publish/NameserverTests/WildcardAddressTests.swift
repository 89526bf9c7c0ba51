import HTTPClient
import Inventory
import JSON
import Nameserver
import TestServers
import Testing

/// A server that listens at all addresses of a host.
@Suite(.serialized) struct WildcardAddressTests {
    private static func wildcards(_ port: UInt16) throws -> [Endpoint] {
        try ["::", "0.0.0.0"].map {
            Endpoint(address: try #require(IPAddress($0)), port: port)
        }
    }

    @Test func bothFamiliesShareAPortAndAClientOfIPv4IsKnownAsSuch() async throws {
        try Needs.listening(at: "::")
        let ports = (plain: UInt16(try FreePort.choose()), secure: UInt16(try FreePort.choose()))
        let plain = try Self.wildcards(ports.plain)
        let secure = try Self.wildcards(ports.secure)
        try await SecureServer.run(
            try longTextZones(), certificate: try MadeCertificate(),
            change: {
                $0.endpoints = plain
                $0.tls = .init(endpoints: secure)
                TransferTests.allow(&$0)
            }
        ) { running in
            // Only 127.0.0.0/8 may have the zone.
            let stream = try Stream(running.plain)
            try stream.send(framed(TransferTests.request("example.com")))
            let answer = try #require(try stream.receive().flatMap { TestAnswer($0) })
            #expect(answer.code == 0 && !answer.answer.isEmpty)
            let transfer = try running.deed("transfer", "dot")
            #expect(number(transfer["code"]) == 0, "\(transfer)")
        }
    }

    /// dig takes no answer from another address than it asked, and the kernel would choose
    /// 127.0.0.1.
    @Test(arguments: ["0.0.0.0", "127.0.0.2"])
    func anAnswerComesFromTheAddressThatWasAsked(listening: String) async throws {
        let place = try DnstapPlace()
        let reader = try await place.reader()
        try await withServer(
            exampleStore(), address: listening,
            change: { $0.dnstap = DnstapSettings(socketPath: place.socket) }
        ) { endpoint, server in
            try await eventually { server.dnstap?.isRead == true }
            let words = "-r -b 127.0.0.1 @127.0.0.2 -p \(endpoint.port) +short +time=10 +tries=1"
            let output = try Command.run(
                "dig", words.split(separator: " ").map(String.init) + ["mail.example.com"])
            #expect(output.contains("192.0.2.25"))
            try await eventually { server.dnstap?.written == 2 }
        }
        #expect(try reader.lines().map { $0.server.prefix(10) } == ["127.0.0.2:", "127.0.0.2:"])
    }
}
