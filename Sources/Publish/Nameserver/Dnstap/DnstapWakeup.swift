import Glibc
import Synchronization

/// Wakes the dnstap thread. Workers only read a flag while that thread is busy, and make a system
/// call each time after it went to sleep.
final class DnstapWakeup: Sendable {
    /// Whether the dnstap thread is idle, and must be woken for new entries.
    private let isAwaited = Atomic<Bool>(false)
    /// A pipe: an octet in it means that there is something to do.
    private let readEnd: Int32
    private let writeEnd: Int32

    init() throws(NameserverError) {
        var ends: [Int32] = [-1, -1]
        guard pipe(&ends) == 0 else {
            throw .workerFailed(reason: "no pipe: \(String(cString: strerror(errno)))")
        }
        for end in ends {
            _ = fcntl(end, F_SETFL, O_NONBLOCK)
            _ = fcntl(end, F_SETFD, FD_CLOEXEC)
        }
        readEnd = ends[0]
        writeEnd = ends[1]
    }

    deinit {
        close(readEnd)
        close(writeEnd)
    }

    /// Wakes the dnstap thread if it is idle. Workers call it after they add an entry to a buffer.
    func wakeIfAwaited() {
        guard isAwaited.load(ordering: .sequentiallyConsistent) else { return }
        if isAwaited.exchange(false, ordering: .sequentiallyConsistent) { wake() }
    }

    /// Ends the present wait, or the next one.
    func wake() {
        var octet: UInt8 = 1
        // A full pipe wakes as well.
        _ = write(writeEnd, &octet, 1)
    }

    /// Waits for a wakeup, for a socket, or until the deadline, if there is one. Returns the
    /// socket's events. `isIdle` is called right before the wait: what is put into a buffer after
    /// that ends the wait. Without it, only `wake` does.
    func wait(
        for events: Int32 = 0, on socket: Int32 = -1,
        until deadline: ContinuousClock.Instant? = nil,
        whileIdle isIdle: (() -> Bool)? = nil
    ) -> Int32 {
        if let isIdle {
            isAwaited.store(true, ordering: .sequentiallyConsistent)
            guard isIdle() else {
                isAwaited.store(false, ordering: .relaxed)
                return 0
            }
        }
        var sources = [
            pollfd(fd: readEnd, events: Int16(POLLIN), revents: 0),
            pollfd(fd: socket, events: Int16(truncatingIfNeeded: events), revents: 0),
        ]
        let rest = deadline.map { Int32(max(0, ($0 - .now) / .milliseconds(1)).rounded(.up)) }
        // If a signal interrupts it, callers wait again.
        let count = poll(&sources, nfds_t(sources.count), rest ?? -1)
        isAwaited.store(false, ordering: .relaxed)
        guard count > 0 else { return 0 }
        var octets: (UInt64, UInt64) = (0, 0)
        if sources[0].revents != 0 { while Glibc.read(readEnd, &octets, 16) == 16 {} }
        return Int32(sources[1].revents)
    }
}
