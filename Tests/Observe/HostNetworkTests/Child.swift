import TestServers
import Glibc

/// A program that a test started. Its shell ends when its input is closed, at the latest with the
/// test.
final class Child {
    let id: pid_t
    /// The other end of its input.
    private let input: Int32
    private var status: Int32?

    struct Failure: Error {
        let command: String
        let code: Int32
    }

    /// Starts a program that is found through PATH.
    init(_ words: [String], output: Int32? = nil) throws {
        try Needs.program(words[0])
        var ends: [Int32] = [-1, -1]
        guard pipe(&ends) == 0 else { throw Failure(command: "pipe", code: errno) }
        // Another child that inherits an end of the pipe would keep this one running.
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        defer { close(ends[0]) }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, ends[0], STDIN_FILENO)
        if let output {
            posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO)
        } else {
            // A program that reads the output of the tests waits until its last writer has ended.
            posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0)
        }
        var arguments = words.map { strdup($0) } + [nil]
        defer { arguments.forEach { free($0) } }
        var id: pid_t = 0
        let code = posix_spawnp(&id, words[0], &actions, nil, &arguments, environ)
        guard code == 0 else {
            close(ends[1])
            throw Failure(command: words[0], code: code)
        }
        self.id = id
        input = ends[1]
    }

    /// Starts a process that only holds a network namespace open, and returns once that exists.
    ///
    /// - Parameter options: of unshare(1), for further namespaces.
    static func namespace(_ options: [String]) throws -> Child {
        var ends: [Int32] = [-1, -1]
        guard pipe(&ends) == 0 else { throw Failure(command: "pipe", code: errno) }
        // Another child that inherits an end of the pipe would keep this one running.
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        defer { close(ends[0]) }
        defer { if ends[1] >= 0 { close(ends[1]) } }
        let child = try Child(
            ["unshare"] + options + ["--net", "sh", "-c", "echo; read end"], output: ends[1])
        close(ends[1])
        ends[1] = -1
        var octet: UInt8 = 0
        guard read(ends[0], &octet, 1) == 1 else { throw Failure(command: "unshare", code: 0) }
        return child
    }

    /// Waits until it has ended, and returns its status.
    func wait() -> Int32 {
        if let status { return status }
        var found: Int32 = 0
        while waitpid(id, &found, 0) < 0, errno == EINTR {}
        close(input)
        status = found
        return found
    }

    /// Tells its shell to end, and waits for that.
    func end() {
        guard status == nil else { return }
        _ = write(input, "\n", 1)
        _ = wait()
    }
}
