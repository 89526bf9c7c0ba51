import AgentStatus
import Glibc
import Synchronization
import Testing

@testable import PipamAgent

/// What the agent reports to systemd.
@Suite struct ServiceManagerTests {
    /// Plays the service manager: a socket that receives notifications.
    private final class Listener: Sendable {
        let name: String
        private let descriptor: Int32

        /// In the abstract namespace, which leaves no file behind.
        init() throws {
            name = "@pipam-test-\(getpid())-\(UInt64.random(in: .min ... .max))"
            descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_NONBLOCK.rawValue), 0)
            var address = sockaddr_un()
            address.sun_family = sa_family_t(AF_UNIX)
            let path = [0] + Array(name.utf8.dropFirst())
            withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path) }
            let length = socklen_t(MemoryLayout<sa_family_t>.size + path.count)
            let result = withUnsafePointer(to: &address) { pointer in
                pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    bind(descriptor, $0, length)
                }
            }
            try #require(result == 0)
        }

        deinit { close(descriptor) }

        /// The next datagram; `nil` if there is none.
        func next() -> String? {
            var buffer = [UInt8](repeating: 0, count: 4_096)
            let count = recv(descriptor, &buffer, buffer.count, 0)
            return count < 0 ? nil : String(decoding: buffer.prefix(count), as: UTF8.self)
        }

        /// Waits for the next datagram.
        func hear() async -> String {
            while true {
                if let text = next() { return text }
                await Task.yield()
            }
        }
    }

    private func service(
        _ listener: Listener, _ parts: PartStatus,
        turn: @escaping @Sendable () async -> Void = {}, statusLine: String = "all is well"
    ) throws -> ReadinessService {
        let environment = ["NOTIFY_SOCKET": listener.name, "WATCHDOG_USEC": "2000"]
        let manager = try #require(ServiceManager(environment: environment))
        #expect(manager.watchdogInterval == .milliseconds(2))
        return ReadinessService(
            manager: manager, parts: parts, turn: turn, statusLine: { statusLine },
            timeout: .seconds(3_600))
    }

    @Test func itIsReadyOnceDNSAnswersAndAliveFromThenOn() async throws {
        let listener = try Listener()
        let parts = PartStatus(startedSeconds: 0)
        parts.update { $0.nameserver = .init() }
        let service = try service(listener, parts)
        let work = Task { await service.run() }
        for _ in 0..<1_000 { await Task.yield() }
        #expect(listener.next() == nil)
        parts.update { $0.nameserver = .init(endpoints: ["192.0.2.1:53"]) }
        #expect(await listener.hear() == "READY=1\nSTATUS=all is well")
        for _ in 0..<3 { #expect(await listener.hear() == "WATCHDOG=1") }
        work.cancel()
        await work.value
        var last = ""
        while let text = listener.next() { last = text }
        #expect(last == "STOPPING=1")
    }

    @Test func aLoopThatStandsStillIsNotCalledAlive() async throws {
        let listener = try Listener()
        let parts = PartStatus(startedSeconds: 0)
        let (stream, continuation) = AsyncStream.makeStream(of: Void.self)
        let service = try service(listener, parts, turn: { for await _ in stream { return } })
        let work = Task { await service.run() }
        #expect(await listener.hear().hasPrefix("READY=1"))
        for _ in 0..<1_000 { await Task.yield() }
        #expect(listener.next() == nil)
        continuation.yield()
        #expect(await listener.hear() == "WATCHDOG=1")
        work.cancel()
        continuation.finish()
        await work.value
    }

    @Test func aTextWithSeveralLinesStaysOneAssignment() throws {
        let listener = try Listener()
        let manager = try #require(ServiceManager(environment: ["NOTIFY_SOCKET": listener.name]))
        manager.notify("STATUS=a\nREADY=1", "X=1")
        #expect(listener.next() == "STATUS=a READY=1\nX=1")
        manager.beginReload()
        #expect(listener.next()?.hasPrefix("RELOADING=1\nMONOTONIC_USEC=") == true)
        #expect(manager.watchdogInterval == nil)
    }

    @Test(arguments: ["", "relative", "@", "vsock:2:1", "/" + String(repeating: "x", count: 200)])
    func whatIsNoSocketIsNotReported(name: String) {
        #expect(ServiceManager(environment: ["NOTIFY_SOCKET": name]) == nil)
        #expect(ServiceManager(environment: [:]) == nil)
    }

    @Test func journaldIsToldHowGraveAMessageIs() {
        #expect(JournalStream.text("a\nb", .error, isJournal: true) == "<3>a\n<3>b")
        #expect(JournalStream.text("a", .warning, isJournal: true) == "<4>a")
        #expect(JournalStream.text("a\nb", .error, isJournal: false) == "a\nb")
        // A unit's shell passes JOURNAL_STREAM on to programs whose errors go elsewhere.
        #expect(!JournalStream.isStandardError(["JOURNAL_STREAM": "1:1"]))
        #expect(!JournalStream.isStandardError([:]))
    }
}
