package import Control
import Inventory
import Synchronization

/// A bounded buffer of recent events, which clients read by index. It keeps no queue per reader, so
/// a slow reader costs no memory, but may miss events.
///
/// Uses a lock and is not an actor, so that appending never waits and events keep their order.
package final class EventBuffer: Sendable {
    /// The most that a buffer holds.
    package struct Limits: Hashable, Sendable {
        package var events = 10_000
        /// The size of all events together, about.
        package var octets = 4 << 20

        package init() {}
    }

    private struct State {
        var events: ArraySlice<Event> = []
        var octets = 0
        var nextIndex: UInt64 = 1
        /// The last ID given to a waiting reader, as its key in `waiting`.
        var lastTicket: UInt64 = 0
        /// The readers that wait for the next event. `RequestShares` limits their number.
        var waiting: [UInt64: CheckedContinuation<Void, Never>] = [:]

        var oldestIndex: UInt64 { events.first?.index ?? nextIndex }
    }

    /// The longest text of an event, in octets; longer ones are cut off.
    package static let maximumTextOctets = 1024

    private let limits: Limits
    private let state = Mutex(State())

    package init(_ limits: Limits = Limits()) {
        self.limits = limits
    }

    /// Adds an event and drops the oldest ones that do not fit any more. Returns its index.
    @discardableResult
    package func append(_ draft: Event) -> UInt64 {
        let (index, readers) = state.withLock { state in
            let event = Event(draft, index: state.nextIndex)
            state.nextIndex += 1
            state.events.append(event)
            state.octets += event.octets
            while state.events.count > limits.events || state.octets > limits.octets,
                let oldest = state.events.popFirst()
            {
                state.octets -= oldest.octets
            }
            let readers = Array(state.waiting.values)
            state.waiting = [:]
            return (event.index, readers)
        }
        readers.forEach { $0.resume() }
        return index
    }

    /// The index of the oldest event that is kept; without any, that of the next event.
    package var oldestIndex: UInt64 { state.withLock(\.oldestIndex) }

    /// The index that the next event will have.
    var nextIndex: UInt64 { state.withLock(\.nextIndex) }

    /// The events that are kept, from an index on.
    ///
    /// - Parameter index: the first event to return; 0 for the oldest that is kept.
    /// - Parameter limit: the most events to return.
    ///
    /// Throws `gone` if the first event is not kept any more, or if the index is higher than that
    /// of the next event: then the agent was restarted.
    package func events(from index: UInt64, limit: Int) throws(ControlError) -> [Event] {
        let (events, oldest, next) = state.withLock { state in
            let skipped = index > state.oldestIndex ? index - state.oldestIndex : 0
            let wanted = state.events.dropFirst(Int(clamping: skipped)).prefix(limit)
            return (Array(wanted), state.oldestIndex, state.nextIndex)
        }
        guard index == 0 || (oldest...next).contains(index) else {
            throw .gone(
                "event \(index) is not held; the oldest is \(oldest)",
                remedy: "ask from \(oldest) on", oldest: oldest)
        }
        return events
    }

    /// Returns up to `limit` events from `index` on, waiting if there is none yet. Empty only if
    /// the task was cancelled.
    package func nextEvents(
        from index: UInt64, limit: Int
    ) async throws(ControlError) -> [Event] {
        // If no event is kept, 0 stands for the next one.
        let index = index == 0 ? oldestIndex : index
        while !Task.isCancelled {
            let found = try events(from: index, limit: limit)
            guard found.isEmpty else { return found }
            await waitForEvent(index)
        }
        return []
    }

    private func waitForEvent(_ index: UInt64) async {
        let ticket = state.withLock { state in
            state.lastTicket += 1
            return state.lastTicket
        }
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let waits = state.withLock { state in
                    // An event or the cancellation may have come before this reader waited.
                    guard state.nextIndex <= index, !Task.isCancelled else { return false }
                    state.waiting[ticket] = continuation
                    return true
                }
                if !waits { continuation.resume() }
            }
        } onCancel: {
            state.withLock { $0.waiting.removeValue(forKey: ticket) }?.resume()
        }
    }
}

extension Event {
    fileprivate init(_ draft: Event, index: UInt64) {
        self.init(
            index: index, time: draft.time, kind: draft.kind, message: draft.message.shortened,
            remedy: draft.remedy?.shortened, guest: draft.guest.map { VMID($0, key: draft.site) },
            provider: draft.provider?.shortened, zone: draft.zone?.shortened, code: draft.code)
    }

    /// The memory that the event takes, about.
    fileprivate var octets: Int {
        let texts = [message, remedy, provider, zone].compactMap { $0?.utf8.count }
        return MemoryLayout<Event>.size + texts.reduce(0, +)
    }
}

extension String {
    /// The text, cut between characters to at most `EventBuffer.maximumTextOctets`.
    fileprivate var shortened: String {
        guard utf8.count > EventBuffer.maximumTextOctets else { return self }
        let mark = "..."
        var room = EventBuffer.maximumTextOctets - mark.utf8.count
        let kept = prefix { character in
            room -= character.utf8.count
            return room >= 0
        }
        return kept + mark
    }
}
