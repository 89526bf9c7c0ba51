package import Control
import HTTPServer

/// Runs `body`, and cancels it after the deadline. Then throws `unavailable`, or for an action
/// `unknownOutcome`.
package func withDeadline<Value: Sendable>(
    _ deadline: Duration, isAction: Bool = false,
    _ body: @escaping @Sendable () async throws(ControlError) -> Value
) async throws(ControlError) -> Value {
    let result = await outcome(within: deadline, of: body)
    guard let result else {
        guard !isAction else {
            throw .unknownOutcome(
                "it took longer than \(deadline): the change may still take effect",
                remedy: "check the current state before you try again")
        }
        throw .unavailable(
            "it took longer than \(deadline)",
            remedy: "see GET /v1/status, and try again")
    }
    return try result.get()
}
