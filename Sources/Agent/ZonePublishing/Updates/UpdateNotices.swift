import AgentStatus
import ClusterState
import Inventory
import Nameserver
import Problems
import Synchronization

/// The last refused update of each key, for `pipamctl status`: routers hide their logs.
final class UpdateNotices: Sendable {
    private struct Notes {
        var problems: [String: (problem: Problem, time: ContinuousClock.Instant)] = [:]
        var keys: [String: UpdateKey] = [:]
    }

    private static let lifetime = Duration.seconds(3_600)

    private let parts: PartStatus
    private let notes = Mutex(Notes())

    init(parts: PartStatus) { self.parts = parts }

    func note(_ reason: String, of job: UpdateQueue.Job, in zone: DomainName?) {
        let (name, sender) = (job.keyName, job.client.map { " from \($0)" } ?? "")
        let problem = Problem(
            .updateRefused, zone.map { Problem.Subject.zone("\($0)") } ?? .agent,
            "an update\(sender) with the key \(name) was refused: \(reason)",
            remedy: "correct the client, or extend the key's rights with pipamctl key set \(name); "
                + "its options replace those in pipamctl key list, so repeat the ones that stay")
        notes.withLock { notes in
            notes.problems[name] = (problem, ContinuousClock.now)
            show(notes)
        }
    }

    /// Ends the notices that are old, or whose key was changed or removed.
    func keep(for keys: [String: UpdateKey]) {
        notes.withLock { notes in
            let (former, now) = (notes.keys, ContinuousClock.now)
            notes.problems = notes.problems.filter { name, note in
                keys[name] != nil && keys[name] == former[name] && now - note.time < Self.lifetime
            }
            notes.keys = keys
            show(notes)
        }
    }

    private func show(_ notes: Notes) {
        parts.set(notes.problems.sorted { $0.key < $1.key }.map(\.value.problem), of: .updates)
    }
}
