import Glibc

/// Another program of this host, run with exactly the given arguments and without a shell.
package struct ChildProgram: Sendable {
    /// How the program ended.
    package struct Result: Sendable {
        /// The exit status: 0 for success; more than 128 if a signal ended it.
        package let status: Int32
        /// The program's standard output. Never show it to anybody: `pveum` prints secrets there.
        package let output: [UInt8]
        /// The program's standard error, without the trailing newline.
        package let errors: String
    }

    /// The program could not be started, or did not end.
    package struct Failure: Error {
        package let reason: String
        package let remedy: String
    }

    /// The path of the program.
    let path: String

    /// The longest output that is accepted.
    private static let maximumOctets = 16 << 20
    /// Where root's programs are; the PATH of a user who became root may lack these.
    private static let systemPath = "/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin"

    /// Refers to the program at `path`, without running it.
    package init(path: String) {
        self.path = path
    }

    /// Searches PATH and the usual directories; `nil` if there is no such program.
    package init?(named name: String) {
        let places = (getenv("PATH").map { String(cString: $0) + ":" } ?? "") + Self.systemPath
        let paths = places.split(separator: ":").map { "\($0)/\(name)" }
        guard let path = paths.first(where: { $0.hasPrefix("/") && access($0, X_OK) == 0 }) else {
            return nil
        }
        self.path = path
    }

    /// Its name for messages.
    var name: String { path.split(separator: "/").last.map(String.init) ?? path }

    /// Runs the program until it ends, with English messages. Throws if it cannot
    /// be started or takes longer than `deadline`.
    ///
    /// - Parameter input: its standard input, which it has to read before it prints much.
    /// - Parameter inheritsEnvironment: false keeps this program's variables from it.
    package func execute(
        _ arguments: [String], input: [UInt8]? = nil, deadline: Duration,
        inheritsEnvironment: Bool = true
    ) throws(Failure) -> Result {
        let feed = input == nil ? nil : try socketPair(timeout: deadline)
        defer { if let feed { close(feed.write) } }
        let output = try pipe()
        let errors = try pipe()
        defer { [output.read, errors.read].forEach { close($0) } }
        let process: pid_t
        do {
            defer {
                [output.write, errors.write, feed?.read].compactMap(\.self).forEach { close($0) }
            }
            // For English messages, and since Perl warns of locales that are not installed.
            let inherited = inheritsEnvironment ? Self.environment : []
            process = try start(
                arguments,
                environment: inherited.filter { !$0.hasPrefix("LC_ALL=") } + ["LC_ALL=C"],
                input: feed?.read, output: output.write, errors: errors.write)
        }
        if let feed, let input { send(input, to: feed.write) }
        let texts = gather([output.read, errors.read], until: .now + deadline)
        if texts == nil { kill(process, SIGKILL) }
        var status: Int32 = 0
        while waitpid(process, &status, 0) < 0, errno == EINTR {}
        guard let texts else {
            throw Failure(
                reason: "\(name) did not end within \(deadline)",
                remedy: "run it by hand to see why")
        }
        let complaint = String(decoding: texts[1], as: UTF8.self)
        return Result(
            status: status & 0x7F == 0 ? status >> 8 & 0xFF : 128 + status & 0x7F,
            output: texts[0],
            errors: complaint.split(whereSeparator: \.isNewline).joined(separator: "\n"))
    }

    private static var environment: [String] {
        var entries: [String] = []
        while let entry = environ[entries.count] { entries.append(String(cString: entry)) }
        return entries
    }

    private func start(
        _ arguments: [String], environment: [String], input: Int32?, output: Int32, errors: Int32
    ) throws(Failure) -> pid_t {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        if let input {
            posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO)
        } else {
            posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
        }
        posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO)
        posix_spawn_file_actions_adddup2(&actions, errors, STDERR_FILENO)
        var words = ([path] + arguments).map { strdup($0) } + [nil]
        var variables = environment.map { strdup($0) } + [nil]
        defer { (words + variables).forEach { free($0) } }
        // Swift's threads block signals, and Proxmox's programs time out by SIGALRM.
        var attributes = posix_spawnattr_t()
        var blocked = sigset_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        posix_spawnattr_setsigmask(&attributes, &blocked)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))
        var process: pid_t = 0
        let failure = posix_spawn(&process, path, &actions, &attributes, &words, &variables)
        guard failure == 0 else {
            throw Failure(
                reason: "\(path) cannot be started: \(String(cString: strerror(failure)))",
                remedy: "check that it is installed")
        }
        return process
    }

    private func pipe() throws(Failure) -> (read: Int32, write: Int32) {
        var ends: [Int32] = [-1, -1]
        guard Glibc.pipe(&ends) == 0 else {
            throw Failure(
                reason: "no pipe: \(String(cString: strerror(errno)))", remedy: "try again")
        }
        ends.forEach { _ = fcntl($0, F_SETFD, FD_CLOEXEC) }
        return (ends[0], ends[1])
    }

    /// Like a pipe, but writing has a time limit, and raises no signal if the reader has ended.
    private func socketPair(timeout: Duration) throws(Failure) -> (read: Int32, write: Int32) {
        var ends: [Int32] = [-1, -1]
        guard
            socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0
        else {
            throw Failure(
                reason: "no socket: \(String(cString: strerror(errno)))", remedy: "try again")
        }
        var limit = timeval(tv_sec: Int(timeout.components.seconds), tv_usec: 0)
        setsockopt(ends[1], SOL_SOCKET, SO_SNDTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
        return (ends[0], ends[1])
    }

    /// Sends the whole input and its end. If the program does not take it, its exit status tells.
    private func send(_ input: [UInt8], to socket: Int32) {
        var rest = input[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes {
                Glibc.send(socket, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
            }
            guard count >= 0 || errno == EINTR else { break }
            rest = rest.dropFirst(max(0, count))
        }
        shutdown(socket, Int32(SHUT_WR))
    }

    /// Reads until the program has closed all pipes; `nil` if that takes too long, or the output is
    /// too long.
    private func gather(
        _ files: [Int32], until end: ContinuousClock.Instant
    ) -> [[UInt8]]? {
        var texts = [[UInt8]](repeating: [], count: files.count)
        var open = Set(files.indices)
        var part = [UInt8](repeating: 0, count: 65_536)
        while !open.isEmpty {
            let order = open.sorted()
            var entries = order.map { pollfd(fd: files[$0], events: Int16(POLLIN), revents: 0) }
            let left = (end - .now) / .milliseconds(1)
            guard left > 0 else { return nil }
            guard poll(&entries, nfds_t(entries.count), Int32(left.rounded(.up))) > 0 else {
                continue
            }
            for (index, entry) in zip(order, entries) where entry.revents != 0 {
                let count = read(files[index], &part, part.count)
                if count < 0, errno == EINTR { continue }
                if count <= 0 { open.remove(index) } else { texts[index] += part[..<count] }
                guard texts[index].count <= Self.maximumOctets else { return nil }
            }
        }
        return texts
    }
}
