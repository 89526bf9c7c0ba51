import ClusterState
import Foundation
import Testing

@testable import Mail
@testable import Monitor
@testable import Operations
@testable import Problems

@Suite struct MailTextTests {
    private let name = "küche\r\nBcc: x@example.com\r\n\r\n.\r\nQUIT\0"

    @Test func aMessageIsBoundedAndHasErrorsFirst() {
        let notice = Problem(
            .guestLocked, .guests, "\(name)\(String(repeating: "\u{301}", count: 3000))")
        let problems =
            Array(repeating: notice, count: 999) + [Problem(.noQuorum, .agent, "\(prose: name)")]
        let text = MailText(
            .init(new: problems.map { ($0, $0.keys) }), host: "pve1", page: nil,
            explainer: ProblemExplainer(state: ReplicatedState()))
        #expect(text.subject == "pipam on pve1: Error: \(ProblemCode.noQuorum.title), and 999 more")
        #expect(text.lines[1] == #"  Küche\r\nBcc: x@example.com\r\n\r\n.\r\nQUIT\0."#)
        #expect(text.lines.contains("950 more are new."))
        #expect(text.lines.joined().utf8.count < 220_000)
    }

    @Test func whatHasEndedIsListedOnceForEachHost() {
        let ports = ["pve1 53/udp", "pve1 8053/tcp"].map { ProblemKey(.firewallBlocks, $0) }
        let text = MailText(
            .init(ended: ports + [ProblemKey(.voterDead, "pve2")]), host: "pve1", page: nil,
            explainer: ProblemExplainer(state: ReplicatedState()))
        #expect(text.subject == "pipam on pve1: Ended: Firewall blocks a port, and 1 more")
        #expect(
            text.lines.prefix(3) == [
                "Ended: Firewall blocks a port (firewall_blocks pve1)", "  For: 53/udp, 8053/tcp",
                "Ended: Voter does not answer (voter_dead pve2)",
            ])
    }

    @Test func aListIsRepeatedOnlyIfPartOfItIsNew() {
        let problem = Problem(
            .providerLacksPermission, .provider("netbox"), "the token lacks a.view, b.view",
            items: ["netbox a.view", "netbox b.view"], namesAllItems: true)
        let listed = { (keys: [ProblemKey]) in
            MailText(
                .init(new: [(problem, keys)]), host: "pve1", page: nil,
                explainer: ProblemExplainer(state: ReplicatedState())
            ).lines.filter { $0.contains("New in this mail") }
        }
        #expect(listed(problem.keys) == [])
        #expect(listed([problem.keys[1]]) == ["  New in this mail: netbox b.view"])
    }

    @Test func noTextAddsAHeaderOrEndsTheMessage() {
        let body = String(repeating: name, count: 50)
        let lines = LocalMail(host: name, subject: body, lines: [body]).text
            .components(separatedBy: "\r\n")
        #expect(lines.allSatisfy { $0.count < 998 && $0.utf8.allSatisfy { 32...126 ~= $0 } })
        #expect(lines.firstIndex(of: "") == 9)
        #expect(Data(base64Encoded: lines.dropFirst(9).joined()) == Data(body.utf8))
    }
}
