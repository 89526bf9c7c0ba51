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
    /// Sent when the roster or the state's members have changed.
    let changed = Signal()

    init(dataDirectory: String) throws(OperationError) {
        let found = MemberRoster.read(in: try DataDirectory.open(dataDirectory))
        roster = Mutex(found ?? MemberRoster())
        self.found = found
        self.dataDirectory = dataDirectory
    }

    var current: MemberRoster { roster.withLock { $0 } }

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
    func run(following stateStore: StateStore, logger: Logger) async {
        var written = found
        while true {
            await follow(stateStore)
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

    private func follow(_ stateStore: StateStore) async {
        let (members, former) = await stateStore.read { ($0.memberList, $0.formerMembers) }
        guard !members.isEmpty else { return }
        roster.withLock { roster in
            roster.members = members.map {
                .init(
                    node: $0.node, name: $0.host.name, addresses: $0.addresses, isVoter: $0.isVoter,
                    isWitness: $0.kind == .witness)
            }
            roster.former = former
            roster.apart.removeAll(where: former.contains)
        }
    }
}
