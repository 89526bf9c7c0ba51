import Foundation
import Problems
import Testing

/// Every code has a case in Tests/Scenarios/problems/problem_cases.
@Suite struct StagedProblemTests {
    /// The codes whose cause cannot be brought about, each with the reason.
    private static let unstaged: [ProblemCode: String] = [
        .leaderProblem: "it needs a leader of a later version"
    ]

    /// The quoted words in the arguments of each `@case`.
    private static func stagedNames() throws -> Set<String> {
        let folder = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "../../Scenarios/problems/problem_cases")
        var names: Set<String> = []
        for name in try FileManager.default.contentsOfDirectory(atPath: folder.path)
        where name.hasSuffix(".py") {
            let text = try String(contentsOf: folder.appending(path: name), encoding: .utf8)
            for declaration in text.matches(of: /\n@case\(([^)]*)/) {
                names.formUnion(declaration.1.matches(of: /['"](\w+)['"]/).map { String($0.1) })
            }
        }
        return names
    }

    @Test func eachCodeHasACaseOrAReason() throws {
        let staged = try Self.stagedNames()
        let expected = Set(ProblemCode.all.filter { Self.unstaged[$0] == nil }.map(\.name))
        #expect(expected.subtracting(staged) == [], "add a case, see CONTRIBUTING.md")
        #expect(staged.subtracting(expected) == [], "no such code, or it is listed as unstaged")
    }
}
