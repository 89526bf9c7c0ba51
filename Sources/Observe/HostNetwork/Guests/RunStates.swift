import Inventory

/// Tracks which guests are running, judged by their processes and their interfaces.
///
/// A guest runs if it has processes. Its interfaces come and go with them, and cause events at
/// once. So after an event the guest is checked for some seconds, since its processes may take a
/// moment longer. A guest whose processes were never seen is judged by its interfaces.
struct RunStates {
    private struct State {
        var isRunning = false
        var hadProcesses = false
    }

    /// Further checks after a change.
    private struct Recheck {
        var dueAt: ContinuousClock.Instant
        /// The pauses after that check.
        var pauses: ArraySlice<Duration>
    }

    private var states: [UInt32: State] = [:]
    /// The pending rechecks, keyed by VMID. Few guests have one, while every guest has a state.
    private var rechecks: [UInt32: Recheck] = [:]

    private static let pauses: [Duration] = [
        .milliseconds(30), .milliseconds(100), .milliseconds(300), .seconds(1), .seconds(3),
    ]

    /// When a guest has to be checked again; `nil` if none has.
    var nextPoll: ContinuousClock.Instant? { rechecks.values.map(\.dueAt).min() }

    func isRunning(_ vmid: UInt32) -> Bool { states[vmid]?.isRunning ?? false }

    /// Guests that have to be checked again by now.
    func due(at now: ContinuousClock.Instant) -> [UInt32] {
        rechecks.filter { $0.value.dueAt <= now }.map(\.key)
    }

    /// Schedules several rechecks of a guest, after an event about it.
    mutating func scheduleRechecks(_ vmid: UInt32, from now: ContinuousClock.Instant) {
        rechecks[vmid] = Recheck(dueAt: now + Self.pauses[0], pauses: Self.pauses.dropFirst())
    }

    /// Records what a check found. Returns true if the guest started or stopped.
    mutating func record(
        _ vmid: UInt32, hasProcesses: Bool, hasInterfaces: Bool, at now: ContinuousClock.Instant
    ) -> Bool {
        var state = states[vmid] ?? State()
        if hasProcesses { state.hadProcesses = true }
        if !hasProcesses && !hasInterfaces { state.hadProcesses = false }
        let isRunning = hasProcesses || hasInterfaces && !state.hadProcesses
        let hasChanged = isRunning != state.isRunning
        state.isRunning = isRunning
        states[vmid] = state
        if var watch = rechecks[vmid], watch.dueAt <= now {
            let pause = watch.pauses.popFirst()
            watch.dueAt = now + (pause ?? .zero)
            rechecks[vmid] = pause == nil ? nil : watch
        }
        return hasChanged
    }

    /// Drops the state of a guest that has left this host.
    mutating func forget(_ vmid: UInt32) {
        states[vmid] = nil
        rechecks[vmid] = nil
    }
}
