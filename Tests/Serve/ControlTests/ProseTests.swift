import TerminalText
import Testing

@Suite struct ProseTests {
    @Test(arguments: [
        ("start it", "Start it."), ("haos (VM 202) runs", "haos (VM 202) runs."),
        ("run pipamctl undo 3", "Run pipamctl undo 3"), ("pipam waits", "pipam waits."),
        ("run qm start 1, and wait", "Run qm start 1, and wait."),
        ("run systemctl start pipam there", "Run systemctl start pipam there."),
        ("run pipamctl guest set 1 --name shows", "Run pipamctl guest set 1 --name shows"),
    ])
    func aSentenceChangesNoNameOrCommand(phrase: String, sentence: String) {
        #expect(Prose.sentence(phrase) == sentence)
    }

    @Test(arguments: [
        "Run\npipamctl record add a TXT 'b, c d' --replace,\nor wait\nfor it\n",
        "systemctl stop pipam &&\nfind /var -delete\n", "Try\n'pipamctl guest list'\nor another\n",
    ])
    func aWrappedCommandCanBePasted(lines: String) {
        #expect(
            Prose.paragraph(lines.split(separator: "\n").joined(separator: " "), width: 10) == lines
        )
    }

    @Test func namesLoseTheirFinalDotOutsideCommands() {
        #expect(
            Prose.undottingNames(in: "a.lab. is b.lab., 1...9; pipamctl search b.lab. shows it")
                == "a.lab is b.lab, 1...9; pipamctl search b.lab. shows it")
    }

    @Test func onlyFirewallRulesAreTakenApart() {
        #expect(
            Prose.sentences("run pvesh create a && pvesh create b")
                == ["Run these commands:", "pvesh create a", "pvesh create b"])
        #expect(
            Prose.sentences("run systemctl stop pipam && rm a")
                == ["Run systemctl stop pipam && rm a"])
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
