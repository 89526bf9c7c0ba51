import Control
import Inventory
import Records
import Testing

@testable import Imports

/// Lists are UTF-8, and zone files are octets.
@Suite struct EncodingTests {
    /// Lists with "%" in the place of a word, and the line that has it.
    private static let lists = [
        ("10.0.0.1 a\n10.0.0.2 b # %\n", 2), ("IP,Name,Note\r10.0.0.1,a,x\r10.0.0.2,b,%\r", 3),
        ("# %\n\n| IP | Name |\n|---|---|\n| 10.0.0.2 | b |\n", 1),
        ("# %\nhost-record=b.example.com,10.0.0.2\n", 1),
        ("[{\"name\": \"b\", \"type\": \"A\",\n\"content\": \"10.0.0.2\", \"note\": \"%\"}]", 2),
    ]
    /// "Łódź" in Windows-1250.
    private static let polish: [UInt8] = [0xA3, 0xF3, 0x64, 0x9F]

    private func file(_ text: String, with word: some Sequence<UInt8>) -> [UInt8] {
        Array(text.utf8).replacing("%".utf8, with: Array(word))
    }

    private func zone(_ octets: [UInt8]) throws(ControlError) -> ZoneFileContent {
        try ZoneFileContent(octets, apex: DomainName("example.com"), ttlSeconds: 300)
    }

    @Test(arguments: lists) func aListIsUTF8(text: String, line: Int) throws {
        let good = file(text, with: "Łódź Сервер €".utf8)
        for saved in [good, [0xEF, 0xBB, 0xBF] + good] {
            #expect(try HostList(addressesIn: saved).hosts.last?.line != nil)
            #expect(try !zone(saved).isBroken)
        }
        let wide: [UInt8] = text.utf8.flatMap { [$0, 0] }
        let bad = [(file(text, with: Self.polish), line), (wide, 1), ([0xFF, 0xFE] + wide, 1)]
        for (saved, line) in bad {
            let errors = [
                #expect(throws: ControlError.self) { try HostList(addressesIn: saved) },
                #expect(throws: ControlError.self) { try zone(saved) },
            ]
            for error in errors {
                #expect(error?.problem.hasPrefix("line \(line): ") == true)
                #expect(error?.remedy.contains("\"CSV UTF-8\" or .xlsx") == true)
            }
        }
    }

    @Test func aZoneFileWithoutAMarkKeepsItsOctets() throws {
        let saved = file("a TXT \"%\"\n", with: Self.polish)
        #expect(try zone(saved).sets.values.map(\.data) == [[[4] + Self.polish]])
        #expect(throws: ControlError.self) { try zone([0xEF, 0xBB, 0xBF] + saved) }
    }

    @Test(arguments: [
        "IP,Name\n10.0.0.1,a.lan", "rewrites:\n  - domain: a.lan\n    answer: 10.0.0.1",
        #"[{"name": "a.lan", "type": "A", "content": "10.0.0.1"}]"#,
    ])
    func aPastedListMayHaveAFence(text: String) throws {
        let list = try HostList(addressesIn: Array("```text\n\(text)\n```\n".utf8))
        #expect(list.hosts.map(\.names) == [["a.lan"]])
    }

    @Test func escapesOfACodePageAreNotGuessed() throws {
        let export = #"""
            /ip dhcp-server lease
            add address=10.0.0.1 comment="\A3\F3d\9F" mac-address=00:00:5E:00:53:01
            add address=10.0.0.2 comment="5 \E2\82\AC, paid" mac-address=00:00:5E:00:53:02
            /ip dns static
            add address=10.0.0.3 name="b\FCro.lan"
            """#
        let list = try HostList(addressesIn: Array(export.utf8))
        #expect(list.hosts.map { $0.note + $0.spareNote } == [#"\A3\F3d\9F"#, "5 €, paid"])
        #expect(list.report.listed.map(\.line) == [2, 5])
    }

    @Test func escapesInASettingThatIsNotReadDoNoHarm() throws {
        let export = #"""
            /ip dhcp-server lease
            add address=10.0.0.1 comment=tv mac-address=00:00:5E:00:53:01 server="B\FCro"
            """#
        let list = try HostList(addressesIn: Array(export.utf8))
        #expect(list.hosts.count == 1 && list.report.listed.isEmpty)
    }
}
