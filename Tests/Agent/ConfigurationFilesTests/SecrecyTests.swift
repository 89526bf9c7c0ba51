import ConfigurationFiles
import Documents
import Testing

/// No message quotes what may be a secret, however wrongly it was written.
@Suite struct SecrecyTests {
    private func message(_ text: String, _ format: DocumentFormat) -> String {
        do {
            let loaded = try ConfigurationFile.decode(
                Array(text.utf8), format: format, path: "c")
            return loaded.warnings.map(\.description).joined()
        } catch {
            return "\(error)"
        }
    }

    /// Secrets of 16, 32, twice 24, and 48 octets, as `openssl rand -base64` has printed them.
    private static let keys = [
        "q0/kTz+1mWvXbn4PLe8yRg==", "/Hx3dLr0/9cVt2mQeZ7bKs+uYw5NfJ1oAiGpE8hD4Tk=",
        "Zm3kQ8vT/r2LxW9bYc5HdN7sPa1GuE4j", "Zm3kQ8vTxr2LxW9bYc5HdN7sPa1GuE4j",
        "u7Rk2VbN9xLq/T4mWc8ZsH1yPd6GfJ3aEo0iKt5+nBv7XrM2QwL9hYg4UzC8eD1S",
    ]

    @Test(
        arguments: keys + keys.map { $0.lowercased() },
        [
            "dns.rfc2136={server=\"192.0.2.1\", key=\"KEY\"}",
            "dns.rfc2136={server=\"192.0.2.1\", key=\"hmac-sha256:lab:KEY\"}",
            "nameserver.keys.lab.secret_file=\"KEY\"", "nameserver.keys.lab.algorithm=\"KEY\"",
            "nameserver.transfer.keys=[\"KEY\"]",
            "nameserver.keys.\"KEY\".algorithm=\"hmac-sha256\"",
        ])
    func aPastedKeyIsHidden(key: String, text: String) {
        let found = message(text.replacing("KEY", with: key), .toml).lowercased()
        #expect(!found.isEmpty)
        for start in 0...key.count - 8 {
            #expect(!found.contains(key.lowercased().dropFirst(start).prefix(8)), "\(found)")
        }
    }

    @Test(arguments: [
        "/etc/pipam/secrets/secondaries/ns1key2027", "keys/TransferKeyForSecondaryNameServers",
        "/var/lib/pipam/credentials/tsig/rfc2136/current", "/srv/k8s/site1/rack2/pve01/ns1/tsig",
        "k8s/site1/rack2/pve01r2dc1/ns1/tsig2026.key", "pipam.d/transferkeyforsecondaries2026.key",
    ])
    func anOrdinaryPathIsQuoted(path: String) {
        #expect(message("nameserver.keys.lab.secret_file=\"\(path)\"", .toml).contains(path))
    }

    @Test(arguments: [
        ("proxmox.token_uuid=SECRETabc-12#x", "proxmox.token_uuid: found neither true nor false"),
        ("proxmox.token_uuid=12SECRET#x", "proxmox.token_uuid: found neither true nor false"),
        ("proxmox.token_uuid = =SECRET", "proxmox.token_uuid: found neither true nor false"),
        ("SECRETz1mWvXbn4PLe8yRg==", "found ==; write key = value"),
        ("[nameserver.keys.lab]\nSECRETz1mWvXbn4PLe8yRg==\n", "found ==; write key = value"),
        ("proxmox.token_uuid=\"\\uSECRET\"", "a \\u escape is invalid"),
        ("proxmox.token_uuid=\"SECRET", "a string has no closing quote"),
        ("proxmox.token_uuid=[\"SECRET\"]", "proxmox.token_uuid: found another kind of value"),
        ("proxmox.token_uuid={SECRET=1}", "proxmox.token_uuid: found another kind of value"),
        ("proxmox=\"SECRET\"", "proxmox: found a string, wanted a table"),
        ("dns.powerdns.api_key=SECRET#x", "dns.powerdns.api_key: found neither"),
        ("dns.powerdns=\"SECRET\"", "dns.powerdns: found a string, wanted a table"),
        ("dns.powerdns.api_key=[\"SECRET\"]", "dns.powerdns.api_key: found another kind of value"),
        ("dns.powerdns.api_key=\"SECRET SECRET\"", "dns.powerdns.api_key: the secret here is"),
        ("dns.powerdns.api_key_file=\"SECRET\"", "to give the secret itself, use api_key"),
        ("dns.powerdns.api_kye=\"SECRET\"", "dns.powerdns.api_kye: unknown key"),
        ("dns.powerdns.url=\"http://pdns?key=SECRET\"", "dns.powerdns.url: found a URL with a"),
        ("proxmox.token_uuid_file=\"SECRET\"", "to give the secret itself, use token_uuid"),
        ("proxmox.token_id=\"a@pve!t=SECRET\"", "the secret after the '=' as token_uuid"),
        ("proxmox.token_id=\"PVEAPIToken=a@pve!t=SECRET\"", "proxmox.token_id: has a '=' in it"),
        ("proxmox.token_id=\"a@pve!t:SECRET\"", "proxmox.token_id: is not a token"),
        (
            "proxmox={token_id=\"t\", user=\"a=SECRET\", realm=\"pve\"}",
            "proxmox.token_id: is not a token"
        ),
        (
            "proxmox={token_id=\"a@pve!SECRET\", user=\"b\"}",
            "proxmox.token_id: names another user"
        ),
        ("proxmox.url=\"https://root:SECRET@pve:8006\"", "proxmox.url: found a URL with a user"),
        ("proxmox.url=[\"https://pve?token=SECRET\"]", "proxmox.url: found a URL with a user"),
        ("dns.powerdns.url=\"http://a:SECRET@pdns\"", "dns.powerdns.url: found a URL with a user"),
    ])
    func inTOML(text: String, expected: String) {
        let found = message(text, .toml)
        #expect(!found.contains("SECR"), "\(found)")
        #expect(found.contains(expected), "\(found)")
    }

    @Test(arguments: ["*SECRET", "!SECRET", "[SECRET]", "{SECRET: 1}", "\"SECRET", "a: SECRET"])
    func inYAML(value: String) {
        let found = message("proxmox:\n  token_uuid: \(value)\n", .yaml)
        #expect(!found.contains("SECRET") && found.contains("c:"), "\(found)")
    }

    @Test(arguments: ["98765", "\"98765\"", "{\"a\": 98765}"])
    func inJSON(value: String) {
        let found = message("{\"proxmox\": {\"token_uuid\": [\(value)]}}", .json)
        #expect(!found.contains("98765"), "\(found)")
        #expect(found.contains("proxmox.token_uuid: found another kind of value"))
    }
}
