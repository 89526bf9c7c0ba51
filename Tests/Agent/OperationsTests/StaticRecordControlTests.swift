import ClusterState
import Control
import ControlText
import Foundation
import Inventory
import Records
import StateStorage
import TestServers
import Testing
import Zones

@testable import Operations

@testable import AgentTestSupport

/// Static records and zones in the control API.
@Suite struct StaticRecordControlTests {
    private func agent() async throws -> (control: Subjects, stateStore: AloneKeeper) {
        try await Subjects.sample()
    }

    private func text(_ text: String) -> [UInt8] { Array(text.utf8) }

    // MARK: One record

    @Test func recordsOfANameAndTypeComeTogetherAndGoOneByOne() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let first = try await control.records.add(
            .init(name: "example.com", type: "MX", data: ["10", "mail.elsewhere.test"]))
        #expect(first.outcome == .done && first.added == 1 && first.findings.isEmpty)
        let second = try await control.records.add(
            .init(
                name: "@", type: "MX", data: ["20", "web1.example.com."], zone: "example.com.",
                ttl: 60, comment: "second"))
        #expect(second.changed == 1 && second.findings.isEmpty)
        let same = try await control.records.add(
            .init(name: "example.com", type: "MX", data: ["20", "web1.example.com"]))
        #expect(same.outcome == .unchanged)
        let listed = try await control.zones.records(.init(name: "example.com.", type: "MX"))
            .records
        #expect(listed.map(\.data) == ["10 mail.elsewhere.test.", "20 web1.example.com."])
        #expect(listed.allSatisfy { $0.ttl == 60 && $0.origin == .static })
        #expect(listed.allSatisfy { $0.comment == "second" && $0.guest == nil })
        let gone = try await control.records.remove(
            .init(name: "example.com", type: "MX", data: ["10", "mail.elsewhere.test"]))
        #expect(gone.changed == 1)
        let all = try await control.records.remove(.init(name: "example.com"))
        #expect(all.removed == 1)
        await #expect(throws: ControlError.self) {
            try await control.records.remove(.init(name: "example.com"))
        }
    }

    @Test func aCNAMEAndOtherRecordsReplaceEachOtherIfThatIsSaid() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let name = "wiki.example.com"
        _ = try await control.records.add(.init(name: name, type: "A", data: ["10.0.0.60"]))
        _ = try await control.records.add(.init(name: name, type: "TXT", data: ["ours"]))
        for (type, data, removed) in [("CNAME", "web1.example.com.", 2), ("A", "10.0.0.61", 1)] {
            let refusal = await #expect(throws: ControlError.self) {
                try await control.records.add(.init(name: name, type: type, data: [data]))
            }
            #expect(refusal?.status == 400)
            #expect(refusal?.remedy.contains("--replace") == true)
            let answer = try await control.records.add(
                .init(name: name, type: type, data: [data], replace: true))
            #expect(answer.outcome == .done && answer.removed == removed)
            let listed = try await control.zones.records(.init(name: "wiki.example.com.")).records
            #expect(listed.map(\.data) == [data])
        }
    }

    /// Data that a record can hold, and that is surely a mistake.
    @Test(arguments: [
        ("CNAME", "https://web1.example.com/", "give web1.example.com alone"),
        ("CNAME", "10.0.0.1", "types A and AAAA"), ("MX", "10 10.0.0.1", "types A and AAAA"),
        ("TXT", "'v=spf1 -all'", "remove the single quotes"),
        ("TXT", "\u{201C}v=spf1\u{201D}", "retype it"),
    ])
    func whatNobodyMeansIsRefused(type: String, data: String, remedy: String) async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        do {
            _ = try await control.records.add(
                .init(name: "www.example.com", type: type, data: [data]))
            Issue.record("\(data) was taken")
        } catch {
            #expect("\(error)".contains(remedy), "\(error)")
        }
    }

    @Test func theMarkOfAZoneMayStandBeforeItsName() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let added = try await control.records.add(
            .init(name: "@.example.com", type: "TXT", data: ["text"]))
        #expect(added.differences.map(\.name) == ["example.com."])
    }

    @Test(arguments: ["192.168.7", "192.168.7.0", "192.168.7.0/24"])
    func aNetworkIsNoZone(text: String) async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        do {
            _ = try await control.zoneEdits.add(.init(zone: text))
            Issue.record("\(text) was taken")
        } catch {
            #expect("\(error)".contains("7.168.192.in-addr.arpa."), "\(error)")
        }
    }

    @Test func recordsOfHostsThatAreProvisionedAreAKindOfTheirOwn() async throws {
        let (control, alone) = try await agent()
        let name = try #require(DomainName("node7.example.com"))
        let address = try #require(IPAddress("10.0.5.77"))
        let seconds = await alone.stateStore.read(\.clockSeconds)
        try await alone.stateStore.propose(
            [
                .reserveAddress(
                    Reservation(
                        pool: ClaimPool(try #require(CIDR("10.0.5.0/24"))),
                        key: .mac(try #require(MACAddress(bits: 0xBC24_1100_0007))),
                        address: address, requester: "foreman.example")),
                .provisionRecord(
                    RecordProvision(
                        RecordSetKey(owner: name, type: .a), data: address.octets,
                        requester: "foreman.example")),
            ], atSeconds: seconds)
        let answer = try await control.zones.records(.init(name: "node7.example.com."))
        let record = try #require(answer.records.first)
        #expect(record.origin == .provisioned && record.guest == nil)
        #expect(record.requester == "foreman.example" && record.mac != nil)
        #expect(answer.text.contains("provisioned") && answer.text.contains("for foreman.example"))
    }

    @Test func stringsAreQuotedAndCut() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let long = String(repeating: "k", count: 300)
        _ = try await control.records.add(
            .init(name: "t.example.com", type: "TXT", data: ["a \"b\" \\ ; c", long]))
        let listed = try await control.zones.records(.init(name: "t.example.com.")).records
        let parts = ["k", "k"].enumerated().map {
            "\"\(String(repeating: $1, count: $0 == 0 ? 255 : 45))\""
        }
        #expect(listed.map(\.data) == ["\"a \\\"b\\\" \\\\ ; c\" \(parts.joined(separator: " "))"])
    }

    /// RFC 3597 section 5: a type's number means the same as its name.
    @Test(arguments: ["MX", "TYPE15"]) func aTypeIsFoundByItsNumber(_ type: String) async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        _ = try await control.records.add(
            .init(name: "example.com", type: type, data: ["10", "mail.elsewhere.test"]))
        for asked in ["MX", "TYPE15"] {
            #expect(
                try await control.zones.records(.init(type: asked)).records.map(\.type) == ["MX"])
        }
        let gone = try await control.records.remove(.init(name: "example.com", type: type))
        #expect(gone.removed == 1)
    }

    /// Text is encoded in UTF-8 once, however it was written.
    @Test(arguments: ["é", "\"é\"", "\"\\195\\169\""])
    func lettersBeyondASCIIAreEncodedOnce(_ word: String) async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let head = ZoneCorpusCase.head.replacing("example.com", with: "text.test")
        _ = try await control.zoneEdits.importFile(.init(text: text(head)))
        _ = try await control.records.add(.init(name: "t.text.test", type: "TXT", data: [word]))
        let key = RecordSetKey(owner: try #require(DomainName("t.text.test")), type: .txt)
        #expect(await alone.stateStore.state.zones.set(key)?.data == [[2, 0xC3, 0xA9]])
        let file = try await control.zones.file("text.test.")
        #expect(file.contains("t.text.test.\t300\tIN\tTXT\t\"\\195\\169\"\n"))
        #expect(
            try await control.zoneEdits.importFile(.init(text: text(file))).outcome == .unchanged)
        let gone = try await control.records.remove(
            .init(name: "t.text.test", type: "TXT", data: [word]))
        #expect(gone.removed == 1)
    }

    @Test(arguments: [
        ("a.example.com", "A", ["10.0.0"]), ("a.example.com", "FOO", ["x"]),
        ("a.elsewhere.test", "A", ["10.0.0.1"]), ("a..example.com", "A", ["10.0.0.1"]),
        ("example.com", "CNAME", ["a.example.com"]), ("example.com", "SOA", ["a b 1 2 3 4 5"]),
        ("a.example.com", "A", ["10.0.0.1\n@ A 10.0.0.2"]), ("a.example.com", "TYPE41", ["\\# 0"]),
        ("a.example.com", "TYPE262", ["\\# 1 00"]), ("a.example.com", "A", ["10.0.0.1", "(", "b"]),
        ("a.example.com", "RRSIG", ["A 13 3 300 20300101000000 20200101000000 1 a. AAAA"]),
        ("web1.example.com", "CNAME", ["x"]),
    ])
    func whatCannotBeIsRefused(name: String, type: String, data: [String]) async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        await #expect(throws: ControlError.self) {
            try await control.records.add(.init(name: name, type: type, data: data))
        }
        #expect(await alone.stateStore.state.zones.statics.sets.isEmpty)
    }

    @Test func aGuestGivesWayIfAsked() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let request = RecordAddRequest(name: "web1.example.com", type: "A", data: ["10.0.0.9"])
        do {
            _ = try await control.records.add(request)
            Issue.record("the guest lost its name")
        } catch {
            #expect("\(error)".contains("101") && "\(error)".contains("--replace"))
        }
        let answer = try await control.records.add(
            .init(name: "web1.example.com", type: "A", data: ["10.0.0.9"], replace: true))
        #expect(answer.guests == [101])
        let guest = try await control.guests.show(.init(101))
        let items = guest.names + guest.addresses
        #expect(items.contains { $0.reason?.contains("your own") == true })
    }

    @Test func versionsAreHeldTo() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let add = { (ifAbsent: Bool, version: UInt64?, last: Int) in
            try await control.records.add(
                .init(
                    name: "v.example.com", type: "A", data: ["10.1.1.\(last)"],
                    ifAbsent: ifAbsent, version: version))
        }
        _ = try await add(true, nil, 1)
        await #expect(throws: ControlError.self) { try await add(true, nil, 2) }
        let version = try await control.zones.records(.init(name: "v.example.com.")).records[0]
            .version
        await #expect(throws: ControlError.self) { try await add(false, 1, 2) }
        _ = try await add(false, version, 2)
        let shown = try await control.records.add(
            .init(name: "w.example.com", type: "A", data: ["10.1.1.1"], dryRun: true))
        #expect(shown.outcome == .shown && shown.added == 1)
        #expect(try await control.zones.records(.init(name: "w.example.com.")).records.isEmpty)
    }

    // MARK: Zones

    @Test func aZoneComesAndGoesWithItsFile() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let file = ZoneCorpusCase.head.replacing("example.com", with: "static.test")
        let shown = try await control.zoneEdits.importFile(.init(text: text(file), dryRun: true))
        #expect(shown.outcome == .shown && shown.added == 2 && shown.zone == "static.test.")
        #expect(try await control.zones.list().zones.count == 2)
        let made = try await control.zoneEdits.importFile(
            .init(text: text(file), version: shown.version))
        #expect(made.outcome == .done)
        let zones = try await control.zones.list().zones
        #expect(zones.first { $0.name == "static.test." }?.isStatic == true)
        // The serial is later than that of the file.
        #expect((zones.first { $0.name == "static.test." }?.serial ?? 0) > 1)
        let again = try await control.zoneEdits.importFile(.init(text: text(file)))
        #expect(again.outcome == .unchanged)
        let more = try await control.zoneEdits.importFile(
            .init(text: text(file + "www A 192.0.2.80\n")))
        #expect(more.added == 1 && more.removed == 0)
        // A file with an error removes nothing.
        let broken = try await control.zoneEdits.importFile(
            .init(text: text(file + "www A 192.0\n")))
        #expect(broken.outcome == .refused && broken.removed == 0)
        #expect(broken.findings.first?.line == 6 && broken.findings.first?.severity == .error)
        await #expect(throws: ControlError.self) {
            try await control.zoneEdits.remove(.init(zone: "static.test."))
        }
        let gone = try await control.zoneEdits.remove(
            .init(zone: "static.test.", withRecords: true))
        #expect(gone.removed == 3)
        #expect(try await control.zones.list().zones.count == 2)
        await #expect(throws: ControlError.self) {
            try await control.zoneEdits.remove(.init(zone: "example.com."))
        }
    }

    @Test func recordsOfGuestsStayBesideAnImport() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let file = ZoneCorpusCase.head + "@ MX 10 web1\nwww CNAME web1\n"
        let answer = try await control.zoneEdits.importFile(.init(text: text(file)))
        #expect(answer.outcome == .done)
        #expect(answer.findings.map(\.severity) == [.warning])
        let listed = try await control.zones.show("example.com.").records
        #expect(listed.contains { $0.guest == 101 && $0.type == "A" })
        #expect(listed.contains { $0.name == "www.example.com." && $0.origin == .static })
        let nothing = try await control.zoneEdits.importFile(.init(text: [], zone: "example.com."))
        #expect(nothing.outcome == .refused && nothing.removed == 0)
        let authority = ZoneCorpusCase.head.split(separator: "\n").prefix(3).joined(separator: "\n")
        let emptied = try await control.zoneEdits.importFile(.init(text: text(authority)))
        #expect(emptied.removed == answer.added)
        let left = try await control.zones.show("example.com.").records
        #expect(left.contains { $0.guest == 101 } && !left.contains { $0.origin == .static })
    }

    /// The file is too large for one entry of the log, and still takes effect at once.
    @Test func aLargeFileComesInParts() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let lines = (0..<4_000).map { "n\($0) A 10.9.\($0 >> 8).\($0 & 255)\n" }.joined()
        let file = ZoneCorpusCase.head.replacing("example.com", with: "big.test") + lines
        let answer = try await control.zoneEdits.importFile(.init(text: text(file)))
        #expect(answer.added == 4_002 && answer.differences.count == RecordChangeAnswer.listed)
        let state = await alone.stateStore.state
        let apex = try #require(DomainName("big.test"))
        #expect(state.zones.zones[apex]?.count == 4_002)
        #expect(state.index > 3)
        #expect(try ReplicatedState(snapshot: state.snapshot()).digest == state.digest)
    }

    // MARK: As kzonecheck

    private func verdict(_ file: String) async throws -> ZoneCorpusCase.Verdict {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let answer = try await control.zoneEdits.importFile(
            .init(
                text: text(file.replacing("example.com", with: "check.test")), zone: "check.test.",
                dryRun: true))
        guard answer.outcome != .refused else { return .refused }
        return answer.findings.isEmpty ? .taken : .warned
    }

    @Test(arguments: ZoneCorpusCase.all)
    func filesAreJudgedAsTheyDeserve(_ example: ZoneCorpusCase) async throws {
        #expect(try await verdict(example.text) == example.verdict)
    }

    @Test(arguments: ZoneCorpusCase.all)
    func kzonecheckThinksSoToo(_ example: ZoneCorpusCase) async throws {
        let file = FileManager.default.temporaryDirectory
            .appendingPathComponent("corpus-\(UUID().uuidString).zone")
        try example.text.write(to: file, atomically: true, encoding: .utf8)
        defer { try? FileManager.default.removeItem(at: file) }
        let result = try TestServers.Command.outcome(
            "kzonecheck", ["-o", "example.com", file.path])
        #expect((result.status == 0) == (example.knot == .good), "\(result.output)\(result.errors)")
    }

    /// A zone file that pipam prints can be imported again.
    @Test func whatIsShownIsReadBack() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let file =
            ZoneCorpusCase.head.replacing("example.com", with: "back.test") + """
                a CAA 0 issue "letsencrypt.org; x=\\"y\\""
                b HTTPS 1 . alpn=h2 port=8443
                c SSHFP 4 2 \(String(repeating: "ab", count: 32))
                d TXT "\\200\\009 ;(" "" "é"
                \\*\\.x TXT "odd"
                e LOC 52 22 23.000 N 4 53 32.000 E -2.00m 0.00m 10000m 10m
                _s._tcp SRV 0 5 5060 ns
                f NAPTR 100 10 "u" "E2U+sip" "!^.*$!sip:info@example.com!" .
                g DNAME elsewhere.test.
                h CSYNC 66 3
                i DSYNC CDS NOTIFY 5359 ns

                """
        #expect(try await control.zoneEdits.importFile(.init(text: text(file))).outcome == .done)
        let shown = try await control.zones.file("back.test.")
        let again = try await control.zoneEdits.importFile(.init(text: text(shown)))
        #expect(again.outcome == .unchanged, "\(again.differences) \(again.findings)")
    }

    /// Every file gets an answer, whatever it contains.
    @Test func mangledFilesNeverCrash() async throws {
        var random = SystemRandomNumberGenerator()
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let files = ZoneCorpusCase.all.map { Array($0.text.utf8) }
        for file in files {
            for length in stride(from: 0, to: file.count, by: 7) {
                _ = try? await control.zoneEdits.importFile(
                    .init(text: Array(file[..<length]), zone: "example.com.", dryRun: true))
            }
            for _ in 0..<20 {
                var file = file
                for _ in 0..<3 {
                    file[Int.random(in: file.indices, using: &random)] =
                        UInt8.random(in: 0...255, using: &random)
                }
                _ = try? await control.zoneEdits.importFile(
                    .init(text: file, zone: "example.com.", dryRun: true))
            }
        }
    }
}
