import ConfigurationFiles
import Testing

@testable import AgentTestSupport

/// Each problem is reported with the file that it is in.
@Suite struct SharedSettingsTests {
    /// Loads a host's file beside a shared one and returns the places of the problems.
    private func problems(own: String = "", shared: String) throws -> [String] {
        let directory = try TemporaryDirectory()
        return Self.places(of: try write(own: own, shared: shared, to: directory))
    }

    /// Writes the two files and returns the path of the host's own.
    private func write(
        own: String, shared: String, to directory: borrowing TemporaryDirectory
    ) throws -> String {
        try directory.write(Array(shared.utf8), to: "cluster.toml")
        let text = """
            proxmox.url = "https://pve1:8006"
            proxmox.token_id = "pipam@pve!agent"
            proxmox.token_uuid = "00000000-0000-4000-8000-000000000000"
            cluster.settings_file = "\(directory.path)/cluster.toml"
            \(own)
            """
        try directory.write(Array(text.utf8), to: "config.toml", mode: 0o600)
        return directory.path + "/config.toml"
    }

    private static func places(of path: String) -> [String] {
        do {
            _ = try ConfigurationFile.load(path: path, environment: [:])
            return []
        } catch {
            guard case .invalid(let problems) = error else { return ["\(error)"] }
            return problems.map {
                let name = $0.path.split(separator: "/").last ?? ""
                return "\(name):\($0.line ?? 0): \($0.key ?? "")"
            }
        }
    }

    @Test func aValueInTheSharedFileIsReportedWithThatFile() throws {
        #expect(
            try problems(
                shared: """
                    [dns]
                    ttl_guest = 60

                    [mapping."example.com"]
                    networks = ["10.0.0.0/8", "10.0.0.300/8"]
                    """) == ["cluster.toml:5: mapping.\"example.com\".networks"])
        #expect(
            try problems(
                own: "[dns]\nttl_guest = 60",
                shared: "skip_cidrs = []\ndns.ttl_guest = \"long\"")
                == ["cluster.toml:2: dns.ttl_guest"])
    }

    @Test func aValueInTheHostsOwnFileIsReportedWithThatFile() throws {
        #expect(
            try problems(
                own: "log.level = \"loud\"", shared: "skip_cidrs = [\"10.0.0.0/99\"]")
                == ["config.toml:5: log.level", "cluster.toml:1: skip_cidrs"])
    }

    @Test(arguments: ["api_key", "API_KEY"])
    func aSecretInTheSharedFileIsRefused(key: String) throws {
        #expect(
            try problems(shared: "dns.powerdns.\(key) = \"secret\"")
                == ["cluster.toml:1: dns.powerdns.\(key)"])
    }

    @Test(arguments: ["ipam.netbox.token", "ipam.phpipam.password", "nameserver.keys.a.secret"])
    func noOtherSecretMayStandThere(key: String) throws {
        #expect(try problems(shared: "\(key) = \"secret\"") == ["cluster.toml:1: \(key)"])
    }

    @Test(arguments: [
        ("nameserver.listen = [\"10.0.0.1\"]", "belongs to each host's own file"),
        ("skip_tag = [\"a\"]", "did you mean skip_tags?"),
        ("Skip_Tags = [\"a\"]", "did you mean skip_tags?"),
        ("proxmox.timeout = 5", "belongs to each host's own file"),
        ("log.level = \"info\"", "belongs to each host's own file"),
    ]) func aMisspeltKeyIsDistinguishedFromOneOfTheHosts(line: String, message: String) throws {
        let directory = try TemporaryDirectory()
        let path = try write(own: "", shared: line, to: directory)
        let error = #expect(throws: ConfigurationError.self) {
            try ConfigurationFile.load(path: path, environment: [:])
        }
        #expect(error?.description.contains(message) == true, "\(error?.description ?? "")")
    }

    @Test func aValueOfTheHostThatHasNoEffectIsReported() throws {
        let directory = try TemporaryDirectory()
        let path = try write(
            own: "skip_tags = [\"a\"]\nskip_pools = [\"b\"]\ndns.ttl_guest = 60",
            shared: "skip_pools = [\"b\"]\nskip_tags = [\"c\"]\ndns.ttl_ns = 60",
            to: directory)
        let warnings = try ConfigurationFile.load(path: path, environment: [:]).warnings
        let reported = warnings.filter { $0.message.contains("has no effect") }
        #expect(reported.map(\.key) == ["skip_tags"] && reported.first?.line == 5, "\(warnings)")
    }

    @Test func bothGoodAreJoined() throws {
        #expect(
            try problems(
                own: "dns.ttl_guest = 60",
                shared: "mapping.\"example.com\".networks = [\"10.0.0.0/8\"]") == [])
    }
}
