import TestSupport
import Control
import ControlServing
import Foundation
import TestServers
import Testing

/// Every operation of the OpenAPI document with made-up values, good and bad, by schemathesis. The
/// answers must be those that the document promises.
@Suite struct SchemathesisTests {
    /// For each operation and phase.
    private static let examples = seeds(1...25).count

    @Test func theServerKeepsWhatTheDocumentPromises() async throws {
        let root = Programs.root
        try await RunningServer.with { server in
            let relay = try await TestServer("control_relay.py", [server.settings.socketPath])
            let result = try await Program.run(
                root.appendingPathComponent(".build/servers/bin/schemathesis"),
                [
                    "--config-file", Programs.script("control_api.toml").path,
                    "run",
                    root.appendingPathComponent("Sources/Serve/ControlServing/openapi.yaml").path,
                    "--url", try relay.text("url"), "--checks", "all",
                    "--max-examples", "\(Self.examples)", "--seed", "1",
                ],
                environment: [
                    "SCHEMATHESIS_HOOKS": Programs.script("control_hooks.py").path
                ])
            #expect(result.status == 0, "\(result.output)\(result.errors)")
        }
    }
}
