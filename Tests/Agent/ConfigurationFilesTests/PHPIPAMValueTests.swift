import HTTPClient
import Inventory
import PHPIPAM
import Testing

@testable import AgentTestSupport
@testable import ConfigurationFiles

/// What the keys of phpIPAM take and refuse.
@Suite struct PHPIPAMValueTests {
    private let sample = ConfigurationSample()
    private static let url = "ipam.phpipam.url = \"https://ipam.example.com\"\n"
    private static let token = "ipam.phpipam.token = \"very-secret\"\n"

    @Test func everyKeyArrives() throws {
        let text = """
            [ipam.phpipam]
            url = "https://Tools.example.com/phpipam/api/"
            app = "pve"
            user = "pipam"
            password = "very-secret"
            sections = ["Servers", "Labs"]
            fields = ["mac", "hostname"]
            ca_file = "ca.pem"
            insecure = false
            auto_approve = true
            timeout = 30
            delay = 0
            claim_networks = ["10.0.5.7/24"]
            """
        let password = try #require(Secret("very-secret"))
        var expected = PHPIPAMSettings(
            baseURL: "https://tools.example.com/phpipam", access: .user("pipam", password: password)
        )
        expected.app = "pve"
        expected.sections = ["Labs", "Servers"]
        expected.fields = [.hostname, .mac]
        expected.trust = HTTPTrust(caFile: "ca.pem", includesSystemRoots: false)
        expected.isAutomaticallyApproved = true
        expected.timeout = .seconds(30)
        expected.delay = .zero
        expected.claimNetworks = [try #require(CIDR("10.0.5.0/24"))]
        let loaded = try sample.load(text)
        #expect(loaded.configuration.phpIPAM == expected)
        #expect(loaded.configuration.netBox == nil && loaded.warnings.isEmpty)
    }

    @Test func urlAndCodeAreEnough() throws {
        let loaded = try sample.load("ipam.provider = \"phpipam\"\n" + Self.url + Self.token)
        #expect(loaded.configuration.phpIPAM?.app == "pipam" && loaded.warnings.isEmpty)
    }

    private static let wrongValues: [(text: String, start: String)] = [
        ("", "ipam.phpipam.token: missing"),
        ("user = \"a\"", "ipam.phpipam.password: missing"),
        ("user = \"a\"\ntoken = \"b\"", "ipam.phpipam.user: cannot be combined"),
        ("token = \"b\"\napp = \"a/b\"", "ipam.phpipam.app: found \"a/b\""),
        ("token = \"b\"\nfields = [\"note\"]", "ipam.phpipam.fields: found \"note\""),
    ]

    @Test(arguments: wrongValues)
    func aWrongValueIsRefused(text: String, start: String) {
        let section = "[ipam.phpipam]\nurl = \"https://ipam.example.com\"\n"
        let found = sample.problems(section + text)
        #expect(found.contains { $0.hasPrefix(start) }, "\(found)")
    }
}
