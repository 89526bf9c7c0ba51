import ConfigurationFiles
import Documents
import Foundation
import GuestObservation
import Inventory
import Testing

/// The documents agree with what the configuration takes.
@Suite struct DocumentationTests {
    private func lines(of path: String) throws -> [String] {
        let root = #filePath.split(separator: "/").dropLast(5).map { "/" + $0 }.joined()
        return try String(contentsOfFile: "\(root)/\(path)", encoding: .utf8)
            .split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    }

    @Test func theDocumentListsTheSecrets() throws {
        let found = try lines(of: "docs/reference/configuration.md").filter {
            $0.contains("| PIPAM_")
        }
        expectSame(
            found,
            [
                "| `proxmox.token_uuid` | PIPAM_PROXMOX_TOKEN_UUID | `proxmox.token_uuid_file` "
                    + "| proxmox-token |",
                "| `dns.powerdns.api_key` | PIPAM_POWERDNS_API_KEY | `dns.powerdns.api_key_file` "
                    + "| powerdns-api-key |",
                "| `nameserver.keys.<name>.secret` | PIPAM_TSIG_<NAME> "
                    + "| `nameserver.keys.<name>.secret_file` | tsig-<name> |",
                "| `ipam.netbox.token` | PIPAM_NETBOX_TOKEN | `ipam.netbox.token_file` "
                    + "| netbox-token |",
                "| `ipam.phpipam.token` | PIPAM_PHPIPAM_TOKEN | `ipam.phpipam.token_file` "
                    + "| phpipam-token |",
                "| `ipam.phpipam.password` | PIPAM_PHPIPAM_PASSWORD "
                    + "| `ipam.phpipam.password_file` | phpipam-password |",
            ])
    }

    /// The examples in the documents are valid configurations.
    @Test func theExamplesWork() throws {
        let document = try lines(of: "docs/reference/configuration.md")
        let example = document.drop { $0 != "    [proxmox]" }.prefix { !$0.hasPrefix("`") }
            .map { $0.dropFirst(4) }.joined(separator: "\n")
            .replacing("token_uuid_file", with: "token_uuid")
        let loaded = try ConfigurationFile.decode(
            Array(example.utf8), format: .toml, path: "config.toml")
        #expect(loaded.warnings.isEmpty)
        #expect(loaded.configuration.mappings.count == 1)

        let notes = try lines(of: "docs/guides/guest-notes.md").filter { $0.hasPrefix("    ") }
            .map { $0.dropFirst(4) }.prefix { !$0.hasPrefix("line ") }.joined(separator: "\n")
        let reading = GuestNotes.read(notes)
        #expect(reading.problem == nil)
        #expect(reading.settings.name == "web1")
        #expect(reading.settings.mapping.count == 1)
    }

    private func expectSame(_ found: [String], _ expected: [String]) {
        let missing = Set(expected).subtracting(found).sorted()
        let extra = Set(found).subtracting(expected).sorted()
        #expect(missing.isEmpty, "missing:\n\(missing.joined(separator: "\n"))")
        #expect(extra.isEmpty, "too many:\n\(extra.joined(separator: "\n"))")
        #expect(found.count == expected.count)
    }
}
