import Foundation
import Inventory
import Problems
import Testing

@Suite struct PhraseTests {
    private static let hostile = [
        "a b", "", "it's", "*.apps", "$(false)", "`false`", "a; b", "'\u{301};b", "VMID", "&&", "~",
        "küche",
    ]

    @Test func aSentenceChangesNoNameOrCommand() {
        let cases: [(Phrase, String)] = [
            ("start it", "Start it."), ("pipam waits", "pipam waits."),
            ("\("haos") runs", "haos runs."),
            ("run `pipamctl undo \(3)`", "Run pipamctl undo 3"),
            ("`qm start 1` starts it", "qm start 1 starts it."),
            (
                "\(domain: "a.lab.") is in `pipamctl search \("a.lab.")`",
                "a.lab is in pipamctl search a.lab."
            ),
            ("\(guest: 1) and \(guest: 2)", "web (CT 1) and guest 2."),
            ("\(guest: 2) runs", "Guest 2 runs."),
            ("\(unstructured: "run rm a")", "Run rm a"), ("\(verbatim: "rm a")", "rm a"),
        ]
        for (phrase, sentence) in cases {
            #expect(phrase.sentence { $0 == 1 ? "web (CT 1)" : nil }.description == sentence)
        }
    }

    @Test(arguments: hostile) func aValueIsOneWordAndMakesNoCommand(value: String) {
        let phrase: Phrase = "\(value): run `rm \(value) x\(value)y`"
        #expect(
            phrase.parts.filter { !$0.canWrap } == [
                .command(ShellCommand(words: ["rm", value, "x\(value)y"]))
            ])
    }

    @Test func aShellReadsTheSameWords() throws {
        let command: ShellCommand = "printf [%s] \(words: Self.hostile)"
        let shell = Process()
        let output = Pipe()
        shell.executableURL = URL(filePath: "/bin/sh")
        shell.arguments = ["-c", command.description]
        shell.standardOutput = output
        try shell.run()
        let printed = String(
            decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        #expect(printed == Self.hostile.map { "[\($0)]" }.joined())
    }
}
