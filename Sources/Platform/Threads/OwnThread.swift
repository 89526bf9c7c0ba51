import CSystemCalls
import Glibc

/// A thread of its own for work that blocks in the kernel or in a C library, or that must not wait
/// for one of Swift's few threads.
package final class OwnThread: Sendable {
    /// The most octets of a name that Linux keeps (pthread_setname_np(3)).
    private static let shownOctets = 15

    private let thread: pthread_t

    /// Runs the body on a new thread. Call `join` or `detach` once.
    ///
    /// - Parameter name: used in errors; tools such as `top -H` show its first 15 octets.
    package init(
        _ name: String, _ body: @escaping @Sendable () -> Void
    ) throws(OwnThreadError) {
        let box = Unmanaged.passRetained(Body(name: name, run: body))
        var thread = pthread_t()
        let status = pthread_create(
            &thread, nil,
            { argument in
                guard let argument else { return nil }
                let body = Unmanaged<Body>.fromOpaque(argument).takeRetainedValue()
                pipam_thread_set_name(
                    String(decoding: body.name.utf8.prefix(OwnThread.shownOctets), as: UTF8.self))
                body.run()
                return nil
            }, box.toOpaque())
        guard status == 0 else {
            box.release()
            throw OwnThreadError(name: name, reason: String(cString: strerror(status)))
        }
        self.thread = thread
    }

    /// Runs a blocking call on a new thread, and waits for its value.
    package static func run<Value: Sendable>(
        _ name: String, _ body: @escaping @Sendable () -> Value
    ) async throws(OwnThreadError) -> Value {
        let result: Result<Value, OwnThreadError> = await withCheckedContinuation { continuation in
            do throws(OwnThreadError) {
                try OwnThread(name) { continuation.resume(returning: .success(body())) }.detach()
            } catch {
                continuation.resume(returning: .failure(error))
            }
        }
        return try result.get()
    }

    /// Whether the caller runs on this thread.
    package var isCurrent: Bool { pthread_equal(thread, pthread_self()) != 0 }

    /// Waits until the body has returned.
    package func join() {
        let status = pthread_join(thread, nil)
        precondition(status == 0, "joining a thread failed with \(status)")
    }

    /// Declares that nobody will call `join`.
    package func detach() {
        let status = pthread_detach(thread)
        precondition(status == 0, "detaching a thread failed with \(status)")
    }

    /// What the thread runs, as an object that a C pointer can refer to.
    private final class Body: Sendable {
        let name: String
        let run: @Sendable () -> Void

        init(name: String, run: @escaping @Sendable () -> Void) {
            self.name = name
            self.run = run
        }
    }
}

/// The system could not create a thread.
package struct OwnThreadError: Error, Hashable {
    /// The name that the thread was to have.
    package let name: String
    /// The reason in the system's words.
    package let reason: String
}
