import ConfigurationFiles
import Foundation
import Inventory
import NodeEnrolment
import Testing

@testable import AgentTestSupport

/// The cluster's Proxmox token, on its way from a folder that only root reads to each agent.
@Suite struct ClusterAccessTests {
    private static let secret = "00000000-0000-4000-8000-000000000001"
    private let lab: EnrolmentLab
    private let proxmox: ProxmoxStandIn

    init() throws {
        lab = try EnrolmentLab()
        proxmox = try ProxmoxStandIn(in: lab.path)
    }

    private func enroll() async throws -> EnrolmentReport {
        var configuration = Configuration()
        configuration.dataDirectory = lab.data("data")
        configuration.cluster.node = "pve1"
        configuration.cluster.advertise = ["pve1.example.com"]
        return try await Enrolment.run(
            configuration, Enrolment.Options(), nowSeconds: lab.now, proxmoxRoot: proxmox.root)
    }

    /// The agent's configuration; `own` is what the host's own file has besides `data_dir`.
    private func load(
        _ own: String = "", for purpose: ConfigurationFile.Purpose = .use
    ) throws -> ConfigurationFile.Loaded {
        let path = "\(lab.path)/config.toml"
        try "data_dir = \"\(lab.data("data"))\"\n\(own)"
            .write(toFile: path, atomically: false, encoding: .utf8)
        return try ConfigurationFile.load(
            path: path, environment: [:], for: purpose, proxmoxRoot: proxmox.root)
    }

    @Test func anAgentIsGivenWhatItReadsGuestsWith() async throws {
        try proxmox.write(
            "[mapping.\"lab.internal\"]\nnetworks = [\"10.0.0.0/8\"]\n", to: "pipam/cluster.toml")
        // Before there is a token, the host runs and reads no guests.
        _ = try await enroll()
        #expect(try load(for: .start).configuration.proxmox.urls.isEmpty)

        try proxmox.write("pipam@pve!cluster=\(Self.secret)\n", to: "priv/pipam/proxmox-token")
        try proxmox.write("an authority", to: "pve-root-ca.pem")
        #expect(try await enroll().actions == ["gave the agent proxmox-ca.crt, proxmox-token"])
        #expect(try await enroll().actions.isEmpty)
        let read = try load().configuration.proxmox
        #expect(read.urls.first == "https://localhost:8006")
        #expect(read.tokenID == "pipam@pve!cluster" && read.tokenSecret?.exposed == Self.secret)
        #expect(read.caFile == "\(lab.data("data"))/proxmox-ca.crt")
        let kept = try FileManager.default.attributesOfItem(
            atPath: "\(lab.data("data"))/proxmox-token")
        #expect(kept[.posixPermissions] as? Int == 0o600)
    }

    @Test func whatTheHostSaysItselfCounts() async throws {
        _ = try await enroll()
        try proxmox.write("pipam@pve!cluster=\(Self.secret)\n", to: "priv/pipam/proxmox-token")
        _ = try await enroll()
        let own = """
            [proxmox]
            url = "https://pve9:8006"
            token_id = "pipam@pve!own"
            token_uuid = "00000000-0000-4000-8000-000000000009"
            """
        let read = try load(own).configuration.proxmox
        #expect(read.urls == ["https://pve9:8006"] && read.tokenID == "pipam@pve!own")
        let some = try load("proxmox.concurrency = 3").configuration.proxmox
        #expect(some.concurrency == 3 && some.tokenID == "pipam@pve!cluster")
    }

    @Test func onlyATokenThatIsSurelyGoneIsRemoved() async throws {
        _ = try await enroll()
        try proxmox.write("pipam@pve!cluster=\(Self.secret)\n", to: "priv/pipam/proxmox-token")
        _ = try await enroll()
        for goAway in [ProxmoxStandIn.unmount, ProxmoxStandIn.die] {
            try goAway(proxmox)()
            _ = try await enroll()
            #expect(FileManager.default.fileExists(atPath: "\(lab.data("data"))/proxmox-token"))
            try proxmox.mount()
        }
        try proxmox.remove("priv/pipam/proxmox-token")
        #expect(try await enroll().actions.count == 1)
        #expect(!FileManager.default.fileExists(atPath: "\(lab.data("data"))/proxmox-token"))
    }
}
