import ClusterState
import Control
import Inventory
import Records
import StateStorage
import TestSupport
import Testing
import Zones

@testable import AgentTestSupport
@testable import Operations

/// `address import` beside the guest web1, which has 10.0.0.1.
@Suite struct EntryImportTests {
    @Test func furtherNamesAnswerAndReadBack() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let file = """
            10.0.0.1 web1 films.example.com *.apps.example.com # the proxy
            10.0.0.20 example.com nas photos both web1
            10.0.0.21 tv.example both nas.elsewhere.org
            fd00::20 nas.example.com photos.example.com
            """
        let answer = try await control.importList(file)
        #expect(answer.warnings.map { $0.prefix(6) } == ["line 1", "line 2", "line 3", "line 3"])
        let wanted = [
            "web1.": [1], "films.": [1], "*.apps.": [1], "": [20], "nas.": [20], "photos.": [20],
            "both.": [20, 21], "tv.": [21],
        ]
        for (name, hosts) in wanted { #expect(await control.hosts(of: name) == hosts, "\(name)") }
        let export = try await control.entries.export()
        #expect(export.contains("10.0.0.1,,,the proxy,used,\n"))
        #expect(export.contains("10.0.0.20,nas.example.com,,web1,used,photos.example.com\n"))
        for text in [file, export] {
            #expect(try await control.importList(text).outcome == .unchanged)
        }

        let (other, keeper) = try await Subjects.sample()
        defer { withExtendedLifetime(keeper) {} }
        _ = try await other.importList(export)
        #expect(try await other.entries.export() == export)
    }

    @Test func aListWithoutNotesKeepsThatOfAnEntry() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        for text in ["10.0.0.9 nas # cellar", "10.0.0.9 nas.lan", "10.0.0.9 nas.lan"] {
            _ = try await control.importList(text)
        }
        #expect(try await control.entries.export().contains("\"cellar; nas.lan\""))
    }

    @Test func namesBeyondTheLimitOfAliasesAnswerToo() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let names = (0..<100).map { "app\($0)." }
        _ = try await control.importList(names.map { "10.0.0.9 \($0)elsewhere.org\n" }.joined())
        for name in names { #expect(await control.hosts(of: name) == [9]) }
    }

    @Test(arguments: UInt64(1)...24)
    func eachLineWithAnAddressIsImportedOrListed(seed: UInt64) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let list = RandomList(seed: seed)
        let file = list.lines.joined(separator: seed.isMultiple(of: 5) ? "\r\n" : "\n")
        for outcome in [EditAnswer.Outcome.done, .unchanged] {
            let answer = try await control.importList(file)
            let listed = answer.warnings.compactMap { Int($0.dropFirst(5).prefix { $0 != ":" }) }
            #expect(answer.outcome == outcome && listed == list.listed, "\(file)")
            #expect(!"\(answer)".contains("secret"))
            for (name, host) in list.names {
                #expect(await control.hosts(of: "\(name).") == [host], "\(name) in \(file)")
            }
            let entries = await control.entries.store.read { $0.manualEntries }
            let reserved = entries.map { Int($0.address.address.octets[3]) }
            #expect(Set(reserved) == Set(list.names.values).subtracting([1]), "\(file)")
        }
    }
}

/// A hosts file or table, with what its author means.
private struct RandomList {
    private(set) var lines: [String] = []
    /// The last number of each name's address.
    private(set) var names: [String: Int] = [:]
    /// The lines whose address cannot be imported.
    private(set) var listed: [Int] = []
    private var random: SeededRandom
    private let mark: String
    private var order = [0, 1, 2, 3, 4]

    init(seed: UInt64) {
        random = SeededRandom(seed: seed)
        mark = [" ", " ", "|", "|", ",", ";", "\t"][Int(seed % 7)]
        for number in 0..<20 {
            if number == 0 || random.oneIn(8) { addHeader() }
            let host = random.oneIn(4) ? 1 : random.pick(Array(10...25))
            let own = ["h\(number)", "x\(number)", "y\(number)"].prefix(random.pick([1, 2, 3]))
            for name in own { names[name] = host }
            addRow("10.0.0.\(host)", own.map { $0 + random.pick(["", ".example.com"]) })
            switch random.pick(Array(0..<8)) {
            case 0: addRow("10.0.0.\(100 + number)", [])
            case 1: addRow("10.0.0.200-10.0.0.250", ["pool\(number)"])
            case 2: addRow("10.0.9.0/24", ["net\(number)"])
            case 3: addRow("127.0.0.1", ["self\(number)"])
            case 4: lines.append("# moved from 10.0.0.99")
            default: continue
            }
            listed.append(lines.count)
        }
    }

    private mutating func addHeader() {
        lines += ["", "# Our hosts"]
        guard mark != " " else { return }
        order.shuffle(using: &random)
        let name = random.pick(["Hostname", "Hostname / Device", "Service"])
        add([random.pick(["IP", "IPv4 address"]), name, "Aliases", "Gateway", "Password"])
        if mark == "|" { add(order.map { _ in "---" }) }
    }

    private mutating func addRow(_ address: String, _ names: [String]) {
        guard mark != " " else {
            let words = ([address] + names).map { $0 + random.pick([" ", "\t", " \t "]) }
            return lines.append(words.joined())
        }
        let styled = [address, names.first ?? ""].map {
            mark == "|" && !$0.isEmpty
                ? random.pick([$0, "`\($0)`", "**\($0)**", "[\($0)](a.md)"]) : $0
        }
        add(
            styled + [
                names.dropFirst().joined(separator: " "), "10.0.0.254", "secret\(lines.count)",
            ])
    }

    private mutating func add(_ cells: [String]) {
        let line = order.map { cells[$0] }.joined(separator: mark)
        lines.append(mark == "|" ? "| \(line) |" : line)
    }
}

extension Subjects {
    func importList(_ text: String) async throws -> EditAnswer {
        try await entries.importFile(.init(text: Array(text.utf8), dryRun: false))
    }

    /// The last numbers of the IPv4 addresses of a name in example.com, also through a CNAME.
    func hosts(of start: String) async -> [Int] {
        guard let name = DomainName("\(start)example.com") else { return [] }
        return await entries.store.read { state in
            let alias = state.zones.set(RecordSetKey(owner: name, type: .cname))?.data.first
            let key = RecordSetKey(owner: alias.flatMap { DomainName(wire: $0) } ?? name, type: .a)
            return state.zones.set(key)?.data.map { Int($0[3]) } ?? []
        }
    }
}
