import ConfigurationFiles
import Foundation
import Inventory
import Testing

@testable import AgentTestSupport

/// An agent without settings in its configuration, as after the package's installation.
@Suite struct InitialZoneTests: ~Copyable {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    /// The configuration that the package installs.
    private func packaged() throws -> String {
        let root = #filePath.split(separator: "/").dropLast(4).map { "/" + $0 }.joined()
        return try String(contentsOfFile: "\(root)/packaging/config.toml", encoding: .utf8)
    }

    @Test func aHostWithoutAConfigurationHasAZoneOfItsClustersName() throws {
        try directory.write(Array(try packaged().utf8), to: "config.toml")
        let loaded = try ConfigurationFile.load(
            path: "\(directory.path)/config.toml", environment: [:])
        #expect(loaded.configuration.proxmox.urls.isEmpty)
        #expect(loaded.configuration.zones.apexes.count == 1)
        let zone = try #require(loaded.configuration.zones.apexes.first)
        #expect(zone.parent == DomainName("internal"))
    }

    @Test func everyExampleInThePackagedConfigurationIsRight() throws {
        let text = try packaged().split(separator: "\n", omittingEmptySubsequences: false)
            .map { $0.hasPrefix("#") && !$0.hasPrefix("# ") ? $0.dropFirst() : $0 }
            .joined(separator: "\n")
        try directory.write(Array(text.utf8), to: "config.toml")
        let loaded = try ConfigurationFile.load(
            path: "\(directory.path)/config.toml", environment: [:],
            proxmoxRoot: try ProxmoxStandIn(in: directory.path).root)
        #expect(loaded.configuration.nameserver.listen?.count == 1)
    }

    @Test func whatThePackageBringsStandsInNobodysWay() throws {
        try directory.write(Array(try packaged().utf8), to: "config.toml")
        try directory.write(Array("log: { level: debug }\n".utf8), to: "config.yaml")
        let found = try ConfigurationFile.find(environment: [:], systemDirectory: directory.path)
        #expect(found == "\(directory.path)/config.yaml")
    }

    @Test func aConfigurationThatSaysSomethingNeedsItsSource() throws {
        try directory.write(Array("[log]\nlevel = \"debug\"\n".utf8), to: "config.toml")
        #expect(throws: ConfigurationError.self) {
            try ConfigurationFile.load(path: "\(directory.path)/config.toml", environment: [:])
        }
    }

    /// `pipam-observer` reads the guests there; the routing domains still come from `proxmox`.
    @Test func aProxmoxHostIsItsOwnSource() throws {
        let text = """
            mapping."lab.example".networks = ["10.0.0.0/8"]
            proxmox.routing_domains.vmbr1 = "lab"
            """
        try directory.write(Array(text.utf8), to: "config.toml")
        let proxmox = try ConfigurationFile.load(
            path: "\(directory.path)/config.toml", environment: [:], proxmoxRoot: directory.path
        ).configuration.proxmox
        #expect(proxmox.urls.isEmpty)
        #expect(proxmox.routingDomains["vmbr1"] == RoutingDomain("lab"))
    }
}
