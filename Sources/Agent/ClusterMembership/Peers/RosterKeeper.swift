import ClusterState
import ConfigurationFiles
import Consensus
import GuardedFiles
import Inventory
import Logging
import NodeEnrolment
import StateStorage
import Synchronization
import Threads

/// Holds the `MemberRoster`, and keeps its file up to date.
final class RosterKeeper: Sendable {
    /// The pause after a write that failed, as on a full disk.
    private static let retryPause = Duration.seconds(10)

    private let roster: Mutex<MemberRoster>
    private let found: MemberRoster?
    private let dataDirectory: String
    /// The other sites as of the last `pipam enroll`.
    private let enrolledSites: KnownSites?
    /// Sent when the roster or the state's members have changed.
    let changed = Signal()

    init(dataDirectory: String) throws(OperationError) {
        let data = try DataDirectory.open(dataDirectory)
        let found = MemberRoster.read(in: data)
        enrolledSites = KnownSites.known(in: data)
        roster = Mutex(found ?? MemberRoster())
        self.found = found
        self.dataDirectory = dataDirectory
    }

    var current: MemberRoster { roster.withLock { $0 } }

    /// The other sites; `nil` if there has never been one.
    var sites: KnownSites? { current.sites ?? enrolledSites }

    /// Changes the roster, without waiting for the disk.
    func update<Value: Sendable>(_ change: (inout MemberRoster) -> Value) -> Value {
        let (value, isChanged) = roster.withLock { roster in
            let before = roster
            return (change(&roster), roster != before)
        }
        if isChanged { changed.send() }
        return value
    }

    /// Records the first entry of a term, which this node has applied.
    func recordTerm(at entry: LogPosition, after former: UInt64) {
        let new = TermHistory.TermStart(term: entry.term, index: entry.index, formerTerm: former)
        update { $0.terms = TermHistory.adding(new, to: $0.terms ?? []) }
    }

    /// The terms of the entries up to the last one that this node has applied.
    func terms(upTo entry: LogPosition) -> TermHistory {
        TermHistory(
            beginnings: current.terms ?? [], latest: .init(term: entry.term, index: entry.index))
    }

    /// Follows the state's members and writes each change, until the task is cancelled. Call it
    /// once the state is restored.
    ///
    /// - Parameter sitesChanged: called when `sites` has changed.
    func run(
        following stateStore: StateStore, as node: NodeID, logger: Logger, sitesChanged: () -> Void
    ) async {
        var written = found
        while true {
            if await follow(stateStore, as: node) { sitesChanged() }
            let roster = current
            do throws(OperationError) {
                if roster != written { try roster.write(in: DataDirectory.open(dataDirectory)) }
                written = roster
                stateStore.failures.clear(.keepingRoster)
            } catch {
                stateStore.failures.set(
                    [.notWritten(.roster, reason: "\(error)")], of: .keepingRoster)
                logger.debug("cannot record the members: \(error), trying again")
            }
            guard !Task.isCancelled else { return }
            await changed.wait(
                until: .now + (roster == written ? .seconds(3_600) : Self.retryPause))
        }
    }

    /// Returns whether the other sites have changed.
    private func follow(_ stateStore: StateStore, as node: NodeID) async -> Bool {
        let (members, former, sites) = await stateStore.read { state in
            (
                state.members(at: state.site(of: node)), state.formerMembers,
                KnownSites(state, of: node)
            )
        }
        // While a host of another site catches up, its state is that of home before it came.
        guard !members.isEmpty, sites != nil || self.sites?.isHome != false else { return false }
        let known = self.sites
        let new = sites.flatMap { sites -> KnownSites? in
            guard known != nil || !sites.others.isEmpty || !sites.removedAuthorities.isEmpty else {
                return nil
            }
            var sites = sites.keepingMembers(of: known)
            sites.sinceSeconds = max(sites.sinceSeconds, known?.sinceSeconds ?? 0)
            return sites.supersedes(known) ? sites : nil
        }
        roster.withLock { roster in
            roster.members = members.map { MemberRoster.Entry($0, named: $0.host.name) }
            roster.former = former
            roster.apart.removeAll(where: former.contains)
            roster.sites = new ?? roster.sites
        }
        return new != nil
    }
}
