package import Foundation
import Synchronization

/// A foreign name server that runs on the configuration in one directory, and logs there.
package final class NameServerProcess: Sendable {
    /// The programs that tests start.
    package enum Kind: String, CaseIterable, Sendable {
        case bind, knot, nsd, powerdns
    }

    private let kind: Kind
    private let directory: URL
    private let running = Mutex<Process?>(nil)

    /// - Parameter directory: has the configuration, "conf" or "pdns.conf", before the start.
    package init(_ kind: Kind, in directory: URL) {
        self.kind = kind
        self.directory = directory
    }

    /// False if the program was stopped or has ended by itself.
    package var isRunning: Bool { running.withLock { $0?.isRunning ?? false } }

    /// Returns at once; the program may not answer yet.
    package func start() throws {
        try Needs.program(kind.rawValue)
        let path = directory.path
        let words: [String] =
            switch kind {
            case .bind: ["named", "-g", "-n", "1", "-c", "\(path)/conf"]
            case .knot: ["knotd", "-c", "\(path)/conf"]
            case .nsd: ["nsd", "-d", "-c", "\(path)/conf"]
            case .powerdns: ["pdns_server", "--config-dir=\(path)"]
            }
        let process = Process()
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = ["python3", "-c", Self.unblocking] + words
        process.environment = [
            "PATH": "\(Programs.root.path)/.build/servers/sbin:/usr/sbin:/usr/bin:/sbin:/bin"
        ]
        let log = directory.appendingPathComponent("log")
        if !FileManager.default.fileExists(atPath: log.path) { try Data().write(to: log) }
        let handle = try FileHandle(forWritingTo: log)
        try handle.seekToEnd()
        process.standardError = handle
        process.standardOutput = handle
        try process.run()
        running.withLock { $0 = process }
    }

    /// A child process starts with most signals blocked here. NSD keeps them blocked, and then
    /// could not be ended by SIGTERM.
    private static let unblocking = """
        import os, signal, sys
        signal.pthread_sigmask(signal.SIG_SETMASK, [])
        os.execvp(sys.argv[1], sys.argv[1:])
        """

    /// Ends the program, and waits for it. Its files stay.
    package func stop(_ signal: Int32 = SIGTERM) {
        running.withLock { process in
            guard let running = process else { return }
            kill(running.processIdentifier, signal)
            running.waitUntilExit()
            process = nil
        }
    }
}
