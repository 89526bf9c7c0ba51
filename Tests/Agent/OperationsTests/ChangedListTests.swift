import ClusterState
import Control
import Inventory
import TestSupport
import Testing

@testable import AgentTestSupport
@testable import Operations

/// Imports into a state that an earlier list has left, beside the guest web1, which has 10.0.0.1.
@Suite struct ChangedListTests {
    private static let header = "address,name,mac,note,status,aliases\n"

    private func row(_ device: Int, at last: Int) -> String {
        "10.0.0.\(last),d\(device).example.com,00:00:5e:00:53:0\(device),n\(device),used,"
            + "a\(device).example.com\n"
    }

    private func export(_ places: [Int]) -> String {
        Self.header + places.enumerated().sorted { $0.1 < $1.1 }.map(row).joined()
    }

    /// Even seeds give each of five devices an address of its own. With odd ones, they collide with
    /// each other and with the guest.
    @Test(arguments: UInt64(1)...40) func renumberingKeepsDevicesWhole(seed: UInt64) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        var random = SeededRandom(seed: seed)
        let before = Array(10...14)
        let fits = seed.isMultiple(of: 2)
        let wanted =
            fits
            ? Array((10...16).shuffled(using: &random).prefix(5))
            : before.map { _ in random.pick([1] + (10...16)) }
        _ = try await control.importList(export(before))
        let file = Self.header + wanted.enumerated().map(row).joined()
        let answer = try await control.importList(file)
        var after: [Int] = []
        for device in before.indices {
            after += await control.hosts(of: "a\(device).")
            let isTold = answer.warnings.contains { $0.hasPrefix("line \(device + 2):") }
            #expect(
                after.last == (isTold ? before : wanted)[device] && !(fits && isTold), "\(file)")
        }
        #expect(try await control.entries.export() == export(after))
        #expect(try await control.importList(file).outcome == .unchanged)
        guard let index = answer.edit?.undo else { return }
        _ = try await UndoOperations(editor: control.entries.editor).undo(.init(index: index))
        #expect(try await control.entries.export() == export(before))
    }

    @Test(arguments: [
        ("10.0.0.20,d0", 2, "run pipamctl address set 10.0.0.10 --address 10.0.0.20"),
        ("10.0.0.20,d0\n10.0.0.10,tv,,hall", 2, "d0.example.com. stays there"),
        ("10.0.0.20,d0,00:00:5e:00:53:09", 2, "10.0.0.20, then run pipamctl address set"),
        ("10.0.0.20,tv,00:00:5e:00:53:00", 2, "also has the entry for 10.0.0.10"),
        ("10.0.0.20,d0,00:00:5e:00:53:00\n10.0.0.10,d0", 2, "only kept in the note"),
        ("fd00::20,d0.example.com,00:00:5e:00:53:00", 2, ""),
        ("10.0.0.10,tv,00:00:5e:00:53:09\n10.0.0.10,d0,00:00:5e:00:53:00", 1, "line 2: conflict"),
        ("10.0.0.20,proxy\n10.0.0.20,films", 2, "one device with aliases: 10.0.0.20;"),
        ("10.0.0.20,tv,00:00:5e:00:53:0g", 2, "not a valid MAC address"),
    ])
    func theEntryStays(rows: String, count: Int, told: String) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        _ = try await control.importList(export([10]))
        let warnings = try await control.importList(Self.header + rows).warnings
        #expect(told.isEmpty ? warnings.isEmpty : warnings.joined().contains(told), "\(warnings)")
        let after = try await control.entries.export()
        #expect(after.hasPrefix(export([10])) && after.split(separator: "\n").count == count + 1)
    }

    private func move(_ name: String, to last: Int, _ control: Subjects) async throws -> EditAnswer
    {
        var request = EntryRequest(address: name)
        request.newAddress = "10.0.0.\(last)"
        return try await control.entries.set(request)
    }

    enum Way: CaseIterable { case addressSet, list }

    @Test(arguments: ["d0", "D0", "d0.example.com", "d0.lan"], Way.allCases)
    func aSecondAddressIsKeptUntilTheEntryMovesThere(name: String, way: Way) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        _ = try await control.importList(export([10]))
        let second = Self.header + "10.0.0.20,\(name),,storage\n10.0.0.21,free\n10.0.0.22\n"
        let kept = export([10]) + "10.0.0.20,,,\"\(name); storage\",used,\n"
        for _ in 1...2 {
            let warnings = try await control.importList(second).warnings.joined()
            #expect(warnings.contains("it, run pipamctl address set 10.0.0.10 --address 10.0.0.20"))
            #expect(try await control.entries.export() == kept)
        }
        let list = Self.header + "10.0.0.20,d0,00:00:5e:00:53:00"
        let edit: EditReport? =
            switch way {
            case .addressSet: try await move("d0", to: 20, control).edit
            case .list: try await control.importList(list).edit
            }
        let moved = export([20]).replacing("n0", with: "\"n0; storage\"")
        #expect(try await control.entries.export() == moved)
        #expect(await control.hosts(of: "a0.") == [20])
        let index = try #require(edit?.undo)
        _ = try await UndoOperations(editor: control.entries.editor).undo(.init(index: index))
        #expect(try await control.entries.export() == kept)
    }

    @Test func aFailoverAndBackKeepsAStandbyWhoseNoteIsTheName() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let both = export([10]) + "10.0.0.20,,,d0,used,\n"
        _ = try await control.importList(both)
        for last in [20, 10] {
            _ = try await control.records.set(
                RecordAddRequest(name: "d0.example.com", type: "A", data: ["10.0.0.\(last)"]))
            #expect(await control.hosts(of: "d0.") == [last])
        }
        #expect(try await control.entries.export() == both)
    }

    @Test(arguments: [",,not for d0", "d1", "d0,00:00:5e:00:53:09", "tv,,d0"])
    func noOtherEntryGivesWay(row: String) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        _ = try await control.importList(export([10, 11]))
        _ = try await control.importList(Self.header + "10.0.0.20,\(row)")
        await #expect(throws: ControlError.self) { try await move("d0", to: 20, control) }
    }

    @Test func aSecondAddressIsKeptWhereAnotherEntryLeaves() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        _ = try await control.importList(export([10, 30]))
        _ = try await control.importList(Self.header + row(1, at: 11) + "10.0.0.30,d0")
        #expect(try await control.entries.export() == export([10, 11]) + "10.0.0.30,,,d0,used,\n")
    }

    @Test func aNewDeviceGetsTheAddressThatAnotherLeaves() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        for places in [[10], [20, 10]] {
            _ = try await control.importList(export(places))
            #expect(try await control.entries.export() == export(places))
        }
    }

    @Test(
        arguments: [
            ("Name,Hostname,IP\nwiki,srv,10.0.0.9", ["wiki": [9], "srv": [9]]),
            ("Name,Hostname,IP\nwiki,web1,10.0.0.9", ["wiki": [9], "web1": [1]]),
            ("Name,Hostname,IP\nweb1,srv,10.0.0.9", ["srv": [9], "web1": [1], "wiki": []]),
            ("Name,Hostname,IP\nwiki,a..b,10.0.0.9\n,laptop,DHCP", ["wiki": [9]]),
            ("Name,Hostname,IP\nwww,www,10.0.0.8\nwww,b,10.0.0.9", ["www": [8], "b": [9]]),
            ("Name,Hostname,IP\nwww,a,10.0.0.8\nwww,b,10.0.0.9", ["www": [8, 9], "b": [9]]),
            ("Name,Hostname,IP\nnas,nas,fd00::8\nnas,b,10.0.0.9", ["nas": [], "b": [9]]),
            ("Name,FQDN,IP\nwiki,srv.elsewhere.org.,10.0.0.9", ["wiki": [9]]),
            ("Name,Hostname,IP\nwiki,srv,10.0.0.9\ngit,wiki,10.0.0.8", ["wiki": [8], "git": [8]]),
            ("Host,Service,IP\npve,a,10.0.0.8\npve,b,10.0.0.9", ["a": [8], "pve": []]),
            ("Host,Service,IP\nwiki,a,10.0.0.8\nwiki,b,10.0.0.9", ["a": [8], "wiki": [8, 9]]),
        ] as [(String, [String: [Int]])])
    func aZoneKeepsTheNamesOfBothColumns(file: String, wanted: [String: [Int]]) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        for text in ["Name,IP\nwiki,10.0.0.9", file, file] {
            let answer = try await control.zoneEdits.importFile(
                .init(text: Array(text.utf8), zone: "example.com"))
            #expect(answer.outcome != .refused)
        }
        for (name, hosts) in wanted {
            #expect(await control.hosts(of: "\(name).") == hosts, "\(name)")
        }
    }
}
