import CSystemCalls
import OpenSSL
import Synchronization
import Threads

/// Applies a function to many values on several processors. The caller takes part and waits; the
/// helpers have a lower priority than other threads, above all those that answer queries.
final class ParallelWork<Value: Sendable, Outcome: Sendable>: Sendable {
    /// How many values a thread takes at a time: few, so that none waits long for the last ones.
    private static var portion: Int { 4 }
    /// With fewer portions than this, helpers cost more than they save.
    private static var leastPortions: Int { 8 }
    /// The nice value of helpers.
    private static var niceness: Int32 { 10 }
    /// How many processors this process may use, but no more than can sign at once.
    private static var processors: Int {
        min(Int(pipam_processors()), KeyPair.simultaneousSigners)
    }

    private let values: [Value]
    private let work: @Sendable (Value) -> Outcome
    private let next = Atomic<Int>(0)
    private let found = Mutex<[(start: Int, outcomes: [Outcome])]>([])

    private init(_ values: [Value], _ work: @escaping @Sendable (Value) -> Outcome) {
        self.values = values
        self.work = work
    }

    /// The outcomes in the order of the values, made by up to `workers` threads, this one among
    /// them: as many as there are processors by default.
    static func map(
        _ values: [Value], workers: Int? = nil,
        _ work: @escaping @Sendable (Value) -> Outcome
    ) -> [Outcome] {
        let workers = workers ?? processors
        guard workers > 1, values.count >= leastPortions * portion else { return values.map(work) }
        let shared = ParallelWork(values, work)
        // If no thread can be started, the caller does all the work.
        let helpers = (1..<workers).compactMap { _ in
            try? OwnThread("pipam-signs") {
                pipam_thread_stand_back(niceness)
                shared.doShare()
            }
        }
        shared.doShare()
        for helper in helpers { helper.join() }
        return shared.found.withLock { found in
            found.sorted { $0.start < $1.start }.flatMap(\.outcomes)
        }
    }

    /// Takes and processes batches of values on the calling thread until none are left.
    private func doShare() {
        var mine: [(start: Int, outcomes: [Outcome])] = []
        while true {
            let start = next.wrappingAdd(Self.portion, ordering: .relaxed).oldValue
            guard start < values.count else { break }
            let end = min(start + Self.portion, values.count)
            mine.append((start, values[start..<end].map(work)))
        }
        found.withLock { $0 += mine }
    }
}
