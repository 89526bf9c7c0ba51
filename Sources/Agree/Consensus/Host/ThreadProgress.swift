import Glibc
import GuardedFiles
import Synchronization

/// Detects a stalled thread. Waiting for the disk is no stall: the thread continues when the disk
/// answers.
final class ThreadProgress: Sendable {
    private struct State {
        var last = ContinuousClock.now
        /// The thread's directory below /proc; `nil` before it runs.
        var directory: String?
    }

    private let state = Mutex(State())

    /// Records that the thread is making progress. The watched thread itself must call this.
    func recordProgress() {
        state.withLock { state in
            state.last = .now
            if state.directory == nil { state.directory = Self.ownDirectory() }
        }
    }

    /// Whether the thread began nothing new for this long, and does not wait for a disk.
    func isStalled(longerThan timeout: Duration) -> Bool {
        let (last, directory) = state.withLock { ($0.last, $0.directory) }
        guard last + timeout < .now else { return false }
        return directory.map { !Self.waitsForDisk($0) } ?? true
    }

    /// The calling thread's directory below /proc; `nil` if it cannot be read.
    private static func ownDirectory() -> String? {
        var path = [CChar](repeating: 0, count: 64)
        let count = readlink("/proc/thread-self", &path, path.count)
        guard count > 0 else { return nil }
        return "/proc/"
            + String(
                decoding: path.prefix(count).map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self)
    }

    /// Whether the thread is in uninterruptible sleep, as during disk I/O: state D of
    /// proc_pid_stat(5), which follows the thread's name in parentheses.
    private static func waitsForDisk(_ directory: String) -> Bool {
        guard let line = try? FileContent(path: "\(directory)/stat", maximumOctets: 4_096).octets,
            let end = line.lastIndex(of: UInt8(ascii: ")"))
        else { return false }
        return line[end...].dropFirst(2).first == UInt8(ascii: "D")
    }
}
