import Foundation
import HTTPClient
import HTTPServer
import Inventory
import JSON
import Logging
import OpenSSL
import SmartProxy
import TestServers
import Synchronization
import Testing

/// Headers, limits and access.
@Suite struct TransportTests {
    private static let made = "fqdn=h1.example.com&value=1.2.3.4&type=A"

    @Test func headersAreThoseOfTheReference() async throws {
        try await RunningProxy.with { proxy in
            let made = try await proxy.send(.post, "/dns/", form: Self.made)
            #expect(made.header("Content-Type") == "text/html;charset=utf-8")
            #expect(made.header("X-XSS-Protection") == "1; mode=block")
            #expect(made.header("Content-Length") == "0")
            let unknown = try await proxy.send(.get, "/nothing")
            #expect(unknown.header("X-Cascade") == "pass")
            #expect(unknown.header("Content-Type") == "application/json")
            #expect(unknown.header("Server") == "foreman-proxy/3.13.0")
            #expect(unknown.header("X-Content-Type-Options") == "nosniff")
            let page = try await proxy.send(.get, "/nothing", headers: [("Accept", "text/html")])
            #expect(page.header("Content-Type") == "text/html;charset=utf-8")
            let path = "/ipam/subnet/192.168.50.0/24/192.168.50.41"
            _ = try await proxy.send(.post, path, form: "")
            let deleted = try await proxy.send(.delete, path)
            #expect(deleted.status == 204 && deleted.header("Content-Length") == nil)
        }
    }

    @Test func whatIsNoFormOrTooLargeIsRefused() async throws {
        try await RunningProxy.with { proxy in
            let json = try await proxy.send(
                .post, "/dns/", form: #"{"fqdn":"h1.example.com","value":"1.2.3.4","type":"A"}"#,
                type: "application/json")
            #expect(json.status == 400)
            let large = try await proxy.send(
                .post, "/dns/", form: String(repeating: "a", count: 70_000))
            #expect(large.status == 413)
            #expect(try await proxy.send(.post, "/dns/", form: "fqdn=%zz&value=x").status == 400)
            for path in ["/dhcp/%2e%2e/mac/x", "/dns/..%2f..%2fetc", "/dhcp//", "/%00"] {
                #expect((400...404).contains(try await proxy.send(.get, path).status), "\(path)")
            }
        }
    }

    /// Some scripts send forms without saying so in Content-Type.
    @Test func aFormNeedNotSayThatItIsOne() async throws {
        try await RunningProxy.with { proxy in
            let made = try await proxy.send(.post, "/dns/", form: Self.made, type: "")
            #expect(made.status == 200, "\(made.text)")
            let form = "hostname=h1&mac=52:54:00:dd:00:01&ip=192.168.50.61&nextserver=tftp"
            let reserved = try await proxy.send(.post, "/dhcp/192.168.50.0", form: form, type: "")
            #expect(reserved.status == 200, "\(reserved.text)")
            let record = try await proxy.send(.get, "/dhcp/192.168.50.0/ip/192.168.50.61")
            #expect(record.text.contains(#""nextServer":"tftp""#), "\(record.text)")
        }
    }

    @Test func withoutQuorumNothingIsPromised() async throws {
        try await RunningProxy.with { proxy in
            proxy.service.state.withLock { $0.isSilent = true }
            #expect(try await proxy.send(.post, "/dns/", form: Self.made).status == 503)
            let next = try await proxy.send(.get, "/ipam/subnet/192.168.50.0/24/next_ip")
            #expect(next.status == 500)
            #expect(next.text == #"{"error":"Unable to connect to External IPAM server"}"#)
        }
    }

