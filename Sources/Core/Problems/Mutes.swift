/// The set of problems that the operator has muted.
package struct Mutes: Equatable, Sendable {
    /// The most keys that can be muted.
    package static let limit = 10_000
    /// The problem codes that mean that a host is down. Muting one mutes all of them for that host.
    package static let absences: [ProblemCode] = [.proxmoxHostOffline, .voterDead, .memberSilent]

    /// The muted keys, grouped by the first word of their subject, such as a VMID or host name.
    private var byHead: [String: Set<ProblemKey>] = [:]
    package private(set) var count = 0

    package init() {}

    package var sorted: [ProblemKey] { byHead.values.joined().sorted() }

    /// Whether this very key is muted.
    package subscript(key: ProblemKey) -> Bool {
        get { byHead[key.head]?.contains(key) ?? false }
        set {
            guard newValue != self[key] else { return }
            count += newValue ? 1 : -1
            byHead[key.head, default: []].formSymmetricDifference([key])
            if byHead[key.head]?.isEmpty == true { byHead[key.head] = nil }
        }
    }

    /// Ends the mutes of a guest, by its VMID, or of a host. Returns them.
    @discardableResult
    package mutating func end(of head: some CustomStringConvertible) -> Set<ProblemKey> {
        guard count > 0, let keys = byHead.removeValue(forKey: "\(head)") else { return [] }
        count -= keys.count
        return keys
    }

    /// Whether a key is muted: directly, through the first word of its subject (such as a VMID), or
    /// because it reports a host's outage that is muted under another code.
    package func covers(_ key: ProblemKey) -> Bool {
        self[key] || self[ProblemKey(code: key.code, subject: key.head)]
            || Self.absences.contains { $0.name == key.code } && mayBeOff(key.head)
    }

    /// Whether all items of a problem are muted, or it is caused only by muted host outages.
    package func covers(_ problem: Problem) -> Bool {
        // A provider's problem may have an item for each guest, and all begin with its name.
        if problem.code.keyHead == .provider, case .provider(let name, _) = problem.subject,
            self[ProblemKey(problem.code, name)]
        {
            return true
        }
        return !problem.absentHosts.isEmpty && problem.absentHosts.allSatisfy(mayBeOff)
            || problem.allItems.allSatisfy { covers(problem.key(of: $0)) }
    }

    /// Whether the operator has muted this host's outage.
    private func mayBeOff(_ host: String) -> Bool {
        Self.absences.contains { self[ProblemKey($0, host)] }
    }

    /// Divides what one problem would list into those that are not muted and those that are, and
    /// leaves out an empty part.
    package func split<Thing>(
        _ things: [Thing], _ code: ProblemCode, items: (Thing) -> [String] = { ["\($0)"] }
    ) -> [[Thing]] {
        let parts = Dictionary(grouping: things) { thing in
            count > 0 && items(thing).allSatisfy { covers(ProblemKey(code, $0)) }
        }
        return [parts[false], parts[true]].compactMap(\.self)
    }

    /// Makes a problem for each of the first `shown` things, and one that counts the rest. Muted
    /// things are handled separately, so that they do not crowd out unmuted ones.
    package func problems<Thing>(
        _ things: [Thing], _ code: ProblemCode, shown: Int, items: (Thing) -> [String],
        each: (Thing) -> Problem, rest: (Int) -> Problem
    ) -> [Problem] {
        split(things, code, items: items).flatMap { part in
            let first = part.prefix(shown).map { each($0).listing(items($0)) }
            guard part.count > shown else { return first }
            return first + [rest(part.count - shown).listing(part.dropFirst(shown).flatMap(items))]
        }
    }
}
