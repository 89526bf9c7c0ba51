package import Records

/// A group of a plan as it is sent to a server. `Suspects` recognises it by its keys and hash.
package protocol SentGroup: Hashable {
    /// The record sets of its steps; none for a group that only repairs another one.
    var keys: [RecordSetKey] { get }
}

/// Finds the group for which a server refused a whole request: groups of a refused request are sent
/// in smaller ones from then on. The search continues with the next chunk if the time runs out. A
/// group is recognised by its keys and by everything that would be written.
package struct Suspects: Sendable {
    /// A group's hash, and the number of groups in the smallest refused request that contained it.
    private struct Suspicion {
        let digest: Int
        let size: Int
    }

    /// How many groups are remembered; if there are more, all are forgotten.
    package static let maximum = 20_000

    private var suspicions: [RecordSetKey: Suspicion] = [:]

    package init() {}

    /// The number of groups in the smallest refused request with this one; `nil` if there was none.
    package func size(_ group: some SentGroup) -> Int? {
        guard let key = group.keys.first, let suspicion = suspicions[key],
            suspicion.digest == group.hashValue
        else { return nil }
        return suspicion.size
    }

    /// Whether the server refused the group even when it was sent alone.
    package func isGuilty(_ group: some SentGroup) -> Bool { size(group) == 1 }

    /// Records the groups of a refused request.
    package mutating func add(_ groups: [some SentGroup]) {
        if suspicions.count + groups.count > Self.maximum { suspicions = [:] }
        for group in groups {
            guard let key = group.keys.first, size(group).map({ groups.count < $0 }) ?? true else {
                continue
            }
            suspicions[key] = Suspicion(digest: group.hashValue, size: groups.count)
        }
    }

    /// Forgets groups that the server accepted.
    package mutating func clear(_ groups: [some SentGroup]) {
        guard !suspicions.isEmpty else { return }
        for key in groups.flatMap(\.keys) { suspicions[key] = nil }
    }
}
