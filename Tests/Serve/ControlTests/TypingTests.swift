import ControlServing
import Foundation
import JSON
import TestServers
import Testing
import control_fixture

/// What `pipamctl` does for somebody who types: corrections and completions.
@Suite struct TypingTests {
    private func pipamctl(
        _ words: [String], at path: String = "/nowhere"
    ) async throws -> (status: Int32, output: String, errors: String) {
        try await Program.run(
            Programs.pipamctl, words,
            environment: ["PIPAM_SOCKET": path])
    }

    @Test(arguments: [
        ("staus", "'pipamctl status'?"), ("stat", "'pipamctl status'?"),
        ("guest lst", "'pipamctl guest list'?"), ("zone dnssec enabel", "zone dnssec enable'?"),
        ("cluster member", "'pipamctl cluster members'?"), ("Guest list", "'pipamctl guest'?"),
        ("status --exitcode", "'--exit-code'?"), ("zone list --jsn", "'--json'?"),
        ("record list example.com", "'--name example.com' or '--zone example.com'?"),
        ("record remove a.example.com b.example.com", "one name at a time"),
        ("mute two_hosts", "'pipamctl problem mute'?"), ("scan", "'pipamctl network scan'?"),
        ("import a.csv", "'pipamctl address import a.csv' or"),
        ("device list", "'pipamctl address list --kind device'"),
        ("record delete a", "'pipamctl record remove'?"),
        ("guest rename a b", "'pipamctl guest set a --name b'?"),
        ("address show 10.0.0.1", "'pipamctl search 10.0.0.1'?"),
        ("reset", "'pipam reset'?"), ("cluster reset", "'pipam reset'?"),
        ("setup --tags", "'--address-tags'?"),
        ("address add nas 10.0.0.1", "'pipamctl address add 10.0.0.1 --name nas'?"),
        ("plan show example.com", "'--zone example.com'?"),
        ("lookup nas", "'pipamctl search nas'?"), ("whois 10.0.0.1", "'pipamctl search 10.0.0.1'?"),
        ("why web", "'pipamctl guest show web'?"), ("notify send", "'pipamctl notify test'?"),
        ("notify on", "'pipamctl setup --notify'?"), ("host add", "'pipamctl address add'?"),
        ("host add nas 10.0.0.1", "'pipamctl address add 10.0.0.1 --name nas'?"),
        ("host add 10.0.0.1 nas --note a", "'pipamctl address add 10.0.0.1 --name nas --note a'?"),
    ])
    func aMisspeltWordIsCorrected(words: String, correction: String) async throws {
        let result = try await pipamctl(words.split(separator: " ").map(String.init))
        #expect(result.status == 64 && result.output.isEmpty)
        #expect(
            result.errors.contains("Did you mean \(correction)")
                || result.errors.contains(correction))
    }

    /// A line of a zone file, and its words in other orders.
    @Test(arguments: [
        "www.example.com A 192.0.2.1", "www.example.com 192.0.2.1", "www.example.com 192.0.2.1 A",
        "A www.example.com 192.0.2.1", "www.example.com IN A 192.0.2.1",
        "www.example.com 3600 IN A 192.0.2.1", "www.example.com IN 1h a 192.0.2.1",
    ])
    func aRecordIsAcceptedAsItIsTyped(words: String) async throws {
        try await RunningServer.with { server in
            let result = try await pipamctl(
                ["record", "add"] + words.split(separator: " ").map(String.init),
                at: server.settings.socketPath)
            #expect(result.status == 0, "\(result.errors)")
            let lines = result.output.uppercased().split(separator: "\n")
            #expect(lines.contains("+ WWW.EXAMPLE.COM A 192.0.2.1"), "\(result.output)")
        }
    }

    @Test func whatResemblesNothingIsAnsweredWithWhatThereIs() async throws {
        let result = try await pipamctl(["guest", "frobnicate"])
        #expect(result.status == 64)
        #expect(
            result.errors == """
                Error: There is no command 'pipamctl guest frobnicate'.
                  The commands are: list, show, set, unset, hide, unhide, move, forget.
                  See 'pipamctl guest --help' for more information.

                """)
    }

    /// A script reads standard output, whatever went wrong.
    @Test(arguments: ["staus --json", "zone show --json", "status --json --jsn"])
    func aMistakeIsJSONWhereThatIsAskedFor(words: String) async throws {
        let result = try await pipamctl(words.split(separator: " ").map(String.init))
        #expect(result.status == 64 && !result.errors.isEmpty)
        let answer = try JSONDecoder().decode(
            [String: String].self, from: Data(result.output.utf8))
        #expect(answer["code"] == "invalid" && answer["error"]?.isEmpty == false)
    }

    @Test func aCommandOfTheOtherProgramIsFound() async throws {
        let program = Programs.pipam
        let result = try await Program.run(program, ["status"], environment: [:])
        #expect(result.status == 64 && result.errors.contains("pipamctl --help"))
    }

    @Test(arguments: ["--socket /nowhere guest list", "--json --socket=/nowhere status"])
    func optionsMayStandBeforeTheCommand(words: String) async throws {
        let result = try await pipamctl(
            words.split(separator: " ").map(String.init), at: "/elsewhere")
        #expect(result.status == 1 && result.errors.contains("/nowhere"))
        #expect(result.output.isEmpty != words.contains("--json"))
    }

    @Test func theConfigurationMayBeNamedBeforeTheCommand() async throws {
        let program = Programs.pipam
        let result = try await Program.run(
            program, ["--config", "/nowhere.toml", "check-config"], environment: [:])
        #expect(result.status == 1 && result.errors.contains("/nowhere.toml"))
    }

    @Test func helpIsNoMisspeltCommand() async throws {
        for words in [["help", "guest"], ["guest", "--help"], ["--version"], ["guest"]] {
            #expect(try await pipamctl(words).status == 0, "\(words)")
        }
    }

    /// Asks as a shell's script does: which argument of which command, and the words so far.
    private func complete(
        _ command: String, _ argument: String, _ beginning: String, at path: String,
        attempts: Int = 200
    ) async throws -> [String] {
        let words = command.split(separator: " ").map(String.init)
        let line = ["pipamctl"] + words + [beginning]
        // Completion gives up quickly, so a busy machine may get nothing at first.
        for _ in 0..<attempts {
            let result = try await pipamctl(
                ["---completion"] + words
                    + ["--", argument, "\(line.count - 1)", "\(beginning.count)"] + line, at: path)
            #expect(result.status == 0 && result.errors.isEmpty, "\(result.errors)")
            let offered = result.output.split(separator: "\n").map(String.init)
            if !offered.isEmpty { return offered }
        }
        return []
    }

    @Test func theAgentCompletesGuestsZonesAndMembers() async throws {
        try await RunningServer.with { server in
            let path = server.settings.socketPath
            // One guest has control characters in its name, and is not offered.
            let guests = try await complete("guest show", "positional@0", "", at: path)
            #expect(guests == ["twin", "web1"])
            #expect(try await complete("guest show", "positional@0", "w", at: path) == ["web1"])
            #expect(
                try await complete("guest show", "positional@0", "10", at: path) == [
                    "101", "102", "103", "104",
                ])
            for (command, argument) in [
                ("zone show", "positional@0"), ("record list", "--zone"), ("adopt", "positional@0"),
                ("plan show", "--zone"), ("zone dnssec enable", "positional@0"),
            ] {
                #expect(
                    try await complete(command, argument, "ex", at: path) == ["example.com"],
                    "\(command)")
            }
            #expect(
                try await complete("cluster remove", "positional@0", "", at: path) == [
                    "pve1", "pve2", "pve3", "pve4",
                ])
        }
    }

    @Test func withoutAnAgentNothingIsOfferedAndNothingSaid() async throws {
        #expect(
            try await complete("guest show", "positional@0", "", at: "/nowhere", attempts: 1)
                .isEmpty)
    }
}
