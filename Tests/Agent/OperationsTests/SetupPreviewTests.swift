import ClusterMembership
import ClusterState
import ConfigurationFiles
import Control
import Documents
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import Operations

/// Which removals are setup's own. In force is example.com, with web1 at 10.0.0.1.
@Suite struct SetupPreviewTests {
    private static let typo = "skip_cidrs = [\"10.0.0.240/8\"]\n"
    private static let renamed = mapping("new.test")

    private static func mapping(_ domain: String, _ network: String = "10.0.0.0/8") -> String {
        "[mapping.\"\(domain)\"]\nnetworks = [\"\(network)\"]\n"
    }

    private func settings(_ file: String) throws -> ClusterSettings {
        let access = #"proxmox = {url = "https://a", token_id = "a@pve!a", token_uuid = "1"}"#
        let text = Array("\(access)\n\(file)".utf8)
        return ClusterSettings(
            try ConfigurationFile.decode(text, format: .toml, path: "a").configuration)
    }

    /// - Parameter options: those of the command line.
    /// - Parameter waiting: the file that the leader has read.
    private func preview(
        _ file: String, _ options: String, waiting: String? = nil, _ control: Subjects
    ) async throws -> SetupPreview {
        var state = await control.store.state
        if let waiting {
            let body = Command.Body.configure(try settings(waiting))
            state = state.dryRun(Command(body, atSeconds: state.clockSeconds)).state
        }
        let domain = file.contains("new.test") ? "new.test" : "example.com"
        var draft = SetupDraft(path: "a", text: [], domain: domain)
        draft.choosesDomain = options.contains("--domain")
        draft.choosesNetworks = options.contains("--network")
        let change = SetupChange(
            draft, from: state.fileSettings, to: try settings(file), initialZone: nil)
        return SetupPreview(of: change, in: state)
    }

    @Test(
        arguments: [
            (renamed, "--domain", true), (renamed, "", false), (renamed, "--network", false),
            (renamed + "[network.cameras]\nprefix = \"10.9.2.0/24\"", "--domain", true),
            (typo + renamed, "--domain --network", false),
            ("dns.reserved_names = [\"web1\"]\n" + renamed, "--domain", false),
            (typo + mapping("example.com"), "--domain --network", false),
            (mapping("example.com", "10.1.0.0/16"), "--network", true),
            (mapping("example.com", "10.1.0.0/16"), "--domain", false),
            (mapping("new.test", "10.1.0.0/16"), "--domain", false),
            (
                mapping("example.com") + mapping("new.test", "10.0.0.0/24"), "--domain --network",
                true
            ),
        ] as [(String, String, Bool)], [false, true])
    func onlyWhatWasAskedForIsOwn(run: (String, String, Bool), isRepeated: Bool) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let (file, options, isOwn) = run
        let found = try await preview(file, options, waiting: isRepeated ? file : nil, control)
        #expect(found.removals?.first.contains { $0.name == "web1.example.com." } == true)
        #expect((found.otherRemovals == nil) == isOwn)
        #expect((found.arrival == .whole) == isRepeated)
    }

    @Test func aTypoAfterSetupsWriteIsNotOwn() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let found = try await preview(
            Self.renamed, "--domain", waiting: Self.typo + Self.renamed, control)
        #expect(found.otherRemovals?.first.contains { $0.name == "web1.new.test." } == true)
    }

    @Test func recordsBelowTheDomainAreInTheWayAndEntriesAreNot() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        _ = try await control.importList("10.0.0.30 printer scanner")
        var aliases = GuestSetRequest()
        aliases.vmid = 101
        aliases.aliases = ["films", "tv.example.com"]
        _ = try await control.guestEdits.set(aliases)
        var wanted = FormerDomain(name: "example.com")
        wanted.lostNames = ["tv.example.com"]
        #expect(try await preview(Self.renamed, "--domain", control).formerDomain == wanted)
        wanted.hasRecords = true
        for name in ["example.com", "www.example.com"] {
            _ = try await control.records.add(.init(name: name, type: "TXT", data: ["x"]))
            #expect(try await preview(Self.renamed, "--domain", control).formerDomain == wanted)
            wanted.obstacles = ["www.example.com TXT"]
        }
    }
}
