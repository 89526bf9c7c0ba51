import Foundation
import TestServers
import Testing
import control_fixture

@testable import Control
@testable import ControlServing

/// The document matches the code. `SchemathesisTests` checks what it says of answers.
@Suite struct OpenAPITests {
    private let lines = OpenAPIDocument.text.split(
        separator: "\n", omittingEmptySubsequences: false
    )
    .map(String.init)

    @Test func theProgramHoldsTheFile() throws {
        let file = Programs.root.appendingPathComponent("Sources/Serve/ControlServing/openapi.yaml")
        #expect(try String(contentsOf: file, encoding: .utf8) == OpenAPIDocument.text)
    }

    @Test func everyRouteIsDescribedAndEveryDescribedOneServed() throws {
        var described: Set<String> = []
        var path = ""
        let start = try #require(lines.firstIndex(of: "paths:"))
        for line in lines[(start + 1)...].prefix(while: { $0.hasPrefix(" ") }) {
            if let match = line.wholeMatch(of: #/  (\/.*):/#) { path = String(match.1) }
            if let match = line.wholeMatch(of: #/    (get|post|put|patch|delete|head):/#) {
                described.insert("\(match.1.uppercased()) \(path)")
            }
        }
        #expect(
            described
                == Set(
                    FakeService().router.routes.map { "\($0.endpoint.method) \($0.endpoint.path)" })
        )
    }

    @Test func theBoundsAreThoseOfTheServer() {
        #expect(ControlSettings.maximumTargetOctets == 8192)
        #expect(ControlSettings.maximumHeaderOctets == 64 << 10)
        #expect(ControlSettings.maximumBodyOctets == 1 << 20)
        #expect(ControlSettings.maximumConnections == 512)
        let settings = ControlSettings()
        #expect(settings.readDeadline == .seconds(30))
        #expect(settings.actionDeadline == .seconds(600))
    }

    @Test func everyStateOfTheCodeIsDescribed() {
        let words = [
            StatusAnswer.SourceState.allCases.map(\.rawValue),
            StatusAnswer.ProviderState.allCases.map(\.rawValue),
            EntryState.State.allCases.map(\.rawValue), ZonePlan.Action.allCases.map(\.rawValue),
            Event.Kind.allCases.map(\.rawValue),
            ClusterStatusAnswer.Membership.allCases.map(\.rawValue),
            ClusterStatusAnswer.Role.allCases.map(\.rawValue),
            ClusterStatusAnswer.PendingKind.allCases.map(\.rawValue),
            ClusterMember.Kind.allCases.map(\.rawValue),
            ClusterMember.State.allCases.map(\.rawValue),
            ConfigApplyAnswer.Outcome.allCases.map(\.rawValue),
            AddressStrategy.allCases.map(\.rawValue),
            AddressClaim.State.allCases.map(\.rawValue),
            RecordChangeAnswer.Outcome.allCases.map(\.rawValue),
            RecordChangeAnswer.ZoneChange.allCases.map(\.rawValue),
            RecordItem.Origin.allCases.map(\.rawValue),
            TopologyAnswer.LinkType.allCases.map(\.rawValue),
            SigningStatus.State.allCases.map(\.rawValue),
            SigningAlgorithm.allCases.map(\.rawValue),
            SigningDenial.allCases.map(\.rawValue),
            SigningKeyItem.Role.allCases.map(\.rawValue),
            SigningKeyItem.Stage.allCases.map(\.rawValue),
            HistoryItem.Kind.allCases.map(\.rawValue),
        ]
        for list in words {
            let line = "      enum: [\(list.joined(separator: ", "))]"
            #expect(lines.contains(line), "\(line)")
        }
        for list in [
            ControlError.Code.allCases.map(\.rawValue),
            AddressConflict.Reason.allCases.map(\.rawValue),
        ] {
            let text = "      enum:\n" + list.map { "        - \($0)\n" }.joined()
            #expect(OpenAPIDocument.text.contains(text), "\(text)")
        }
    }

    /// `ControlOperation` declares who may use an operation, how it reads replicated state, and
    /// what its path and body contain.
    @Test func operationsAreDescribedAsTheyAreDeclared() throws {
        for route in FakeService().router.routes {
            let operation = route.endpoint
            let own = try description(of: route)
            #expect(own.contains("parameters/StaleUnlessTold") == (operation.reading == .stale))
            #expect(own.contains("parameters/StaleIfTold") == (operation.reading == .linearizable))
            #expect(own.contains("description: Only for root") == (operation.access == .root))
            let isRemote = ![.nobody, .server].contains(operation.remote)
            #expect(
                own.contains("x-remote: \(operation.remote.rawValue)\n") == isRemote,
                "\(operation.path)")
            #expect(own.contains("x-remote") == isRemote)
            let body = own[..<(own.range(of: "      responses:")?.lowerBound ?? own.endIndex)]
            #expect(body.contains("text/plain:") == (route.uploadLimit != nil))
        }
    }

    /// The lines of one operation.
    private func description(of route: Route) throws -> Substring {
        let text = OpenAPIDocument.text
        let head = "  \(route.endpoint.path):\n    \(route.endpoint.method.lowercased()):\n"
        let rest = text[try #require(text.range(of: head)).upperBound...]
        return rest[..<(rest.range(of: "\n  /")?.lowerBound ?? rest.endIndex)]
    }

    @Test func theBoundsOfClustersAndAddressesAreThoseOfTheServer() {
        let text = OpenAPIDocument.text
        for bound in [
            "maxLength: \(AddressClaimRequest.maximumKeyOctets)",
            "maxLength: \(ClusterTokenAnswer.maximumOctets)",
            "maxLength: \(ClusterJoinRequest.maximumAddressOctets)",
            "maximum: \(AddressClaimRequest.lifeSecondsBounds.upperBound)",
            "default: \(AddressClaimRequest.defaultLifeSeconds)",
            "minimum: \(ClusterTokenRequest.expirySecondsBounds.lowerBound)",
            "maximum: \(ClusterTokenRequest.expirySecondsBounds.upperBound)",
            "default: \(ClusterTokenRequest.defaultExpirySeconds)",
            "maxItems: \(HeldSettings.listedNames)",
        ] { #expect(text.contains(bound + "\n"), "\(bound)") }
    }
}
