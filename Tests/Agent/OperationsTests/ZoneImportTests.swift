import ClusterState
import Control
import StateStorage
import Testing
import Zones

@testable import Operations

@testable import AgentTestSupport

/// Imports of the zone files that people have, and other requests about zones.
@Suite struct ZoneImportTests {
    private func importFile(
        _ text: String, into control: Subjects, _ request: ZoneImportRequest = .init()
    ) async throws -> RecordChangeAnswer {
        var request = request
        request.text = Array(text.utf8)
        return try await control.zoneEdits.importFile(request)
    }

    @Test func anOldFileWithTheGuestsInIt() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let file =
            ZoneCorpusCase.head + """
                printer A 10.20.0.200
                web1 A 10.0.0.1
                web1 SSHFP 4 2 \(String(repeating: "ab", count: 32))

                """
        let answer = try await importFile(file, into: control)
        #expect(answer.outcome == .done && answer.guests.isEmpty && answer.added == 4)
        let left = answer.findings.filter { $0.line != nil }
        let message = "web1.example.com. A: not imported, since web1 (VM 101) has it already"
        #expect(left == [RecordRemark(.warning, line: 7, message)])
        let records = try await control.zones.records(.init(name: "web1.example.com.")).records
        #expect(records.map(\.type) == ["A", "SSHFP"])
        #expect(records.map(\.guest) == [101, nil])
        #expect(records.map(\.origin) == [.guest, .static])
        let again = try await importFile(file, into: control)
        #expect(again.outcome == .unchanged)
    }

    @Test func anAddressThatIsNotTheGuestsIsAcceptedOnlyIfAsked() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let file = ZoneCorpusCase.head + "web1 A 10.0.0.99\nprinter A 10.20.0.200\n"
        do {
            _ = try await importFile(file, into: control)
            Issue.record("the guest lost its address")
        } catch {
            let text = "\(error)"
            #expect(text.contains("101 (web1.example.com. A)") && !text.contains("printer"))
        }
        let answer = try await importFile(file, into: control, .init(replace: true))
        #expect(answer.outcome == .done && answer.guests == [101])
    }

    /// As BIND answers such a zone: a DNAME record counts for all names below it, unless its own
    /// name is delegated.
    @Test func whatADNAMERecordHidesIsLeftOut() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let file =
            ZoneCorpusCase.head.replacing("example.com", with: "old.test") + """
                d DNAME new.test.
                d TXT "beside"
                x.d A 192.0.2.1
                y.x.d NS ns
                cut DNAME new.test.
                cut NS ns
                ns.cut A 192.0.2.2

                """
        let answer = try await importFile(file, into: control)
        #expect(answer.outcome == .done)
        #expect(answer.findings.compactMap(\.line) == [10, 8, 9])
        let records = try await control.zones.records(.init(zone: "old.test.")).records
        let kept = records.filter { $0.origin == .static }.map { "\($0.name) \($0.type)" }
        #expect(
            Set(kept) == [
                "old.test. NS", "ns.old.test. A", "d.old.test. DNAME", "d.old.test. TXT",
                "cut.old.test. NS", "ns.cut.old.test. A",
            ])
    }

    /// Cloudflare answers with the addresses of the target there.
    @Test func anAliasOfTheZonesOwnNameIsLeftOutWithItsRemedy() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let file = ZoneCorpusCase.head + "@ CNAME site.pages.test.\n@ MX 10 mx.test.\n"
        let answer = try await importFile(file, into: control)
        let left = answer.findings.filter { $0.line != nil }
        #expect(answer.outcome == .done && left.map(\.line) == [6])
        let message = try #require(left.first?.message)
        #expect(message.hasPrefix("example.com. CNAME: left out, "))
        #expect(message.contains("addresses of site.pages.test. instead: pipamctl record add "))
        #expect(
            try await control.zones.records(.init(name: "example.com.")).records.contains {
                $0.type == "MX"
            })
    }

    private func serial(_ zone: String, _ control: Subjects) async throws -> UInt32 {
        try await control.zones.show(zone).serial
    }

    /// Secondaries of the former server copy no zone with an earlier serial than theirs.
    @Test func aZoneGoesOnFromTheSerialOfItsFile() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let file = { (zone: String, serial: UInt32) in
            ZoneCorpusCase.head.replacing("example.com", with: zone)
                .replacing("hostmaster 1 ", with: "hostmaster \(serial) ")
        }
        // A zone of the settings, a static one, and the static one again after it was removed.
        for zone in ["example.com.", "example.org.", "example.org."] {
            let name = String(zone.dropLast())
            var last: UInt32 = 2_026_122_401
            if let there = try? await serial(zone, control) { last = max(last, there + 10) }
            #expect(try await importFile(file(name, last), into: control).outcome != .refused)
            #expect(try await serial(zone, control) > last)
            #expect(
                try await importFile(file(name, last + 50), into: control).outcome == .unchanged)
            let present = try await serial(zone, control)
            #expect(present > last + 50)
            _ = try await importFile(file(name, 7), into: control)
            #expect(try await serial(zone, control) == present)
            _ = try await control.zoneEdits.remove(.init(zone: zone, withRecords: true))
        }
    }

    /// In BIND's tutorials and Debian's templates only named.conf names the zone.
    @Test(arguments: [false, true])
    func aFileWithoutAnOriginMakesNoRootZone(replace: Bool) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let file = """
            $TTL 604800
            @ IN SOA ns1.example.org. admin.example.org. ( 3 604800 86400 2419200 604800 )
            @ IN NS ns1.example.org.
            ns1 IN A 192.0.2.53

            """
        do {
            _ = try await importFile(file, into: control, .init(replace: replace))
            Issue.record("a zone was made")
        } catch {
            #expect("\(error)".contains("--zone") && !"\(error)".contains("--replace"))
        }
        let named = try await importFile(file, into: control, .init(zone: "example.org."))
        #expect(named.outcome == .done && named.zoneChange == .added)
    }

    /// The outer zone's file has records of an inner zone that pipam has too.
    @Test func theFileOfAZoneAroundAnotherOneLeavesThatAlone() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let inner = ZoneCorpusCase.head.replacing("example.com", with: "lab.example.org")
        _ = try await importFile(inner + "www A 192.0.2.81\n", into: control)
        let before = try await control.zones.show("lab.example.org.").records
        let file =
            ZoneCorpusCase.head.replacing("example.com", with: "example.org") + """
                lab NS ns.lab
                lab DS 1 13 2 \(String(repeating: "0", count: 64))
                ns.lab A 198.51.100.1
                www.lab A 198.51.100.2

                """
        let answer = try await importFile(file, into: control)
        #expect(answer.outcome == .done && answer.added == 5)
        #expect(answer.findings.map(\.line) == [9])
        #expect(answer.findings.first?.message.contains("lab.example.org.") == true)
        #expect(try await control.zones.show("lab.example.org.").records == before)
        #expect(try await importFile(file, into: control).outcome == .unchanged)
        let glue = try await control.zones.show("example.org.").records.filter {
            $0.name == "ns.lab.example.org."
        }
        #expect(glue.map(\.data) == ["198.51.100.1"] && glue.map(\.origin) == [.static])
    }

    @Test func aSignerIsGivenAndTakenInTheZoneAround() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        _ = try await control.zoneEdits.add(.init(zone: "lab.example.com."))
        let signer = ["1", "13", "2", String(repeating: "0", count: 64)]
        let added = try await control.records.add(
            .init(name: "lab.example.com", type: "DS", data: signer))
        #expect(added.zone == "example.com." && added.outcome == .done)
        let glue = try await control.records.add(
            .init(
                name: "ns.lab.example.com.", type: "A", data: ["192.0.2.1"],
                zone: "example.com."))
        #expect(glue.zone == "example.com.")
        let listed = try await control.zones.records(.init(type: "DS")).records
        #expect(listed.map(\.zone) == ["example.com."] && listed.map(\.origin) == [.static])
        let gone = try await control.records.remove(.init(name: "lab.example.com", type: "DS"))
        #expect(gone.removed == 1)
    }

    // MARK: Zones

    @Test func aZoneAroundAMappingNeedsNoForce() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let answer = try await control.zoneEdits.add(.init(zone: "com."))
        #expect(answer.outcome == .done && answer.guests.isEmpty)
        #expect(
            try await control.zones.records(.init(name: "web1.example.com.")).records.count == 1)
    }

    /// The NS records of the new zone are no delegation of the zone below it.
    @Test func theFileOfANewZoneAroundAMappingNeedsNoForce() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let file =
            ZoneCorpusCase.head.replacing("example.com", with: "com") + "www A 192.0.2.80\n"
        let answer = try await importFile(file, into: control)
        #expect(answer.outcome == .done && answer.zoneChange == .added && answer.guests.isEmpty)
        #expect(
            try await control.zones.records(.init(name: "web1.example.com.")).records.count == 1)
    }

    @Test func oneCommandUndoesAnImport() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        _ = try await control.records.add(
            .init(name: "printer.example.com", type: "A", data: ["10.20.0.200"]))
        let imported = try await importFile(
            ZoneCorpusCase.head + "fax A 10.20.0.201\n", into: control)
        #expect(imported.canUndo == true && imported.removed == 1)
        _ = try await control.records.add(
            .init(name: "fax.example.com", type: "A", data: ["10.20.0.202"]))
        let shown = try await control.zoneEdits.undo(.init(zone: "example.com.", dryRun: true))
        #expect(shown.outcome == .shown && shown.added == 1)
        #expect(shown.findings.count == 1)
        #expect(
            shown.findings.first?.message
                == "fax.example.com. A: not undone, since it was changed later")
        let done = try await control.zoneEdits.undo(
            .init(zone: "example.com.", version: shown.version))
        #expect(done.outcome == .done && done.canUndo == false)
        // Somebody who got no answer tries again.
        #expect(try await control.zoneEdits.undo(.init(zone: "example.com.")).outcome == .unchanged)
        let records = try await control.zones.show("example.com.").records.filter { $0.type == "A" }
        #expect(
            records.map(\.data).sorted() == [
                "10.0.0.1", "10.20.0.200", "10.20.0.201", "10.20.0.202",
            ])
        await #expect(throws: ControlError.self) {
            try await control.zoneEdits.undo(.init(zone: "com."))
        }
        let redo = ZoneUndoRequest(zone: "example.com.", redo: true)
        #expect(try await control.zoneEdits.undo(redo).removed == 1)
        #expect(try await control.zoneEdits.undo(redo).outcome == .unchanged)
        #expect(try await control.zoneEdits.undo(.init(zone: "example.com.")).added == 1)
    }

    /// Clients never ask a name server for `local`, and would miss all other names in `org`.
    @Test(arguments: [("home.local.", "multicast"), ("org.", "top-level")])
    func aZoneThatClientsSufferFromIsReported(zone: String, word: String) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let answer = try await control.zoneEdits.add(.init(zone: zone))
        #expect(answer.outcome == .done)
        #expect(answer.findings.map(\.severity) == [.warning])
        #expect(answer.findings.first?.message.contains(word) == true)
    }

    @Test(arguments: [
        ("10.0.9.0/24", "9.0.10.in-addr.arpa."), ("2001:db8::/32", "8.b.d.0.1.0.0.2.ip6.arpa."),
        ("https://lab.example.org", ""),
    ])
    func aNetworkOrLinkIsNoZone(text: String, remedy: String) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        do {
            _ = try await control.zoneEdits.add(.init(zone: text))
            Issue.record("it was added")
        } catch {
            #expect(error.remedy.contains(remedy), "\(error)")
        }
    }

    // MARK: Data

    @Test func aNameOfOneLabelLiesInTheZone() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let cases: [(String, [String], String)] = [
            ("MX", ["20", "mail"], "20 mail.example.com."),
            ("MX", ["20", "mail.elsewhere.test"], "20 mail.elsewhere.test."),
            ("MX", ["20", "mail."], "20 mail."), ("MX", ["20 mail"], "20 mail.example.com."),
            ("SRV", ["0", "5", "5060", "sip"], "0 5 5060 sip.example.com."),
            ("TXT", ["mail"], "\"mail\""),
            ("CAA", ["0", "issue", "ca.test"], "0 issue \"ca.test\""),
            ("CAA", ["0", "issue", ";"], "0 issue \";\""),
            ("CAA", ["0 issue ca.test; a=b"], "0 issue \"ca.test; a=b\""),
        ]
        for (index, (type, data, wanted)) in cases.enumerated() {
            let name = "n\(index).example.com"
            let answer = try await control.records.add(.init(name: name, type: type, data: data))
            #expect(answer.differences.map(\.to) == [[wanted]])
            let gone = try await control.records.remove(.init(name: name, type: type, data: data))
            #expect(gone.removed == 1)
        }
    }

    /// Records as people type them who know zone files, or do not.
    @Test(arguments: [
        ("printer", "A", "such as printer.example.com."),
        ("10.0.0.9", "A", "put the name first"),
        ("a.example.com", "300", "--ttl 300"), ("a.example.com", "IN", "leave it out"),
        ("a.example.com", "AA", "such as MX"),
    ])
    func aRecordInAnotherOrderIsPutRight(name: String, type: String, remedy: String) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        do {
            _ = try await control.records.add(.init(name: name, type: type, data: ["192.0.2.1"]))
            Issue.record("it was added")
        } catch {
            #expect(error.remedy.contains(remedy), "\(error)")
        }
    }

    @Test func thePointerOfAnAddressIsGivenAtTheAddress() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let answer = try await control.records.add(
            .init(name: "10.0.0.77", type: "PTR", data: ["printer.example.com."]))
        #expect(answer.differences.map(\.name) == ["77.0.0.10.in-addr.arpa."])
        let gone = try await control.records.remove(.init(name: "10.0.0.77", type: "PTR"))
        #expect(gone.removed == 1)
    }

    @Test func whatAGuestHasStaysTheGuests() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let answer = try await control.records.add(
            .init(name: "web1.example.com", type: "A", data: ["10.0.0.1"]))
        #expect(answer.outcome == .unchanged && answer.findings.count == 1)
        #expect(await alone.stateStore.state.zones.statics.sets.isEmpty)
    }
}
