import Foundation
import Testing

@testable import GuestObservation

/// Memory that is given back while the process runs.
@Suite struct ProcessMemoryTests {
    /// Kilobytes of mapped files that are in this process's memory.
    private func fileKilobytes() throws -> Int {
        let status = try String(contentsOfFile: "/proc/self/status", encoding: .utf8)
        let line = try #require(status.split(separator: "\n").first { $0.hasPrefix("RssFile:") })
        return try #require(line.split(separator: " ").compactMap { Int($0) }.first)
    }

    @Test func codeThatIsNotNeededIsGivenBackAndComesBack() throws {
        let before = try fileKilobytes()
        ProcessMemory.trimHeapAndCodePages()
        let after = try fileKilobytes()
        #expect(after < before)
        // Code and relocated data still work.
        #expect(String(describing: Date(timeIntervalSince1970: 0)).contains("1970"))
        var memory = MemoryReclaimer()
        for changed in [1, 0, 0, 1_000] { memory.releaseIfDue(inFull: true, changed: changed) }
        #expect(try fileKilobytes() > 0)
    }
}
