import HTTPClient
import Inventory
import NetBox
import Testing

@testable import AgentTestSupport
@testable import ConfigurationFiles

/// What the keys of NetBox take and refuse.
@Suite struct NetBoxValueTests {
    private let sample = ConfigurationSample()
    private static let url = "ipam.netbox.url = \"https://netbox.example.com\"\n"
    private static let token = "ipam.netbox.token = \"very-secret\"\n"
    private static let digits = [String](repeating: "AB", count: 32).joined(separator: ":")

    @Test func everyKeyArrives() throws {
        let text = """
            [ipam]
            provider = "netbox"
            [ipam.netbox]
            url = "https://Tools.example.com/netbox/api/"
            token = "very-secret"
            cluster = "pve1"
            fields = ["vcpus", "status"]
            defaults = ["tenant=sales", "cost_centre = 4=2"]
            ca_file = "ca.pem"
            fingerprint = "\(Self.digits)"
            auto_approve = true
            timeout = 30
            delay = 0
            claim_networks = ["10.0.5.7/24", "2001:db8::/64"]
            """
        var expected = NetBoxSettings(
            baseURL: "https://tools.example.com/netbox", token: try #require(Secret("very-secret")))
        expected.clusterName = "pve1"
        expected.fields = [.status, .vcpus]
        expected.defaults = NetBoxDefaults(["tenant": "sales", "cost_centre": "4=2"])
        expected.trust = HTTPTrust(
            caFile: "ca.pem", includesSystemRoots: false,
            fingerprints: [String(repeating: "ab", count: 32)], needsBoth: true)
        expected.isAutomaticallyApproved = true
        expected.timeout = .seconds(30)
        expected.delay = .zero
        expected.claimNetworks = [
            try #require(CIDR("10.0.5.0/24")), try #require(CIDR("2001:db8::/64")),
        ]
        let loaded = try sample.load(text)
        #expect(loaded.configuration.netBox == expected)
        #expect(loaded.warnings.isEmpty)
    }

    /// The format of the Go program of the same name.
    @Test func aConfigurationOfTheAncestorWorks() throws {
        let text = """
            [ipam]
            provider = "netbox"
            [ipam.netbox]
            url = "https://netbox.example.com"
            token = "0123456789abcdef0123456789abcdef01234567"
            cluster = "homelab"
            """
        let loaded = try sample.load(text)
        #expect(loaded.configuration.netBox?.clusterName == "homelab" && loaded.warnings.isEmpty)
        #expect(loaded.configuration.netBox?.isAutomaticallyApproved == false)
    }

    /// Earlier releases ignored these keys, so an upgrade must not fail because of them.
    @Test(arguments: ["ipam.provider = \"netbox\"", url, token])
    func whatIsMissingIsAWarning(text: String) throws {
        let loaded = try sample.load(text)
        #expect(loaded.configuration.netBox == nil && loaded.warnings.count == 1)
    }

    @Test(arguments: [
        (token + "ipam.netbox.url = \"netbox\"", "ipam.netbox.url: found \"netbox\", wanted"),
        (url + token + "ipam.netbox.fields = [\"cpu\"]", "ipam.netbox.fields: found \"cpu\""),
        (
            url + token + "ipam.netbox.defaults = [\"sales\"]",
            "ipam.netbox.defaults: found \"sales\""
        ),
        (url + token + "ipam.netbox.defaults = [\"disk=1\"]", "ipam.netbox.defaults: pipam"),
        (url + token + "ipam.netbox.timeout = 1", "ipam.netbox.timeout: found the number 1"),
    ])
    func aWrongValueIsRefused(text: String, start: String) {
        let found = sample.problems(text)
        #expect(found.contains { $0.hasPrefix(start) }, "\(found)")
    }
}
