package import ClusterState
import Threads

extension StateStore {
    /// Waits until everything that was committed before the call is applied here (Raft's
    /// ReadIndex).
    package func catchUp() async throws(StateStoreError) {
        guard !isCopy else { return }
        guard let log, !isStopped else { throw .stopped }
        guard readers.count < Self.maximumReaders else { throw .busy }
        let index: UInt64
        do { index = try await log.readIndex() } catch { throw log.obstacle ?? .unreachable(error) }
        guard state.index < index else { return }
        guard !isStopped else { throw .stopped }
        let isThere = await withCheckedContinuation { readers.append((index, $0)) }
        guard isThere else { throw .stopped }
    }

    /// Whether the state has, within `timeout`, everything that was committed before the call.
    package func isCurrent(within timeout: Duration) async -> Bool {
        guard let log else { return false }
        let (answers, answer) = AsyncStream.makeStream(of: UInt64.self)
        // A read does not end when it is cancelled, so it must not be a child task.
        let read = Task {
            if let index = try? await log.readIndex() { answer.yield(index) }
            answer.finish()
        }
        defer { read.cancel() }
        let found = await firstOf(within: timeout) { await answers.first { _ in true } }
        guard case let index?? = found else { return false }
        return await wait(within: timeout) { $0.index >= index }
    }

    /// Waits until the state fulfils a condition and its zones are published. Returns `false` if
    /// that takes longer than `timeout`.
    package func wait(
        within timeout: Duration,
        until isReached: @escaping @Sendable (borrowing ReplicatedState) -> Bool
    ) async -> Bool {
        if isReached(state) { return true }
        guard !isStopped else { return false }
        let (steps, continuation) = AsyncStream.makeStream(
            of: Void.self, bufferingPolicy: .bufferingNewest(1))
        followers.append(continuation)
        let wasReached = await firstOf(within: timeout) {
            for await _ in steps where await self.read(isReached) { return true }
            return false
        }
        return wasReached ?? false
    }

    /// The term in which this node leads, if a majority confirms it now; otherwise `nil`. The
    /// state then has everything that was committed before the call.
    ///
    /// - Parameter settling: how long a former leader may continue before it notices the new one.
    ///   This time is waited first, unless this node is the only voter.
    package func confirmedTerm(settling: Duration = .zero) async -> UInt64? {
        guard let log, log.lead.isOurs else { return nil }
        let lead = log.lead
        if !lead.isAlone {
            do { try await Task.sleep(until: lead.since + settling) } catch { return nil }
        }
        do { try await catchUp() } catch { return nil }
        return log.lead.isOurs && log.lead.term == lead.term ? lead.term : nil
    }

    /// The time for checking certificates, in seconds since 1970: this host's clock, but never
    /// earlier than the time in the replicated state. After a power cut, a clock may be years
    /// behind until NTP sets it.
    package func plausibleSeconds() -> UInt64 {
        max(WallClock.nowSeconds(), state.leaderClockSeconds)
    }

    /// Why this node can change nothing, whatever the others do; `nil` if there is no such reason.
    package var obstacle: StateStoreError? { log?.obstacle }

    /// The leader as far as this node knows.
    ///
    /// An elected node counts as the leader only once it has applied the log that it inherited.
    /// Every task of the leader asks here, so none of them acts on a half-read log.
    package var lead: Lead {
        var lead = log?.lead ?? Lead()
        if state.index < lead.inheritedIndex {
            lead.leader = nil
            lead.isOurs = false
        }
        return lead
    }
}
