import Control
import Foundation
import TerminalText
import Testing

@testable import ControlText

/// Compares what each view shows of every problem with the files of Tests/Transcripts.
/// `make reference` writes them.
@Suite struct ProblemTranscriptTests {
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../Transcripts")
    private static let terminal = TableLayout(width: 80, isTerminal: true)

    private let problems: [ReportedProblem]

    init() throws {
        problems = try Data(contentsOf: Self.folder.appending(path: "problems.jsonl"))
            .split(separator: UInt8(ascii: "\n"))
            .map { try JSONText.decode(ReportedProblem.self, from: Array($0)) }
    }

    @Test func theStatusOnATerminal() throws {
        try expect("status.txt", in: Self.terminal) { String([$0].paragraphs().dropFirst()) }
    }

    @Test func theListOnATerminal() throws {
        try expect("problem-list.txt", in: Self.terminal) {
            ProblemListAnswer(index: 0, problems: [$0], mutes: []).text
        }
    }

    @Test func aPipeAndTheLog() throws {
        try expect("pipe.txt", in: TableLayout()) { $0.line + "\n" }
    }

    private func expect(
        _ name: String, in layout: TableLayout, view: (ReportedProblem) -> String
    ) throws {
        let text = TableLayout.$current.withValue(layout) {
            problems.map { "== \($0.code ?? "")\n\(view($0))" }.joined(separator: "\n")
        }
        let file = Self.folder.appending(path: name)
        if ProcessInfo.processInfo.environment["PIPAM_WRITE_REFERENCE"] != nil {
            try Data(text.utf8).write(to: file)
        }
        let kept = try String(contentsOf: file, encoding: .utf8)
        let changes = text.split(separator: "\n").difference(from: kept.split(separator: "\n"))
        #expect(changes.isEmpty, "\(name) differs; run make reference, and read the diff")
    }
}
