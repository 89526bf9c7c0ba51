import Inventory
import Planning
import TestServers
import TestSupport
import Testing

@testable import PowerDNS

/// dns.powerdns.url leads to something else, or something on the way refuses us: each error names a
/// remedy.
@Suite struct WrongPlaceTests {
    private static func error(_ url: String) async throws -> ProviderError {
        let provider = try PowerDNSProvider(
            PowerDNSSettings(
                baseURL: url, apiKey: try #require(Secret("k")), cluster: Sample.cluster,
                zones: [try Sample.name("example.net.")]))
        let error = await #expect(throws: ProviderError.self) { try await provider.survey([]) }
        return try #require(error)
    }

    @Test(arguments: [
        (200, "PowerDNS Admin", ProviderError.Kind.permanent),
        (401, "Log in", .permanent),
        (403, "403 Forbidden", .permanent), (404, "404 Not Found", .permanent),
        (502, "502 Bad Gateway", .transient), (504, "504 Gateway Time-out", .transient),
    ])
    func aProxysPageIsNotPowerDNS(status: Int, title: String, kind: ProviderError.Kind) async throws
    {
        let server = try await TestServer("http_server.py")
        let page = "\\n<html><head><title>\(title)</title></head><body><h1>x</h1></body></html>"
        for path in ["", "/zones", "/zones?dnssec=false"] {
            try await server.command(
                "{\"do\": \"answer\", \"path\": \"/api/v1/servers/localhost\(path)\", "
                    + "\"status\": \(status), \"body\": \"\(page)\"}")
        }
        let error = try await Self.error(try server.text("url"))
        #expect(error.kind == kind)
        #expect(error.reason.contains("a web page, \"\(title)\""), "\(error)")
        #expect(error.reason.contains(try server.text("url")), "\(error)")
        #expect(error.remedy.contains(status < 500 ? "dns.powerdns.url" : "proxy"), "\(error)")
        #expect(!error.reason.contains("<"), "\(error)")
    }

    @Test func aRedirectionNamesItsTarget() async throws {
        let target = "https://ns.example/dns/api/v1/servers/localhost"
        let server = try await TestServer("http_server.py")
        try await server.command(
            "{\"do\": \"answer\", \"path\": \"/api/v1/servers/localhost\", \"status\": 302, "
                + "\"headers\": {\"Location\": \"\(target)\"}}"
        )
        let error = try await Self.error(try server.text("url"))
        #expect(error.remedy == "set dns.powerdns.url to https://ns.example/dns")
    }

    @Test func tlsWherePlainHTTPIsSpoken() async throws {
        let rig = try await Rig()
        let url = rig.server.directURL.replacing("http://", with: "https://")
        let error = try await Self.error(url)
        #expect(error.remedy.contains("http://"), "\(error)")
        #expect(error.remedy.contains("dns.powerdns.url"), "\(error)")
    }

    @Test func plainHTTPWhereTLSIsSpoken() async throws {
        let server = try await TestServer("http_server.py", ["--tls"])
        let url = try server.text("url").replacing("https://", with: "http://")
        let error = try await Self.error(url)
        #expect(error.remedy.contains("https://"), "\(error)")
    }

    /// PowerDNS hangs up on addresses that its webserver-allow-from does not have.
    @Test func aServerThatHangsUpMayNotAllowUs() async throws {
        let rig = try await Rig()
        try await rig.server.fault(#""kind": "drop_before", "method": "GET""#)
        let error = try await Self.error(rig.server.url)
        #expect(error.isTransient)
        #expect(error.remedy.contains("webserver-allow-from"), "\(error)")
    }
}
