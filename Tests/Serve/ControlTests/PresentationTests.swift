import Inventory
import Testing
import control_fixture

@testable import Control
@testable import ControlText
@testable import TerminalText

/// The texts that `pipamctl` prints.
@Suite struct PresentationTests {
    private let service = FakeService()

    @Test func statusSaysWhatToDo() async throws {
        let text = try await service.status().text
        #expect(
            text == """
                To do first: powerdns example.com.: its first plan waits for approval; \
                see pipamctl plan show, then run pipamctl plan apply

                pipam 1.2.3 on pve1, up 1 d 2 h, cluster 00112233445566778899aabbccddeeff, state 42

                SOURCE   STATE    LAST SUCCESS  PROBLEM
                proxmox  working  3 s ago

                Name server: 1 zone at 10.0.0.1:53, [2001:db8::1]:53

                PROVIDER  SERVER          STATE              OWED  CONFLICTS  LAST SUCCESS  \
                NEXT ATTEMPT
                powerdns  PowerDNS 4.7.3  awaiting approval  3     1          1 min ago     in 30 s

                PROVIDER  ZONE          APPROVED  ENTRIES  HELD BACK  PROBLEM
                powerdns  example.com.  no        0        1

                Warnings:
                  powerdns example.com.: secondaries are not told; set master=yes there

                To do:
                  powerdns example.com.: its first plan waits for approval; \
                see pipamctl plan show, then run pipamctl plan apply
                To mute what you accept, see pipamctl problem list.

                """, "\(text)")
    }

    @Test func aGuestReportsOnEachNameAndAddress() async throws {
        let text = try await service.guest(.init(101)).text
        #expect(
            text == """
                qemu guest 101, named web1, calls itself web1, running on pve1, pool infra, \
                tags a b, 4 processors, 8 GiB memory, 32.5 GiB disk

                INTERFACE  NAME   MAC                BRIDGE  VLAN  ROUTING DOMAIN
                net0       ens18  bc:24:11:00:00:01  vmbr0   5     global

                NAME               FROM     AGE    PUBLISHED  ZONE          PROVIDERS
                web1.example.com.  proxmox  1 h    yes        example.com.  powerdns: in step
                db.example.com.    notes    1 min  no         -             -

                ADDRESS    FROM   INTERFACE  AGE      PUBLISHED  ZONE          PROVIDERS
                10.0.0.1   agent  net0       1 d 1 h  yes        example.com.  -
                192.0.2.9  agent  net0       5 s      no         -             -

                RECORD                  TTL  TYPE  DATA
                web1.example.com.       60   A     10.0.0.1
                1.0.0.10.in-addr.arpa.  60   PTR   web1.example.com.

                Not published:
                  db.example.com.: guest 7 has the name; give this one another name
                  192.0.2.9: no mapping holds it; add one

                """, "\(text)")
    }

    @Test func aPlanReportsOnStepsBrakeAndConflicts() async throws {
        let text = try await service.plan(.init()).text
        #expect(
            text == """
                powerdns example.com.: 2 steps, 1 held back, 1 conflict, 14 in step
                  STEP    NAME               TYPE  FROM      TO
                  create  web1.example.com.  A     -         10.0.0.1
                  change  web2.example.com.  A     10.0.0.2  10.0.0.3, 10.0.0.4
                  held back: 6 of 20 guests removed or changed within an hour, more than 5; \
                pipamctl plan apply --force lets it through once
                  STEP    NAME              TYPE  FROM      TO
                  remove  old.example.com.  A     10.0.0.9  -
                  conflict: mail.example.com. A: a record made by hand has the same data; take \
                it over with pipamctl adopt
                  not approved: nothing is written before pipamctl plan apply

                """, "\(text)")
        #expect(PlanAnswer(plans: []).text == "Nothing to do.\n")
    }

    @Test func aSignedZoneReportsOnItsKeys() async throws {
        let text = try await service.signing(of: nil).text
        #expect(
            text == """
                example.com. is signed, ecdsap256sha256, nsec, serial 7
                  TAG   ROLE          ALGORITHM        STAGE   SINCE        AT THE PARENT
                  4711  key-signing   ecdsap256sha256  active  1 d 1 h ago  13 h 53 min ago
                  9000  zone-signing  ecdsap256sha256  active  1 d 1 h ago  -
                  example.com. IN DS 4711 13 2 0123456789ABCDEF
                  2 record sets to be signed
                  signatures are valid until 1970-01-11T10:00:00Z, and are renewed before
                  next step in 1 h

                """, "\(text)")
        let request = SigningEnableRequest(zone: "new.example.")
        let begun = try await service.enableSigning(request).text
        #expect(begun.contains("is being signed, and served unsigned until then"))
        #expect(begun.contains("to do: give the DS record to the parent"))
        #expect(SigningListAnswer(index: 1, time: 1).text == "No zone is signed.\n")
    }

    @Test func aTerminalHasTheHistoryInWords() async throws {
        let history = try await service.history(HistoryQuery())
        #expect(history.text.hasPrefix("TIME "))
        let narrow = TableLayout.$current.withValue(TableLayout(width: 60, isTerminal: true)) {
            history.text
        }
        #expect(!narrow.contains("->") && history.items.allSatisfy { narrow.contains($0.subject) })
        #expect(narrow.split(separator: "\n").allSatisfy { $0.count <= 60 }, "\(narrow)")
        let chosen = TableLayout(width: 60, columns: ["what"], isTerminal: true)
        #expect(TableLayout.$current.withValue(chosen) { history.text }.hasPrefix("WHAT\n"))
    }

    @Test func gapsOfTheHistoryStandBetweenItsChanges() async throws {
        let items = try await service.history(HistoryQuery()).items
        let gaps = [
            HistoryGap(after: 7, until: 9, time: 0), HistoryGap(after: 40, until: 41, time: 0),
            HistoryGap(after: 50, until: 60, time: 0),
        ]
        let answer = HistoryAnswer(index: 60, items: items, gaps: gaps)
        let expected: [HistoryEntry] = [
            .gap(gaps[0]), .item(items[0]), .gap(gaps[1]), .item(items[1]), .gap(gaps[2]),
        ]
        #expect(answer.entries == expected)
        #expect(
            gaps[0].text
                == "Missing: the changes of log entries 8 to 9, before 1970-01-01T00:00:00Z.")
    }

    @Test func theHistoryNamesCommandsAsTheyAreTyped() async throws {
        let causes = [
            "guests set": "guest set", "missing-guests forget": "guest forget",
            "static-zones import": "zone import", "signing parent": "zone dnssec ds-seen",
            "cluster remove": "cluster remove", "guest destroyed": "guest destroyed",
        ]
        for (stored, shown) in causes { #expect(HistoryItem.command(for: stored) == shown) }
        let text = try await service.history(HistoryQuery()).text
        #expect(text.contains("record add: the new web server"))
    }

    @Test func anEmptyListOfGuestsSaysWhereToLook() {
        #expect(GuestListAnswer(index: 1).text == "No guest is known yet; see pipamctl status.\n")
    }

    @Test func aSecondNameDoesNotStandBesideASecondAddress() {
        let guest = GuestListAnswer.GuestSummary(
            vmid: 101, type: "qemu", node: "pve1", status: "running", name: "web1", isGone: false,
            names: ["web1.example.", "www.example."], addresses: ["10.0.0.1", "2001:db8::1"],
            unpublished: 0)
        let lines = GuestListAnswer(index: 1, guests: [guest]).text.split(separator: "\n")
        #expect(
            lines.dropFirst(2).map { $0.split(separator: " ") } == [
                ["2001:db8::1"], ["www.example."],
            ])
    }

    @Test(arguments: [("netbox", "has a problem, see below"), ("powerdns", "up to date")])
    func aProviderWithAnErrorIsNotUpToDate(failing: String, words: String) {
        var subject = ReportedProblem.Subject()
        subject.provider = failing
        let status = StatusAnswer(
            version: "1.2.3", host: "pve1", cluster: nil, stateIndex: 1, time: 1, uptimeSeconds: 1,
            isPublishingPaused: false, sources: [], nameServer: nil,
            providers: [
                .init(name: "netbox", server: "", state: .inStep, owedEntries: 0, conflicts: 0)
            ],
            problems: [
                .init(
                    about: failing, message: "fails", remedy: "", severity: "error",
                    subject: subject)
            ])
        TableLayout.$current.withValue(TableLayout(width: 120, isTerminal: true)) {
            #expect(status.text.contains("Provider netbox: \(words)\n"))
            #expect(status.wholeText.contains("  \(words)  "))
        }
        #expect(status.wholeText.contains("  in step  "))
    }

    @Test(arguments: [(true, "up to date"), (false, "in step")])
    func everyViewCallsAProviderAlike(isTerminal: Bool, words: String) {
        var provider = ListedProvider(name: "netbox", address: nil)
        provider.status = .init(
            name: "netbox", server: "", state: .inStep, owedEntries: 0, conflicts: 0)
        let list = ProviderListAnswer(node: "pve1", isPaused: false, providers: [provider])
        TableLayout.$current.withValue(TableLayout(width: 120, isTerminal: isTerminal)) {
            #expect(list.text.contains("  \(words)  "))
            let beside = Wording.states([EntryState(provider: "netbox", state: .inStep)])
            #expect(beside == "netbox: \(words)")
        }
    }

    @Test func listsOfGuestsKeepTheTerminalSafe() async throws {
        let text = try await service.guests(GuestQuery()).text
        #expect(
            text == #"""
                VMID  TYPE  NODE  STATUS     NAME          PUBLISHED NAME     ADDRESS   UNPUBLISHED
                101   qemu  pve1  running    web1          web1.example.com.  10.0.0.1  -
                                                           www.example.com.
                102   lxc   pve2  stopped    a\n\u{1B}[2J  -                  -         -
                103   lxc   pve2  destroyed  twin          -                  -         -
                104   lxc   pve2  stopped    twin          -                  -         name taken

                """#, "\(text)")
    }

    @Test(arguments: [
        ("\u{1B}[2J", #"\u{1B}[2J"#), ("a\nb", #"a\nb"#), ("\u{202E}x", #"\u{202E}x"#),
        ("\u{2028}", #"\u{2028}"#), ("\u{7F}", #"\u{7F}"#), ("ä", "ä"),
    ])
    func cellsAndLinesAreEscaped(value: String, shown: String) {
        var table = TextTable("A")
        table.append(value)
        #expect(table.text == "A\n\(shown)\n")
        #expect(section("T", [value]) == "\nT:\n  \(shown)\n")
        let event = Event(index: 1, time: 0, kind: .write, message: value, zone: value)
        #expect(event.text == "1 1970-01-01T00:00:00Z write \(shown): \(shown)\n")
    }

    @Test(
        arguments: [
            (0, "0 s"), (59, "59 s"), (60, "1 min"), (3599, "59 min"), (3600, "1 h"),
            (3660, "1 h 1 min"), (86_399, "23 h 59 min"), (86_400, "1 d"), (90_000, "1 d 1 h"),
        ] as [(UInt64, String)])
    func spansReadWell(seconds: UInt64, text: String) {
        #expect(Wording.span(seconds: seconds) == text)
    }

    @Test(
        arguments: [
            (0, "0 B"), (1023, "1023 B"), (1024, "1 KiB"), (1536, "1.5 KiB"), (1 << 30, "1 GiB"),
        ] as [(UInt64, String)])
    func sizesReadWell(bytes: UInt64, text: String) {
        #expect(Wording.size(bytes) == text)
    }
}
