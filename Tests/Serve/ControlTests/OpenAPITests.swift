import Foundation
import TestServers
import Testing

@testable import ControlServing

/// Tests/Reference derives the document, and `SchemathesisTests` holds the server against it.
@Suite struct OpenAPITests {
    @Test func theProgramHoldsTheFile() throws {
        let file = Programs.root.appendingPathComponent("Sources/Serve/ControlServing/openapi.yaml")
        #expect(try String(contentsOf: file, encoding: .utf8) == OpenAPIDocument.text)
    }

    /// The introduction, in Tests/Reference/frame.yaml, names them.
    @Test func theBoundsAreThoseOfTheServer() {
        #expect(ControlSettings.maximumTargetOctets == 8192)
        #expect(ControlSettings.maximumHeaderOctets == 64 << 10)
        #expect(ControlSettings.maximumBodyOctets == 1 << 20)
        #expect(ControlSettings.maximumConnections == 512)
        let settings = ControlSettings()
        #expect(settings.readDeadline == .seconds(30))
        #expect(settings.actionDeadline == .seconds(600))
    }
}
