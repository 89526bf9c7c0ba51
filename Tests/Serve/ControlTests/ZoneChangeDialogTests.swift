import ControlServing
import Control
import Foundation
import HTTPClient
import JSON
import TestServers
import Testing
import control_fixture

/// `pipamctl` before it changes a zone, on a terminal and without one.
@Suite struct ZoneChangeDialogTests {
    /// Runs pipamctl on a terminal of its own, with this input.
    private func onTerminal(
        _ words: String, typing input: String, at path: String
    ) async throws -> (status: Int32, output: String, errors: String) {
        let program = Programs.pipamctl.path
        return try await Program.run(
            URL(fileURLWithPath: "/usr/bin/script"),
            ["--quiet", "--return", "--command", "\(program) \(words)", "/dev/null"],
            environment: ["PIPAM_SOCKET": path], input: input)
    }

    private func withoutTerminal(
        _ words: String, reading input: String? = nil, at path: String
    ) async throws -> (status: Int32, output: String, errors: String) {
        try await Program.run(
            Programs.pipamctl,
            words.split(separator: " ").map(String.init), environment: ["PIPAM_SOCKET": path],
            input: input)
    }

    @Test func aPersonSeesWhatGoesAndIsAsked() async throws {
        try await RunningServer.with { server in
            let path = server.settings.socketPath
            let words = "zone remove example.com --with-records"
            let refused = try await onTerminal(words, typing: "n\n", at: path)
            #expect(refused.status == 1)
            #expect(refused.output.contains("this would be: 0 record sets added, 0 changed, 2 rem"))
            #expect(refused.output.contains("Change it? [y/N]"))
            #expect(refused.output.contains("Nothing was changed.\r\n"))
            let agreed = try await onTerminal(words, typing: "y\n", at: path)
            #expect(agreed.status == 0 && agreed.output.contains("example.com.: 0 record sets"))
            let sure = try await onTerminal(words + " --yes", typing: "", at: path)
            #expect(sure.status == 0 && !sure.output.contains("Change it?"))
        }
    }

    @Test func scriptsAreNotAsked() async throws {
        try await RunningServer.with { server in
            let path = server.settings.socketPath
            for words in ["zone remove example.com --with-records", "zone undo example.com"] {
                let result = try await withoutTerminal(words, at: path)
                #expect(result.status == 0 && !result.output.contains("Change it?"), "\(words)")
            }
        }
    }

    @Test func whatIsWrongWithAFileGoesToStandardError() async throws {
        try await RunningServer.with { server in
            let path = server.settings.socketPath
            let result = try await withoutTerminal("zone import -", reading: "bad\n", at: path)
            #expect(result.status == 1 && result.output.isEmpty)
            #expect(result.errors.hasPrefix("-:1: error: \"bad\" has no type\n"))
        }
    }

    @Test func failuresAreJSONWhereJSONIsAskedFor() async throws {
        try await RunningServer.with { server in
            let path = server.settings.socketPath
            let result = try await withoutTerminal("zone remove none.test --json", at: path)
            #expect(result.status == 1 && result.errors.hasPrefix("pipamctl: there is no zone"))
            let sent = try await server.send(
                .post, "/v1/static-zones/remove", body: #"{"zone": "none.test"}"#)
            #expect(Array(result.output.utf8) == sent.response.body)
        }
    }

    @Test(arguments: [
        ("TXT", ["v=spf1", "mx", "-all"], ["v=spf1 mx -all"]),
        ("txt", ["a b", "c"], ["a b", "c"]), ("TXT", ["\"a\"", "\"b\""], ["\"a\"", "\"b\""]),
        ("MX", ["10", "mail"], ["10", "mail"]), ("TXT", ["one"], ["one"]),
        ("TYPE16", ["a", "b"], ["a b"]),
    ])
    func aTextWithoutQuotesIsOneString(type: String, words: [String], wanted: [String]) {
        #expect(RecordAddRequest.textWords(words, type: type) == wanted)
    }
}
