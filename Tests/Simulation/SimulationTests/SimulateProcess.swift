import TestServers
import Foundation
import Simulation

/// The program `simulate`, run to its end.
struct SimulateProcess {
    let status: Int32
    /// The faults that it found, and how to repeat their runs.
    let breaches: String
    let coverage: Coverage
    /// For each run its seed, its size and the digest of its events.
    let ends: [Substring]

    /// `size`: 0 for 3 and 5 nodes in turn.
    static func run(
        first: Int, count: Int, size: Int = 0, kind: String = "ordinary"
    ) async throws -> SimulateProcess {
        let file = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-simulate-\(UUID().uuidString)")
        try Data().write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        let process = Process()
        let program = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent().appendingPathComponent(".build/debug/simulate")
        process.executableURL = program
        process.arguments = [String(first), String(count), String(size), kind]
        process.standardOutput = try FileHandle(forWritingTo: file)
        let status = try await withCheckedThrowingContinuation { continuation in
            process.terminationHandler = { continuation.resume(returning: $0.terminationStatus) }
            do {
                try process.runOrSkip()
            } catch {
                continuation.resume(throwing: error)
            }
        }
        let lines = try String(contentsOf: file, encoding: .utf8).split(separator: "\n")
        let breaches = lines.filter { $0.hasPrefix("violation") || $0.hasPrefix("replay") }
        return SimulateProcess(
            status: status,
            // After a crash, the last line names the run that had begun.
            breaches: (breaches + lines.suffix(1)).joined(separator: "\n"),
            coverage: Coverage(text: lines.last { $0.hasPrefix("coverage") } ?? ""),
            ends: lines.filter { $0.hasPrefix("end") })
    }
}
