import Control
import Foundation
import TerminalText
import Testing

@testable import ControlText
@testable import Monitor
@testable import Operations
@testable import Problems

/// Compares what each view shows of every problem with the files of Tests/Transcripts.
/// `make reference` writes them.
@Suite struct ProblemTranscriptTests {
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../Transcripts")
    private static let terminal = TableLayout(width: 80, isTerminal: true)

    private let samples: [ProblemSamples.Sample]

    init() throws { samples = try ProblemSamples.all() }

    @Test func everyCodeHasASample() {
        #expect(Set(ProblemCode.all).subtracting(samples.map(\.problem.code)) == [])
    }

    @Test func noCommandAsksForWhatPipamKnows() {
        for problem in samples.map(\.problem) {
            let words = problem.remedy.split { !$0.isLetter && $0 != "_" && $0 != "-" }
            #expect(
                Set(words).isDisjoint(with: ["VMID", "NAME", "UNIT", "DATA_DIR", "TAG"]),
                "\(problem)")
            // That one passes on another host's finished sentence.
            guard problem.code != .leaderProblem else { continue }
            #expect(problem.summary.parts.allSatisfy { $0.canWrap }, "\(problem)")
        }
    }

    @Test func theStatusOnATerminal() throws {
        try expect("status.txt", in: Self.terminal) {
            String([$0.reported].paragraphs().dropFirst())
        }
    }

    @Test func theListOnATerminal() throws {
        try expect("problem-list.txt", in: Self.terminal) {
            ProblemListAnswer(index: 0, problems: [$0.reported], mutes: []).text
        }
    }

    @Test func aPipeAndTheLog() throws {
        try expect("pipe.txt", in: TableLayout()) { $0.reported.line + "\n" }
    }

    @Test func mail() throws {
        try expect("mail.txt", in: TableLayout()) { sample in
            let mail = MailText(
                .init(new: [(sample.problem, sample.problem.keys)]), host: "pve1", page: nil,
                explainer: sample.explainer)
            return mail.lines.prefix { !$0.isEmpty }.map { $0 + "\n" }.joined()
        }
    }

    @Test func json() throws {
        let octets = try samples.flatMap { try JSONText.encode($0.reported) }
        try expect("problems.jsonl", String(decoding: octets, as: UTF8.self))
    }

    private func expect(
        _ name: String, in layout: TableLayout, view: (ProblemSamples.Sample) -> String
    ) throws {
        let text = TableLayout.$current.withValue(layout) {
            samples.map { "== \($0.problem.code)\n\(view($0))" }.joined(separator: "\n")
        }
        try expect(name, text)
    }

    private func expect(_ name: String, _ text: String) throws {
        let file = Self.folder.appending(path: name)
        if ProcessInfo.processInfo.environment["PIPAM_WRITE_REFERENCE"] != nil {
            try Data(text.utf8).write(to: file)
        }
        let kept = try String(contentsOf: file, encoding: .utf8)
        let changes = text.split(separator: "\n").difference(from: kept.split(separator: "\n"))
        #expect(changes.isEmpty, "\(name) differs; run make reference, and read the diff")
    }
}
