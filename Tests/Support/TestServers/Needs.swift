package import Foundation
import Testing

/// What a test needs beyond its own process. Each function skips the running test, with the reason,
/// unless it can have that. What the machine lacks is printed, for Tests/Runner to repeat, since
/// swift-testing drops the reason of a test with arguments.
package enum Needs {
    /// Tests/Runner sets this variable once the servers are installed and the programs are built.
    private static let isPrepared = ProcessInfo.processInfo.environment["PIPAM_PROGRAMS"] != nil

    /// The test starts a server or another program.
    package static func program(_ name: String) throws {
        try leaveToSystemTests("it starts \(name)")
    }

    /// The test mounts file systems.
    package static func mounts() throws {
        try right(to: "mount file systems", trying: "unshare --mount mount -t tmpfs tmpfs /tmp")
    }

    /// The test makes network namespaces and links.
    package static func networkNamespaces() throws {
        try right(to: "make network namespaces", trying: "unshare --net ip link set lo up")
    }

    /// The test runs programs as other users, or gives files to them.
    package static func otherUsers() throws {
        try right(to: "act as other users", trying: "setpriv --reuid 64990 true")
    }

    /// The test listens at this address. Many containers have no IPv6, not even on loopback.
    package static func listening(at address: String) throws {
        var place = sockaddr_in6()
        guard inet_pton(AF_INET6, address, &place.sin6_addr) == 1 else { return }
        place.sin6_family = sa_family_t(AF_INET6)
        let descriptor = socket(AF_INET6, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        defer { close(descriptor) }
        let status = withUnsafePointer(to: &place) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in6>.size))
            }
        }
        if status != 0 {
            print("skipped: \(Test.current?.name ?? ""): this machine cannot listen at \(address)")
            try Test.cancel()
        }
    }

    /// Tries the right with a command, since root in a container lacks most of them.
    private static func right(to task: String, trying command: String) throws {
        try leaveToSystemTests("it has to \(task)")
        if try Command.outcome("sh", ["-c", command]).status != 0 {
            print("skipped: \(Test.current?.name ?? ""): this user may not \(task) here")
            try Test.cancel()
        }
    }

    private static func leaveToSystemTests(_ reason: String) throws {
        if !isPrepared { try Test.cancel("left to make test-system: \(reason)") }
    }
}

extension Process {
    /// Starts the process, or leaves the running test to `make test-system`.
    package func runOrSkip() throws {
        let program = executableURL?.lastPathComponent
        try Needs.program((program == "env" ? arguments?.first : program) ?? "a program")
        try run()
    }
}
