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

/// Every cell of a file has a word of its own, which the import has to store or to list. The guest
/// web1 has 10.0.0.1.
@Suite struct LosslessImportTests {
    @Test(arguments: seeds(1...32)) func eachCellOfATableIsStoredOrListed(seed: UInt64) async throws
    {
        var writer = WordWriter(seed: seed)
        try await check([writer.table(), writer.table()])
    }

    @Test(arguments: LeaseFormat.allCases, seeds(1...8))
    func eachFieldOfALeaseIsStoredOrListed(format: LeaseFormat, seed: UInt64) async throws {
        var writer = WordWriter(seed: seed &* 100 &+ UInt64(format.rawValue))
        try await check([writer.leases(format), writer.leases(format)])
    }

    /// Imports each file over the entries of those before it, and the last one twice.
    private func check(_ files: [WordFile]) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        for file in files + files.suffix(1) {
            let answer = try await control.importList(file.text)
            let records = await control.entries.store.read {
                $0.zones.statics.sets.keys.map(\.owner)
            }
            let said = answer.warnings.joined(separator: "\n")
            let found = (try await control.entries.export() + "\(records)" + said).lowercased()
            let lost = file.words.filter { !found.utf8.contains($0.utf8) }
            try #require(lost.isEmpty, "\(file.text)\n\(said)")
            #expect(!found.contains("secret"))
            for column in (answer.tables ?? []).flatMap(\.columns) {
                #expect((column.role == .unused) == (column.title == "Password"), "\(file.text)")
            }
        }
    }
}

/// The text of a file, and the words in it that must not get lost.
struct WordFile {
    let text: String
    let words: [String]
}

/// Makes files in which no word occurs twice, unless that is to cause a collision.
struct WordWriter {
    var random: SeededRandom
    private var words: [String] = []
    private var count = 0

    init(seed: UInt64) { random = SeededRandom(seed: seed) }

    mutating func word() -> String {
        count += 1
        words.append("q\(count)z")
        return "q\(count)z"
    }

    /// The file of a text that has all words since the last file.
    mutating func file(_ text: String) -> WordFile {
        defer { words = [] }
        return WordFile(text: text, words: words.filter { text.lowercased().contains($0) })
    }

    /// An address that is often the guest's or that of another row, and sometimes of no use.
    mutating func address() -> String {
        let last = random.pick([1, 1, 10, 10, 11, 12, 13, random.pick(Array(20...60))])
        return random.oneIn(6)
            ? random.pick(["", "127.0.0.1", "224.0.0.5", "fd00::\(last)"]) : "10.0.0.\(last)"
    }

    mutating func name() -> String {
        switch random.pick(Array(0..<10)) {
        case 0, 1: ""
        case 2: random.pick(["web1", "twin", "Twin"])
        case 3: word() + ".example.com"
        case 4: word() + ".elsewhere.org"
        default: word()
        }
    }

    /// A MAC address that may be mistyped, or that of another row.
    mutating func mac() -> String {
        if random.oneIn(3) { return random.pick(["", "", "00:00:5e:00:53:01"]) }
        count += 1
        let digits = String(10_000 + count).dropFirst()
        words.append(
            "02:00:5e:\(digits.prefix(2)):\(digits.suffix(2)):" + random.pick(["0a", "0b", "0g"]))
        return words[words.count - 1]
    }

    /// - Parameter mayBeLong: two such notes exceed what an entry can hold.
    mutating func note(mayBeLong: Bool = true) -> String {
        switch random.pick(Array(0..<8)) {
        case 0, 1: ""
        case 2: "Room \(word())"
        case 3: "\(word()) is on the shelf by the door"
        case 4 where mayBeLong: String(repeating: "long ", count: 120) + word()
        default: word().uppercased()
        }
    }

    /// CSV or Markdown with some of the known columns, in any order. It may be a table of records.
    mutating func table() -> WordFile {
        let optional = [
            "Name", "Alias", "MAC", "MAC address", "Notes", "Description", "Location", "descr",
            "Status", "Domain", "TTL", "Disabled", "local_dns_record", "Password",
        ]
        let isOfRecords = random.oneIn(4)
        var titles = ["IP", "Hostname", "Link"] + optional.filter { _ in !random.oneIn(3) }
        if isOfRecords {
            titles = titles.filter { !["descr", "local_dns_record"].contains($0) } + ["Type"]
        }
        titles.shuffle(using: &random)
        let first = [
            "IP": "10.0.0.99", "Hostname": "first", "Link": "https://first.test/", "Type": "A",
        ]
        var rows = [titles, titles.map { first[$0] ?? "" }]
        for _ in 0..<12 { rows.append(titles.map { cell($0) }) }
        let mark = random.pick([",", ";", "\t", "|"])
        if mark == "|" { rows.insert(titles.map { _ in "---" }, at: 1) }
        let edge = mark == "|" ? "|" : ""
        return file(rows.map { edge + $0.joined(separator: mark) + edge + "\n" }.joined())
    }

    private mutating func cell(_ title: String) -> String {
        switch title {
        case "IP":
            switch random.pick(Array(0..<12)) {
            case 0: random.pick(["-", "10.0.9.0/24", "10.0.0.200-10.0.0.250"])
            case 1: word()
            case 2: "10.0.0.14 (\(word()))"
            default: address()
            }
        case "Hostname", "Name", "Alias", "local_dns_record":
            random.oneIn(6) ? "Big \(word())" : random.oneIn(12) ? "~~\(word())~~" : name()
        case "MAC", "MAC address": mac()
        case "Notes", "descr": note()
        case "Link":
            random.oneIn(2)
                ? "" : random.pick(["https://", "https://", "me:secret@ "]) + word() + ".test/"
        case "Status": random.oneIn(2) ? random.pick(["used", "free", ""]) : word()
        case "Domain": random.oneIn(2) ? "" : word() + random.pick(["", ".example.com"])
        case "Disabled": random.oneIn(6) ? word() : random.pick(["yes", "no", "no", ""])
        case "Type": random.oneIn(6) ? word() : random.pick(["A", "A", "A", "", "TXT"])
        case "Password": "secret"
        default: note(mayBeLong: false)
        }
    }
}
