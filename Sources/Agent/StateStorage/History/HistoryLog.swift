package import Control
import Glibc
import Inventory
package import Logging
import Synchronization
import Threads

/// Writes the cluster's history to files on this host. It has its own thread, so that the state
/// does not wait for the disk. Every host writes the same history, so any of them can answer.
package final class HistoryLog: Sendable {
    /// The work of the thread.
    enum Work: Sendable {
        case step(AppliedStep)
        case members(MembershipStep)
        case gap(HistoryGap)
        /// A snapshot replaces the log entries up to this one, so they will not come again.
        case settle(UInt64)

        /// The log entry that it belongs to or reaches.
        var index: UInt64 {
            switch self {
            case .step(let step): step.index
            case .members(let step): step.index
            case .gap(let gap): gap.until
            case .settle(let index): index
            }
        }
    }

    private struct Queue {
        var work: [Work] = []
        var isClosed = false
        /// The log entries that did not fit in the queue: the index before the first, and the last.
        var lost: (after: UInt64, until: UInt64)?
    }

    /// How many items may wait for the disk; further ones are recorded as a gap.
    static let limit = 20_000
    /// The pause before a write that failed is tried again.
    private static let retryMilliseconds: Int32 = 10_000

    private let queue = Mutex(Queue())
    private let renewals = Mutex(RenewalFilter())
    /// The log index of a snapshot that is not marked in the files yet. It waits behind the items
    /// that `RenewalFilter` delays, so that it does not split a lease renewal.
    private let unsettled = Mutex<UInt64?>(nil)
    private let files = Mutex<HistoryFiles?>(nil)
    private let waiters = Mutex<[ObjectIdentifier: Signal]>([:])
    private let thread = Mutex<OwnThread?>(nil)
    private let lastProblem = Mutex<String?>(nil)
    /// A pipe: an octet in it means that there is work.
    private let ends: (read: Int32, write: Int32)
    private let directory: String
    private let keptSeconds: UInt64
    private let logger: Logger
    private let clock: @Sendable () -> UInt64

    /// Creates the history writer. No file is opened before `begin`.
    ///
    /// - Parameter directory: has a subdirectory for each cluster that this host has belonged to.
    /// - Parameter keptSeconds: how long the history is kept.
    package init(
        directory: String, keptSeconds: UInt64, logger: Logger,
        clock: @escaping @Sendable () -> UInt64 = WallClock.nowSeconds
    ) {
        self.directory = directory
        self.keptSeconds = keptSeconds
        self.logger = logger
        self.clock = clock
        var ends: [Int32] = [-1, -1]
        // If there is no pipe, nothing is written, and the agent's log says so.
        if pipe(&ends) == 0 { for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) } }
        self.ends = (ends[0], ends[1])
    }

    deinit {
        close(ends.read)
        close(ends.write)
    }

    /// Why the history is not written; `nil` if it is.
    package var problem: String? { lastProblem.withLock { $0 } }

    /// Opens the files of a cluster. Returns the index of the last log entry that they cover; `nil`
    /// if there are none yet.
    func begin(_ cluster: ClusterID) -> UInt64? {
        let seen = files.withLock { files in
            if files == nil {
                files = HistoryFiles(
                    directory: "\(directory)/\(cluster)", keptSeconds: keptSeconds)
            }
            return files?.seen
        }
        thread.withLock { thread in
            guard thread == nil else { return }
            do throws(OwnThreadError) {
                thread = try OwnThread("pipam-history") { [self] in write() }
            } catch {
                lastProblem.withLock { $0 = error.reason }
                logger.error("the history is not written: \(error.reason)")
            }
        }
        return seen
    }

    /// Passes work to the thread.
    func put(_ work: Work) { put([work]) }

    /// Passes all work of one log entry to the thread at once: whoever follows the history
    /// continues after an entry, and would miss what came later of it.
    func put(_ entry: [Work]) {
        let wasEmpty = queue.withLock { queue in
            guard !queue.isClosed, !entry.isEmpty else { return false }
            guard queue.work.count < Self.limit else {
                for work in entry { queue.lost = (queue.lost?.after ?? work.index - 1, work.index) }
                return false
            }
            let wasEmpty = queue.work.isEmpty
            if let lost = queue.lost {
                queue.work.append(
                    .gap(HistoryGap(after: lost.after, until: lost.until, time: clock())))
                queue.lost = nil
            }
            queue.work += entry
            return wasEmpty
        }
        if wasEmpty { wake() }
    }

    /// Writes what is waiting, and ends the thread. Later work is ignored.
    package func finish() {
        queue.withLock { $0.isClosed = true }
        wake()
        let ended = thread.withLock { thread in
            defer { thread = nil }
            return thread
        }
        ended?.join()
    }

    private func wake() {
        var octet: UInt8 = 1
        _ = Glibc.write(ends.write, &octet, 1)
    }
}

// MARK: - The thread

extension HistoryLog {
    /// What the thread remembers of failed writes.
    private struct Failure {
        var problem: String?
        /// Log entries that could not be written; the next successful write records them as a gap.
        var missing: HistoryGap?
        /// The log index of the last snapshot, whose mark in the files may be what has failed.
        var unsettled: UInt64?
    }

