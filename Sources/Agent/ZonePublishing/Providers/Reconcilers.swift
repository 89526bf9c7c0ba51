package import Control
import Synchronization
package import Threads

/// The reconcilers of the present configuration; a new configuration replaces them.
package final class Reconcilers: Sendable {
    private let reconcilers = Mutex<[(reconciler: any Reconciler, signal: Signal)]>([])

    package init() {}

    /// The reconcilers, sorted by name.
    package var current: [any Reconciler] { reconcilers.withLock { $0.map { $0.reconciler } } }

    /// The running reconcilers, or only the one with this name. Throws if there is none.
    package func named(_ name: String?) throws(ControlError) -> [any Reconciler] {
        let all = current
        guard let name, name != PlanQuery.ownProvider else { return all }
        let named = all.filter { $0.name == name }
        guard !named.isEmpty else {
            let known = ([PlanQuery.ownProvider] + all.map(\.name)).joined(separator: ", ")
            throw .notFound("there is no provider \(name)", remedy: "use one of \(known)")
        }
        return named
    }

    /// Replaces the reconcilers. Each `signal` wakes the loop of its reconciler.
    package func replace(with new: [(reconciler: any Reconciler, signal: Signal)]) {
        reconcilers.withLock { $0 = new.sorted { $0.reconciler.name < $1.reconciler.name } }
    }

    /// Wakes all reconcilers. Call it when writes to providers may be pending.
    package func wake() { reconcilers.withLock { $0 }.forEach { $0.signal.send() } }
}
