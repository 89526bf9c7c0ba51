/// The messages that wait for one peer. Heartbeats are sent first, since they are small and all
/// nodes depend on them. If there is no room, the oldest heartbeats are dropped, and then new
/// messages are refused.
struct SendQueue {
    private let maximumOctets: Int
    private let maximumCount: Int
    private var heartbeats = Line()
    private var others = Line()
    /// Whether messages are accepted; false while the peer cannot be reached.
    var isOpen = true
    /// The event loop was already told that there are messages.
    var isAwaited = false

    init(maximumOctets: Int, maximumCount: Int) {
        self.maximumOctets = maximumOctets
        self.maximumCount = maximumCount
    }

    /// How many octets wait.
    var octets: Int { heartbeats.octets + others.octets }
    /// How many messages wait.
    var count: Int { heartbeats.count + others.count }

    /// Whether a message was queued, and how many heartbeats were dropped to make room.
    struct Outcome: Hashable {
        var isQueued: Bool
        var droppedHeartbeats = 0
    }

    /// Puts a message at the end.
    mutating func append(_ message: [UInt8], isHeartbeat: Bool) -> Outcome {
        guard isOpen, message.count <= maximumOctets else { return Outcome(isQueued: false) }
        var outcome = Outcome(isQueued: true)
        while octets + message.count > maximumOctets || count == maximumCount {
            guard heartbeats.popFirst() != nil else {
                outcome.isQueued = false
                return outcome
            }
            outcome.droppedHeartbeats += 1
        }
        if isHeartbeat {
            heartbeats.append(message)
        } else {
            others.append(message)
        }
        return outcome
    }

    /// Removes and returns the next message, heartbeats first.
    mutating func popFirst() -> [UInt8]? {
        heartbeats.popFirst() ?? others.popFirst()
    }

    /// Removes all messages, and returns how many there were.
    mutating func clear() -> Int {
        let lost = count
        heartbeats = Line()
        others = Line()
        return lost
    }

    /// A first-in, first-out queue.
    private struct Line {
        private var messages: [[UInt8]] = []
        private var position = 0
        private(set) var octets = 0

        var count: Int { messages.count - position }

        mutating func append(_ message: [UInt8]) {
            messages.append(message)
            octets += message.count
        }

        mutating func popFirst() -> [UInt8]? {
            guard position < messages.count else { return nil }
            var message: [UInt8] = []
            swap(&message, &messages[position])
            position += 1
            octets -= message.count
            if position == messages.count {
                messages.removeAll(keepingCapacity: messages.capacity <= 256)
                position = 0
            } else if position >= 256, position * 2 > messages.count {
                messages.removeSubrange(..<position)
                position = 0
            }
            return message
        }
    }
}

/// The pauses between attempts: each is twice as long as the one before, up to a maximum. Each is
/// shortened by up to a half at random, so that two nodes do not keep dialling at the same moment.
struct Backoff {
    let shortestNanoseconds: Int64
    let longestNanoseconds: Int64
    private(set) var failures = 0

    /// The next pause, in nanoseconds.
    mutating func next(using generator: inout some RandomNumberGenerator) -> Int64 {
        let doubled = shortestNanoseconds << Int64(min(failures, 20))
        failures += 1
        let pause = min(doubled, longestNanoseconds)
        return pause - Int64.random(in: 0...pause / 2, using: &generator)
    }

    /// Begins again with the shortest pause.
    mutating func reset() { failures = 0 }
}

/// Limits how often something may be done from one address: `perMinute` times within any minute.
/// Remembers only the addresses of the last minute, and a limited number of them.
struct AddressLimiter {
    private static let maximumAddresses = 1024
    private static let minuteNanoseconds: UInt64 = 60_000_000_000

    let perMinute: Int
    private(set) var attempts: [String: [UInt64]] = [:]

    /// Counts an attempt, or returns `false` if it is over the limit. The time may come from any
    /// monotonic clock.
    mutating func allows(_ address: String, nowNanoseconds: UInt64) -> Bool {
        let isFresh = { (time: UInt64) in time + Self.minuteNanoseconds > nowNanoseconds }
        var own = attempts[address, default: []].filter(isFresh)
        guard own.count < perMinute else { return false }
        if attempts.count >= Self.maximumAddresses, own.isEmpty {
            attempts = attempts.filter { $0.value.contains(where: isFresh) }
            guard attempts.count < Self.maximumAddresses else { return false }
        }
        own.append(nowNanoseconds)
        attempts[address] = own
        return true
    }
}