    @Test func withoutTLSTheNameOfTheAddressCounts() async throws {
        try await RunningProxy.with(change: { $0.trustedHosts = ["other.example.com"] }) { proxy in
            let answer = try await proxy.send(.post, "/dns/", form: Self.made)
            #expect(answer.status == 403)
            #expect(
                answer.text == "Untrusted client foreman.example.com attempted to access /. "
                    + "Check :trusted_hosts: in settings.yml")
            #expect(try await proxy.send(.get, "/features").status == 200)
            #expect(try await proxy.send(.get, "/v2/features").status == 403)
        }
    }

    /// A name is known only for the client's address of IPv4, not for `::ffff:127.0.0.1`.
    @Test(arguments: [["::"], ["::", "0.0.0.0"], ["0.0.0.0", "::"]])
    func allAddressesShareAPortAndAClientOfIPv4IsKnownAsSuch(hosts: [String]) async throws {
        try Needs.listening(at: "::")
        let free = Mutex(UInt16(0))
        try await RunningProxy.with { proxy in free.withLock { $0 = UInt16(proxy.port) } }
        let port = free.withLock { $0 }
        try await RunningProxy.with(change: {
            $0.trustedHosts = ["foreman.example.com"]
            $0.httpEndpoints = hosts.compactMap { Endpoint($0, defaultPort: port) }
        }) { proxy in
            let answer = try await proxy.send(.post, "/dns/", form: Self.made)
            #expect(answer.status == 200, "\(answer.text)")
        }
    }

    /// While the certificate cannot be read, connections are ended at once.
    @Test func withoutACertificateNobodyIsServed() async throws {
        let tls = ListenerTLS(handshakeTimeout: .seconds(100)) { nil }
        try await RunningProxy.with(tls: tls) { proxy in
            let answer = try await Command.longOutcome(
                "curl", ["-sk", "--noproxy", "*", "-m", "60", "https://127.0.0.1:\(proxy.port)/"])
            // curl exits with 28 after a time-out.
            #expect(answer.status != 0 && answer.status != 28, "\(answer)")
        }
    }

    @Test func anEndpointThatIsTakenIsToldWhateverTheOthersDo() async throws {
        try await RunningProxy.with { proxy in
            var settings = SmartProxySettings()
            settings.httpEndpoints = [proxy.port, 0].map { port in
                Endpoint(address: RunningProxy.loopback, port: UInt16(port))
            }
            let server = SmartProxyServer(
                service: proxy.service, settings: settings,
                tls: ListenerTLS(handshakeTimeout: .zero) { nil }, log: proxy.log,
                logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            ) { _, _ in }
            let servers = server.separated
            #expect(servers.count == 2)
            await #expect(throws: SmartProxyServer.Failure.self) { try await servers[0].run() }
        }
    }

    /// A certificate of another authority ends the handshake; without any, modules refuse.
    @Test func certificatesAreAskedForAndNeeded() async throws {
        let server = try MadeCertificate("localhost")
        let client = try MadeCertificate("foreman.example.com")
        let other = try MadeCertificate("evil.example.com")
        let texts = try server.texts
        let identity = try ServerIdentity(
            chain: try Certificate.chain(pem: texts.certificate),
            key: try PrivateKey(anyKindIn: Array(texts.key.utf8)))
        let context = try identity.context(
            protocols: [ListenerTLS.httpProtocol],
            caCertificates: try Certificate.chain(pem: try client.texts.certificate))
        let tls = ListenerTLS(handshakeTimeout: .seconds(10)) { context }
        try await RunningProxy.with(
            tls: tls, change: { $0.trustedHosts = ["foreman.example.com"] }
        ) { proxy in
            let ask = { (path: String, words: [String]) in
                try await Command.longOutcome(
                    "curl",
                    [
                        "-s", "--noproxy", "*", "--cacert", server.certificate, "-w",
                        " %{http_code}", "https://localhost:\(proxy.port)\(path)",
                    ] + words)
            }
            let shown = ["--cert", client.certificate, "--key", client.key]
            for version in ["1.2", "1.3"] {
                let words = shown + ["--tlsv\(version)", "--tls-max", version]
                let answer = try await ask("/dhcp/192.168.50.5", words)
                #expect(answer.output.hasSuffix(" 200"), "\(version): \(answer)")
            }
            let old = try await ask("/features", ["--tlsv1.0", "--tls-max", "1.1"])
            #expect(old.status != 0)
            let none = try await ask("/dhcp", [])
            #expect(none.output == "could not read client cert from environment 403")
            #expect(try await ask("/version", []).output.hasSuffix(" 200"))
            let foreign = try await ask(
                "/version", ["--cert", other.certificate, "--key", other.key])
            #expect(foreign.status != 0)
        }
    }
}
