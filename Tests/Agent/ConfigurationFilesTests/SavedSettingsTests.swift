import ConfigurationFiles
import PowerDNS
import Testing

@testable import AgentTestSupport

/// What a backup holds of the settings, and what the shared file decides of the page.
@Suite struct SavedSettingsTests {
    private static let secret = "hunter2-hunter2-hunter2"
    private static let mapping = "[mapping.\"lab.example\"]\nnetworks = [\"10.0.5.0/24\"]\n"

    private func load(
        own: String, shared: String? = nil, for purpose: ConfigurationFile.Purpose = .use
    ) throws -> ConfigurationFile.Loaded {
        let directory = try TemporaryDirectory()
        if let shared { try directory.write(Array(shared.utf8), to: "cluster.toml") }
        let text = """
            proxmox.url = "https://pve1:8006"
            proxmox.token_id = "pipam@pve!agent"
            proxmox.token_uuid = "00000000-0000-4000-8000-000000000000"
            cluster.settings_file = "\(shared == nil ? "" : directory.path + "/cluster.toml")"
            \(own)
            """
        try directory.write(Array(text.utf8), to: "config.toml", mode: 0o600)
        return try ConfigurationFile.load(
            path: directory.path + "/config.toml", environment: [:], for: purpose)
    }

    @Test func theSharedFileIsSavedAsWrittenButForSecretsInComments() throws {
        let shared = "# Ours.\n\(Self.mapping)\n[notify]\nenabled   =   true # by mail\n"
        #expect(SavedSettings(try load(own: "", shared: shared)).text == shared)
        let former = SavedSettings(try load(own: "", shared: shared + "#api_key = 'x'\n"))
        #expect(former.text == shared + "#api_key = (secret)\n")
    }

    @Test func withoutOneTheSharedKeysAreSavedInTheirOrder() throws {
        let saved = SavedSettings(
            try load(
                own: """
                    stopped = "withdraw"
                    log.level = "debug"
                    [mapping."z.example"]
                    networks = [{ cidr = "10.0.6.0/24" }]
                    \(Self.mapping)
                    [nameserver]
                    workers = 2
                    keys.pipam.secret = "c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0"
                    [ipam.netbox]
                    url = "https://netbox"
                    Token = "\(Self.secret)"
                    claim_networks = ["10.0.5.0/24"]
                    [web]
                    enabled = true
                    """))
        #expect(
            saved.text == """
                stopped = "withdraw"

                [mapping."z.example"]
                networks = [{ cidr = "10.0.6.0/24" }]

                \(Self.mapping)
                [nameserver.keys.pipam]

                [ipam.netbox]
                url = "https://netbox"
                claim_networks = ["10.0.5.0/24"]

                """)
        #expect(saved.secrets.map(\.fileName) == ["netbox-token", "tsig-pipam"])
    }

    @Test(arguments: ["", "[dns.powerdns]\ndelay = 1\n"])
    func aProviderInTheOwnFileJoinsTheSharedOnes(more: String) throws {
        let provider = "[dns.powerdns]\nurl = \"http://127.0.0.1:8081\"\n"
        let key = "api_key = \"\(Self.secret)\"\n"
        let saved = SavedSettings(try load(own: provider + key, shared: Self.mapping + more))
        #expect(!saved.text.contains(Self.secret))
        #expect(saved.secrets.map(\.fileName) == ["powerdns-api-key"])
        let again = try load(own: "[dns.powerdns]\n" + key, shared: saved.text)
        #expect(again.configuration.powerDNS?.baseURL == "http://127.0.0.1:8081")
        #expect(again.configuration.powerDNS?.delay == .seconds(more.isEmpty ? 5 : 1))
        #expect(saved.hasSameValues(as: SavedSettings(again)))
        #expect(!saved.hasSameValues(as: SavedSettings(try load(own: Self.mapping))))
    }

    @Test(arguments: [nil, true, false], [nil, true, false])
    func onlyAHostsOwnNoWinsOverTheSharedSwitch(own: Bool?, shared: Bool?) throws {
        let line = { (flag: Bool?) in flag.map { "[web]\nenabled = \($0)\n" } ?? "" }
        for purpose in [ConfigurationFile.Purpose.use, .page] {
            let loaded = try load(own: line(own), shared: Self.mapping + line(shared), for: purpose)
            #expect((loaded.configuration.web != nil) == (own != false && (shared ?? own) == true))
        }
    }

    @Test func otherSettingsOfThePageAreNotShared() throws {
        let shared = Self.mapping + "[web]\nenabled = true\nlisten = \"10.0.5.1\"\n"
        let error = #expect(throws: ConfigurationError.self) { try load(own: "", shared: shared) }
        #expect("\(try #require(error))".hasSuffix("except web.enabled"))
    }

    @Test(arguments: [#""api_key" ="#, "old_api_key =", "api_key_old =", "API key:"])
    func aFormerSecretInACommentIsHidden(name: String) throws {
        let kept = "# token_id = 'a'\n# api_key_file = '/b'\n# Note: c\n"
        let saved = SavedSettings(try load(own: "", shared: "\(kept)# \(name) 'former'\n"))
        #expect(saved.text.hasPrefix("\(kept)# \(name) (secret)\n"))
    }
}
