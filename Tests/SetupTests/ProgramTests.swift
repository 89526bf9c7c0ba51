import Foundation
import Glibc
import TestServers
import Testing

/// `pipamctl setup` on a simulated host, with the checks of `proxmox_host.py`.
@Suite struct ProgramTests {
    private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()

    @Test(.enabled(if: geteuid() == 0, "namespaces need root"), .timeLimit(.minutes(10)))
    func aHostIsSetUp() async throws {
        try run(
            Programs.python,
            Self.folder.appendingPathComponent("proxmox_host.py").path)
    }

    @Test(.enabled(if: geteuid() == 0, "namespaces need root"), .timeLimit(.minutes(10)))
    func threeHostsBecomeOneCluster() async throws {
        try run(Self.folder.appendingPathComponent("three_hosts"))
    }

    @Test(.enabled(if: geteuid() == 0, "namespaces need root"), .timeLimit(.minutes(10)))
    func aFirstSetupLogsNoWarning() async throws {
        try run(Programs.python, Self.folder.appendingPathComponent("first_setup.py").path)
    }

    private func run(_ program: URL, _ arguments: String...) throws {
        let process = Process()
        process.executableURL = program
        process.arguments = arguments + [Programs.shipped.path]
        let output = Pipe()
        process.standardOutput = output
        process.standardError = output
        try process.run()
        let text = String(
            decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        #expect(process.terminationStatus == 0, "\(text)")
    }
}
