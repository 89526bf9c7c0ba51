import Foundation
import TestServers
import Testing

/// An agent with a damaged log does not start, and says why: by a guess, members could disagree.
@Suite struct DamagedLogTests {
    @Test func theAgentSaysWhereTheLogIsDamagedAndWhatToDo() async throws {
        let guests = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-guests-\(UUID().uuidString).json")
        try Data(#"{"guests": []}"#.utf8).write(to: guests)
        defer { try? FileManager.default.removeItem(at: guests) }
        let cluster = try await TestServer("fakepve_cluster.py", [guests.path])
        let agent = try RunningAgent(cluster: cluster)
        try await agent.start()
        #expect(agent.stop() == 0)
        try damage(below: agent.directory)
        try agent.launch()
        #expect(try await agent.exitStatus() == 1)
        #expect(agent.log.contains("the replicated log is damaged"))
        #expect(agent.log.contains(".wal at byte "))
        #expect(agent.log.contains("run pipam reset"))
    }

    /// Flips a bit in the first entries, far from the end.
    private func damage(below directory: URL) throws {
        let paths = try FileManager.default.subpathsOfDirectory(atPath: directory.path)
        let segment = try #require(paths.first { $0.hasSuffix(".wal") })
        let file = directory.appendingPathComponent(segment)
        var octets = try Data(contentsOf: file)
        let uri = try #require(octets.range(of: Data("127.0.0.1".utf8)))
        octets[uri.lowerBound] ^= 0x10
        try octets.write(to: file)
    }
}
