import Threads

/// Runs `body`, and cancels it after `deadline`.
///
/// Returns `nil` if the deadline came first, but only when `body` has ended too.
package func outcome<Value: Sendable, Failure: Error>(
    within deadline: Duration, of body: @escaping @Sendable () async throws(Failure) -> Value
) async -> Result<Value, Failure>? {
    await firstOf(within: deadline) { () -> Result<Value, Failure> in
        do throws(Failure) {
            return .success(try await body())
        } catch {
            return .failure(error)
        }
    }
}
