package import ClusterMembership
import HostNetwork
import Inventory
package import Logging
import Proxmox
package import StateStorage
import Synchronization
import Threads

/// Reports guests of hosts that cannot do so, because they are down or have no agent. Without an
/// API, the leader reads their configuration from Proxmox's files. Whether they run and which
/// addresses they use stays as it was last known.
package struct OtherHostsWatch: Sendable {
    let path: String
    let view: HostView
    let proposer: GuestProposer
    let stateStore: StateStore
    /// Which guests this node reports.
    let assignment: @Sendable () async -> WatchAssignment
    let logger: Logger

    /// Creates the watch. `path` is the socket of `pipam-observer`.
    package init(
        path: String, view: HostView, proposer: GuestProposer,
        stateStore: StateStore, assignment: @escaping @Sendable () async -> WatchAssignment,
        logger: Logger
    ) {
        self.path = path
        self.view = view
        self.proposer = proposer
        self.stateStore = stateStore
        self.assignment = assignment
        self.logger = logger
    }

    private static let interval = Duration.seconds(5)

    private struct LoopState {
        var connection: ObserverConnection?
        /// Which guests this node reported last time.
        var assignment: WatchAssignment?
        /// Guests whose reports the cluster has not accepted yet.
        var pending: Set<UInt32> = []
    }

    /// Reports the guests of hosts without a running agent, until the task is cancelled.
    package func run() async {
        let reported = OtherGuests()
        var progress = LoopState()
        defer { stop(reported, &progress) }
        while !Task.isCancelled {
            await reportChanges(reported, &progress)
            await reported.signal.wait(untilBeat: Self.interval)
        }
    }

    /// If this node leads, proposes the changed guests of hosts that do not report their own.
    private func reportChanges(_ reported: OtherGuests, _ progress: inout LoopState) async {
        let assignment = await assignment()
        let locations = view.withValues {
            $0.isAuthoritative(at: .now) ? $0.observed.locations : nil
        }
        let own = view.withValues(\.observed.node)
        guard assignment.isLeader, let locations else { return stop(reported, &progress) }
        // When the last guest is gone, that still has to be reported.
        let hasRemoteGuests = locations.nodes.values.contains {
            $0 != own && assignment.scope.contains($0)
        }
        if !hasRemoteGuests {
            disconnect(reported, &progress)
        } else if progress.connection == nil {
            connect(reported, &progress)
        }
        let isNew = progress.assignment != assignment
        let found = reported.drainChanges(besides: progress.pending, all: isNew).filter {
            _, guest in
            guest.node != own && assignment.scope.contains(guest.node)
        }
        // This stream may show a move earlier than the one about this host's guests.
        let guests = found.filter { locations.nodes[$0.key] == $0.value.node }
        let early = Set(found.keys).subtracting(guests.keys)
        let facts = guests.values.map { GuestFact.file($0.host, node: $0.node) }
        let isTaken = await propose(facts, locations, besides: own, assignment)
        progress.pending = isTaken ? early : Set(found.keys)
        progress.assignment = isTaken ? assignment : nil
    }

    private func stop(_ reported: OtherGuests, _ progress: inout LoopState) {
        disconnect(reported, &progress)
        stateStore.failures.clear(.reportingOtherGuests)
    }

    /// Drops the stream of other hosts' guests while this node does not report them, to save
    /// memory.
    private func disconnect(_ reported: OtherGuests, _ progress: inout LoopState) {
        progress.connection = nil
        progress.assignment = nil
        progress.pending = []
        reported.clear()
        stateStore.failures.clear(.readingOtherGuests)
    }

    private func connect(_ reported: OtherGuests, _ progress: inout LoopState) {
        do throws(HostNetworkError) {
            progress.connection = try ObserverConnection(path: path, requests: [.remoteGuests]) {
                reported.apply($0)
            }
            stateStore.failures.clear(.readingOtherGuests)
        } catch {
            stateStore.failures.setGuestsNotRecorded(error, by: .readingOtherGuests)
            logger.error("other hosts' guests are not read: \(error), retrying")
        }
    }

    /// Proposes other hosts' changed and deleted guests. Returns whether the cluster accepted them.
    private func propose(
        _ facts: [GuestFact], _ locations: GuestLocations, besides own: String,
        _ assignment: WatchAssignment
    ) async -> Bool {
        let gone = await stateStore.read { state in
            state.guests(missingFrom: locations, at: proposer.site) {
                $0 != own && assignment.scope.contains($0)
            }
        }
        do throws(StateStoreError) {
            try await proposer.propose(
                Observations(time: .now, facts: facts, gone: gone), assignment: assignment)
            stateStore.failures.clear(.reportingOtherGuests)
            return true
        } catch {
            stateStore.failures.setGuestsNotRecorded(error, by: .reportingOtherGuests)
            logger.debug("telling the cluster of other hosts' guests: \(error), retrying")
            return false
        }
    }
}

/// The guests of other hosts, as the observer read them.
final class OtherGuests: Sendable {
    struct Guest {
        let node: String
        let host: HostGuest
    }

    private struct Values {
        var guests: [UInt32: Guest] = [:]
        var changed: Set<UInt32> = []
    }

    private let values = Mutex(Values())
    /// Sent when there is something new.
    let signal = Signal()

    /// Stores the observer's reports. The end of a stream changes nothing.
    func apply(_ event: ObserverConnection.Event) {
        guard case .frames(let frames) = event else { return }
        let isChanged = values.withLock { values in
            for case .remoteGuest(let node, let guest) in frames {
                values.guests[guest.vmid] = Guest(node: node, host: guest)
                values.changed.insert(guest.vmid)
            }
            return !values.changed.isEmpty
        }
        if isChanged { signal.send() }
    }

    /// The guests that have changed since the last call, and those in `others`.
    func drainChanges(besides others: Set<UInt32>, all: Bool) -> [UInt32: Guest] {
        values.withLock { values in
            defer { values.changed = [] }
            guard !all else { return values.guests }
            let wanted = values.changed.union(others)
            return values.guests.filter { wanted.contains($0.key) }
        }
    }

    /// Forgets everything.
    func clear() {
        values.withLock { $0 = Values() }
    }
}
