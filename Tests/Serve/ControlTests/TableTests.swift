import Control
import ControlServing
import Foundation
import JSON
import TestServers
import Testing
import control_fixture

@testable import Control
@testable import ControlText
@testable import TerminalText

/// Tables on terminals, and the columns that somebody chooses.
@Suite struct TableTests {
    private func table() -> TextTable {
        var table = TextTable("NAME", "DATA", "PROVIDERS", minor: ["PROVIDERS"])
        table.append(
            "web1.example.com.", "a text of more than twenty letters", "powerdns: in step, more")
        table.append("a.", "10.0.0.1", "-")
        return table
    }

    private func text(_ width: Int?, _ columns: [String]? = nil) -> String {
        TableLayout.$current.withValue(TableLayout(width: width, columns: columns)) {
            table().text
        }
    }

    @Test func whatFitsStaysWhole() {
        let whole = table().text
        #expect(whole.contains("a text of more than twenty letters  powerdns: in step, more\n"))
        #expect(text(nil) == whole && text(78) == whole)
        #expect(text(77) != whole)
        #expect(
            TableLayout.$current.withValue(TableLayout(width: 9)) { table().wholeText } == whole)
    }

    @Test func theLeastImportantColumnIsNarrowedFirstAndDroppedLast() {
        #expect(text(77).contains("than twenty letters  powerdns: in step, mo…\n"))
        #expect(text(61).contains("a text of more than…  powerdns: in step, …\n"))
        #expect(text(43).contains("powerdn…"))
        #expect(
            text(27) == """
                NAME               DATA
                web1.example.com.  a text …
                a.                 10.0.0.1
                No room for PROVIDERS; --json has all.

                """, "\(text(27))")
    }

    @Test func noLineIsLongerThanTheTerminal() {
        for width in 18...90 {
            let lines = text(width).split(separator: "\n").filter { !$0.hasPrefix("No room") }
            #expect(lines.allSatisfy { $0.count <= width }, "\(width): \(text(width))")
        }
    }

    @Test func namesAndAddressesAreNeverCut() {
        let name = "a-name-that-is-longer-than-most-are.office.example.com."
        let addresses = ["2001:db8:1234:5678:9abc:def0:1234:5678", "192.168.100.130"]
        var table = TextTable("NAME", "STATE", "DATA", whole: ["NAME", "DATA"])
        table.append(name, "in step", addresses.joined(separator: " "))
        for width in 56...130 {
            let text = TableLayout.$current.withValue(TableLayout(width: width)) { table.text }
            #expect(([name] + addresses).allSatisfy { text.contains($0) }, "\(text)")
            #expect(text.split(separator: "\n").allSatisfy { $0.count <= width }, "\(text)")
        }
    }

    @Test func sentencesThatAreCutStandBelow() {
        var table = TextTable("NAME", "PROBLEM", message: (column: "PROBLEM", about: "NAME"))
        table.append("a.", "nobody answers; see that the server runs")
        table.append("b.", "none")
        let text = TableLayout.$current.withValue(TableLayout(width: 30)) { table.text }
        #expect(
            text == """
                NAME  PROBLEM
                a.    nobody answers; see tha…
                b.    none
                  a.: nobody answers; see that the server runs

                """, "\(text)")
    }

    @Test func chosenColumnsAreShownInTheirOrder() {
        #expect(
            text(nil, ["data", "name"]).hasPrefix("DATA                                NAME\n"))
        // Chosen columns are narrowed, and never left out.
        #expect(text(10, ["data", "name"]).hasPrefix("DATA      NAME\n"))
        #expect(TableLayout.columnName("LAST SUCCESS") == "last-success")
    }

    /// The headings that can be chosen are those of the tables.
    @Test func everyHeadingIsThatOfItsTable() async throws {
        let service = FakeService()
        func check<Answer: TabularAnswer>(_ answer: Answer, _ text: KeyPath<Answer, String>) {
            for heading in Answer.headings {
                let layout = TableLayout(columns: [TableLayout.columnName(heading)])
                let shown = TableLayout.$current.withValue(layout) { answer[keyPath: text] }
                #expect(shown.contains(heading + "\n"), "\(Answer.self) \(heading): \(shown)")
            }
        }
        check(try await service.guests(GuestQuery()), \.text)
        check(try await service.zones(), \.text)
        check(try await service.zone("example.com."), \.text)
        check(try await service.records(RecordQuery(zone: nil, name: nil, type: nil)), \.text)
        check(try await service.conflicts(), \.text)
        check(try await service.clusterMembers(), \.text)
        check(try await service.provisioned(), \.text)
        check(try await service.updateKeys(), \.text)
        check(
            try await service.addresses(AddressQuery(subnet: nil, routingDomain: nil)), \.text)
    }

    // MARK: The program

    private func onTerminal(
        _ words: String, columns: Int, at path: String
    ) async throws -> String {
        let program = Programs.pipamctl.path
        return try await Program.run(
            URL(fileURLWithPath: "/usr/bin/script"),
            [
                "--quiet", "--return", "--command",
                "stty cols \(columns) && \(program) \(words)", "/dev/null",
            ], environment: ["PIPAM_SOCKET": path]
        ).output
    }

    @Test func theTerminalSaysHowWideATableIs() async throws {
        try await RunningServer.with { server in
            let path = server.settings.socketPath
            for verb in ["record list", "guest list", "cluster members"] {
                let lines = try await onTerminal(verb, columns: 60, at: path)
                    .split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("No room") }
                #expect(lines.count > 1 && lines.allSatisfy { $0.count <= 60 }, "\(lines)")
            }
            let wide = try await onTerminal("zone list", columns: 200, at: path)
            let zones = try await server.service.zones().text
            #expect(wide.split(whereSeparator: \.isNewline) == zones.split(separator: "\n"))
        }
    }

    @Test func columnsAreChosenByName() async throws {
        try await RunningServer.with { server in
            func run(_ words: String) async throws -> (
                status: Int32, output: String, errors: String
            ) {
                try await Program.run(
                    Programs.pipamctl,
                    words.split(separator: " ").map(String.init),
                    environment: ["PIPAM_SOCKET": server.settings.socketPath])
            }
            let chosen = try await run("zone list --columns serial,ZONE")
            #expect(chosen.output == "SERIAL      ZONE\n2025112201  example.com.\n")
            let unknown = try await run("zone list --columns zone,colour")
            #expect(unknown.status == 64)
            #expect(
                unknown.errors.contains(
                    "no column 'colour'. The columns are: zone, serial, records, kind, providers."))
            #expect(try await run("zone list --columns zone --json").status == 64)
            #expect(try await run("zone list --columns zone,").status == 64)
        }
    }
}
