/// Nodes that do not answer or refuse the token, and when to ask them again. A silent node costs
/// one call now and then, not one for each of its guests.
struct NodeHealth {
    private struct Silence {
        var error: ProxmoxError
        var until: ContinuousClock.Instant
        var backOff: BackOff
    }

    private var silent: [String: Silence] = [:]
    /// How often in a row a node refused the token.
    private var refusals: [String: Int] = [:]

    private static let firstPause: Duration = .seconds(5)
    private static let maximumPause: Duration = .seconds(60)
    /// How many token refusals in a row mark a node as failing. A single one may come from a worker
    /// process that is just reading its files.
    private static let refusalsThatCount = 2

    /// Silent nodes with the error, sorted by name.
    var problems: [(node: String, error: ProxmoxError)] {
        silent.map { ($0.key, $0.value.error) }.sorted { $0.node < $1.node }
    }

    /// Why a node does not answer; `nil` if it does.
    func silence(of node: String) -> ProxmoxError? { silent[node]?.error }

    /// Whether the node is not to be asked now.
    func isPaused(_ node: String, now: ContinuousClock.Instant) -> Bool {
        silent[node].map { now < $0.until } ?? false
    }

    /// The node did not answer. Returns true if it had answered before.
    mutating func fail(
        _ node: String, _ error: ProxmoxError, now: ContinuousClock.Instant, random: Double
    ) -> Bool {
        let known = silent[node]
        // Calls that were under way together fail together, and count as one failure.
        if let known, now < known.until { return false }
        var backOff = known?.backOff ?? BackOff()
        let pause = backOff.next(
            first: Self.firstPause, maximum: Self.maximumPause, random: random)
        silent[node] = Silence(error: error, until: now + pause, backOff: backOff)
        return known == nil
    }

    /// The node refused the token. Returns true if it did so often enough to count.
    mutating func refuse(_ node: String) -> Bool {
        refusals[node, default: 0] += 1
        return refusals[node, default: 0] >= Self.refusalsThatCount
    }

    /// The node answered. Returns true if it had been silent.
    mutating func succeed(_ node: String) -> Bool {
        if !refusals.isEmpty { refusals[node] = nil }
        return silent.removeValue(forKey: node) != nil
    }

    /// Whether all of these nodes refuse the token. Then the token is wrong, not the nodes.
    func isRefused(byAll nodes: Set<String>) -> Bool {
        nodes.allSatisfy { node in
            if case .refusedByNode? = silent[node]?.error { true } else { false }
        }
    }

    /// Forgets which nodes refuse the token, since the token's refusal is reported instead.
    mutating func forgetRefusals() {
        refusals = [:]
        silent = silent.filter { _, silence in
            if case .refusedByNode = silence.error { false } else { true }
        }
    }
}
