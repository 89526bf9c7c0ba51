import Documents
import Foundation
import TestServers
import Testing
import control_fixture

@testable import Control
@testable import ControlServing

/// The document matches the code. `SchemathesisTests` checks what it says of answers.
@Suite struct OpenAPITests {
    private let routes = FakeService().router.routes

    /// Constraints that a declaration enforces in code (`checked(by:)`), keyed by path and field.
    private static let checkedInCode: [String: FieldShape] = [
        "/v1/records/add body data": ["minItems": "1"],
        "/v1/records/set body data": ["minItems": "1"],
        "/v1/records/set body old": ["minItems": "1"],
        "/v1/cluster/recover body majority_is_lost": ["enum": "true"],
        "/v1/addresses/claim body id": claimID,
        "/v1/addresses/confirm body id": claimID,
        "/v1/addresses/release body id": claimID,
    ]
    private static let claimID = ["minLength": "\(AddressClaimRequest.minimumIDOctets)"]

    @Test func theProgramHoldsTheFile() throws {
        let file = Programs.root.appendingPathComponent("Sources/Serve/ControlServing/openapi.yaml")
        #expect(try String(contentsOf: file, encoding: .utf8) == OpenAPIDocument.text)
    }

    @Test func everyRouteIsDescribedAndEveryDescribedOneServed() throws {
        let paths = try #require(OpenAPIShapes().root["paths"])
        let described = paths.pairs.flatMap { path in
            path.node.pairs.map { "\($0.key.uppercased()) \(path.key)" }
        }
        #expect(Set(described) == Set(routes.map { "\($0.endpoint.method) \($0.endpoint.path)" }))
    }

    @Test func fieldsAreDescribedAsTheyAreDeclared() throws {
        let document = try OpenAPIShapes()
        for route in routes {
            let described = try document.fields(of: document.operation(route.endpoint))
            let declared = route.fieldShapes
            for field in Set(described.keys).union(declared.keys).sorted() {
                let place = "\(route.endpoint.path) \(field)"
                var expected = declared[field]?.merging(Self.checkedInCode[place] ?? [:]) { $1 }
                // The document need not state a default.
                if described[field]?["default"] == nil { expected?["default"] = nil }
                #expect(described[field] == expected, "\(place)")
            }
        }
    }

    @Test func bodiesAreDescribedAsTheyAreDeclared() throws {
        let document = try OpenAPIShapes()
        for route in routes {
            let path: Comment = "\(route.endpoint.path)"
            let operation = try document.operation(route.endpoint)
            let body = operation["requestBody"]
            let isUpload = route.uploadLimit != nil
            let isRequired =
                isUpload || route.parameters.contains { $0.place == .body && $0.isRequired }
            #expect(body?["required"]?.written ?? "false" == "\(isRequired)", path)
            #expect((body?["content"]?["text/plain"] != nil) == isUpload, path)
            if let limit = route.uploadLimit {
                let description = body?["description"]?.text ?? ""
                #expect(description.contains("at most \(limit) bytes"), path)
            }
            if let schema = try document.jsonBody(of: operation) {
                #expect(schema["additionalProperties"]?.written == "false", path)
            }
        }
    }

    @Test func accessIsDescribedAsItIsDeclared() throws {
        let document = try OpenAPIShapes()
        for endpoint in routes.map(\.endpoint) {
            let operation = try document.operation(endpoint)
            let isForRoot = operation["description"]?.text?.hasPrefix("Only for root") ?? false
            #expect(isForRoot == (endpoint.access == .root), "\(endpoint.path)")
            let isRemote = ![.nobody, .server].contains(endpoint.remote)
            let remote = isRemote ? endpoint.remote.rawValue : nil
            #expect(operation["x-remote"]?.text == remote, "\(endpoint.path)")
        }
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

    @Test func everyStateOfTheCodeIsDescribed() throws {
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
            ControlError.Code.allCases.map(\.rawValue),
            AddressConflict.Reason.allCases.map(\.rawValue),
        ]
        let schemas = try #require(OpenAPIShapes().root["components"]?["schemas"])
        let described = schemas.pairs.compactMap { $0.node["enum"]?.children.map(\.written) }
        for list in words { #expect(described.contains(list), "\(list)") }
    }

    @Test func heldSettingsListAsManyNamesAsDescribed() throws {
        let schema = try OpenAPIShapes().root["components"]?["schemas"]?["HeldSettings"]
        let limit = schema?["properties"]?["first"]?["maxItems"]?.written
        #expect(limit == "\(HeldSettings.listedNames)")
    }
}
