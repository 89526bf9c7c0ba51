/// The result of `work`; `nil` if that takes longer than `timeout`, after which it is cancelled.
package func firstOf<Value: Sendable>(
    within timeout: Duration, _ work: @escaping @Sendable () async -> Value
) async -> Value? {
    await withTaskGroup(of: Value?.self) { group in
        group.addTask { await work() }
        group.addTask {
            try? await Task.sleep(for: timeout)
            return nil
        }
        let first = await group.next() ?? nil
        group.cancelAll()
        return first
    }
}
