import Control
import TerminalText
import Testing

@Suite struct ProseTests {
    @Test func aWrappedCommandCanBePasted() {
        let command = "pipamctl record add a TXT 'b, c and d'"
        let sentence = ProblemSentence(parts: [
            .init(text: "Run "), .init(text: command, isUnbroken: true),
            .init(text: ", or wait for it"),
        ])
        #expect(
            Prose.paragraph(pieces: sentence.pieces, width: 10)
                == "Run\n\(command),\nor wait\nfor it\n")
    }

    @Test func aTextForAWiderScreenIsFilledAnew() {
        let text = """
            The hosts can listen for ARP on their
            bridges.
              a line that is indented stays whole
            To see it, run this: pipamctl status --json
            Listen for devices on bridges [yes]:\u{20}
            """
        #expect(Prose.fitted(text, width: nil) == text && Prose.fitted(text, width: 50) == text)
        #expect(
            Prose.fitted(text, width: 30) == """
                The hosts can listen for ARP
                on their bridges.
                  a line that is indented stays whole
                To see it, run this:
                  pipamctl status --json
                Listen for devices on bridges
                [yes]:\u{20}
                """)
    }

    @Test func onlyProseIsWrappedInASection() {
        TableLayout.$current.withValue(TableLayout(width: 12)) {
            #expect(section("A", ["run pipamctl status"]) == "\nA:\n  run pipamctl status\n")
            #expect(
                section("A", prose: ["wait for the lease"])
                    == "\nA:\n  wait for\n    the\n    lease\n")
        }
    }

    @Test func onlyATerminalLeavesOutIdleColumns() {
        var table = TextTable("NAME", "VLAN", "FENCE")
        table.onRequest = ["FENCE"]
        table.append("web", nil, "7")
        #expect(table.text == "NAME  VLAN  FENCE\nweb   -     7\n")
        #expect(
            TableLayout.$current.withValue(TableLayout(isTerminal: true)) { table.text }
                == "NAME\nweb\n")
    }
}
