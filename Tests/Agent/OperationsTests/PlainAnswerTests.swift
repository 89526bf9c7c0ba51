import Control
import ControlServing
import ControlText
import TerminalText
import Testing

@testable import Operations

/// What the terminal and the page get in place of the text for scripts.
@Suite struct PlainAnswerTests {
    private let terminal = TableLayout(width: 80, isTerminal: true)

    @Test(arguments: [
        ("*.docker", "'*.docker.example.com.'"), ("nas", "nas.example.com."),
        ("_ipp._tcp", "_ipp._tcp.example.com."),
    ])
    func aShortNameIsCompleted(name: String, whole: String) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let error = await #expect(throws: ControlError.self) {
            try await control.records.add(.init(name: name, type: "A", data: ["10.0.0.9"]))
        }
        #expect(error?.remedy == "write the whole name, such as \(whole)")
    }

    @Test(arguments: [false, true]) func onlyThePageGetsNoCommand(hasToken: Bool) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let caller = RemoteCaller(RemoteUser("root@pam", right: .change, hasToken: hasToken))
        let error = await #expect(throws: ControlError.self) {
            try await RemoteCaller.$current.withValue(caller) {
                try await control.records.add(
                    .init(name: "a.other.test", type: "A", data: ["10.0.0.9"]))
            }
        }
        #expect(error?.remedy.contains("pipamctl") == hasToken)
    }

    @Test func aTerminalHasOneLineForEachAddress() {
        var used = AddressRow(address: "192.168.178.30")
        used.holder = AddressHolder(.device, name: "02:00:00:00:01:47", evidence: "heard on vmbr0")
        used.holder?.vendor = String(repeating: "Maker ", count: 20)
        var gap = AddressRow(address: "192.168.178.31")
        gap.last = "192.168.178.254"
        gap.count = 224
        let answer = NetworkAnswer(
            index: 1, time: 1, network: NetworkSummary(prefix: "192.168.178.0/24"),
            rows: [used, gap])
        let lines = TableLayout.$current.withValue(terminal) { answer.text }.split(separator: "\n")
        #expect(
            lines.dropFirst(3).dropLast(2) == [
                "192.168.178.30      device  02:00:00:00:01:47 (Maker Maker Maker Maker Maker Ma…",
                "192.168.178.31-254  -       224 addresses, not known to be in use",
            ])
        #expect(answer.text.contains("192.168.178.31-192.168.178.254"))
    }

    @Test func aClaimSaysHowToConfirmIt() {
        let claim = AddressClaim(
            address: "10.0.0.9", subnet: "10.0.0.0/24", routingDomain: "lab", key: "my job",
            state: .held, fence: 1, grantedAt: 0, expiresAt: 600)
        let text = TableLayout.$current.withValue(terminal) {
            AddressAnswer(index: 1, time: 0, claim: claim).text
        }
        #expect(
            text.hasSuffix(
                "pipamctl address confirm 10.0.0.0/24 --key 'my job' --routing-domain lab\n"))
    }

    @Test func anUndoIsNotNamedAfterAReverseName() {
        let origin = HistoryItem.Origin(index: 7, time: 0, host: "pve1", cause: "records add")
        var answer = HistoryAnswer(
            index: 7,
            items: [
                HistoryItem(
                    origin, .record, "9.0.0.10.in-addr.arpa. PTR", zone: "0.0.10.in-addr.arpa."),
                HistoryItem(origin, .record, "tv.home.arpa. CNAME", zone: "home.arpa."),
            ])
        answer.undoable = [7]
        #expect(answer.text.hasSuffix("undoes: record add, tv.home.arpa. CNAME\n"))
    }
}
