import ClusterState
import Consensus
import Control
import StateStorage
import Testing

@testable import Operations

/// The error for a change that was not made.
@Suite struct OutcomeTests {
    private static let errors: [StateStoreError] = [
        .left(.notMember), .unknown, .expired, .unreachable(.stopped), .busy, .tooLarge, .stopped,
        .unreadable(.invalidValue(field: "host.addresses")),
    ]

    @Test(arguments: errors)
    func onlyWhatMayHaveBeenDoneIsUnknown(error: StateStoreError) {
        switch ControlError(error) {
        case .unknownOutcome: #expect(error == .unknown)
        case .unavailable: #expect(error != .unknown)
        case .invalid(let problem, _): #expect(problem.contains("field host.addresses"))
        default: Issue.record("\(error)")
        }
    }

    @Test(arguments: errors)
    func theRemedyIsReportedOnce(error: StateStoreError) {
        let text = "\(ControlError(error))"
        #expect(text.split(separator: "pipamctl").count <= 2, "\(text)")
    }
}
