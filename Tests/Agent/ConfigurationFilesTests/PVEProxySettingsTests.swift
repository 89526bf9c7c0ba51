import ConfigurationFiles
import Inventory
import Testing

@testable import AgentTestSupport

@Suite struct PVEProxySettingsTests {
    private func read(_ text: String) throws -> PVEProxySettings {
        let directory = try TemporaryDirectory()
        try directory.write(Array(text.utf8), to: "pveproxy")
        return try PVEProxySettings.current(path: "\(directory.path)/pveproxy")
    }

    /// As in pveproxy(8): clients in the first list only, in both, in the second, in neither.
    @Test(arguments: [
        ("", [true, true, false, true]), ("POLICY=allow", [true, true, false, true]),
        ("POLICY=deny", [true, false, false, false]),
    ])
    func thePolicyDecidesAboutBothListsAndNeither(policy: String, admitted: [Bool]) throws {
        let list = try read("ALLOW_FROM=10.0.0.1-10.0.0.2\nDENY_FROM=10.0.0.2/31\n\(policy)").access
        #expect((1...4).compactMap { IPAddress("10.0.0.\($0)") }.map(list.admits) == admitted)
    }

    @Test(arguments: [
        "export ALLOW_FROM='::1, 10.1.0.0/16' # office", "ALLOW_FROM=\"10.1/16\"\r",
        "LAN=10.1.0.7; ALLOW_FROM=\"::1,\\\n$LAN\"", "ALLOW_FROM=::ffff:10.1.0.7",
        "ALLOW_FROM=all\nALLOW_FROM='10.1.0.1 + 6'\n#ALLOW_FROM=all",
    ])
    func listsAreReadAsPeopleWriteThem(text: String) throws {
        let list = try read("\(text)\nDENY_FROM=all").access
        let clients = ["10.1.0.7", "10.2.0.7", "fd00::7"].compactMap { IPAddress($0) }
        #expect(clients.map(list.admits) == [true, false, false])
    }

    @Test func aWrongEntryIsNamed() {
        let error = #expect(throws: (any Error).self) { try read("DENY_FROM=10.0.0.1,guests") }
        #expect(error.map { "\($0)" }?.contains("pveproxy: DENY_FROM: found \"guests\"") == true)
    }

    @Test(arguments: [
        ("LISTEN_IP=fd00::1", "[fd00::1]"), ("LISTEN_IP=0.0.0.0", "localhost"),
        ("ALLOW_FROM=127.0.0.1\nDENY_FROM=all", "127.0.0.1"),
    ])
    func theAPIIsAskedWhereItAnswers(text: String, host: String) throws {
        #expect(try read(text).urls.first == "https://\(host):8006")
    }
}
