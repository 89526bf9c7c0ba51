import ArgumentParser
import Control
import Foundation
import TestServers
import Testing

@testable import pipamctl

/// The programs accept the commands and settings that the manual prints.
@Suite struct ManualTests {
    /// The commands are parsed, and not run. In running text they may lack their arguments.
    @Test func everyCommandIsAccepted() throws {
        var count = 0
        for page in try ManualPage.all() {
            let typed = page.blocks.flatMap(ManualPage.commands).map { ($0, true) }
            let named = page.quotes.flatMap(ManualPage.commands).map { ($0, false) }
            for (words, isWhole) in typed + named {
                count += 1
                let mistake = Self.mistake(in: words, isWhole: isWhole)
                #expect(mistake == nil, "\(page.path): pipamctl \(words.joined(separator: " "))")
            }
        }
        #expect(count > 200)
    }

    @Test func everyCommandOfAProblemIsAccepted() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../Transcripts/problems.jsonl")
        let explanations = try Data(contentsOf: file).split(separator: UInt8(ascii: "\n")).flatMap {
            try JSONText.decode(ReportedProblem.self, from: Array($0)).explained
        }
        let steps = explanations.flatMap(\.remedies).flatMap(\.steps)
        let parts = (steps + explanations.compactMap(\.details)).flatMap(\.parts)
        let commands = Set(parts.compactMap(\.command).filter { $0[0] == "pipamctl" })
        #expect(commands.count > 60)
        for command in commands {
            let words = command.dropFirst().map { $0.hasSuffix("ADDRESS") ? "10.0.5.9" : $0 }
            #expect(
                Self.mistake(in: Resolver.spellingOutRecipe(in: words), isWhole: true) == nil,
                "\(command)")
        }
        #expect(parts.filter { $0.command == nil && $0.text.contains("pipamctl") } == [])
    }

    @Test(arguments: [
        ("pipamctl guest sett 101", false), ("pipamctl guest show --exit", false),
        ("# pipamctl guest show", true), ("true | ssh pve2 pipamctl status now", true),
        ("pipamctl zone dnssec enable \\\n  a.example --key-ttl", true),
    ])
    func aWrongCommandIsFound(line: String, isWhole: Bool) throws {
        let words = try #require(ManualPage.commands(in: line).first)
        #expect(Self.mistake(in: words, isWhole: isWhole) != nil)
    }

    @Test func allSettingsAreAccepted() throws {
        var count = 0
        for page in try ManualPage.all() {
            for block in page.settings {
                count += 1
                #expect(try Self.mistakes(inSettings: block) == [], "\(page.path):\n\(block)")
            }
        }
        #expect(count > 20)
    }

    @Test(arguments: ["[web]\nenable = true", "[web]\nenabled = 2", "[webs]\na = 1", "ttl = ["])
    func wrongSettingsAreFound(block: String) throws {
        let page = ManualPage(
            path: "A.md", text: "Write:\n\n    " + block.replacing("\n", with: "\n    "))
        #expect(page.settings == [block])
        #expect(try Self.mistakes(inSettings: block) != [])
    }

    private static func mistake(in words: [String], isWhole: Bool) -> String? {
        if let complaint = CommandSuggestion.complaint(about: words, to: Pipamctl.self) {
            return complaint
        }
        do {
            _ = try Pipamctl.parseAsRoot(words)
            return nil
        } catch {
            guard !Pipamctl.exitCode(for: error).isSuccess else { return nil }
            if isWhole { return Pipamctl.message(for: error) }
            // A missing argument is reported before an unknown option.
            let command = words.reduce(Pipamctl.self as any ParsableCommand.Type) { parent, word in
                parent.configuration.subcommands.first { $0._commandName == word } ?? parent
            }
            let known = Pipamctl.helpMessage(for: command).split { !$0.isLetter && $0 != "-" }
            return words.first { $0.hasPrefix("--") && !known.contains($0[...]) }
        }
    }

    /// A block is a part of a file: it may lack keys and sections, and its files are not here.
    private static func mistakes(inSettings block: String) throws -> [Substring] {
        let file = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-\(UUID().uuidString).toml")
        try Data((block + "\n").utf8).write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        let outcome = try Command.outcome(
            Programs.pipam.path, ["check-config", "--config", file.path])
        return outcome.errors.split(separator: "\n").filter {
            !$0.contains(": missing; ") && !$0.contains("add that section")
                && !$0.contains(#/\.\w+_file: (?!unknown)/#)
        }
    }
}
