import ConfigurationFiles
import Inventory
import Testing

@testable import AgentTestSupport

/// Proxmox's file system is away for some seconds at every upgrade, and with it the settings that
/// hosts share.
@Suite struct SharedSettingsAwayTests {
    private let lab: EnrolmentLab
    private let proxmox: ProxmoxStandIn

    init() throws {
        lab = try EnrolmentLab()
        proxmox = try ProxmoxStandIn(in: lab.path)
        let text = """
            data_dir = "\(lab.path)/data"
            proxmox.url = "https://pve1:8006"
            proxmox.token_id = "pipam@pve!agent"
            proxmox.token_uuid = "1234-5678"
            mapping."example.com".networks = ["10.0.0.0/8"]
            """
        try lab.write(text, to: "config.toml")
    }

    private func load(
        for purpose: ConfigurationFile.Purpose = .start
    ) throws -> ConfigurationFile.Loaded {
        try ConfigurationFile.load(
            path: "\(lab.path)/config.toml", environment: [:], for: purpose,
            proxmoxRoot: proxmox.root)
    }

    private func skipped(_ loaded: ConfigurationFile.Loaded) -> [String] {
        loaded.configuration.skippedNetworks.map(\.description)
    }

    /// Keeps the shared settings as the agent does after it has read a configuration.
    private func keep(_ loaded: ConfigurationFile.Loaded) throws {
        try KeptSharedSettings.keep(loaded.shared, in: "\(lab.path)/data")
    }

    @Test(arguments: [false, true])
    func whatTheFileSaidLastCountsWhileItIsAway(isDead: Bool) throws {
        try proxmox.write("skip_cidrs = [\"10.9.0.0/16\"]", to: "pipam/cluster.toml")
        let before = try load()
        #expect(skipped(before) == ["10.9.0.0/16"] && before.shared?.isCurrent == true)
        try keep(before)
        try isDead ? proxmox.die() : proxmox.unmount()
        let away = try load()
        #expect(skipped(away) == ["10.9.0.0/16"])
        #expect(away.shared?.isCurrent == false)
        #expect(away.warnings.map(\.path) == [proxmox.settingsFile])
        try keep(away)
        try proxmox.mount()
        #expect(try load().shared?.isCurrent == true)
    }

    @Test func aFileThatIsGoneFromAPlaceThatIsThereIsGone() throws {
        try proxmox.write("skip_cidrs = [\"10.9.0.0/16\"]", to: "pipam/cluster.toml")
        try keep(try load())
        try proxmox.remove("pipam/cluster.toml")
        let gone = try load()
        #expect(skipped(gone).isEmpty && gone.shared?.isCurrent == true && gone.warnings.isEmpty)
        // The agent also remembers that there was no shared file.
        try keep(gone)
        try proxmox.unmount()
        #expect(skipped(try load()).isEmpty)
    }

    @Test func aStartWithNothingKeptLeavesTheClustersSettingsAlone() throws {
        try proxmox.write("skip_cidrs = [\"10.9.0.0/16\"]", to: "pipam/cluster.toml")
        try proxmox.unmount()
        let loaded = try load()
        #expect(loaded.shared?.isCurrent == false && loaded.sharedPath == nil)
        #expect(loaded.warnings.first?.message.contains("pve-cluster") == true)
    }

    @Test func aHostsOwnFileThatNeedsTheSharedOneWaitsForIt() throws {
        let text = """
            proxmox = { url = "https://pve1:8006", token_id = "a@pve!b", token_uuid = "1" }
            dns.powerdns.api_key = "key"
            """
        try lab.write(text, to: "config.toml")
        try proxmox.write(
            "dns.powerdns.url = \"http://127.0.0.1:8081\"", to: "pipam/cluster.toml")
        #expect(try load().configuration.powerDNS != nil)
        try proxmox.unmount()
        let error = #expect(throws: ConfigurationError.self) { try load() }
        #expect(error?.isTransient == true)
    }

    @Test func aWrongSharedFileStopsNoAgentThatKnowsTheOneBefore() throws {
        try proxmox.write("skip_cidrs = [\"10.9.0.0/16\"]", to: "pipam/cluster.toml")
        try keep(try load())
        try proxmox.write("skip_cidrs = [\"10.9.0.0/99\"]", to: "pipam/cluster.toml")
        let loaded = try load()
        #expect(skipped(loaded) == ["10.9.0.0/16"])
        #expect(loaded.warnings.first?.message.contains("10.9.0.0/99") == true)
        // Whoever asks for the current settings gets the error.
        let error = #expect(throws: ConfigurationError.self) { try load(for: .use) }
        #expect(error?.isTransient == false)
    }

    @Test func anEnrolmentNeedsNeitherSecretsNorTheSharedFile() throws {
        let text = """
            cluster.node = "pve1"
            proxmox.url = "no sense"
            nameserver.keys."xfr.example" = {}
            nameserver.transfer.keys = ["xfr.example"]
            """
        try lab.write(text, to: "config.toml")
        try proxmox.write("nonsense", to: "pipam/cluster.toml")
        #expect(throws: ConfigurationError.self) { try load() }
        let loaded = try load(for: .enrolment)
        #expect(loaded.configuration.cluster.node == "pve1")
        #expect(loaded.warnings.contains { $0.key == "proxmox.url" })
        #expect(!loaded.warnings.contains { $0.message.contains("secret") })
        try lab.write("cluster.node = \"a b\"", to: "config.toml")
        #expect(throws: ConfigurationError.self) { try load(for: .enrolment) }
    }
}
