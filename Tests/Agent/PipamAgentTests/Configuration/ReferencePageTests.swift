import ConfigurationFiles
import Foundation
import Problems
import SettingsSchema
import Testing

/// The lists of keys and of problems in the documents are made from their declarations.
/// `make reference` runs these tests with `PIPAM_WRITE_REFERENCE` set, and they write the pages.
@Suite struct ReferencePageTests {
    @Test func theConfigurationPageIsCurrent() throws {
        try expectTables(
            below: "| key | value | default | meaning |", in: "docs/reference/configuration.md",
            ConfigurationKey.groups.map { $0.map(Self.row) })
    }

    @Test func theManualPageIsCurrent() throws {
        try expect(
            "man/pipam.toml.5", ConfigurationKey.groups.map { $0.flatMap(Self.item) },
            begins: { $0.hasPrefix(".It Ic ") }, ends: { $0 == ".El" })
    }

    @Test func theListOfProblemsIsCurrent() throws {
        try expectTables(
            below: "| code | check | meaning | what to do |",
            in: "docs/operating/troubleshooting.md",
            [ProblemCode.Severity.error, .notice].map { severity in
                ProblemCode.all.filter { $0.severity == severity }.map(Self.row)
            })
    }

    private static func row(_ key: ConfigurationKey) -> String {
        let value = key.defaultText.hasPrefix("(") ? key.defaultText : "`\(key.defaultText)`"
        return "| `\(key.name)` | \(kind(of: key)) | \(value) | \(key.meaning) |"
    }

    private static func item(_ key: ConfigurationKey) -> [String] {
        let value =
            switch key.defaultText {
            case "(required)": "Required."
            case "(none)": "No default."
            default: "Default: \(key.defaultText.trimmingCharacters(in: ["(", ")"]))."
            }
        let kind = kind(of: key)
        let sentence = kind.prefix(1).uppercased() + kind.dropFirst() + "."
        return [".It Ic \(key.name)", key.meaning, sentence, value]
    }

    private static func kind(of key: ConfigurationKey) -> String {
        String(key.wanted.trimmingPrefix("a "))
    }

    private static func row(_ code: ProblemCode) -> String {
        let check = code.part == .provider ? "the provider's name" : "`\(code.part.rawValue)`"
        let link = code.section.map { title in
            "; more in [\(title)](#\(title.lowercased().replacing(" ", with: "-")))"
        }
        let steps = code.remedies.flatMap(\.steps).map { step in
            step.parts.map { if case .command = $0 { "`\($0.text)`" } else { $0.text } }.joined()
        }
        let remedies = steps.joined(separator: "; ")
        return "| `\(code)` | \(check) | \(code.meaning) | \(remedies)\(link ?? "") |"
    }

    private func expectTables(below head: String, in path: String, _ tables: [[String]]) throws {
        try expect(
            path, tables.map { [head, "|---|---|---|---|"] + $0 }, begins: { $0 == head },
            ends: { !$0.hasPrefix("|") })
    }

    /// The page has these blocks, in order, each from a line that begins one up to one that ends
    /// it.
    private func expect(
        _ path: String, _ blocks: [[String]], begins: (String) -> Bool, ends: (String) -> Bool
    ) throws {
        let file =
            #filePath.split(separator: "/").dropLast(5).map { "/" + $0 }.joined() + "/" + path
        let found = try String(contentsOfFile: file, encoding: .utf8).components(separatedBy: "\n")
        var rest = found[...]
        var blocks = blocks[...]
        var wanted: [String] = []
        while let start = rest.firstIndex(where: begins) {
            let block = blocks.popFirst()
            wanted += rest[..<start] + (try #require(block, "\(path) has a list too many"))
            rest = rest[start...].drop { !ends($0) }
        }
        try #require(blocks.isEmpty, "\(path) lacks a list")
        wanted += rest
        if ProcessInfo.processInfo.environment["PIPAM_WRITE_REFERENCE"] != nil {
            return try Data(wanted.joined(separator: "\n").utf8).write(to: URL(filePath: file))
        }
        let isCurrent = wanted == found
        #expect(isCurrent, "\(path) is out of date; run make reference")
    }
}