    /// The writer thread's loop: writes queued work until `finish` is called.
    private func write() {
        var failure = Failure()
        while true {
            var end = pollfd(fd: ends.read, events: Int16(POLLIN), revents: 0)
            let idle = failure.problem == nil ? -1 : Self.retryMilliseconds
            if poll(&end, 1, unwritten.isEmpty ? idle : 500) > 0 {
                var octets = [UInt8](repeating: 0, count: 64)
                _ = read(ends.read, &octets, octets.count)
            } else if failure.problem != nil {
                retry(&failure)
            }
            let (work, isClosed) = queue.withLock { queue in
                defer { queue.work = [] }
                return (queue.work, queue.isClosed)
            }
            write(work, &failure)
            writeItems(dueAt: isClosed ? nil : .now, &failure)
            for signal in waiters.withLock({ Array($0.values) }) { signal.send() }
            if isClosed { return files.withLock { $0?.finish() } }
        }
    }

    /// Repeats what has failed, so that the problem ends although nothing changes.
    private func retry(_ failure: inout Failure) {
        if let missing = failure.missing { return append([], of: missing.until, &failure) }
        logFailure(store([], 0, settled: failure.unsettled), &failure)
    }

    private func write(_ work: [Work], _ failure: inout Failure) {
        var last: UInt64?
        for piece in work {
            // All changes of one log entry are written together.
            if let last, last != piece.index { writeItems(dueAt: .now, &failure) }
            last = piece.index
            switch piece {
            case .step(let step):
                let items = step.items
                renewals.withLock { $0.add(items, isUpdate: step.update != nil, at: .now) }
            case .members(let step):
                renewals.withLock { $0.add(step.items, isUpdate: false, at: .now) }
            case .gap(let gap):
                writeItems(dueAt: nil, &failure)
                append(HistoryLine.octets(HistoryLine.Missing(gap: gap)), of: gap.until, &failure)
            case .settle(let index):
                unsettled.withLock { $0 = index }
                writeItems(dueAt: .now, &failure)
            }
        }
    }

    private func writeItems(dueAt now: ContinuousClock.Instant?, _ failure: inout Failure) {
        // Within the lock, so that readers find each item either here or in the files.
        renewals.withLock { renewals in
            var rest = renewals.takeDue(at: now)[...]
            while let index = rest.first?.index {
                settle(before: index, &failure)
                let entry = rest.prefix { $0.index == index }
                append(entry.flatMap { HistoryLine.octets($0) }, of: index, &failure)
                rest = rest.dropFirst(entry.count)
            }
            settle(before: renewals.firstIndex ?? .max, &failure)
        }
    }

    /// Records the waiting snapshot, if it ends before the first entry that is not written.
    private func settle(before next: UInt64, _ failure: inout Failure) {
        guard let index = unsettled.withLock({ $0 }), index < next else { return }
        unsettled.withLock { $0 = nil }
        failure.unsettled = index
        if failure.missing != nil { append([], of: index, &failure) }
        logFailure(store([], 0, settled: index), &failure)
    }

    private func append(_ lines: [UInt8], of index: UInt64, _ failure: inout Failure) {
        let gap = failure.missing.map { HistoryLine.octets(HistoryLine.Missing(gap: $0)) } ?? []
        logFailure(store(gap + lines, index, settled: nil), &failure)
        failure.missing =
            failure.problem == nil
            ? nil
            : HistoryGap(after: failure.missing?.after ?? index - 1, until: index, time: clock())
    }

    /// Logs when writing begins to fail, and when it works again.
    private func logFailure(_ problem: String?, _ failure: inout Failure) {
        guard problem != failure.problem else { return }
        failure.problem = problem
        lastProblem.withLock { $0 = problem }
        guard let problem else { return logger.notice("the history is written again") }
        logger.error("the history is not written: \(problem)")
    }

    /// Marks the snapshot index `settled` and appends the lines. Returns the error's text, or `nil`
    /// on success.
    private func store(_ lines: [UInt8], _ index: UInt64, settled: UInt64?) -> String? {
        let now = clock()
        return files.withLock { files in
            do throws(HistoryError) {
                if let settled { try files?.settle(settled, atSeconds: now) }
                if !lines.isEmpty { try files?.append(lines, index: index, atSeconds: now) }
                return nil
            } catch {
                return "\(error)"
            }
        }
    }
}

// MARK: - Reading

extension HistoryLog {
    /// The files; `nil` before this host belongs to a cluster.
    package var segments: [HistoryFiles.Segment]? { files.withLock { $0?.segments } }

    /// The latest items, which are not in the files yet. A deletion among them is dropped if it
    /// turns out to be part of a DHCP lease renewal.
    package var unwritten: [HistoryItem] { renewals.withLock { $0.items } }

    /// The index of the last log entry that the files cover.
    package var seen: UInt64 { files.withLock { $0?.seen ?? 0 } }

    /// Returns when something was written, and at `instant` at the latest.
    ///
    /// - Parameter index: returns at once if the files cover later log entries than this one
    ///   already.
    package func wait(
        until instant: ContinuousClock.Instant, beyond index: UInt64 = .max
    ) async {
        let signal = Signal()
        let id = ObjectIdentifier(signal)
        waiters.withLock { $0[id] = signal }
        defer { waiters.withLock { $0[id] = nil } }
        // What was written before the signal was there wakes nobody.
        guard seen <= index else { return }
        await signal.wait(until: instant)
    }
}
