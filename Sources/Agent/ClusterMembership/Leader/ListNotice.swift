import Synchronization
import Threads

/// The leader's message that it has read the list of all guests, so that only one member asks
/// Proxmox for it every few seconds. The others read their guests when the message reports a
/// change, and read the list themselves when no messages come.
package struct ListNotice: Codable, Hashable, Sendable {
    /// A digest of the receiver's part of the list: it changes when one of its guests does.
    var list: String
    /// For how many seconds the receiver need not read the list itself.
    var seconds: Int

    /// The longest time that a receiver accepts, so that a faulty sender cannot stop it for long.
    static let maximumSeconds = 120
    /// For how many intervals a notice is valid, so that one or two may get lost.
    private static let noticesThatMayBeMissed = 3

    /// Creates a notice for the guest list's digest. `interval`: the time between two notices.
    package init(list: UInt64?, interval: Duration) {
        self.list = String(list ?? 0, radix: 16)
        let seconds = (interval * Self.noticesThatMayBeMissed).components.seconds
        self.seconds = min(Self.maximumSeconds, Int(seconds) + 4)
    }
}

/// Tracks the leader's `ListNotice`s, to decide when this member polls the guest list itself.
package struct ListNotices {

    package init() {}
    private var list: String?
    private var validUntil: ContinuousClock.Instant?
    private var pollsLeft = 0

    /// How often the guest list is polled after the leader reports a change. Hosts see a change at
    /// slightly different times, so the first read may be too early.
    private static let pollsPerChange = 2

    /// Stores a notice. Returns `true` if this node should read its guests now.
    package mutating func record(_ notice: ListNotice, now: ContinuousClock.Instant) -> Bool {
        let seconds = min(max(0, notice.seconds), ListNotice.maximumSeconds)
        validUntil = now + .seconds(seconds)
        guard notice.list != list else { return false }
        list = notice.list
        pollsLeft = Self.pollsPerChange
        return true
    }

    /// Whether this node can skip polling the guest list now. Each `false` counts as one poll.
    package mutating func isListLeft(at now: ContinuousClock.Instant) -> Bool {
        guard let validUntil, now < validUntil else { return false }
        guard pollsLeft > 0 else { return true }
        pollsLeft -= 1
        return false
    }
}

/// Sends `ListNotice`s to all members at the same time, so that one that does not answer does not
/// delay the others.
package final class ListNotifier: Sendable {
    private struct State {
        /// The latest unsent notice for each member, by name.
        var waiting: [String: ListNotice] = [:]
        /// The members to which a notice is being sent.
        var busy: Set<String> = []
    }

    private let state = Mutex(State())
    private let signal = Signal()
    private let send: @Sendable (ListNotice, _ member: String) async -> Void

    /// Creates a notifier. `send` delivers one notice, and returns after the answer or a timeout.
    package init(send: @escaping @Sendable (ListNotice, _ member: String) async -> Void) {
        self.send = send
    }

    /// Queues a notice for each member, keyed by name, replacing all unsent ones.
    package func post(_ notices: [String: ListNotice]) {
        state.withLock { $0.waiting = notices }
        signal.send()
    }

    /// Sends queued notices until the task is cancelled.
    package func run() async {
        await withDiscardingTaskGroup { group in
            while !Task.isCancelled {
                await signal.wait(until: .now + .seconds(60))
                for (member, notice) in dequeueNext() {
                    group.addTask {
                        await self.send(notice, member)
                        self.finish(member)
                    }
                }
            }
            group.cancelAll()
        }
    }

    private func dequeueNext() -> [String: ListNotice] {
        state.withLock { state in
            let next = state.waiting.filter { !state.busy.contains($0.key) }
            for member in next.keys {
                state.waiting[member] = nil
                state.busy.insert(member)
            }
            return next
        }
    }

    private func finish(_ member: String) {
        let isWaiting = state.withLock { state in
            state.busy.remove(member)
            return state.waiting[member] != nil
        }
        if isWaiting { signal.send() }
    }
}
